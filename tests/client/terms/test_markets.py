"""Nothing is signed with the terms of a later market on one node's word."""

import json
import sys

import pytest
import typer

from outcry.client import TermsContradicted, TermsUnconfirmed, Wallet
from outcry.client.faults import RecordUnusable
from outcry.client.synchronous import Trader
from outcry.client.terms.references import references
from outcry.exchange.types.actions import Bracket, Lifetime, Place, PlaceUntil, SelfTrade, Side
from outcry.features.amm.types.actions import Convert
from tests.cli.conftest import outcry  # noqa: F401
from tests.client.terms.conftest import SMALL_LOTS, altering_markets
from tests.lying.proxy import LyingNode

MARKET, OTHER = "XOM-USD2", "XOM-USD3"


def swapping(opener):
    first, second = (opener.grid(name).market for name in (MARKET, OTHER))
    return altering_markets(XOM_USD2={"id": second}, XOM_USD3={"id": first})


def test_an_action_names_the_markets_and_tokens_at_any_depth():
    def order(market):
        return Place(market, Side.BUY, 1, 1, Lifetime.GTC, SelfTrade.CANCEL_RESTING, "")

    bracket = Bracket(PlaceUntil(order(7), 0), [order(8)])
    assert list(references(bracket)) == [("market", 7), ("market", 8)]
    conversion = Convert(5, [1, 9], 1, 1, is_exact_output=False)
    assert list(references(conversion)) == [("token", 5), ("market", 1), ("market", 9)]


@pytest.mark.parametrize("join", [False, True])
def test_no_way_of_signing_takes_one_nodes_word(connect, liar, join):
    trader = connect(join=join)
    order = trader.order(MARKET, "buy", 1, 1)
    for call in (
        lambda: trader.buy(MARKET, 1, 1),
        lambda: trader.sign([trader.twap(order, 60)]),
        lambda: trader.insist([order]),
        lambda: trader.subaccount(1).batch([order]),
        lambda: trader.liquidity.set_cover(MARKET, 1),
    ):
        with pytest.raises(TermsUnconfirmed, match=f"outcry terms accept {MARKET} [0-9a-f]{{32}}"):
            call()
    assert not liar.captured


def test_the_genesis_reading_and_cancelling_need_no_confirmation(connect):
    trader = connect()
    assert [trader.term_sheet(one) for one in ("XOM-USD", "btc-perp", "usd")] == [None] * 3
    assert trader.book(MARKET).market == MARKET
    trader.confirm(trader.buy("XOM-USD", 1, "0.01"))
    trader.confirm(trader.cancel_all(MARKET))


def test_the_trader_is_asked_once_in_plain_figures(connect, opener):
    asked = []
    for _ in range(2):
        trader = connect(approve_terms=lambda sheet: not asked.append(str(sheet)))
        trader.confirm(trader.buy(MARKET, 1, "0.01"))
    number = opener.grid(MARKET).market
    assert asked == [
        f"{MARKET} is market {number}: kind spot, size step 1 XOM, price step 0.01 USD"
    ]


def test_a_warm_order_reads_no_record(connect, wallet, monkeypatch):
    trader = connect(approve_terms=bool)
    trader.buy(MARKET, 1, "0.01")
    monkeypatch.setattr(trader._real._terms.records, "get", pytest.fail)
    trader.confirm(trader.buy(MARKET, 1, "0.01"))
    assert len(trader.account_orders(wallet.account)) == 2


def test_a_fingerprint_from_an_honest_node_rejects_false_terms(connect, liar, opener):
    liar.script, fingerprint = SMALL_LOTS, opener.term_sheet(MARKET).fingerprint
    trader = connect()
    with pytest.raises(TermsContradicted):
        trader.accept_terms(MARKET, fingerprint)
    with pytest.raises(TermsUnconfirmed):
        trader.buy(MARKET, 1, 1)


def test_stored_terms_outlast_the_program_and_refuse_a_liar(node, liar, wallet, opener, tmp_path):
    wallet.save(path := tmp_path / "wallet.json", "secret", light=True)
    with Trader.connect(node.url, wallet) as trader:
        trader.accept_terms(MARKET)
    for liar.script, market in (
        (SMALL_LOTS, MARKET),
        (swapping(opener), MARKET),
        (swapping(opener), OTHER),  # only its number is stored
    ):
        with Trader.connect(liar.url, Wallet.load(path, "secret"), approve_terms=bool) as trader:
            with pytest.raises(TermsContradicted, match=f"outcry terms forget {MARKET}"):
                trader.buy(market, 1, 1)
            with pytest.raises(TermsContradicted):
                trader.accept_terms(market)
    assert not liar.captured


def test_a_wallet_that_cannot_store_terms_still_trades(connect, wallet, tmp_path):
    wallet.save(tmp_path / "wallet.json", "secret", light=True)
    trader = connect(approve_terms=bool)
    (tmp_path / "wallet.json.networks" / trader.network.hex() / "terms").symlink_to("nowhere/else")
    with pytest.raises(RecordUnusable):
        trader.accept_terms(MARKET)
    assert trader.buy(MARKET, 1, "0.01").receipt


def test_a_cancellation_is_refused_only_under_a_false_number(connect, liar, opener):
    connect().accept_terms(MARKET)
    liar.script = SMALL_LOTS
    assert connect().cancel_all(MARKET).receipt
    liar.script = swapping(opener)
    with pytest.raises(TermsContradicted):
        connect().cancel_all(OTHER)
    assert connect().cancel_all().receipt


