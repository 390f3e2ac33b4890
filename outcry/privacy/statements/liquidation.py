"""The liquidation statement: an uncovered position loses its debt, and the collateral for it.

    worth < debt * limit
    part  = min(1, debt * factor / worth)      rounded up to 2^-32
    taken = pledge * part, for each token      rounded up to a unit

What is taken goes into running sums, of which a round opens only the last.

The verifier must check the claim: the root is one of the tree, the nullifier is new,
the sums begin at 0 and follow each other; prices, limit and factor have `PRICE_BITS`.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final

from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.notes import formulas
from outcry.primitives.notes.claims import LiquidationClaim
from outcry.primitives.notes.formulas import COLLATERAL_SLOTS, UNITS_BITS
from outcry.primitives.notes.tree import DEPTH
from outcry.privacy.circuit import Circuit, Statement, Value, gadgets, numbered
from outcry.privacy.statements._formulas import nullifier_of, position_of
from outcry.privacy.statements.positions import WORTH_BITS, Holdings, Position, holdings_secrets

PART_BITS: Final = 32
WHOLE: Final = 1 << PART_BITS


@dataclass(frozen=True, slots=True)
class LiquidationSecrets:
    """A liquidation's secrets: the position; the round's prior sums by collateral, then of debt."""

    position: Position
    sums: Sequence[int]
    blinding_before: int = field(repr=False)
    blinding_after: int = field(repr=False)


@dataclass(frozen=True, slots=True)
class Seizure:
    """The `part` of all collateral that a liquidation takes, in 2^-32, and the units by token."""

    part: int
    taken: Sequence[int]


# ---- in numbers -------------------------------------------------------------------------------


def seizure(position: Position, prices: Sequence[int], factor: int) -> Seizure:
    """What is due for a position's debt and the penalty, rounded up."""
    worth = sum(units * price for units, price in zip(position.pledges, prices, strict=True))
    part = min(WHOLE, -(-position.debt * factor * WHOLE // worth)) if worth else WHOLE
    return Seizure(part, [-(-units * part // WHOLE) for units in position.pledges])


def liquidation_claim(
    secrets: LiquidationSecrets, *, prices: Sequence[int], limit: int, factor: int, context: int
) -> LiquidationClaim:
    """What these secrets would prove; whether it is true shows when somebody tries."""
    position, nullifier = secrets.position, secrets.position.nullifier
    taken = seizure(position, prices, factor).taken
    rest = [units - gone for units, gone in zip(position.pledges, taken, strict=True)]
    sums = [sum_ + gone for sum_, gone in zip(secrets.sums, [*taken, position.debt], strict=True)]
    leaf = formulas.position_of(rest, 0, position.secret, nullifier)
    hidden = (
        poseidon(*secrets.sums, secrets.blinding_before),
        poseidon(*sums, secrets.blinding_after),
    )
    return LiquidationClaim._make(
        (position.root, nullifier, leaf, *hidden, limit, factor, context, *prices)
    )


def _choose(claim: LiquidationClaim, secrets: LiquidationSecrets) -> dict[str, int]:
    position, due = (
        secrets.position,
        seizure(secrets.position, claim[-COLLATERAL_SLOTS:], claim.factor),
    )
    return {
        **holdings_secrets(position),
        **gadgets.path_secrets("the position", position.place, position.path),
        **numbered("taken", due.taken),
        **numbered("sum", secrets.sums),
        "secret": position.secret,
        "part": due.part,
        "blinding before": secrets.blinding_before,
        "blinding after": secrets.blinding_after,
    }


# ---- in rows ----------------------------------------------------------------------------------


def _describe(circuit: Circuit) -> None:
    claim = dict(zip(LiquidationClaim._fields, circuit.inputs, strict=True))
    before, secret = Holdings.allocate(circuit), circuit.secret("secret")
    leaf = before.leaf(secret)
    root, place = gadgets.climb("the position", leaf, DEPTH)
    nullifier = nullifier_of(secret, leaf, place)
    circuit.equal("the position is in the tree", root, claim["root"])
    circuit.equal("the position has the claimed nullifier", nullifier, claim["nullifier"])

    worth = before.worth(circuit.inputs[-COLLATERAL_SLOTS:])
    circuit.fits("the debt is not covered", before.debt * claim["limit"] - worth - 1, WORTH_BITS)
    part = _part(before.debt * claim["factor"], worth)
    taken = [_taken(number, units, part) for number, units in enumerate(before.pledges)]
    rest = [units - gone for units, gone in zip(before.pledges, taken, strict=True)]
    after = position_of(rest, 0, secret, since=nullifier)
    circuit.equal("the rest is the claimed leaf", after, claim["position"])

    sums = circuit.secrets("sum", COLLATERAL_SLOTS + 1)
    grown = [sum_ + gone for sum_, gone in zip(sums, [*taken, before.debt], strict=True)]
    for when, numbers in (("before", sums), ("after", grown)):
        hidden = gadgets.poseidon(*numbers, circuit.secret(f"blinding {when}"))
        circuit.equal(f"the sums {when} are the claimed ones", hidden, claim[f"sums_{when}"])


def _part(need: Value, worth: Value) -> Value:
    """min(1, need / worth) in 2^-32, rounded up. No number here reaches 2^193, so none wraps."""
    circuit, surplus_bits = need.circuit, WORTH_BITS + PART_BITS
    part = circuit.secret("part")
    surplus = part * worth - need * WHOLE
    circuit.fits("the part is some or all", part - 1, PART_BITS)
    circuit.fits("a smaller part would not do", worth - surplus - 1, surplus_bits)
    circuit.fits("the part does, or is all", (WHOLE - part) * surplus, surplus_bits + PART_BITS)
    return part


def _taken(number: int, units: Value, part: Value) -> Value:
    """units * part, rounded up to a unit."""
    circuit, taken = units.circuit, units.circuit.secret(f"taken {number}")
    circuit.fits(f"an amount is taken of pledge {number}", taken, UNITS_BITS)
    circuit.fits(f"pledge {number} loses its part", taken * WHOLE - units * part, PART_BITS)
    return taken


LIQUIDATION: Final = Statement("liquidation", len(LiquidationClaim._fields), _describe, _choose)
