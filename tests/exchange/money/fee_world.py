"""An exchange with tiers, rebates, referrals and a development fund."""

from typing import Any

from outcry.exchange import BlockResult
from outcry.exchange.types.events import FeeShared
from outcry.exchange.types.genesis import FeeRules, FeeTier
from tests.exchange.world import BASE, QUOTE, Trader, World, buy, sell

FUND = b"\xfd" * 20
DAY_MS = 24 * 3_600_000
TIERS = [
    FeeTier(100_000, 200_000, 100_000),
    FeeTier(1_000_000, 1_000_000, 500_000, 100_000),
]


def make_rules(**changes: Any) -> FeeRules:
    given: dict[str, Any] = {
        "volume_token": QUOTE,
        "tiers": TIERS,
        "referral_ppm": 100_000,
        "referred_ppm": 50_000,
        "fund": FUND,
        "fund_ppm": 100_000,
    }
    return FeeRules(**(given | changes))


class FeeWorld(World):
    """Alice, Bob and Carol own 10^12 units of each token."""

    def __init__(self, rules: FeeRules | None = None, **changes: Any) -> None:
        super().__init__(funded=False, fees=make_rules() if rules is None else rules, **changes)
        self.carol = Trader(3)
        self.traders = self.alice, self.bob, self.carol
        for trader in self.traders:
            for token in (BASE, QUOTE):
                self.chain.add(trader.address, token, 10**12)
        self.run(*(trader.authorize() for trader in self.traders), report=self.chain.entries)

    def trade(
        self, maker: Trader, taker: Trader, price: int, lots: int, *, after_ms: int = 10
    ) -> BlockResult:
        """One sells, the other buys, in one block."""
        last = self.exchange.height + 50
        return self.run(
            maker.envelope(sell(price, lots), last_valid=last),
            taker.envelope(buy(price, lots), last_valid=last),
            time_ms=self.exchange.time_ms + after_ms,
        )

    def tier(self, trader: Trader) -> int:
        return self.exchange.accounts.known(trader.address).tier

    def free(self, address: bytes) -> list[int]:
        return [wallet.free for wallet in self.exchange.accounts.known(address).wallets]


def shared(result: BlockResult) -> list[tuple[bytes, int, int, str]]:
    """(account, token, units, reason) of what traders got back in a block."""
    found = [event for event in result.events if isinstance(event, FeeShared)]
    return [(event.account, event.token, event.units, event.reason) for event in found]
