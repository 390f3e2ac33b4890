"""Every market order is signed with a limit that no node has chosen."""

import sys
from fractions import Fraction

import pytest
import typer

from outcry.client import LimitNeeded, OrderRejected, RefusedByNode
from outcry.client.prices import limits, signed
from outcry.client.prices.limits import worst_ticks
from outcry.client.prices.signed import SignedPrices
from outcry.exchange.types.actions import Lifetime, Side, Trigger
from tests.client.prices.conftest import MARKET
from tests.lying.messages import refusal

pytestmark = pytest.mark.long
PERPETUAL = "ETH-PERP"
PROOF = "/signed-proof"


def limit_of(trader, sent):
    [placed] = trader.order_result(sent).placed
    return trader.grid(placed.order.market).price_text(placed.order.price)


def withhold_proofs(scene):
    scene.liar.script = lambda request: refusal("E404") if request.path.endswith(PROOF) else None


@pytest.mark.parametrize(
    ("price", "bounds"),
    [(1_000, (950, 1_050)), (1_019, (969, 1_069)), (1, (1, 1)), (Fraction(7, 2), (3, 4))],
)
def test_a_limit_is_rounded_towards_the_price_but_not_across_it(price, bounds):
    assert (worst_ticks(price, Side.SELL), worst_ticks(price, Side.BUY)) == bounds


@pytest.mark.parametrize(
    ("side", "other", "price"), [("buy", "sell", "101"), ("sell", "buy", "0.01")]
)
def test_a_lone_offer_far_from_the_mark_is_not_taken(scene, side, other, price):
    scene.offer(other, "5", price)
    before = scene.free()
    with pytest.raises(OrderRejected, match=r"filled nothing.*within its limit of") as refused:
        scene.trader.confirm(getattr(scene.trader, side)(MARKET, "5"))
    assert refused.value.code == "E209"
    assert scene.free() == before


def test_a_command_names_the_limit_that_left_its_order_partly_filled(scene, run):
    scene.offer("sell", "2", "1.05")
    scene.offer("sell", "9", "1.06")
    told = run(f"order place {MARKET} buy 5")
    assert "buy 5 XOM-USD at market, 2 filled at 1.05" in told
    assert "nothing more within its limit of 1.05 USD\n  next: " in told


def test_an_order_inside_another_action_gets_its_limit(scene):
    trader = scene.trader
    scene.offer("sell", "1", "3000", PERPETUAL)
    order = trader.order(PERPETUAL, "buy", "0.1")
    sent = trader.perpetuals.place(trader.bracket(trader.timed(order, 60), stop_loss=2_000), 5)
    assert limit_of(trader, sent) == "3150"
    scene.offer("buy", "1", "2990", PERPETUAL)
    trader.confirm(trader.perpetuals.close_position(PERPETUAL))


def test_an_isolated_order_that_fills_nothing_is_reported(scene):
    trader = scene.trader
    with pytest.raises(OrderRejected, match="filled nothing"):
        trader.confirm(trader.perpetuals.isolate(trader.order("BTC-PERP", "buy", "0.001"), 50))


def test_without_a_proof_a_position_is_closed_but_not_opened(scene):
    trader = scene.trader
    scene.offer("sell", "1", "3000", PERPETUAL)
    scene.offer("buy", "1", "2990", PERPETUAL)
    trader.confirm(trader.buy(PERPETUAL, "0.1"))
    withhold_proofs(scene)
    SignedPrices.note_jump()
    with pytest.raises(LimitNeeded):
        trader.buy(PERPETUAL, "0.1")
    trader.confirm(trader.perpetuals.close_position(PERPETUAL))
    assert trader.perpetuals.position(PERPETUAL) is None


def test_a_development_node_gains_nothing_by_withholding_its_proof(scene):
    scene.offer("sell", "5", "101")
    withhold_proofs(scene)
    with pytest.raises(LimitNeeded):
        scene.developer.buy(MARKET, "5")


def test_a_warm_order_asks_for_no_proof_but_follows_a_jump(scene, monkeypatch):
    monkeypatch.setattr(signed, "MARKS_AGE_S_MAX", 600)
    assert scene.trader.worst_price("BTC-PERP", "buy") == "63000"
    withhold_proofs(scene)
    assert scene.trader.worst_price(MARKET, "sell") == "0.95"
    scene.liar.script = lambda _: None
    scene.node.set_price("BTC", 65_000)
    assert scene.trader.worst_price("BTC-PERP", "buy") == "68250"


def test_a_replayed_state_gives_an_envelope_that_has_expired(scene, monkeypatch):
    monkeypatch.setattr(limits, "PRICED_BLOCKS_MAX", 20)
    monkeypatch.setattr(signed, "MARKS_AGE_S_MAX", 600)
    scene.trader.worst_price(MARKET, "buy")
    for _ in range(25):
        scene.offer("sell", "1", "1")
    with pytest.raises(RefusedByNode) as refused:
        scene.trader.buy(MARKET, "1")
    assert refused.value.code == "E103"


