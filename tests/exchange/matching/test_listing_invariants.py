"""What holds whatever people ask for while markets open and close."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from outcry.exchange import Exchange
from outcry.exchange.types.events import Filled
from outcry.features.listings.types import CloseMarket, MarketClosed, MarketOpened, OpenMarket
from tests.exchange.everything import MARKETS, STORAGE, TOKENS, UNTOLD, Everything
from tests.exchange.staking.staking_world import VALIDATORS
from tests.exchange.world import NETWORK, make_genesis
from tests.sizes import sized

BLOCKS = 80
FIRST = MARKETS[:2]  # they trade two of three tokens for each other


class Listing(Everything):
    """Everything, and people who open markets, close them, and trade there."""

    def make_exchange(self, **changes):
        genesis = make_genesis(tokens=TOKENS, markets=FIRST, storage=STORAGE, **changes)
        return Exchange(genesis, NETWORK, VALIDATORS)

    def wish(self, who):
        dice = self.dice
        if dice.random() < 0.05:
            steps = dice.choice([20_001, 10**6]), dice.choice([1_237, 10**6])
            base, quote = dice.choice("ABC"), dice.choice("ABC")
            name = f"{base}-{quote}{dice.choice(['', 2, 3])}"
            pair = "ABC".index(base), "ABC".index(quote)
            return OpenMarket(name, *pair, *steps, 1_237, 23_456)
        if dice.random() < 0.1:
            return CloseMarket(dice.randrange(8))
        return super().wish(who)


def owned(account):
    held = [wallet.free + wallet.reserved for wallet in account.wallets]
    held[0] += account.bonded + account.unbonding
    return held


@settings(max_examples=sized(2, 50))
@given(st.integers(0, 2**64 - 1))
@pytest.mark.long
def test_every_account_owns_what_events_say(seed):
    """The world audits each block, and has copies of it go on from snapshots."""
    flow = Listing(seed)
    for _ in range(BLOCKS):
        flow.next_block()
    for account in flow.exchange.accounts.by_index:
        told = [flow.owned[account.address, token] for token in range(len(account.wallets))]
        assert owned(account) == told or account.address in UNTOLD


@pytest.mark.long
def test_the_flows_open_use_and_close_markets():
    found = set()
    for seed in sized([1], range(12)):
        flow = Listing(seed)
        for _ in range(BLOCKS):
            for event in flow.next_block().events:
                if isinstance(event, MarketOpened | MarketClosed) or (
                    isinstance(event, Filled) and event.market >= len(FIRST)
                ):
                    found.add(type(event))
    assert found == {MarketOpened, MarketClosed, Filled}
