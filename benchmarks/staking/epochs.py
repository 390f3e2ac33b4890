"""The longest block of an epoch with many validators: `python -m benchmarks.staking.epochs`.

It counts processor time through whole epochs: a slash, the count, the election of the next set,
payouts, settlements, rollup blocks, and the checks and answers of all attesters.

There are 4,096 validators, 64 seats and 50,000 delegators, with fees in four tokens. Each ballot
has 16 choices, and each epoch slashes a validator with a tenth of all delegators. Garbage
collection, signatures and storage are left out.
"""

from collections import Counter, defaultdict
from itertools import islice
from random import Random
from time import process_time

from msgspec.structs import replace

from benchmarks.rows import Row, report
from benchmarks.support.turns import compared
from benchmarks.work.timing import without_collector
from outcry.consensus.participation import Rules, elect
from outcry.consensus.participation.power import POWER_TOTAL
from outcry.exchange import BlockInput, BlockResult
from outcry.exchange.money.light_rollups import LightRollups
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.protocol import FEATURE_OF
from outcry.exchange.types.actions import Action
from outcry.exchange.types.genesis import SEATS_MAX, ExchangeGenesis, Token
from outcry.features.staking.rules.payouts import Payouts
from outcry.features.staking.rules.registry import VALIDATORS_REGISTERED_MAX
from outcry.features.staking.types.actions import Join
from outcry.features.staking.types.ballots import CHOICES_ITEMS_MAX, SetBallot
from outcry.features.staking.types.checks import AnswerCheck
from outcry.features.staking.types.delegation import Delegate
from outcry.node.validators.epoch_inputs import candidates_of
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.primitives.validator_set import Member, ValidatorSet
from tests.exchange.staking.elected_world import (
    EPOCH_MS,
    FEES,
    FOUNDERS,
    FUNDS,
    POOL,
    STAKE,
    ElectedWorld,
)
from tests.exchange.world import BASE, QUOTE, buy, codes, sell

DELEGATORS = 50_000
EPOCHS = 5
KNOWN_CANDIDATES = 100  # among which all ballots choose
FAVOURITE_PARTS = 10  # this part of all delegators has chosen the validator that is slashed
SLASH_PPM = 50_000
BLOCK_ENVELOPES = 256  # answers or orders; a round of checks has about as many
AIM_MS = 100


