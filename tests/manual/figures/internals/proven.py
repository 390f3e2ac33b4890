"""Limits in docs/internals/proven.md."""

from outcry.features.proven.rules import feature, rewards
from outcry.features.proven.rules.succession import EARLIER_STATES_ITEMS_MAX
from outcry.features.proven.service.duties import jobs
from outcry.features.proven.service.retirement.divergence import LOST_BLOCK_S_MAX
from outcry.features.proven.types import terms
from outcry.features.states.settlement.history import PAYING_BLOCKS_MAX
from outcry.settlement.deploying.preparation import GUARDED_SIGNERS_MAX

FIGURES = [
    f"stores them, up to {GUARDED_SIGNERS_MAX}",
    f"for {LOST_BLOCK_S_MAX // 3_600} hours",
    f"at most {EARLIER_STATES_ITEMS_MAX} of them",
    f"After {feature.SIGNATURES_PER_BLOCK_ITEMS_MAX} such signatures",
    f"the books have {feature.PROVEN_ORDERS_MAX:,} orders",
    f"fewer than {feature.ASSURED_ORDERS_MAX} can add",
    f"for up to {terms.BLOCK_S_MAX // 60} minutes",
    f"at most {terms.BACKLOG_SLOTS_MAX:,}, or one",
    f"over {terms.PROVED_SLOTS_MAX:,} proved slots",
    f"has waited for {terms.WAITING_S_MAX // 60} minutes",
    f"the last {rewards.PAID_CALLS_ITEMS_MAX} commits and proofs",
    f"fewer than {jobs.OWN_UNPROVED_BLOCKS_MAX} of its commits",
    f"the last {PAYING_BLOCKS_MAX} final blocks",
    f"its turn within {jobs.TURNS_S_MAX // 60} minutes",
    f"a missing proof within {jobs.TAKEOVERS_S_MAX // 60} minutes",
]
