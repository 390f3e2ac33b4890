"""An exchange whose validators elect, answer checks and take delegations; without signatures."""

from collections import Counter
from itertools import count

from outcry.exchange import BlockInput, BlockResult, Exchange, VerdictInput, claimed
from outcry.exchange.envelope import Authorization, Envelope
from outcry.exchange.money.system_accounts import pool_address, reserve_address
from outcry.exchange.types.block import EpochInput, VoterInput
from outcry.exchange.types.genesis import OperatorGenesis
from outcry.exchange.types.scopes import NOBODY, SCOPE_ALL
from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.rules.delegations import Delegations
from outcry.features.staking.rules.elections import Elections
from outcry.features.staking.types.actions import Join
from outcry.features.staking.types.checks import AnswerCheck
from outcry.features.staking.types.events import Rewarded
from outcry.primitives import codec
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.election.scores import SCORE_ONE
from outcry.primitives.evm.balances import Balances
from tests.exchange.staking.staking_world import OPERATORS as FOUNDERS
from tests.exchange.staking.staking_world import VALIDATORS, VAULT, make_staking, unproved
from tests.exchange.world import (
    BASE,
    DOMAIN,
    NETWORK,
    QUOTE,
    InboxChain,
    codes,
    make_genesis,
    observed,
)

STAKE = 10**9  # the minimum, and that of each founder
FUNDS = 100 * STAKE
EPOCH_MS = 3_600_000
DAY_MS = 24 * EPOCH_MS
FEES = 10**8  # units of the quote token that `epoch` brings
POOL, RESERVE = pool_address(NETWORK), reserve_address(NETWORK)


