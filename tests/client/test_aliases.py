"""The names of earlier releases do what they did."""

import asyncio
import runpy
import subprocess
import sys
from unittest import mock

import pytest
import trio

import outcry
from outcry import exchange
from outcry.client import aio
from outcry.client.synchronous import Trader
from outcry.features.perpetuals.types.errors import NoPosition


@pytest.fixture
def trader(outcry_node):
    with Trader.connect(outcry_node.url, outcry_node.wallet(USD=1_000)) as connected:
        connected.confirm(connected.authorize())
        connected.confirm(connected.transfer("USD", "400", 1))
        yield connected


def dollars(trader):
    return sum(one.free for one in trader.balances()) // 10**6


def test_a_bare_close_closes_the_account_and_warns(trader):
    with pytest.warns(UserWarning, match="close_account") as caught:
        trader.confirm(trader.subaccount(1).close())
    assert caught.pop(UserWarning).filename == __file__
    assert dollars(trader) == 1_000


def test_close_account_does_not_warn(trader, recwarn):
    trader.confirm(trader.subaccount(1).close_account())
    assert dollars(trader) == 1_000
    assert [one for one in recwarn if "close" in str(one.message)] == []


def test_close_with_a_market_concerns_only_the_position(trader):
    with pytest.raises(NoPosition):
        trader.close("BTC-PERP", "50%")
    assert dollars(trader) == 600


def test_the_warning_of_an_awaited_close_names_the_caller(outcry_node, trader):
    async def close(kind):
        async with kind.connect(outcry_node.url, trader.wallet) as connected:
            with pytest.warns(UserWarning, match="close_account") as caught:
                await connected.subaccount(1).close()
        return caught.pop(UserWarning).filename

    assert trio.run(close, outcry.Trader) == asyncio.run(close(aio.Trader)) == __file__


def test_a_subclass_may_have_its_own_close_position_and_close_account(outcry_node, trader):
    class Bot(outcry.Trader):
        async def close_position(self):
            return await self.close("BTC-PERP")

        async def close_account(self):
            return await self.close()

    async def close():
        async with Bot.connect(outcry_node.url, trader.wallet) as bot:
            with pytest.raises(NoPosition):
                await bot.close_position()
            with pytest.warns(UserWarning, match="close_account"):
                await bot.confirm(await bot.subaccount(1).close_account())

    trio.run(close)
    assert dollars(trader) == 1_000


CALLERS = [
    ("account_margins", lambda bot: bot.margin()),
    ("account_margins", lambda bot: bot.positions()),
    ("account_margins", lambda bot: bot.isolated("BTC-PERP")),
    ("account_margins", lambda bot: bot.close("BTC-PERP")),
    ("account_margin_history", lambda bot: bot.margin_history()),
    ("positions", lambda bot: bot.position("BTC-PERP")),
    ("terms", lambda bot: bot.funding("BTC-PERP")),
    ("terms", lambda bot: bot.backstop("BTC-PERP", "buy", 1)),
    ("perpetual", lambda bot: bot.trail("BTC-PERP", "sell", 1, "3%")),
    ("pool", lambda bot: bot.shield("USD", 1)),
    ("leases_of", lambda bot: bot.leases()),
    ("check_stake", lambda bot: bot.top_up(1)),
    ("check_joining", lambda bot: bot.check_stake(1)),
    ("validators", lambda bot: bot.check_joining(1)),
]
"""A released method, and a call that used it in 0.2.0."""


def test_an_override_is_called_where_it_was(outcry_node):
    async def call_all():
        for name, call in CALLERS:
            kind = type("Bot", (outcry.Trader,), {name: mock.Mock(side_effect=LookupError(name))})
            async with kind.connect(outcry_node.url, outcry.Wallet.create()) as bot:
                with pytest.raises(LookupError, match=name):
                    await call(bot)

    trio.run(call_all)


def test_an_operator_is_a_base_of_traders_that_needs_no_wallet(outcry_node):
    from outcry.client.operator import Operator

    class Unsigned(Operator):
        async def batch(self, actions):
            return actions

    async def leave():
        async with Unsigned.connect(outcry_node.url) as operator:
            return await operator.leave()

    assert issubclass(outcry.Trader, Operator)
    assert trio.run(leave) == [outcry.Leave()]


@pytest.mark.parametrize(
    ("module", "names"),
    [
        ("answers.files", {"FileView", "LeaseView"}),
        ("client.views", {"OrderView", "LeasesView", "ValidatorsView", "TradeView"}),
        ("exchange.types.actions", {"Place", "Join", "LEASE_BYTES_MAX"}),
        ("exchange.types.events", {"Forfeited", "PositionChanged", "Told"}),
        ("exchange.types.events.told", {"Told"}),
        ("exchange.types.faults", {"InsufficientFunds", "NoPosition", "NoLoans"}),
        ("exchange.types.loans", {"Bid", "BidSet"}),
    ],
)
def test_a_star_import_has_the_released_names(tmp_path, module, names):
    program = tmp_path / "program.py"
    program.write_text(f"from outcry.{module} import *")
    assert names <= runpy.run_path(program).keys()


@pytest.mark.process
def test_a_moved_module_is_an_attribute_of_its_released_package():
    program = """
import outcry
assert outcry.Trader
assert outcry.client.chain.Chain is outcry.Chain
assert outcry.client.notes.purse.Purse is outcry.Purse
assert outcry.answers.perpetuals.MarginView is outcry.MarginView
assert outcry.exchange.types.perpetuals.Isolate is outcry.Isolate
assert outcry.exchange.types.faults.perpetuals.NoPosition
assert outcry.primitives.cid.to_text
from outcry.privacy.wallet.records import Movement
assert Movement is outcry.Movement is outcry.privacy.wallet.records.Movement
"""
    subprocess.run([sys.executable, "-c", program], check=True, timeout=60)


def test_the_exchanges_exports_have_their_released_members():
    assert exchange.Exchange.go_over_to is exchange.Exchange.upgrade_to
    for kind in (exchange.OfferView, exchange.ParentView, exchange.WaitingView):
        view = kind(*kind.__match_args__)
        assert view.asked == view.request == "request"