class Network(ElectedWorld):
    """A large network with fees in four tokens. `longest` has an epoch's times by kind of block."""

    def __init__(self, validators: int, delegators: int, seats: int) -> None:
        self.longest, self.events = defaultdict[str, float](float), Counter[str]()
        self._phase = ""
        super().__init__(seats=seats)
        self._populate(validators, delegators)
        self.begin()
        self._finish_work()
        self.begin()
        self.voters = [operator for operator, _ in self.elections.adopted.backing]
        self._finish_work()

    def genesis(self, **staking: object) -> ExchangeGenesis:
        genesis = super().genesis(**staking)
        tokens = [*genesis.tokens, Token("THIRD", 6), Token("FOURTH", 6)]
        return replace(genesis, tokens=tokens, vault_version=GUARDED_VERSION)

    def _populate(self, validators: int, delegators: int) -> None:
        """Register and delegate outside of blocks, because deposits would take minutes."""
        rng, operators = Random(0), [self._account() for _ in range(validators - len(FOUNDERS))]
        for operator in operators:
            self._act(operator, Join(self.keys(), rng.randint(STAKE, 2 * STAKE)))
        for operator in operators:
            others = rng.sample(operators[:KNOWN_CANDIDATES], CHOICES_ITEMS_MAX - 1)
            self._act(operator, SetBallot([operator, *others]))
        self._favourite = operators[0]
        for number in range(delegators):
            operator = rng.choice(operators) if number % FAVOURITE_PARTS else self._favourite
            self._act(self._account(), Delegate(operator, STAKE // 10))
        self._traders = [self._account() for _ in range(BLOCK_ENVELOPES)]
        self.run(*map(self.authorization, self._traders))

    def _account(self) -> bytes:
        context = self.exchange.context
        account = context.accounts.open(self.address())
        for token in BASE, QUOTE:
            context.money.give(account, token, FUNDS // 40)
            context.supply[token] += FUNDS // 40
        return account.address

    def _act(self, owner: bytes, action: Action) -> None:
        account = self.exchange.accounts.known(owner)
        feature = self.exchange.context.the(FEATURE_OF[type(action)])
        feature.act(ActionContext(account, action, bytes(32), 0))

    def apply(self, block: BlockInput) -> BlockResult:
        began = process_time()
        result = self.exchange.apply(block)
        if block.epoch is not None:
            self._elect(block.epoch.epoch)
        taken_ms = 1e3 * (process_time() - began)
        self.longest[self._phase] = max(self.longest[self._phase], taken_ms)
        self.events.update(type(event).__name__ for event in result.events)
        assert not codes(result), codes(result)[0]
        return result

    def _elect(self, epoch: int) -> None:
        """Compute the next set as a node does after the first block of an epoch."""
        roster = {one.operator: one for one in self.exchange.roster()}
        power = POWER_TOTAL // len(self.voters)
        members = [
            Member(one, place, roster[one].consensus, power, 1, roster[one].node)
            for place, one in enumerate(self.voters)
        ]
        in_force = ValidatorSet(epoch, members)
        elect(Rules(STAKE), in_force, {}, candidates_of(roster.values(), in_force), epoch + 1)

    def _finish_work(self) -> None:
        the = self.exchange.context.the
        features = self.elections, self.delegations, the(Payouts), the(LightRollups)
        while min(one.due_ms() for one in features) <= self.exchange.time_ms:
            self.run(ms=100)

    def time_epoch(self) -> dict[str, float]:
        """Run a whole epoch, and return the milliseconds of its longest block of each kind."""
        self.longest.clear()
        self._phase = "first block"
        self.begin(slashes={self._favourite: SLASH_PPM})
        self._phase = "count, pay and full rollup block"
        self._finish_work()
        self._phase = "checks and answers"
        self.open_checks()
        self._answer_all()
        for token in self.exchange.context.tokens:
            self.chain.add(POOL, token, 100 * FEES)
        self.run(ms=EPOCH_MS // 4)
        self._phase = "orders"
        orders = enumerate(self._traders)
        self.run(*(self.envelope(one, (sell if at % 2 else buy)(100, 100)) for at, one in orders))
        return dict(self.longest)

    def _answer_all(self) -> None:
        while operators := list(islice(self.checks.open, BLOCK_ENVELOPES)):
            nodes = {self.registry.known(one).node.evm: one for one in operators}
            keyless = (node for node in nodes if not self.exchange.accounts.known(node).keys)
            self.run(*map(self.authorization, keyless))
            answers = (AnswerCheck(one, self.checks.answers[one]) for one in operators)
            result = self.run(*map(self.envelope, nodes, answers), ms=10_000)
            while result.waiting:
                result = self.run(ms=100)


def measure(
    validators: int = VALIDATORS_REGISTERED_MAX,
    delegators: int = DELEGATORS,
    seats: int = SEATS_MAX,
    epochs: int = EPOCHS,
) -> list[Row]:
    """The longest block of each kind beside a block of orders, and that of all beside the aim."""
    with without_collector():
        network = Network(validators, delegators, seats)
        network.time_epoch()  # attesters earn from the next one on
        network.events.clear()
        times = [network.time_epoch() for _ in range(epochs)]
    assert network.events["CheckPassed"] == epochs * (validators - seats), "all have answered"
    assert network.events["Rewarded"] >= 5 * epochs * validators, "all were paid"
    assert network.events["DelegationChanged"] >= epochs * (delegators // FAVOURITE_PARTS)
    orders, peer = [one.pop("orders") for one in times], f"{BLOCK_ENVELOPES} orders"
    rows = [
        compared(f"epoch: {kind}", [one[kind] for one in times], peer, orders, "ms")
        for kind in times[0]
    ]
    name = f"longest block with {validators:,} validators and {delegators:,} delegators"
    return [*rows, compared(name, [max(one.values()) for one in times], "aim", [AIM_MS], "ms")]


if __name__ == "__main__":
    report(measure(), title="Epochs")
