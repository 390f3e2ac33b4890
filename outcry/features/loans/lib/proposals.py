"""The proposal of a liquidation round: all of it but its proofs.

    made = propose(positions, quote, network, liquidator)
    action = made.liquidate([keys.prove(LIQUIDATION, *task) for task in made.tasks])

All running sums are known beforehand, so the proofs can be made at the same time.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from secrets import randbelow
from typing import NamedTuple

from outcry.features.loans.lib.positions import health_percent
from outcry.features.loans.types.actions import Liquidate, Taking
from outcry.primitives.bn254.field import ORDER, to_word
from outcry.primitives.notes import cover
from outcry.primitives.notes.claims import LiquidationClaim, round_context
from outcry.primitives.notes.operations import NO_COLLATERAL, Quote, by_slot
from outcry.privacy.statements import LiquidationSecrets, Position, liquidation_claim, seizure


class Task(NamedTuple):
    """The claim and the secrets of one liquidation proof to make."""

    claim: LiquidationClaim
    secrets: LiquidationSecrets


@dataclass(frozen=True)
class Proposal:
    """A liquidation round without its proofs.

    `sums` are of each collateral token, then of the debts.
    """

    quote: Quote
    tasks: Sequence[Task] = field(repr=False)
    sums: Sequence[int]
    health_percent: int

    def liquidate(self, proofs: Sequence[bytes]) -> Liquidate:
        """The action, with a proof for each task."""
        claims, (*taken, debt) = (task.claim for task in self.tasks), self.sums
        takings = [
            Taking(to_word(one.nullifier), to_word(one.position), to_word(one.sums_after), proof)
            for one, proof in zip(claims, proofs, strict=True)
        ]
        last = self.tasks[-1]
        root, blinding = to_word(last.claim.root), to_word(last.secrets.blinding_after)
        return Liquidate(
            root, self.quote, takings, by_slot(taken), debt, blinding, self.health_percent
        )


def propose(
    positions: Iterable[Position], quote: Quote, network: bytes, liquidator: bytes
) -> Proposal:
    """A round of weak positions with paths in one tree, in an order that tells nothing of them."""
    limit, factor = cover.liquidation_limit(quote.index), cover.seizure_factor(quote.index)
    context, sums, blinding = round_context(network, liquidator), [*NO_COLLATERAL, 0], 0
    tasks, healths = [], []
    for position in sorted(positions, key=lambda one: one.nullifier):
        secrets = LiquidationSecrets(position, sums, blinding, randbelow(ORDER))
        claim = liquidation_claim(
            secrets, prices=quote.prices, limit=limit, factor=factor, context=context
        )
        lost = *seizure(position, quote.prices, factor).taken, position.debt
        sums = [total + units for total, units in zip(sums, lost, strict=True)]
        blinding = secrets.blinding_after
        tasks.append(Task(claim, secrets))
        healths.append(health_percent(position, quote) or 0)
    return Proposal(quote, tasks, sums, sum(healths) // len(healths))
