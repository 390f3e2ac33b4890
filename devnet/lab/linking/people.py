"""People who shield money once, and take it out again, each by one habit."""

from collections.abc import Callable, Iterator
from random import Random
from typing import Final, NamedTuple

from outcry.features.notes.lib.records import Kind, Movement
from outcry.primitives.notes import entries

MINUTE_MS: Final = 60_000
DAY_MS: Final = 86_400_000
SHIELDING_DAYS: Final = 30  # people come evenly over so many
WAITING_DAYS: Final = 1, 7  # between two steps of somebody who takes time
HURRY_MINUTES: Final = 1, 25  # and of somebody who does not

TOKEN: Final = 0
CENT: Final = 10_000  # units
FEE: Final = 2 * CENT
AMOUNT_DIGITS: Final = 4, 7  # of an amount in cents: from 100 to 100,000 tokens, evenly by digits


class Step(NamedTuple):
    """An `entry` of the log, and what it `means` to the wallet that withdraws in the end."""

    entry: entries.PoolEntry
    means: Movement | None


class Person:
    """A simulated user who has shielded `units` from `account`; half choose a round amount."""

    def __init__(self, draw: Random) -> None:
        self._draw = draw
        self._now_ms = draw.randrange(SHIELDING_DAYS * DAY_MS)
        cents = int(10 ** draw.uniform(*AMOUNT_DIGITS))
        self.units = CENT * draw.choice([cents, round(cents, 2 - len(str(cents)))])
        self.account = self.new_account()

    def new_account(self) -> bytes:
        """One that nobody has seen."""
        return self._draw.randbytes(len(entries.NO_RECIPIENT))

    def round_part(self) -> int:
        """1, 2 or 5 times a power of ten, from a tenth to a half of what was shielded."""
        powers: list[int] = [10**zeros for zeros in range(len(str(self.units)))]
        sizes = [digit * power for power in powers for digit in (1, 2, 5)]
        return self._draw.choice([size for size in sizes if 2 * size <= self.units <= 10 * size])

    def three_parts(self) -> list[int]:
        """All that the fees of three withdrawals leave."""
        first, second = self.round_part() // 2, self.round_part()
        return [first, second, self.units - first - second - 3 * FEE]

    def wait(self) -> None:
        """For days."""
        self._now_ms += int(self._draw.uniform(*WAITING_DAYS) * DAY_MS)

    def hurry(self) -> None:
        """For minutes."""
        self._now_ms += int(self._draw.uniform(*HURRY_MINUTES) * MINUTE_MS)

    def shield(self) -> Step:
        """Everybody's first step."""
        secret = bytes(32), bytes(entries.SHIELD_BOX_BYTES)
        entry = entries.Shielding(self._now_ms, self.account, TOKEN, self.units, *secret)
        return Step(entry, self._movement(Kind.SHIELDED, self.units, self.account))

    def pay(self, units: int) -> Step:
        """As the payee sees it."""
        return Step(
            self._spending(0, entries.NO_RECIPIENT), self._movement(Kind.RECEIVED, units, b"")
        )

    def withdraw(self, units: int, to: bytes) -> Step:
        """The fee comes on top."""
        return Step(self._spending(units, to), self._movement(Kind.WITHDRAWN, units, to))

    def _movement(self, kind: Kind, units: int, account: bytes) -> Movement:
        return Movement(0, self._now_ms, kind, TOKEN, units, account=account)

    def _spending(self, units: int, to: bytes) -> entries.Spending:
        """Hashes and boxes tell an observer nothing, so they are all alike here."""
        word = bytes(32)
        secret = (word, word, word), (word, word, word), word, word, bytes(entries.BOX_BYTES)
        return entries.Spending(self._now_ms, TOKEN, units + FEE, FEE, to, *secret)


def _to_the_shielding_account(person: Person) -> Iterator[Step]:
    yield person.shield()
    person.wait()
    yield person.withdraw(person.round_part(), person.account)


def _the_same_amount(person: Person) -> Iterator[Step]:
    yield person.shield()
    person.wait()
    yield person.withdraw(person.units - FEE, person.new_account())


def _paid_on_whole(person: Person) -> Iterator[Step]:
    yield person.shield()._replace(means=None)
    person.wait()
    yield person.pay(person.units - FEE)
    person.wait()
    yield person.withdraw(person.units - 2 * FEE, person.new_account())


def _to_one_account(person: Person) -> Iterator[Step]:
    yield person.shield()
    account = person.new_account()
    for units in person.three_parts():
        person.wait()
        yield person.withdraw(units, account)


def _within_an_hour(person: Person) -> Iterator[Step]:
    yield person.shield()
    person.wait()
    for units in person.three_parts():
        person.hurry()
        yield person.withdraw(units, person.new_account())


def _at_once(person: Person) -> Iterator[Step]:
    yield person.shield()
    person.hurry()
    yield person.withdraw(person.round_part(), person.new_account())


def _with_care(person: Person) -> Iterator[Step]:
    yield person.shield()
    person.wait()
    yield person.withdraw(person.round_part(), person.new_account())


HABITS: Final[dict[str, Callable[[Person], Iterator[Step]]]] = {
    "to the shielding account": _to_the_shielding_account,
    "the same amount": _the_same_amount,
    "all, through a payee": _paid_on_whole,
    "all, in parts to one account": _to_one_account,
    "all, in parts within an hour": _within_an_hour,
    "a round part, at once": _at_once,
    "a round part, days later": _with_care,
}
"""The last step of each is the withdrawal that is judged. Accounts are new unless it is said."""
