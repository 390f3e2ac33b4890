"""The transaction statement: notes and a position become notes, that position, and public units.

It covers all that an owner does.

    spent 0 + spent 1 + lent = made 0 + made 1 + pledged + out

Two leaves are spent: two notes, or a note and a position. What is not needed holds nothing, and
nobody can tell. A third path would take the rows beyond 2^14, and so double the prover's domain.

The verifier must check the claim: the root is one of the tree, the nullifiers are new,
`out`, `lent` and `debt` are amounts, and `lent` is no more than `debt` is worth; no slot but that
of the token is 1, the others are 0; prices and limit have `PRICE_BITS`, and with a slot or a
`debt` they are no better than the true ones.

With a `limit` of 0, the owner of a weak position could move it away from each liquidation for a
unit and a fee.

For origins, a position counts as both spent and made: otherwise one that was opened with a false
origin would launder what passes through it. Its watchers read a change from `told`, the collateral
added plus H(z, nullifier). A dummy position's place is 2^30 beyond the tree, so its nullifier is
never a real one, and its new leaf is a hash plus 1, which nobody can open.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple, Self

from outcry.primitives.bn254.field import ORDER
from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.notes import formulas
from outcry.primitives.notes.claims import TransactionClaim
from outcry.primitives.notes.formulas import COLLATERAL_SLOTS, NO_ORIGIN, UNITS_BITS
from outcry.primitives.notes.tree import DEPTH, LEAVES_MAX, Siblings
from outcry.privacy.circuit import Circuit, Statement, Value, gadgets
from outcry.privacy.statements._formulas import (
    address_of,
    blank_of,
    note_of,
    nullifier_of,
    owner_of,
)
from outcry.privacy.statements.positions import WORTH_BITS, Holdings, Position, holdings_secrets

_NO_PATH: Final = ((0, 0, 0),) * DEPTH
_NOTHING: Final = (0,) * COLLATERAL_SLOTS


@dataclass(frozen=True, slots=True)
class SpentNote:
    """A note of the prover at `place`."""

    units: int
    origin: int
    randomness: int = field(repr=False)
    place: int
    path: Sequence[Siblings] = field(repr=False)

    @classmethod
    def empty(cls, randomness: int) -> Self:
        """What stands in for a note that is not needed. It is in no tree."""
        return cls(0, NO_ORIGIN, randomness, 0, _NO_PATH)


@dataclass(frozen=True, slots=True)
class MadeNote:
    """A transaction's output note. Its `origin` is 0, or that of all spent notes with units."""

    units: int
    origin: int
    address: int


@dataclass(frozen=True, slots=True)
class Blank:
    """A blank note, for the exchange to fill in and for associations; `origin` as in any note."""

    origin: int
    address: int


@dataclass(frozen=True, slots=True)
class NoPosition:
    """The fresh randomness from which a transaction makes a dummy change of a position."""

    randomness: int = field(repr=False)


@dataclass(frozen=True, slots=True)
class PositionChange:
    """The secrets of a change of a position.

    `deposit` units enter a position, or leave it if below 0. The second note must be empty.

    Its secret z is the prover's blank of this `origin` and `randomness`.
    """

    position: Position
    origin: int
    randomness: int = field(repr=False)
    deposit: int


@dataclass(frozen=True, slots=True)
class TransactionSecrets:
    """The private inputs of a transaction."""

    spending: int = field(repr=False)
    reading: int = field(repr=False)
    spent: tuple[SpentNote, SpentNote]
    made: tuple[MadeNote, MadeNote]
    blank: Blank
    position: PositionChange | NoPosition


@dataclass(frozen=True, slots=True)
class Loan:
    """A transaction's public inputs about a position; the defaults say that there is none.

    gains  1 if no collateral leaves it
    lent   the units that lenders give, for `debt` more shares; both below 0 for a repayment
    limit  what the collateral must be worth afterwards for each share, in 2^-32 as the `prices`
    slots  1 for the collateral that is of the transaction's token
    """

    gains: int = 1
    lent: int = 0
    debt: int = 0
    limit: int = 0
    slots: Sequence[int] = _NOTHING
    prices: Sequence[int] = _NOTHING


NO_LOAN: Final = Loan()


# ---- in numbers -------------------------------------------------------------------------------


