"""Each feature has a namespace in the SDK."""

import asyncio
import dataclasses

import pytest
import trio
from msgspec.structs import replace

import outcry
from outcry.client import aio, synchronous
from outcry.client.envelopes.meanings import meaning
from outcry.features.listings.types import MarketOpened
from outcry.features.perpetuals.types.errors import NoPosition


async def read(kind, url, wallet):
    async with kind.connect(url, wallet) as trader:
        markets = await trader.perpetuals()
        margin = await trader.perpetuals.margin()
        return [one.symbol for one in markets], trader.perpetuals.symbols(), margin.equity


@pytest.mark.long
def test_a_namespace_is_callable_and_has_methods_in_all_styles(outcry_node):
    given = outcry_node.url, outcry_node.wallet(USD=100)
    with synchronous.Trader.connect(*given) as trader:
        trader.confirm(trader.authorize())
        trader.confirm(trader.perpetuals.add_margin("USD", 40))
        trader.confirm(trader.names.take("alice"))
        symbols = [one.symbol for one in trader.perpetuals()]
        equity, address = trader.perpetuals.margin().equity, "0x" + trader.address.hex()
        assert trader.names([address]) == {address: "alice"}
        assert synchronous.Trader.names(trader, [address]) == {address: "alice"}
        assert trader.loans().rounds == len(trader.loans.rounds())
        assert trader.validators().validators == [trader.validators.get("v0")]
    assert "BTC-PERP" in symbols
    assert equity > 0
    expected = symbols, symbols, equity
    assert trio.run(read, outcry.Trader, *given) == expected
    assert asyncio.run(read(aio.Trader, *given)) == expected


@pytest.mark.long
def test_an_event_of_type_other_can_be_read_with_its_class(outcry_node):
    wallet = outcry_node.wallet(XOM=100_000)
    with synchronous.Trader.connect(outcry_node.url, wallet) as trader:
        trader.confirm(trader.authorize())
        with trader.stream("account", account=trader.address) as updates:
            sent = trader.listings.open_market("XOM-USD2", price_step="0.01", size_step="1")
            update = next(one for one in updates if one.events_of(MarketOpened))
    [opened], [other] = update.events_of(MarketOpened), update.events
    assert (opened.source, opened.account) == (sent.id, wallet.account)
    assert (other.name, other.fields["market"]) == ("market_opened", "XOM-USD2")
    for record in ("", "0xzz", other.record[:-2]):
        damaged = dataclasses.replace(update, events=(replace(other, record=record),))
        with pytest.raises(outcry.NodeMisbehaved):
            damaged.events_of(MarketOpened)


def test_the_sdk_knows_what_the_error_of_a_feature_means():
    assert meaning(NoPosition.code)[1] == NoPosition.advice


@pytest.mark.long
def test_each_feature_says_what_its_action_lacks(outcry_node):
    with synchronous.Trader.connect(outcry_node.url, outcry_node.wallet(USD=100)) as trader:
        trader.confirm(trader.authorize())
        order = trader.order("BTC-PERP", "buy", "0.01", 59_000)
        for sent in (
            trader.perpetuals.add_margin("USD", 500),
            trader.perpetuals.isolate(order, 500),
            trader.shield("USD", 500),
        ):
            with pytest.raises(outcry.OrderRejected, match=r"needs 500[.\d]* USD, and 100 USD are"):
                trader.confirm(sent)
