"""True claims of each statement, and what a liar makes of them."""

import random
from dataclasses import dataclass, replace
from functools import cache
from typing import Any

from outcry.primitives.bn254.field import ORDER, unpack_scalars
from outcry.primitives.notes import formulas
from outcry.primitives.notes.tree import NoteTree
from outcry.privacy import statements
from outcry.privacy.circuit import Statement
from outcry.privacy.circuit.witness import solve
from tests.privacy.circuit.reading import rows_of, value

ONE = 1 << 32
MOST = 2**63 - 1
TOKEN, CLEAN, TAINTED = 1, 0xC1EA, 0xBAD
SPENDING, READING, Z_RANDOMNESS, SINCE, CONTEXT, *_OTHERS = (
    random.Random(seed).randrange(ORDER) for seed in range(11)
)
OWNER = formulas.owner_of(formulas.authority_of(SPENDING), READING)
PLEDGES, PRICES = (500, 600, 700, 800), (40 * ONE, 3 * ONE, 2 * ONE, ONE)
WORTH = 24_000  # of these pledges at these prices
LIMIT, FACTOR = ONE * 100 // 80, ONE * 105 // 100


@dataclass(frozen=True)
class Scene:
    """A claim, the typed secrets from which it came, and what the prover gives the circuit."""

    statement: Statement
    claim: Any
    secrets: Any
    chosen: dict[str, int]

    @classmethod
    def of(cls, statement, claim, secrets):
        return cls(statement, claim, secrets, dict(statement.choose(claim, secrets)))

    def wires(self) -> list[int]:
        return unpack_scalars(solve(self.statement.compile(), self.claim, self.chosen).wires)

    def broken(self) -> list[str]:
        return solve(self.statement.compile(), self.claim, self.chosen).broken

    def claiming(self, **fields):
        return replace(self, claim=self.claim._replace(**fields))

    def choosing(self, chosen):
        """Other secrets, and the leaves and nullifiers that follow from them; the root stays."""
        lying = replace(self, chosen=self.chosen | chosen)
        wires, computed = lying.wires(), _computed_inputs(self.statement)
        named = {self.claim._fields[wire - 1]: side for wire, side in computed.items()}
        return lying.claiming(
            **{name: value(side, wires) for name, side in named.items() if name != "root"}
        )


@cache
def _computed_inputs(statement):
    """For each input that a guard compares with something, that."""
    compiled = statement.compile()
    rows = [rows_of(statement)[guard.start] for guard in compiled.guards]
    inputs = range(1, 1 + compiled.inputs)
    return {wire: a for a, b, c in rows for wire in inputs if b == {0: 1} and c == {wire: 1}}


def blank(origin, randomness):
    return formulas.blank_of(origin, formulas.address_of(OWNER, randomness))


def planted(*leaves):
    """A tree with these leaves from place 6 on."""
    tree = NoteTree()
    tree.append([*_OTHERS, *leaves])
    return tree


def position(pledges=PLEDGES, debt=100, origin=CLEAN, beside=()):
    secret = blank(origin, Z_RANDOMNESS)
    tree = planted(*beside, formulas.position_of(pledges, debt, secret, SINCE))
    return statements.Position(
        pledges, debt, secret, SINCE, tree.size - 1, tree.path(tree.size - 1)
    ), tree


def _notes(units, origins):
    """The leaves, and the notes once a tree has them."""
    owned = [*enumerate(zip(units, origins, strict=False))]
    leaves = [formulas.note_of(TOKEN, each, blank(origin, 70 + n)) for n, (each, origin) in owned]
    return leaves, lambda tree: (
        *(
            statements.SpentNote(each, origin, 70 + n, 6 + n, tree.path(6 + n))
            for n, (each, origin) in owned
        ),
        *(statements.SpentNote.empty(80 + n) for n in range(len(units), 2)),
    )


def _transaction(tree, spent, made, kept, change, out, loan):
    notes = statements.MadeNote(made[0], kept[0], 91), statements.MadeNote(made[1], kept[1], 92)
    secrets = statements.TransactionSecrets(
        SPENDING, READING, spent, notes, statements.Blank(kept[2], 93), change
    )
    public = {"root": tree.root, "token": TOKEN, "out": out, "context": CONTEXT, "loan": loan}
    return Scene.of(
        statements.TRANSACTION, statements.transaction_claim(secrets, **public), secrets
    )


def payment(spent=(900, 400), made=(1000, 290), origins=(CLEAN, CLEAN), kept=(0, 0, 0), out=10):
    """`kept` are the origins of the new notes and of the blank."""
    leaves, notes = _notes(spent, origins)
    tree = planted(*leaves)
    return _transaction(
        tree, notes(tree), made, kept, statements.NoPosition(94), out, statements.Loan()
    )


def loan(pledged=0, debt=0, slot=0, origins=(CLEAN, CLEAN), kept=(0, 0, 0), held=PLEDGES, **terms):
    """A note of 900 units and a position with a debt of 100; `origins` are theirs."""
    leaves, notes = _notes([900], origins)
    before, tree = position(held, origin=origins[1], beside=leaves)
    change = statements.PositionChange(before, origins[1], Z_RANDOMNESS, pledged)
    slots = [int(number == slot) for number in range(4)]
    public = replace(statements.Loan(0, debt, debt, ONE, slots, PRICES), **terms)
    return _transaction(tree, notes(tree), (890 + debt - pledged, 0), kept, change, 10, public)


def liquidation(debt=WORTH * 87 // 100, pledges=PLEDGES, prices=PRICES, limit=LIMIT, factor=FACTOR):
    secrets = statements.LiquidationSecrets(position(pledges, debt)[0], (1, 2, 3, 4, 5), 95, 96)
    claim = statements.liquidation_claim(
        secrets, prices=prices, limit=limit, factor=factor, context=CONTEXT
    )
    return Scene.of(statements.LIQUIDATION, claim, secrets)


OWNERSHIP = statements.Ownership(SPENDING, READING, CLEAN, Z_RANDOMNESS)


def opening(ownership=OWNERSHIP):
    secrets = statements.OpeningSecrets(position()[0], ownership)
    return Scene.of(statements.OPENING, statements.opening_claim(secrets, context=CONTEXT), secrets)


def association(origin=CLEAN):
    """Its place is that of `CLEAN`, or for no origin that of an empty leaf."""
    tree, place = NoteTree(statements.ASSOCIATION_DEPTH), 2 if origin else 3
    tree.append([11, 12, CLEAN, 0])
    secrets = statements.AssociationSecrets(origin, 97, place, tree.path(place))
    claim = statements.association_claim(secrets, context=CONTEXT)._replace(root=tree.root)
    return Scene.of(statements.ASSOCIATION, claim, secrets)


TRUE = {
    "transaction": lambda: loan(pledged=5, debt=7, kept=(CLEAN, 0, CLEAN)),
    "liquidation": liquidation,
    "opening": opening,
    "association": association,
}
"""For each statement a true claim in which every secret plays a part."""