def test_false_terms_can_be_forgotten(connect, liar, node):
    liar.script = SMALL_LOTS
    connect().accept_terms(MARKET)
    trader = connect(node.url, approve_terms=bool)
    with pytest.raises(TermsContradicted):
        trader.check_terms(MARKET)
    assert (trader.forget_terms(MARKET.lower()), trader.forget_terms(MARKET)) == (True, False)
    trader.check_terms(MARKET)


def test_two_nodes_confirm_terms_without_a_question(connect, liar, node):
    assert connect([liar.url, node.url]).buy(MARKET, 1, "0.01").receipt
    assert connect().buy(MARKET, 1, "0.01").receipt


def test_a_second_node_exposes_a_liar(connect, liar, node):
    liar.script = SMALL_LOTS
    with pytest.raises(TermsContradicted) as refusal:
        connect([liar.url, node.url], approve_terms=bool).buy(MARKET, 1, 1)
    assert "size step 1 XOM" in refusal.value.__notes__[1]
    assert not liar.captured


def test_a_third_node_cannot_veto_two_that_agree(connect, liar, node):
    liar.script = SMALL_LOTS
    with LyingNode(node) as second:
        assert connect([node.url, liar.url, second.url]).buy(MARKET, 1, "0.01").receipt


@pytest.mark.parametrize("alias", ["{}", "{}/", "http://localhost:{port}"])
def test_two_urls_of_one_node_count_once(connect, liar, alias):
    liar.script = SMALL_LOTS
    second = alias.format(liar.url, port=liar.url.rpartition(":")[2])
    with pytest.raises(TermsUnconfirmed):
        connect([liar.url, second]).buy(MARKET, 1, 1)


def test_a_market_without_a_tick_is_ignored(connect, liar):
    liar.script = altering_markets(XOM_USD2={"tick_units": 0})
    assert MARKET not in connect().symbols()


def test_a_later_market_cannot_take_a_known_name(connect, liar, opener):
    liar.script = altering_markets(XOM_USD={"symbol": "XOM-USD9"}, XOM_USD2={"symbol": "XOM-USD"})
    assert connect().grid("XOM-USD").market == 0
    liar.script = altering_markets(XOM_USD3={"symbol": MARKET})
    assert not connect()._real._known.has_number(opener.grid(OTHER).market)


def test_an_opener_is_not_asked_unless_the_number_is_another_or_the_money_real(
    connect, liar, wallet, opener
):
    trader = connect()
    trader.confirm(trader.listings.open_market("USD-XOM", price_step="0.01", size_step="1"))
    liar.script = altering_markets(USD_XOM={"id": opener.grid(OTHER).market}, XOM_USD3={"id": 99})
    with pytest.raises(TermsUnconfirmed):
        connect().buy("USD-XOM", 1, 1)
    trader.markets()
    wallet.store("networks").remove(f"{trader.network.hex()}/development")
    with pytest.raises(TermsUnconfirmed):
        connect(liar.node.url).buy("USD-XOM", 1, 1)
    wallet.store("networks").put(f"{trader.network.hex()}/development", record=True)
    assert connect(liar.node.url).buy("USD-XOM", 1, "0.01").receipt


def test_a_better_price_in_a_new_market_stops_no_conversion(connect, opener):
    for market, price in ("XOM-USD", "2"), (MARKET, "1.5"):
        opener.confirm(opener.sell(market, 10, price))
    trader = connect()

    def route():
        return trader.liquidity.quote(8, "USD", "XOM", exact_output=True).bounds.markets

    assert route() == [0]
    trader.accept_terms(MARKET)
    assert route() == [opener.grid(MARKET).market]


@pytest.fixture
def run(outcry, liar, wallet, monkeypatch):  # noqa: F811
    wallet.save("outcry-wallet.json", "secret", light=True)
    monkeypatch.setenv("OUTCRY_NODE", liar.url)
    return lambda line: outcry(*line.split())


@pytest.mark.long
def test_a_script_accepts_terms_by_the_next_step_and_never_by_yes(run):
    order = f"order place {MARKET} buy 1 0.01 --yes"
    refused = run(order)
    assert (refused.code, "size step 1 XOM" in refused.err) == (1, True)
    fingerprint = json.loads(run(f"terms show {MARKET} --json").out)["fingerprint"]
    assert f"outcry terms accept {MARKET} {fingerprint}" in refused.err
    assert "E555" in run(f"terms accept {MARKET}").err
    assert "E556" in run(f"terms accept {OTHER} {fingerprint}").err
    assert run(f"terms accept {MARKET} {fingerprint}").code == run(order).code == 0
    assert "are forgotten" in run(f"terms forget {MARKET}").out
    assert "E555" in run(order).err


@pytest.mark.long
def test_a_command_at_a_terminal_shows_the_terms_and_asks_once(run, monkeypatch):
    questions = []
    monkeypatch.setattr(sys.stdin, "isatty", lambda: True)
    monkeypatch.setattr(typer, "confirm", lambda question, **_: not questions.append(question))
    first, second = (run(f"order place {MARKET} buy 1 0.01 --yes") for _ in range(2))
    assert (first.code, second.code, questions) == (0, 0, ["Accept these terms?"])
    assert "price step 0.01 USD" in first.err
