"""A third vault with its guard, and validators that can vote against rollup blocks."""

from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.guard import Staker, ValidatorTree, VoteKind, vote_digest
from outcry.primitives.secp256k1 import EvmKey
from outcry.settlement.deploying.preparation import GuardPlan
from tests.settlement.conftest import BTC, CHAIN_ID, USD, Bench

WINDOW_S = 7_200
ALLOWANCE = 20_000


class Validators:
    """The keys of validators with these stakes, and their tree."""

    def __init__(self, stakes, seed=b""):
        self.alarm_keys, self.operators = (
            [EvmKey(keccak(b"%s %s %d" % (seed, role, i))) for i in range(len(stakes))]
            for role in (b"alarm", b"operator")
        )
        rows = zip(self.alarm_keys, self.operators, stakes, strict=True)
        self.tree = ValidatorTree([Staker(a.address, o.address, stake) for a, o, stake in rows])

    def votes(self, kind, digest, indexes):
        keys = self.alarm_keys if kind is VoteKind.ALARM else self.operators
        return [(self.tree.fields(i), self.tree.proof(i), keys[i].sign(digest)) for i in indexes]


class GuardedBench(Bench):
    """`plan` changes the `GuardPlan`, and `times` the vault's other times."""

    def __init__(
        self, url, powers=(1, 1, 1, 1), plans=(USD, BTC), stakes=(1,) * 30, plan=(), **times
    ):
        self.validators = Validators(stakes)
        fields = {"allowances": dict.fromkeys(range(len(plans)), ALLOWANCE), **dict(plan)}
        self.plan = GuardPlan(self.validators.tree.root, **fields)
        times = {"window_s": WINDOW_S, **times}
        super().__init__(url, powers, plans, version=3, guard=self.plan, **times)

    def connect(self, url):
        super().connect(url)
        self.guard = self._contract("Guard", self.ask("guard"))

    def votes(self, kind, number, indexes, validators=None):
        content = self.ask("contents", number)
        digest = vote_digest(kind, CHAIN_ID, self.deployment.vault_bytes, number, content)
        return (validators or self.validators).votes(kind, digest, indexes)

    def alarm(self, number, indexes=range(3)):
        votes = self.votes(VoteKind.ALARM, number, indexes)
        return self.send("alarm", number, votes, contract=self.guard)

    def confirm(self, before, indexes=range(11)):
        """Vote for the end of the exchange at the rollup block with the statement `before`."""
        votes = self.votes(VoteKind.CONFIRMATION, before.number + 1, indexes)
        return self.send("confirm", before.number + 1, before.encode(), votes, contract=self.guard)
