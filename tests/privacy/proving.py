"""Real proofs for tests: of a tiny statement in milliseconds, of the true ones in a quarter second.

    proof = prove(TRANSACTION, *payment(seed=1))      # holds under development_keys()

The development keys are derived once on a machine, and then come from the user's cache.
"""

from functools import cache
from random import Random

from outcry.primitives.bn254.field import ORDER
from outcry.primitives.notes import formulas
from outcry.primitives.notes.claims import TransactionClaim
from outcry.primitives.notes.tree import NoteTree
from outcry.privacy.circuit import Circuit, Statement
from outcry.privacy.groth16.proving_key import ProvingKey
from outcry.privacy.groth16.setup import Trapdoor, derive
from outcry.privacy.keys import ProvingKeys
from outcry.privacy.statements import (
    Blank,
    MadeNote,
    NoPosition,
    SpentNote,
    TransactionSecrets,
    transaction_claim,
)


def _describe_cube(circuit: Circuit) -> None:
    (cube,) = circuit.inputs
    x = circuit.secret("x")
    circuit.equal("the cube is that of x", x * x * x, cube)


CUBE = Statement("cube", 1, _describe_cube, lambda _claim, x: {"x": x})


@cache
def tiny_key(statement: Statement = CUBE, seed: bytes = b"tiny") -> ProvingKey:
    return derive(statement.compile(), Trapdoor.from_seed(seed))


def prove(statement: Statement, claim, secrets) -> bytes:
    return ProvingKeys.development().prove(statement, claim, secrets)


def payment(seed: int) -> tuple[TransactionClaim, TransactionSecrets]:
    """A true claim in a tree of its own: two notes of token 0 become two others and a fee."""
    chance = Random(seed)

    def scalar() -> int:
        return chance.randrange(ORDER)

    spending, reading = scalar(), scalar()
    owner = formulas.owner_of(formulas.authority_of(spending), reading)
    notes = [(700, scalar()), (300, scalar())]
    blanks = [formulas.blank_of(0, formulas.address_of(owner, each)) for _, each in notes]
    tree = NoteTree()
    tree.append([formulas.note_of(0, note[0], b) for note, b in zip(notes, blanks, strict=True)])
    spent = [
        SpentNote(units, 0, r, place, tree.path(place)) for place, (units, r) in enumerate(notes)
    ]
    made = MadeNote(900, 0, scalar()), MadeNote(99, 0, scalar())
    secrets = TransactionSecrets(
        spending, reading, (spent[0], spent[1]), made, Blank(0, scalar()), NoPosition(scalar())
    )
    return transaction_claim(secrets, root=tree.root, token=0, out=1, context=scalar()), secrets
