"""Note selection: which notes a transfer spends, and in how many steps.

    found = plan(wallet.notes(), Payment(token, units, payee), fee)
    found.proofs, found.fees       # for all of it
    found.step                     # the next one; a merge, unless it is the last

One proof spends two notes and costs one fee. If more notes are needed, the two largest are merged
first; the caller plans again once the log shows that.

A withdrawal takes notes of one origin if it can, even for more fees: only then can it be shown to
come from an association set. Its change keeps that origin. A payment takes the fewest proofs; among
those it mixes no origins, and spends first what has none. A position takes the place of a note, so
its change spends one at most.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Sequence
from itertools import accumulate
from typing import Final, NamedTuple, TypeAlias

from outcry.features.notes.lib.boxes import MEMO_BYTES_MAX, memo_bytes
from outcry.features.notes.lib.faults import NotEnough, NoTransfer
from outcry.features.notes.lib.keys import PrivateAddress
from outcry.features.notes.lib.records import GIVEN_UP, Note, common_origin
from outcry.primitives.codec import Bytes20, Record
from outcry.primitives.notes.entries import NO_RECIPIENT
from outcry.primitives.notes.operations import LoanOperation

NOTES_PER_PROOF: Final = 2


class Payment(Record, tag="payment"):
    """A private payment: `units` become a note of the `payee`, who also reads the `memo`."""

    token: int
    units: int
    payee: PrivateAddress
    memo: str = ""


class Withdrawal(Record, tag="withdrawal"):
    """A planned withdrawal: `units` leave the pool for the account `recipient`."""

    token: int
    units: int
    recipient: Bytes20


class Intent(Record, tag="intent"):
    """A loan operation that a wallet plans.

    Notes give `units` for a `deed`, or get them if below 0; `position` is the place of the one that
    it changes. If the `fee_token` is another one, the fee comes out of what lenders give.
    """

    token: int
    units: int
    deed: LoanOperation
    fee_token: int
    position: int | None = None


Transfer: TypeAlias = Payment | Withdrawal | Intent


class Step(Record):
    """One proof: the notes at `places` pay the `fee` and the `transfer`; without one they merge.

    Of all attempts at one step the exchange executes at most one, because they spend the same
    notes. So a caller that stores the step before sending can repeat it, and never pays twice.
    """

    token: int
    places: list[int]
    fee: int
    transfer: Transfer | None = None

    @property
    def leaves(self) -> list[int]:
        """The places of its notes, and of its position."""
        place = self.transfer.position if isinstance(self.transfer, Intent) else None
        return self.places if place is None else [*self.places, place]

    @property
    def pays_fee(self) -> bool:
        """Whether the fee is in the token of its notes."""
        return not isinstance(self.transfer, Intent) or self.transfer.fee_token == self.token

    @property
    def due(self) -> int:
        """The units that its notes must give; below 0 if they gain."""
        return (self.transfer.units if self.transfer else 0) + self.fee * self.pays_fee


class Plan(NamedTuple):
    """The next `step` of a transfer, with its total number of `proofs` and its total `fees`."""

    step: Step
    proofs: int
    fees: int


def plan(notes: Iterable[Note], transfer: Transfer, fee: int) -> Plan:
    """How to make a transfer from unspent notes, if each proof costs `fee`.

    Errors: `NoTransfer`, `MemoTooLong`, `NotEnough`.
    """
    check_transfer(transfer)
    held = _largest_first(notes, transfer.token)
    if isinstance(transfer, Intent) and transfer.position is not None:
        return _plan_change(held, transfer, fee)
    if isinstance(transfer, Intent) and transfer.fee_token != transfer.token:
        return _plan_redemption(held, transfer, fee)
    by_origin = defaultdict(list)
    for note in held:
        by_origin[note.origin].append(note)
    covers = [_cover(some, transfer.units, fee) for some in (*by_origin.values(), held)]
    if not any(covers):
        raise NotEnough(transfer.units, most(held, transfer.token, fee))
    cost = _cost_of_withdrawal if isinstance(transfer, Withdrawal) else _cost_of_payment
    chosen = min(filter(None, covers), key=cost)
    proofs = _proofs(len(chosen))
    places = [note.place for note in chosen[:NOTES_PER_PROOF]]
    step = Step(transfer.token, places, fee, transfer if proofs == 1 else None)
    return Plan(step, proofs, proofs * fee)


def _plan_change(held: list[Note], intent: Intent, fee: int) -> Plan:
    """No note if what comes pays the fee; else the smallest that does, or a merge towards one."""
    due = intent.units + fee
    fitting = [note.place for note in held if note.units >= due > 0]
    if fitting or due <= 0:
        return Plan(Step(intent.token, fitting[-1:], fee, intent), 1, fee)
    merged = _cover(held, due, fee)
    if not merged:
        raise NotEnough(intent.units, most_for_position(held, intent.token, fee))
    step = Step(intent.token, [note.place for note in merged[:NOTES_PER_PROOF]], fee)
    return Plan(step, len(merged), len(merged) * fee)


def _plan_redemption(held: list[Note], intent: Intent, fee: int) -> Plan:
    """Shares pay no fees, so they are never merged: more than two notes take more redemptions."""
    chosen = _cover(held[:NOTES_PER_PROOF], intent.units, 0)
    if not chosen:
        raise NotEnough(intent.units, most_at_once(held, intent.token))
    return Plan(Step(intent.token, [note.place for note in chosen], fee, intent), 1, fee)


def notes_to_redeem(notes: Sequence[Note], shares: int, tried: Sequence[int]) -> list[Note]:
    """The notes that one proof spends towards the given shares, of notes that are all shares.

    An attempt with the places `tried` may still be executed. If the first of them is among the
    notes, it is the first again, so that the two exclude each other.
    """
    held = sorted(notes, key=lambda note: (note.place not in tried[:1], -note.units))
    held = held[:NOTES_PER_PROOF]
    if held and held[0].place in tried[:1]:
        return held[:1] if held[0].units >= shares else held
    return _cover(held, shares, 0) or held


def most_at_once(notes: Iterable[Note], token: int) -> int:
    """The units of a token that one proof can spend."""
    return _units(_largest_first(notes, token)[:NOTES_PER_PROOF])


def most_for_position(notes: Iterable[Note], token: int, fee: int) -> int:
    """The most of a token that these notes can give to a position, if each proof costs `fee`."""
    sums = accumulate(note.units - fee for note in _largest_first(notes, token))
    return max([0, *sums])


def most(notes: Iterable[Note], token: int, fee: int) -> int:
    """The largest transfer of a token that these notes cover, if each proof costs `fee`."""
    return max([0, *_yields(_largest_first(notes, token), fee)])


def exit_steps(notes: Iterable[Note]) -> list[Step]:
    """All notes in as few proofs as possible, for the vault. In each token the largest come first.

    The tokens take turns, so that many tiny notes of one do not keep another one waiting.
    """
    held = list(notes)
    turns = []
    for token in {note.token for note in held}:
        places = [note.place for note in _largest_first(held, token)]
        for first in range(0, len(places), NOTES_PER_PROOF):
            turns.append((first, token, places[first : first + NOTES_PER_PROOF]))
    return [Step(token, places, 0) for _, token, places in sorted(turns)]


def check_transfer(transfer: Transfer) -> None:
    """Validate a transfer's amount, memo and recipient. Errors: `NoTransfer`, `MemoTooLong`."""
    if isinstance(transfer, Intent):
        return
    if transfer.units <= 0:
        raise NoTransfer(f"{transfer.units} units are nothing to send")
    if isinstance(transfer, Payment):
        memo_bytes(transfer.memo, MEMO_BYTES_MAX)
    elif transfer.recipient == NO_RECIPIENT:
        raise NoTransfer("nobody has the address of all zeros")


