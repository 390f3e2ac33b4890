"""Mistakes with checks, pay and delegations.

stake-story  a test of `tests.exchange.staking` that tells what the rule is for
"""

from dataclasses import dataclass
from functools import partial

from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.rules.delegations import Delegations
from outcry.features.staking.rules.payouts import Payouts
from tests.exchange.staking import test_attester_checks as checks
from tests.exchange.staking import test_delegations as delegations
from tests.exchange.staking import test_payouts as payouts
from tests.exchange.staking.elected_world import ElectedWorld
from tests.mutants import liquidity
from tests.mutants.engines import Finding
from tests.mutants.perpetuals import rewritten
from tests.mutants.registry import Mutant


@dataclass(frozen=True)
class Story(liquidity.Story):
    """One test, with these arguments."""

    kind = "attesters"

    def calm(self) -> Finding | None:
        """The founders end an epoch alone."""
        ElectedWorld().epoch()
        return None

    def run(self) -> Finding | None:
        return self._found("stake-story", partial(self.test, *self.arguments))


STORIES = [  # name, the mistake, the test, and what is changed
    ("answer-without-operator", "All attesters of a round have the same answer.",
     Story(checks.test_attesters_of_one_round_have_different_answers),
     (Checks.answer, "block, operator)", "block)")),
    ("answer-from-snapshot", "An answer depends only on the state after its block.",
     Story(checks.test_an_answer_from_the_snapshot_after_its_block_earns_nothing),
     (Checks.end_block, "context.history", "bytes()")),
    ("answer-without-deadline", "A late answer counts.",
     Story(checks.test_an_answer_earns_up_to_its_deadline, arguments=(1,)),
     (Checks.act, "self.context.time_ms > check.deadline_ms", "False")),
    ("unearned-pay-shared", "The pay of a censored validator goes to the others.",
     Story(payouts.test_censoring_answers_and_votes_gains_nothing, arguments=(0,)),
     (Payouts._earners, "stake += own + delegated",
      "stake += (own + delegated) * bool(checks.merit(operator).quality)")),
    ("delegation-earns-at-once", "A delegation in an epoch's last block earns for all of it.",
     Story(payouts.test_stake_earns_only_for_whole_epochs),
     (Delegations._delegate, "item.earning, item.waiting + action.units",
      "item.earning + action.units, item.waiting")),
    ("delegator-outruns-slash", "Units that have begun to unbond escape a slash.",
     Story(delegations.test_a_slash_takes_its_part_of_all_units_that_stand_behind_a_validator),
     (Delegations._settle, "item.slashed_unbonding()", "item.unbonding")),
]  # fmt: skip

MUTANTS = [
    Mutant(name, mistake, "own", partial(rewritten, change), story, "stake-story")
    for name, mistake, story, change in STORIES
]
