"""A network whose four operators vote on proposals."""

from outcry.features.governance.rules import NOTICE_DAYS, Governance
from outcry.features.governance.types.actions import AcceptProposal, ParameterChange, ProposeChanges
from tests.exchange.staking.staking_world import StakingWorld
from tests.exchange.world import codes

DAY_MS = 10_000
NOTICE_MS = NOTICE_DAYS * DAY_MS


def proposal(values):
    changes = [ParameterChange(*label.partition(":")[::2], one) for label, one in values.items()]
    return ProposeChanges("Because", changes)


class Governed(StakingWorld):
    def __init__(self, **changes):
        super().__init__(day_ms=DAY_MS, **changes)

    @property
    def governance(self):
        return self.exchange.context.the(Governance)

    def value(self, name, subject=""):
        return self.governance.declared()[name, subject].value

    def states(self):
        return {one.number: one.state for one in self.governance.proposals()}

    def send(self, action, operators=range(4)):
        """The error codes that these operators get for an action."""
        return codes(self.run(*(self.operators[at].envelope(action) for at in operators)))

    def schedule(self, values, proposer=0):
        assert self.send(proposal(values), [proposer]) == []
        assert self.send(AcceptProposal(self.governance.proposed)) == []

    def change(self, values):
        self.schedule(values)
        self.begin(after_ms=NOTICE_MS)
        assert self.states()[self.governance.proposed] == "applied"