def _largest_first(notes: Iterable[Note], token: int) -> list[Note]:
    return sorted((note for note in notes if note.token == token), key=lambda note: -note.units)


def _proofs(notes: int) -> int:
    return max(1, notes - 1)


def _yields(notes: Sequence[Note], fee: int) -> list[int]:
    """What the first note can send after fees, what the first two can, and so on."""
    sums = accumulate(note.units for note in notes)
    return [units - _proofs(count) * fee for count, units in enumerate(sums, 1)]


def _cover(notes: Sequence[Note], units: int, fee: int) -> list[Note]:
    """The fewest of these notes that can send the units, the last one as small as possible.

    The notes come largest first. None are returned if all together are too little.
    """
    yields = _yields(notes, fee)
    count = next((count for count, sent in enumerate(yields, 1) if sent >= units), 0)
    if not count:
        return []
    missing = units - yields[count - 1] + notes[count - 1].units
    too_small = bisect_left(notes, True, key=lambda note: note.units < missing)
    return [*notes[: count - 1], notes[too_small - 1]]


def _cost_of_payment(notes: list[Note]) -> tuple[int, ...]:
    origins = {note.origin for note in notes}
    return _proofs(len(notes)), len(origins), origins != {GIVEN_UP}, _units(notes)


def _cost_of_withdrawal(notes: list[Note]) -> tuple[int, ...]:
    origins = {note.origin for note in notes}
    return common_origin(notes) == GIVEN_UP, _proofs(len(notes)), len(origins), _units(notes)


def _units(notes: list[Note]) -> int:
    return sum(note.units for note in notes)