def transaction_claim(
    secrets: TransactionSecrets,
    *,
    root: int,
    token: int,
    out: int,
    context: int,
    loan: Loan = NO_LOAN,
) -> TransactionClaim:
    """What these secrets would prove; whether it is true shows when somebody tries."""
    owner, change = _owner(secrets), _change(secrets)
    before, places = change.position, (secrets.spent[0].place, _second_leaf(secrets).place)
    nullifiers = [
        formulas.nullifier_of(secrets.reading, _leaf(token, note, owner), place)
        for note, place in zip(secrets.spent, places, strict=True)
    ]
    notes = [
        formulas.note_of(token, note.units, formulas.blank_of(note.origin, note.address))
        for note in secrets.made
    ]
    nullifier, unused = before.nullifier, isinstance(secrets.position, NoPosition)
    slots = zip(before.pledges, loan.slots, strict=True)
    collateral = [(units + slot * change.deposit) % ORDER for units, slot in slots]
    debt = (before.debt + loan.debt) % ORDER
    position = formulas.position_of(collateral, debt, before.secret, nullifier) + unused
    blank = formulas.blank_of(secrets.blank.origin, secrets.blank.address)
    masked = change.deposit + poseidon(before.secret, nullifier)
    payment = root, token, out, *nullifiers, nullifier, *notes, position, blank, masked, context
    terms = loan.gains, loan.lent, loan.debt, loan.limit, *loan.slots, *loan.prices
    return TransactionClaim._make(number % ORDER for number in (*payment, *terms))


def _owner(secrets: TransactionSecrets) -> int:
    return formulas.owner_of(formulas.authority_of(secrets.spending), secrets.reading)


def _leaf(token: int, note: SpentNote, owner: int) -> int:
    blank = formulas.blank_of(note.origin, formulas.address_of(owner, note.randomness))
    return formulas.note_of(token, note.units, blank)


def _second_leaf(secrets: TransactionSecrets) -> SpentNote | Position:
    if isinstance(secrets.position, NoPosition):
        return secrets.spent[1]
    return secrets.position.position


def _change(secrets: TransactionSecrets) -> PositionChange:
    """If there is no position, then of an empty one beyond the tree."""
    if isinstance(secrets.position, PositionChange):
        return secrets.position
    randomness = secrets.position.randomness
    secret = formulas.blank_of(NO_ORIGIN, formulas.address_of(_owner(secrets), randomness))
    empty = Position(_NOTHING, 0, secret, 0, secrets.spent[1].place + LEAVES_MAX, _NO_PATH)
    return PositionChange(empty, NO_ORIGIN, randomness, 0)


def _choose(_claim: TransactionClaim, secrets: TransactionSecrets) -> dict[str, int]:
    change, used = _change(secrets), isinstance(secrets.position, PositionChange)
    origins = [secrets.blank.origin, *(note.origin for note in secrets.made)]
    chosen = holdings_secrets(change.position) | {
        "spending": secrets.spending,
        "reading": secrets.reading,
        "kept origin": change.origin if used else max(origins),
        "blank origin": secrets.blank.origin,
        "blank address": secrets.blank.address,
        "position used": int(used),
        "position origin": change.origin,
        "position randomness": change.randomness,
        "pledged": change.deposit,
    }
    for number, leaf in enumerate((secrets.spent[0], _second_leaf(secrets))):
        spent, made = secrets.spent[number], secrets.made[number]
        chosen |= gadgets.path_secrets(f"leaf {number}", leaf.place, leaf.path) | {
            f"spent note {number} units": spent.units,
            f"spent note {number} origin": spent.origin,
            f"spent note {number} randomness": spent.randomness,
            f"new note {number} units": made.units,
            f"new note {number} origin": made.origin,
            f"new note {number} address": made.address,
        }
    return chosen


# ---- in rows ----------------------------------------------------------------------------------


class _Note(NamedTuple):
    name: str
    units: Value
    leaf: Value


