"""Nobody pays a ticket for a ticket."""

import pytest
import typer
from msgspec.structs import replace

from outcry.cli.order.small_purchases import check_purchase
from outcry.client import Side
from outcry.exchange.types.genesis import Market, Token
from tests.node.api import api_world
from tests.node.api.api_world import Trader
from tests.node.api.routes.test_api_orders import trading
from tests.node.api.test_api_stream import serving

MARKET = "TICKET-USD"


@pytest.fixture
async def alice(tmp_path, monkeypatch):
    """She is in a network that was founded with tickets in lots of one."""
    usual = api_world.make_genesis

    def with_tickets(*asked, **told):
        genesis = usual(*asked, **told)
        tokens = [Token("USD", 6), Token("TICKET", 0), *genesis.exchange.tokens[2:]]
        market = Market(MARKET, 1, 0, 1, 10_000, 1_000, 2_000)
        markets = [market, *genesis.exchange.markets[1:]]
        exchange = replace(genesis.exchange, tokens=tokens, markets=markets)
        return replace(genesis, exchange=exchange)

    monkeypatch.setattr(api_world, "make_genesis", with_tickets)
    async with serving(tmp_path) as world:
        await world.fund(Trader(1))
        async with trading(world) as trader:
            yield trader


@pytest.mark.parametrize("size", ["1", "9"])
async def test_a_purchase_that_the_fee_would_eat_is_not_sent(alice, size):
    order = alice.order(MARKET, Side.BUY, size, "20")
    with pytest.raises(typer.BadParameter, match=f"fee on {size} TICKET would be 1.* buy 500 or"):
        await check_purchase(alice, MARKET, order)


async def test_larger_ones_and_sales_are(alice):
    for side, size in (Side.BUY, "10"), (Side.SELL, "1"):
        await check_purchase(alice, MARKET, alice.order(MARKET, side, size, "20"))
