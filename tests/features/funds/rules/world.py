"""An exchange with one fund: Alice provides in public and shields, Bob relays and trades."""

from msgspec.structs import asdict, replace

from outcry.exchange import Exchange
from outcry.exchange.types.actions import Side
from outcry.exchange.types.genesis import Market, MarketRules, PoolTerms, Token
from outcry.exchange.types.scopes import SCOPE_ALL
from outcry.exchange.types.tokens import FIRST_FUND_ID
from outcry.features.funds.rules import FundQueues, Funds
from outcry.features.funds.types.actions import BuyShares, JoinQueue, OpenFund, RedeemShares
from outcry.features.funds.types.terms import BATCH_DELAY_MS, ROOT_AGE_MS_MIN
from outcry.features.notes.rules.proofs import Check
from outcry.primitives.notes.entries import SHIELD_BOX_BYTES, decode_entry
from tests.exchange.pool_world import FEE, KEYS, RIGHT, WRONG, PoolWorld
from tests.exchange.staking.staking_world import VALIDATORS, VAULT, StakingWorld
from tests.exchange.world import BASE, NETWORK, QUOTE, Trader, codes, make_genesis
from tests.features.amm.rules.world import LOT, PRICE, add, take

FUND, FACTORY = FIRST_FUND_ID, b"f" * 20
SHARES = 10**9  # at first they cost about as many units of each token
WEALTH, SHIELDED = 10**13, 10**11
THIRD = 2


class FundWorld(StakingWorld, PoolWorld):
    def __init__(self, exponent=None, rules=None, day_units=WEALTH, keys=KEYS, factory=FACTORY):
        self._founded = {
            "tokens": [Token(name, 6, 100) for name in ("XOM", "USD", "ABC")],
            "markets": [Market("XOM-USD", BASE, QUOTE, LOT, 1, 0, 0, rules or MarketRules())],
            "pool": PoolTerms(keys, [FEE] * 3, [day_units] * 3),
        }
        self._people = 200
        super().__init__()
        self.alice, self.bob = self.providers(2)
        self.do(self.alice, add(-60_000, 60_000, price=PRICE))
        assert codes(self.vote(OpenFund(FUND, 0, exponent, factory))) == []
        self.do(self.alice, self.shield(SHIELDED), self.shield(SHIELDED, QUOTE))
        self.fund = self.exchange.context.the(Funds).find(FUND)
        self.tickets = self.exchange.context.the(FundQueues).tickets.by_number

    def make_exchange(self, **changes):
        return Exchange(make_genesis(**changes | self._founded), NETWORK, VALIDATORS, VAULT)

    def verdicts(self, block):
        found = super().verdicts(block)
        for item in block.transactions:
            for action in (one for one in item.actions if isinstance(one, BuyShares)):
                claims = action.claims(NETWORK, item.transaction.account)
                for spend, claim in zip(action.spends, claims, strict=True):
                    if spend.proof in (RIGHT, WRONG):
                        name = Check.of(KEYS.transaction, spend.proof, claim).name
                        found[name] = spend.proof == RIGHT
        return found

    def providers(self, count):
        """New owners who have `WEALTH` of each token."""
        made = [Trader(self._people + number) for number in range(count)]
        self._people += count
        for first in range(0, count, 10):
            some, tokens = made[first : first + 10], (BASE, QUOTE, THIRD)
            paid = [self.chain.add(one.address, token, WEALTH) for one in some for token in tokens]
            self.run(*(one.authorize(SCOPE_ALL) for one in some), report=paid)
        return made

    def do(self, trader, *actions):
        result = self.ask(trader, *actions)
        assert not codes(result), codes(result)
        return result

    def vote(self, motion):
        return self.run(*(operator.envelope(motion) for operator in self.operators))

    def wait(self, ms):
        return self.run(time_ms=self.exchange.time_ms + ms)

    def free(self, trader):
        return [self.balance(trader, token)[0] for token in (BASE, QUOTE)]

    def trade(self, lots):
        """Let Bob buy from the pool, or below 0 sell to it."""
        self.do(self.bob, take(Side.BUY if lots > 0 else Side.SELL, abs(lots)))

    def purchase(self, shares=SHARES, spare=1):
        base, quote = self.fund.assets().cost(shares)
        first = self.spend(base + spare, token=self.fund.opening.base)
        second = self.spend(quote + spare, token=QUOTE, blank=first.blank)
        return BuyShares(self.fund.id, shares, first, second)

    def redemption(self, shares=SHARES, **changes):
        spend = self.spend(token=self.fund.id, out=shares)
        return replace(RedeemShares(**asdict(spend), fee_token=QUOTE), **changes)

    def buy(self, shares=SHARES):
        """The units that shares have cost, without fees."""
        before = list(self.notes.log.hidden)
        self.do(self.bob, self.purchase(shares))
        return [before[token] - self.notes.log.hidden[token] - FEE for token in self.fund.tokens]

    def redeem(self, shares=SHARES):
        """The units that shares have brought, before the fee."""
        self.wait(ROOT_AGE_MS_MIN)
        self.do(self.bob, self.redemption(shares))
        (_, base), (_, quote) = decode_entry(self.notes.entries[-1]).proceeds
        return [base, quote + FEE]

    def ticket(self, level=10, shares=SHARES, spare=0):
        offer = (units + spare for units in self.fund.assets().cost(shares))
        return JoinQueue(FUND, shares, level, *offer, self.scalar(), bytes(SHIELD_BOX_BYTES))

    def join(self, providers, **terms):
        assert codes(self.run(*(one.envelope(self.ticket(**terms)) for one in providers))) == []

    def batch(self):
        return self.wait(BATCH_DELAY_MS)