class _Description:
    """The inputs, and the secrets that more than one part needs.

    kept  the origin that may go on to what is made; 0 if none does
    used  1 if the second leaf is a position
    """

    def __init__(self, circuit: Circuit) -> None:
        self.circuit = circuit
        self.claim = dict(zip(TransactionClaim._fields, circuit.inputs, strict=True))
        self.reading = circuit.secret("reading")
        self.owner = owner_of(circuit.secret("spending"), self.reading)
        self.kept = circuit.secret("kept origin")
        self.used = circuit.secret("position used")
        self.deposit = circuit.secret("pledged")

    def spent_note(self, number: int) -> _Note:
        """Its units need no bounds: they were bounded when its leaf was made."""
        circuit, name = self.circuit, f"spent note {number}"
        units, origin = circuit.secret(f"{name} units"), circuit.secret(f"{name} origin")
        blank = blank_of(origin, address_of(self.owner, circuit.secret(f"{name} randomness")))
        circuit.either_zero(f"{name} has the kept origin", units * self.kept, origin - self.kept)
        return _Note(name, units, note_of(self.claim["token"], units, blank))

    def spend(self, note: _Note, root: Value, place: Value, claimed: Value) -> Value:
        """Gives its nullifier. An empty note may lie anywhere."""
        circuit, nullifier = self.circuit, nullifier_of(self.reading, note.leaf, place)
        circuit.either_zero(f"{note.name} is in the tree", note.units, root - self.claim["root"])
        circuit.equal(f"{note.name} has the claimed nullifier", nullifier, claimed)
        return nullifier

    def new_blank(self, name: str) -> Value:
        origin = self.circuit.secret(f"{name} origin")
        self.circuit.either_zero(f"{name} has the kept origin or none", origin, origin - self.kept)
        return blank_of(origin, self.circuit.secret(f"{name} address"))

    def new_note(self, number: int) -> Value:
        """Gives its units."""
        circuit, name = self.circuit, f"new note {number}"
        units = circuit.secret(f"{name} units")
        circuit.fits(f"{name} holds an amount", units, UNITS_BITS)
        leaf = note_of(self.claim["token"], units, self.new_blank(name))
        circuit.equal(f"{name} is the claimed leaf", leaf, self.claim[f"note_{number}"])
        return units

    def position_secret(self) -> Value:
        """z. A position both gives and takes money, so its origin is exactly the kept one: nobody
        looks at the origin of a new position, and else it would wash what passes through."""
        circuit, origin = self.circuit, self.circuit.secret("position origin")
        circuit.either_zero("the position has the kept origin", self.used, origin - self.kept)
        return blank_of(origin, address_of(self.owner, circuit.secret("position randomness")))

    def limit_change(self) -> None:
        """A position that is used must change, or its owner could move it away from each
        liquidation by what passes for a plain payment."""
        circuit, claim, deposit, unused = self.circuit, self.claim, self.deposit, 1 - self.used
        slots = circuit.weighted((1,) * COLLATERAL_SLOTS, self._each("slot"))
        change = deposit + claim["debt"] * (2 << UNITS_BITS)
        circuit.either_zero("a position is used or not", self.used, unused)
        circuit.either_zero("only a position takes pledges", deposit, unused)
        circuit.either_zero("only a position has debts", claim["debt"], unused)
        circuit.nonzero("a used position changes", change + unused)
        circuit.either_zero("only a token with a slot is pledged", deposit, 1 - slots)
        circuit.fits("a position that gains loses no pledge", claim["gains"] * deposit, UNITS_BITS)

    def change_position(self, before: Holdings, secret: Value, nullifier: Value) -> None:
        """The leaf of an unused position is a hash plus 1, which nobody can open."""
        circuit, claim = self.circuit, self.claim
        slots = zip(before.pledges, self._each("slot"), strict=True)
        collateral = [circuit.product(slot, self.deposit, plus=units) for units, slot in slots]
        after = Holdings(collateral, before.debt + claim["debt"], since=nullifier)
        for number, units in enumerate(after.pledges):
            circuit.fits(f"pledge {number} is an amount", units, UNITS_BITS)
        circuit.fits("the debt is an amount", after.debt, UNITS_BITS)
        cover = after.worth(self._each("price")) - after.debt * claim["limit"]
        circuit.fits("the debt is covered", cover, WORTH_BITS)
        leaf = after.leaf(secret) + (1 - self.used)
        masked = self.deposit + gadgets.poseidon(secret, nullifier)
        circuit.equal(
            "the position has the claimed nullifier", nullifier, claim["position_nullifier"]
        )
        circuit.equal("the new position is the claimed leaf", leaf, claim["position"])
        circuit.equal("watchers are told what was pledged", masked, claim["told"])

    def _each(self, name: str) -> list[Value]:
        return [self.claim[f"{name}_{number}"] for number in range(COLLATERAL_SLOTS)]


def _describe(circuit: Circuit) -> None:
    parts = _Description(circuit)
    claim, used = parts.claim, parts.used
    first, second = parts.spent_note(0), parts.spent_note(1)
    before, secret = Holdings.allocate(circuit), parts.position_secret()
    position = before.leaf(secret)

    root, place = gadgets.climb("leaf 0", first.leaf, DEPTH)
    nullifier_0 = parts.spend(first, root, place, claim["nullifier_0"])

    root, place = gadgets.climb("leaf 1", second.leaf + used * (position - second.leaf), DEPTH)
    nullifier_1 = parts.spend(second, root, place, claim["nullifier_1"])
    circuit.nonzero("the spent notes are two", nullifier_0 - nullifier_1)
    circuit.either_zero("a position leaves room for one note", used, second.units)
    circuit.either_zero("the position is in the tree", used, root - claim["root"])

    # An unused position lies beyond the tree, so its nullifier is never that of a real one.
    nullifier = nullifier_of(secret, position, place + (1 - used) * LEAVES_MAX)
    parts.limit_change()
    parts.change_position(before, secret, nullifier)

    given = first.units + second.units + claim["lent"]
    taken = parts.new_note(0) + parts.new_note(1) + parts.deposit + claim["out"]
    circuit.equal("the units add up", given, taken)
    circuit.equal("the blank is the claimed one", parts.new_blank("blank"), claim["blank"])


TRANSACTION: Final = Statement("transaction", len(TransactionClaim._fields), _describe, _choose)