def test_a_state_below_the_height_that_the_node_reports_gives_no_price(scene, run):
    old = scene.liar.truth(f"/v1/accounts/{scene.trader.wallet.address}{PROOF}")
    scene.offer("sell", "1", "1")
    scene.lie(PROOF, lambda _: old)
    assert "E525" in run(f"order place {MARKET} buy 1", code=1)


def test_a_real_networks_state_gives_no_price_once_its_epoch_is_over(scene, monkeypatch):
    monkeypatch.setattr(signed, "DEVELOPMENT_CHAINS", ())
    monkeypatch.setattr(signed, "EPOCH_LATE_S_MAX", 10**9)
    scene.offer("sell", "1", "1")
    assert scene.trader.worst_price(MARKET, "buy") == "1.05"
    monkeypatch.setattr(signed, "EPOCH_LATE_S_MAX", -(10**9))
    SignedPrices.note_jump()
    with pytest.raises(LimitNeeded):
        scene.trader.worst_price(MARKET, "buy")


@pytest.mark.usefixtures("unsigned")
def test_without_a_signed_price_the_error_names_a_limit_that_works(scene, run):
    scene.offer("sell", "5", "1")
    scene.developer.confirm(scene.developer.buy(MARKET, "1", "1"))
    with pytest.raises(LimitNeeded, match=r'price="1.05", lifetime=Lifetime.IOC'):
        scene.trader.buy(MARKET, "1")
    assert "1.05 and --lifetime ioc" in run(f"order place {MARKET} buy 1 --yes", code=1)
    assert "1 filled" in run(f"order place {MARKET} buy 1 1.05 --lifetime ioc")


@pytest.mark.usefixtures("unsigned")
def test_without_a_signed_price_a_terminal_shows_the_limit_and_asks(scene, run, monkeypatch):
    scene.offer("sell", "5", "1")
    scene.developer.confirm(scene.developer.buy(MARKET, "1", "1"))
    asked = []
    monkeypatch.setattr(sys.stdin, "isatty", lambda: True, raising=False)
    monkeypatch.setattr(typer, "confirm", lambda question, **_: asked.append(question))
    told = run(f"order place {MARKET} buy 1 --yes")
    assert "buy XOM at 1.05 or less" in told
    assert "1 filled" in told
    assert asked == ["Do you accept it?"]


@pytest.mark.usefixtures("unsigned")
def test_on_a_development_chain_the_last_trade_is_the_price(scene):
    developer = scene.developer
    scene.offer("sell", "2", "2")
    developer.confirm(developer.buy(MARKET, "1", "2"))
    assert limit_of(developer, developer.buy(MARKET, "1")) == "2.1"
    scene.offer("sell", "1", "200")
    with pytest.raises(OrderRejected, match="filled nothing"):
        developer.confirm(developer.buy(MARKET, "1"))


def test_a_stop_loss_sells_across_a_gap_of_a_tenth_and_no_further(scene):
    trader = scene.trader
    for price in "0.9", "0.81", "0.8":
        scene.offer("buy", "1", price)
    trader.confirm(trader.place_when(trader.order(MARKET, "sell", "2"), Trigger.FALLS, "0.9"))
    [stop] = trader.waiting_orders()
    scene.developer.confirm(scene.developer.sell(MARKET, "1", "0.9", lifetime=Lifetime.IOC))
    assert trader.grid(MARKET).size_text(trader.find_order(MARKET, stop.order).traded) == "1"


@pytest.mark.parametrize("ticks", [100, 10**9])
def test_a_trailing_stop_does_not_begin_at_a_false_price(scene, ticks):
    scene.offer("buy", "1", "1")
    scene.lie("/book", lambda book: book | {"bids": [[ticks, 1]]})
    with pytest.raises(LimitNeeded, match="outcry order when"):
        scene.trader.trail(MARKET, "sell", "5", "3%")


def test_a_spot_order_through_the_vault_needs_its_own_price(scene):
    scene.offer("buy", "1", "1")
    with pytest.raises(LimitNeeded, match="no deadline"):
        scene.trader.through_vault().sell(MARKET, "1")


def test_a_purchase_for_all_free_money_gets_the_limit_that_it_can_pay(scene):
    scene.trader.confirm(scene.trader.transfer("USD", 102, 1))
    buyer = scene.trader.subaccount(1)
    scene.offer("sell", "100", "1.01")
    buyer.confirm(sent := buyer.buy(MARKET, "100"))
    assert limit_of(buyer, sent) == "1.02"
