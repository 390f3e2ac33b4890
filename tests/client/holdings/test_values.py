"""Reference prices, the total of an owner's holdings, and its PnL."""

from contextlib import ExitStack
from unittest.mock import patch

import httpx
import pytest

from outcry.client import ReferencePrice, Scope
from outcry.client.faults import NodeUnreachable
from outcry.client.synchronous import Trader
from outcry.features.notes.client.viewer import NotesViewer
from outcry.node.risk import prices
from outcry.node.settlement import claims
from outcry.node.settlement.observer import Observer
from outcry.testing import local_node
from tests.client.terms.trusting import accept_any
from tests.waiting import wait_until

USD, DAY_S = 10**6, 86_400


@pytest.fixture
def connect(outcry_node):
    def trader_with(**funds):
        wallet = outcry_node.wallet(**funds)
        trader = stack.enter_context(
            Trader.connect(outcry_node.url, wallet, approve_terms=accept_any)
        )
        trader.confirm(trader.authorize(~Scope(0)))
        return trader

    with ExitStack() as stack:
        yield trader_with


def trade(buyer, seller, market, size, price):
    seller.confirm(seller.sell(market, size, price))
    buyer.confirm(buyer.buy(market, size, price))


def open_market(opener, other, symbol, price_step, size_step):
    opener.confirm(opener.listings.open_market(symbol, price_step=price_step, size_step=size_step))
    for trader in opener, other:
        trader.markets()


def price_of(trader, symbol):
    number, token = trader.known_tokens.find(symbol)
    found = trader.reference_prices().price_of(number)
    return found and (found.value(10**token.decimals), found.source)


def test_a_value_is_rounded_down_and_so_is_a_debt():
    price = ReferencePrice(2, "XOM", 2, 3, "trade", "XOM-USD", 0)
    assert [price.value(units) for units in (4, 3, -3, -4)] == [2, 2, -2, -3]


@pytest.mark.long
def test_a_purchase_in_a_later_market_costs_its_fee_whatever_dust_trades_say(outcry_node, connect):
    buyer, seller = connect(USD=10_000), connect(ETH=10, XOM=10_000, USD=100)
    open_market(seller, buyer, "ETH-USD", "0.1", "0.00001")
    trade(buyer, seller, "ETH-USD", 3, 3_000)
    trade(connect(USD=100), seller, "ETH-USD", "0.01", 2_900)
    assert price_of(buyer, "ETH") == (3_000 * USD, "index")
    found = buyer.holdings()
    assert (found.total, found.pnl.profit) == (9_982 * USD, -18 * USD)
    url = f"{outcry_node.url}/v1/owners/{found.owner}/value"
    assert httpx.get(url, trust_env=False).json()["points"][-1]["value"] == found.total
    assert buyer.account_risk(buyer.address).value == found.total


@pytest.mark.long
def test_a_token_has_no_value_until_a_market_prices_it_and_those_of_the_genesis_win(connect):
    buyer, seller = connect(USD=100, ETH=1), connect(XOM=10_000, USD=100)
    assert {row.symbol for row in seller.holdings().unpriced} == {"XOM"}
    open_market(seller, buyer, "XOM-ETH", "0.000001", "1")
    trade(buyer, seller, "XOM-ETH", 10, "0.001")
    assert price_of(buyer, "XOM") == (3 * USD, "trade")
    trade(buyer, seller, "XOM-USD", 10, 1)
    assert price_of(buyer, "XOM") == (USD, "trade")


@pytest.mark.long
def test_deposits_and_payments_count_at_the_index_of_their_block(outcry_node, connect):
    owner, payee = connect(ETH=10, USD=100), connect(USD=1)
    outcry_node.set_price("ETH", 3_100)
    outcry_node.advance(3)
    outcry_node.deposit(owner.address, ETH=1)
    owner.confirm(owner.pay("ETH", 5, payee.address))
    owner.confirm(owner.withdraw("ETH", 6))
    assert [one.holdings().pnl.profit for one in (owner, payee)] == [1_000 * USD, 0]
    outcry_node.advance(DAY_S, step=DAY_S)
    assert [owner.holdings(pnl_days=days).pnl.profit for days in (1, 3)] == [0, 1_000 * USD]


@pytest.mark.long
def test_a_token_without_an_index_comes_in_at_the_last_trade_before(outcry_node, connect):
    buyer, seller = connect(USD=100), connect(XOM=100, USD=1)
    for price in "1", "1.01":
        trade(buyer, seller, "XOM-USD", 10, price)
    owner = connect(XOM=1_000)
    outcry_node.advance(1)
    trade(buyer, seller, "XOM-USD", 10, "1.03")
    pnl = owner.holdings().pnl
    assert (pnl.opening, pnl.net_inflow, pnl.profit) == (0, 1_010 * USD, 20 * USD)


@pytest.mark.long
def test_pnl_and_risk_read_only_the_earlier_prices_of_the_owners_tokens(connect):
    for owner, count in (connect(USD=1), 0), (connect(ETH=1), 2):
        with patch.object(prices, "_indexed", wraps=prices._indexed) as read:
            assert owner.holdings().pnl.profit == 0
            owner.account_risk(owner.address)
        assert read.call_count == count


@pytest.mark.long
def test_a_part_that_cannot_be_read_is_named(connect, monkeypatch):
    async def fail(_namespace):
        raise NodeUnreachable("the node", "it is away")

    monkeypatch.setattr(NotesViewer, "pool", fail)
    found = connect(USD=5).holdings()
    assert (found.total, found.unread[0].split(" could")[0]) == (5 * USD, "private notes")


@pytest.mark.long
def test_a_deposit_and_a_withdrawal_count_once_on_their_way(tmp_path):
    def places():
        found = owner.holdings()
        assert found.unread == []
        return [(row.item or row.place, row.units // USD) for row in found.holdings]

    with local_node(tmp_path, vault=True) as node:
        wallet = node.wallet(USD=100)
        node.mint(wallet.address, USD=50)
        with Trader.connect(node.url, wallet, evm=node.evm) as owner:
            with patch.object(Observer, "_take"):
                deposit = owner.deposit("USD", 50)
                assert places() == [("balance", 100), ("deposit", 50)]
            owner.wait_credited(deposit)
            assert places() == [("balance", 150)]
            with patch.object(claims._Listing, "_state", return_value="payable"):
                owner.confirm(owner.withdraw("USD", 30))
                assert places() == [("balance", 120), ("withdrawal", 30)]
                wait_until(lambda: node.advance(1) or owner.withdrawals())
                assert places() == [("balance", 120), ("withdrawal", 30)]
            wait_until(lambda: node.advance(1) or places() == [("balance", 120)])
