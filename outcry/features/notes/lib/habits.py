"""The anonymity set of a withdrawal, and the habits that give its owner away.

    found = assess(entries, wallet.history, token, units, recipient, now_ms, fee=fee)
    found.owners, [caution.sentence for caution in found.warnings]

Proofs hide which note is spent, but amounts, times and accounts are public where money enters and
leaves. The wallet knows which of an observer's clues (`clues`) are true. It counts the
owners of whom all these are true as well: no order in which the clues are weighed leaves fewer.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from outcry.features.notes.lib.clues import AT_ONCE_MS, Clue, Sign, Trail, Withdrawal, similar_to
from outcry.features.notes.lib.records import Kind, Movement
from outcry.primitives.notes.entries import PoolEntry


class Habit(StrEnum):
    """A habit that links a withdrawal with where its money came from."""

    SHIELDING_ACCOUNT = "shielding_account"
    EQUAL_AMOUNTS = "equal_amounts"
    ONE_ACCOUNT = "one_account"
    AT_ONCE = "at_once"


@dataclass(frozen=True, slots=True)
class Caution:
    """A habit, what it shows, and what to do instead."""

    habit: Habit
    sentence: str
    advice: str


@dataclass(frozen=True, slots=True)
class Assessment:
    """The anonymity set of one withdrawal, with warnings.

    A withdrawal hides among `owners`, and could among the `crowd` that has shielded enough.

    Both count the wallet's own accounts as one, and each account of others as one.
    """

    owners: int
    crowd: int
    warnings: tuple[Caution, ...]


CAUTIONS: Final = (
    Caution(
        Habit.SHIELDING_ACCOUNT,
        "This account has shielded money into your wallet, so everybody will take it for that.",
        "withdraw to a new account",
    ),
    Caution(
        Habit.EQUAL_AMOUNTS,
        "The amount, alone or with your other withdrawals, is about one that came in.",
        "withdraw a clearly smaller, round amount, and leave the rest",
    ),
    Caution(
        Habit.ONE_ACCOUNT,
        "You have withdrawn to this account before: what gives one away, gives away all.",
        "use a new account for each withdrawal",
    ),
    Caution(
        Habit.AT_ONCE,
        "You have shielded, received or withdrawn money within the last hour.",
        "wait some hours, better days",
    ),
)
_OF_AMOUNTS: Final = frozenset({Sign.EQUAL, Sign.SUM, Sign.BURST, Sign.SIMILAR})


def assess(
    entries: Iterable[PoolEntry],
    own: Sequence[Movement],
    token: int,
    units: int,
    recipient: bytes,
    now_ms: int,
    fee: int = 0,
) -> Assessment:
    """If `recipient` got `units` now, after `entries`, from a wallet with the history `own`."""
    trail = Trail()
    for entry in entries:
        trail.read(entry)
    return assess_on(trail, own, Withdrawal(now_ms, token, units + fee, fee, recipient))


def assess_on(trail: Trail, own: Sequence[Movement], withdrawal: Withdrawal) -> Assessment:
    """`assess`, for a caller that has read the log already."""
    accounts = {each.account for each in own if each.kind is Kind.SHIELDED}
    clues, able = trail.clues(withdrawal), trail.able(withdrawal)
    true = [clue for clue in clues if not clue.accounts.isdisjoint(accounts)]
    owners = 1 + len((able - accounts).intersection(*(clue.accounts for clue in true)))
    has_shielded = bool(_of_token(own, Kind.SHIELDED, withdrawal.token))
    crowd = max(1, len(able - accounts) + has_shielded)

    habits = {*_habits(own, withdrawal)}
    if any(clue.sign in _OF_AMOUNTS for clue in true):
        habits.add(Habit.EQUAL_AMOUNTS)
    if received := _of_token(own, Kind.RECEIVED, withdrawal.token):
        signs = {sign for payment in received for sign in _signs_of_payer(payment, withdrawal)}
        owners = min(owners, _payers(able, [clue for clue in clues if clue.sign in signs]))
        if Sign.SIMILAR in signs:
            habits.add(Habit.EQUAL_AMOUNTS)
    warnings = tuple(each for each in CAUTIONS if each.habit in habits)
    return Assessment(min(owners, crowd), crowd, warnings)


def _habits(own: Sequence[Movement], withdrawal: Withdrawal) -> Iterator[Habit]:
    """Those that the wallet sees in its history alone."""
    for each in own:
        if each.account == withdrawal.recipient:
            yield Habit.SHIELDING_ACCOUNT if each.kind is Kind.SHIELDED else Habit.ONE_ACCOUNT
        is_revealing = each.kind in (Kind.SHIELDED, Kind.RECEIVED, Kind.WITHDRAWN)
        if is_revealing and each.token == withdrawal.token and _is_recent(each, withdrawal):
            yield Habit.AT_ONCE


def _signs_of_payer(payment: Movement, withdrawal: Withdrawal) -> Iterator[Sign]:
    """What a payer bears who had just shielded what was paid. The wallet cannot know if so."""
    if payment.units in similar_to(withdrawal.out, withdrawal.fee):
        yield from (Sign.EQUAL, Sign.SIMILAR)
    if _is_recent(payment, withdrawal):
        yield Sign.RECENT


def _payers(able: frozenset[bytes], clues: Iterable[Clue]) -> int:
    """Among how many an unknown payer hides at worst. A clue that leaves nobody is false."""
    suspects = able
    for clue in clues:
        suspects = suspects & clue.accounts or suspects
    return max(1, len(suspects))


def _of_token(own: Sequence[Movement], kind: Kind, token: int) -> list[Movement]:
    return [each for each in own if each.kind is kind and each.token == token]


def _is_recent(movement: Movement, withdrawal: Withdrawal) -> bool:
    return withdrawal.time_ms - movement.time_ms <= AT_ONCE_MS
