"""Each feature has a namespace in the SDK, and the released names lead to the same."""

import asyncio
import dataclasses
import inspect
from importlib import import_module
from operator import attrgetter

import pytest
import trio
from msgspec.structs import replace

import outcry
from outcry.aliases import MOVED
from outcry.client import aio, aliases, synchronous
from outcry.client.envelopes.meanings import meaning
from outcry.exchange.types import actions, events, faults
from outcry.features.listings.types import MarketOpened
from outcry.features.names.types import Named, TakeName
from outcry.features.perpetuals.types.errors import NoPosition

ALIASES = aliases.VIEWER_METHODS | aliases.TRADER_METHODS


async def read(kind, url, wallet):
    async with kind.connect(url, wallet) as trader:
        markets = await trader.perpetuals()
        symbols = trader.perpetuals.symbols(), trader.perpetual_symbols()
        margins = await trader.perpetuals.margin(), await trader.margin()
        return [one.symbol for one in markets], symbols, [one.equity for one in margins]


def test_a_namespace_is_callable_and_has_methods_in_all_styles(outcry_node):
    given = outcry_node.url, outcry_node.wallet(USD=100)
    with synchronous.Trader.connect(*given) as trader:
        trader.confirm(trader.authorize())
        trader.confirm(trader.perpetuals.add_margin("USD", 40))
        trader.confirm(trader.names.take("alice"))
        symbols = [one.symbol for one in trader.perpetuals()]
        equity, address = trader.margin().equity, "0x" + trader.address.hex()
        assert trader.names([address]) == {address: "alice"}
        assert synchronous.Trader.names(trader, [address]) == {address: "alice"}
        assert trader.loans().rounds == len(trader.loans.rounds()) == len(trader.loan_rounds())
        assert trader.validators().validators == [trader.validators.get("v0")]
    assert "BTC-PERP" in symbols
    assert equity > 0
    expected = symbols, (symbols, symbols), [equity, equity]
    assert trio.run(read, outcry.Trader, *given) == expected
    assert asyncio.run(read(aio.Trader, *given)) == expected


def test_a_released_method_is_that_of_its_namespace(outcry_node):
    async def compare():
        async with outcry.Trader.connect(outcry_node.url, outcry.Wallet.create()) as trader:
            for name, path in ALIASES.items():
                assert getattr(trader, name).__func__ is attrgetter(path)(trader).__func__
                assert (
                    inspect.unwrap(getattr(outcry.Trader, name)) is getattr(trader, name).__func__
                )

    trio.run(compare)


def test_an_event_of_type_other_can_be_read_with_its_class(outcry_node):
    wallet = outcry_node.wallet(XOM=100_000)
    with synchronous.Trader.connect(outcry_node.url, wallet) as trader:
        trader.confirm(trader.authorize())
        with trader.stream("account", account="0x" + trader.address.hex()) as updates:
            sent = trader.listings.open_market("XOM-USD2", price_step="0.01", size_step="1")
            update = next(one for one in updates if one.events_of(MarketOpened))
    [opened], [other] = update.events_of(MarketOpened), update.events
    assert (opened.source, opened.account) == (sent.id, wallet.account)
    assert (other.name, other.fields["market"]) == ("market_opened", "XOM-USD2")
    for record in ("", "0xzz", other.record[:-2]):
        damaged = dataclasses.replace(update, events=(replace(other, record=record),))
        with pytest.raises(outcry.NodeMisbehaved):
            damaged.events_of(MarketOpened)


def test_a_moved_module_is_found_by_its_released_name():
    for released, present in MOVED.items():
        assert import_module(f"outcry.{released}") is import_module(f"outcry.{present}")


def test_a_type_of_a_feature_is_found_where_it_was_released():
    assert (faults.NoPosition, actions.TakeName, events.Named) == (NoPosition, TakeName, Named)
    assert not hasattr(faults, "NoSuchError")


def test_the_sdk_knows_what_the_error_of_a_feature_means():
    assert meaning(NoPosition.code)[1] == NoPosition.advice
