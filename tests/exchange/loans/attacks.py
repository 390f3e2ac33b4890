"""What a dishonest validator, who knows every position's secret, might send as a round.

Each attack gives its action and the fault that must refuse it. Where the claim is untrue no proof
can be made, so the attacker sends that of a true one.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from dataclasses import replace as with_

from msgspec.structs import replace

from outcry.features.loans.lib.proposals import propose
from outcry.features.loans.types.errors import PricesMoved, RoundMalformed
from outcry.features.notes.types.errors import NoteSpent, ProofWrong, RootUnknown
from outcry.primitives.bn254.field import to_word
from outcry.primitives.bn254.poseidon import poseidon
from outcry.primitives.notes.formulas import position_of
from outcry.primitives.notes.operations import Quote, by_slot
from outcry.privacy.statements import LIQUIDATION, Position

ETH_SLOT = 1


@dataclass
class Scene:
    """Two `weak` positions or more that have pledged ETH, and a `healthy` one; all with paths."""

    weak: Sequence[Position]
    healthy: Position
    quote: Quote
    network: bytes
    finder: bytes
    prove: Callable

    def round(self, positions, **changes):
        scene = with_(self, **changes)
        made = propose(positions, scene.quote, scene.network, scene.finder)
        return made.liquidate([self.prove(LIQUIDATION, *task) for task in made.tasks])

    def unproved(self, position):
        """The round for a position, with the proof for a weak one."""
        made = with_(propose([position], self.quote, self.network, self.finder), health_percent=99)
        return made.liquidate([self.round(self.weak[:1]).takings[0].proof])


def a_healthy_position(scene):
    return scene.unproved(scene.healthy), ProofWrong


def a_healthy_position_at_a_price_of_ones_own(scene):
    low = Quote(by_slot([price // 100 for price in scene.quote.prices]), scene.quote.index)
    return scene.round([scene.healthy], quote=low), PricesMoved


def a_healthy_position_behind_a_weak_one(scene):
    made = propose([scene.weak[0], scene.healthy], scene.quote, scene.network, scene.finder)
    is_weak = [task.secrets.position is scene.weak[0] for task in made.tasks]
    proof = scene.prove(LIQUIDATION, *made.tasks[is_weak.index(True)])
    return with_(made, health_percent=99).liquidate([proof, proof]), ProofWrong


def a_unit_more_than_is_due(scene):
    position, true = scene.weak[0], scene.round(scene.weak[:1])
    taken = [units + (slot == ETH_SLOT) for slot, units in enumerate(true.taken)]
    rest = [held - gone for held, gone in zip(position.pledges, taken, strict=True)]
    leaf = position_of(rest, 0, position.secret, position.nullifier)
    sums = poseidon(*taken, true.debt, 7)
    taking = replace(true.takings[0], leaf=to_word(leaf), sums=to_word(sums))
    return replace(true, takings=[taking], taken=by_slot(taken), blinding=to_word(7)), ProofWrong


def sums_that_leave_out_a_unit(scene):
    true = scene.round(scene.weak[:2])
    taken = [units - (slot == ETH_SLOT) for slot, units in enumerate(true.taken)]
    return replace(true, taken=by_slot(taken)), RoundMalformed


def sums_with_a_position_that_is_left_out(scene):
    true = scene.round(scene.weak[:2])
    return replace(true, takings=true.takings[1:]), ProofWrong


def one_position_twice(scene):
    return scene.round([scene.weak[0], scene.weak[0]]), NoteSpent


def a_position_that_does_not_exist(scene):
    invented = scene.unproved(with_(scene.weak[0], secret=5))
    return replace(invented, root=to_word(scene.weak[0].root)), ProofWrong


def a_position_in_a_tree_of_ones_own(scene):
    return scene.round([with_(scene.weak[0], secret=5)]), RootUnknown


def the_proofs_of_another_finder(scene):
    return scene.round(scene.weak[:2], finder=b"\x0e" * 20), ProofWrong


ALL = (
    a_healthy_position,
    a_healthy_position_at_a_price_of_ones_own,
    a_healthy_position_behind_a_weak_one,
    a_unit_more_than_is_due,
    sums_that_leave_out_a_unit,
    sums_with_a_position_that_is_left_out,
    one_position_twice,
    a_position_that_does_not_exist,
    a_position_in_a_tree_of_ones_own,
    the_proofs_of_another_finder,
)