class ElectedWorld:
    """The founders are the `voters`, unless a test names others.

    `earned` has all pay by account and token, and `balances` what rollup blocks have published.
    """

    def __init__(self, *, founders=FOUNDERS, **staking) -> None:
        self.exchange = Exchange(self.genesis(**staking), NETWORK, VALIDATORS, VAULT)
        self.chain, self.balances = InboxChain(), Balances(len(self.exchange.genesis.tokens))
        self.voters, self.earned = list(FOUNDERS), Counter[tuple[bytes, int]]()
        self._numbers, self._epochs = count(10), count(2)
        self.chain.add(RESERVE, BASE, FUNDS)
        self.fund(founders)
        the = self.exchange.context.the
        self.checks, self.elections, self.delegations = map(the, (Checks, Elections, Delegations))
        self.registry = self.exchange.staking.registry

    def genesis(self, **staking):
        operators = [OperatorGenesis(one, STAKE) for one in FOUNDERS]
        terms = {"stake_min": STAKE, "operators": operators, "day_ms": DAY_MS}
        return make_genesis(staking=make_staking(**terms | staking))

    # ---- blocks -------------------------------------------------------------------------------

    def run(self, *transactions, ms=10, seen=None, **fields) -> BlockResult:
        """Execute a block `ms` after the last one, in which voters report the inbox."""
        exchange = self.exchange
        seen = seen or observed(self.chain.entries[exchange.inbox.next_index :])
        reports = tuple((place, seen) for place in range(len(self.voters)))
        at = exchange.height + 1, exchange.time_ms + ms
        result = self.apply(BlockInput(*at, transactions, reports, **fields))
        for event in result.events:
            if type(event) is Rewarded:
                self.earned[event.operator, event.token] += event.units
        return result

    def apply(self, block: BlockInput) -> BlockResult:
        result = self.exchange.apply(block)
        if result.rollup is not None:
            self.exchange.audit()
            assert self.balances.apply(result.rollup.changes) == result.rollup.balance_root
        return result

    def begin(self, *transactions, ms=10, slashes=None, jailed=(), qualities=None) -> BlockResult:
        """Execute the first block of the next epoch."""
        verdicts = [VerdictInput(one, ppm, False) for one, ppm in (slashes or {}).items()]
        verdicts += [VerdictInput(one, 0, True) for one in jailed]
        scored = [
            VoterInput(one, 1, (qualities or {}).get(one, SCORE_ONE), SCORE_ONE)
            for one in self.exchange.inbox.holders
        ]
        seats = list(self.voters), [1] * len(self.voters), bytes(32)
        epoch = EpochInput(
            next(self._epochs), verdicts, [], [], *seats, scored, list(jailed), EPOCH_MS
        )
        return self.run(*transactions, ms=ms, epoch=epoch)

    def open_checks(self) -> None:
        """Give the epoch's seed, and execute the blocks of all rounds."""
        self.exchange.hear_beacon(self.exchange.root)
        self.run(ms=EPOCH_MS // 2)
        while self.checks.record().rounds:
            self.run(ms=self.checks.due_ms() - self.exchange.time_ms)

    def epoch(self, *, silent=(), **judged) -> Counter[bytes]:
        """End an epoch in which all attesters but the `silent` answer; the fees that each earns."""
        self.open_checks()
        self.run(*(self.answer(one) for one in self.checks.open if one not in silent))
        return self.close(**judged)

    def close(self, *transactions, **judged) -> Counter[bytes]:
        """Bring `FEES`, let all deadlines pass, and begin an epoch; the fees that each earns."""
        self.chain.add(POOL, QUOTE, FEES)
        self.run(ms=EPOCH_MS // 4 + 1)
        before = self.earned.copy()
        self.begin(*transactions, **judged)
        paid = (self.earned - before).items()
        return Counter({account: units for (account, token), units in paid if token == QUOTE})

    def wait_out_unbonding(self) -> None:
        for _ in range(4):
            self.begin(ms=7 * DAY_MS)

    # ---- owners -------------------------------------------------------------------------------

    def address(self) -> bytes:
        return next(self._numbers).to_bytes(20)

    def keys(self):
        return unproved(next(self._numbers))

    def fund(self, owners):
        """Give each of these addresses `FUNDS` and a key, and return them."""
        for owner in owners:
            self.chain.add(owner, BASE, FUNDS)
        assert not codes(self.run(*map(self.authorization, owners)))
        return owners

    def owners(self, number: int) -> list[bytes]:
        return self.fund([self.address() for _ in range(number)])

    def attesters(self, *stakes: int) -> list[bytes]:
        """Register validators with these stakes, and begin the first epoch in which they count."""
        joins = dict(zip(self.owners(len(stakes)), stakes, strict=True))
        sent = (self.envelope(one, Join(self.keys(), stake)) for one, stake in joins.items())
        assert not codes(self.run(*sent))
        self.begin()
        return list(joins)

    def authorization(self, owner: bytes):
        powers = owner.ljust(32), NOBODY, SCOPE_ALL, AMOUNT_MAX
        return claimed(
            codec.encode(Authorization(NETWORK, owner, 0, *powers, 0, bytes(65))), DOMAIN
        )

    def envelope(self, sender: bytes, *actions):
        key = self.exchange.accounts.known(sender).owner.address.ljust(32)
        head = NETWORK, sender, key, next(self._numbers), self.exchange.height + 100
        return claimed(codec.encode(Envelope(*head, codec.encode(actions), bytes(64))), DOMAIN)

    def answer(self, operator: bytes):
        return self.envelope(operator, AnswerCheck(operator, self.checks.answers[operator]))

    def refusals(self, sender: bytes, *actions) -> list[str]:
        return codes(self.run(self.envelope(sender, *actions)))

    def do(self, sender: bytes, *actions) -> None:
        assert self.refusals(sender, *actions) == []

    def wallet(self, address: bytes, token: int = BASE) -> tuple[int, int]:
        """The free and the reserved units."""
        return self.exchange.account(address).balances[token]

    def leaf(self, address: bytes) -> tuple[bytes, int]:
        """Who could take an account's stake tokens in an emergency exit, and how many."""
        payee, units = self.balances.leaf(self.exchange.accounts.known(address).index)
        return payee, units[BASE]
