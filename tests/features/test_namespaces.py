"""Each feature has a namespace in the SDK, and the released names lead to the same."""

import asyncio
import dataclasses
import inspect
import subprocess
import sys
from importlib import import_module
from operator import attrgetter
from unittest import mock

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
                function = inspect.unwrap(getattr(outcry.Trader, name))
                assert function is attrgetter(path)(trader).__func__

    trio.run(compare)


@pytest.mark.exhaustive
@pytest.mark.essential
@pytest.mark.parametrize("name", ["positions", "loans", "validators"])
async def test_a_released_method_can_be_mocked(name):
    trader = object.__new__(outcry.Trader)
    for owner in (outcry.Trader, trader):
        with mock.patch.object(owner, name, return_value=7):
            assert await getattr(trader, name)() == 7
    for double in (
        mock.create_autospec(trader.__class__, instance=True),
        mock.AsyncMock(outcry.Trader),
    ):
        await getattr(double, name)()
        getattr(double, name).assert_awaited_once()


def test_a_subclass_may_use_the_name_of_a_namespace(outcry_node):
    class Bot(outcry.Trader):
        notes = query = "its own"

        async def perpetuals(self):
            return await super().perpetuals()

    async def trade(wallet):
        async with Bot.connect(outcry_node.url, wallet) as bot:
            await bot.confirm(await bot.authorize())
            assert (await bot.pool()).height > 0
            assert await bot.positions() == []
            with pytest.raises(outcry.OrderRejected, match="margin"):
                await bot.confirm(await bot.buy("BTC-PERP", "0.1", 59_000))

    trio.run(trade, outcry_node.wallet(USD=100))


@pytest.mark.process
def test_released_imports_work_in_a_new_process():
    program = """
from outcry.client.notes import borrower, finder, lender, purse
from outcry.client.operator import AUTHORIZED_S
from outcry.answers.files import LeaseView
from outcry.exchange.types.loans import Bid, BidSet
from outcry.exchange.states import faults, markets, sequencer
from outcry.privacy.ceremony import states
from outcry.states.holder import folder
from outcry.devnet.crash.loans import scenario
assert purse.Purse
"""
    subprocess.run([sys.executable, "-c", program], check=True, timeout=60)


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


def test_each_feature_says_what_its_action_lacks(outcry_node):
    with synchronous.Trader.connect(outcry_node.url, outcry_node.wallet(USD=100)) as trader:
        trader.confirm(trader.authorize())
        order = trader.order("BTC-PERP", "buy", "0.01", 59_000)
        for sent in (
            trader.add_margin("USD", 500),
            trader.isolate(order, 500),
            trader.shield("USD", 500),
        ):
            with pytest.raises(outcry.OrderRejected, match=r"needs 500[.\d]* USD, and 100 USD are"):
                trader.confirm(sent)
