"""A command does all that it says or nothing, and names what is left."""

import json
import re
import shlex
from types import SimpleNamespace

import pytest
import trio

from outcry import client
from outcry.cli.chat.terminal.commands import Commands
from outcry.cli.chat.terminal.trading_panel import TradingPanel
from outcry.client.faults import InvalidEnvelopeId, NotMainAccount, OrderRejected
from outcry.client.synchronous import Trader
from outcry.testing import local_node

PERP = "BTC-PERP"


@pytest.fixture(scope="module")
def node():
    with local_node() as running:
        yield running


@pytest.fixture(scope="module")
def maker(node):
    with Trader.connect(node.url, node.wallet(USD=100_000)) as made:
        made.confirm(made.authorize())
        made.confirm(made.perpetuals.add_margin("USD", 90_000))
        quotes = [made.order(PERP, "sell", 5, 60_000), made.order(PERP, "buy", 5, 59_990)]
        made.confirm(made.batch(quotes))
        yield made


@pytest.fixture
def trader(node, maker):  # noqa: ARG001  # it quotes on both sides
    """A trader with 300 of 2,000 USD in the margin, long 0.01 BTC. Its orders end with the test."""
    with Trader.connect(node.url, node.wallet(USD=2_000)) as made:
        made.confirm(made.authorize())
        made.confirm(made.perpetuals.add_margin("USD", 300))
        made.confirm(made.buy(PERP, "0.01"))
        yield made
        for account in made.all_accounts().values():
            account.confirm(account.cancel_all())


@pytest.fixture
def run(outcry, node, trader, monkeypatch):
    """The trader's command line: JSON decoded, or else all that it prints."""
    monkeypatch.setenv("OUTCRY_NODE", node.url)
    trader.wallet.save("outcry-wallet.json", "secret", light=True)

    def run_line(line, code=0):
        done = outcry(*shlex.split(line))
        assert done.code == code, done.err + done.out
        return json.loads(done.out) if "--json" in line else done.out + done.err

    return run_line


def standing(trader):
    margin = trader.perpetuals.margin()
    return margin.cash, margin.leverage[PERP], trader.balances()


def test_a_refused_order_leaves_leverage_and_margin_as_they_were(run, trader):
    before = standing(trader)
    run(f"order place {PERP} buy 0.01 --stop-loss 61000 --leverage 75", code=1)
    assert "at 75x" in run(f"order place {PERP} buy 0.9 --leverage 75", code=1)
    run(f"order place {PERP} buy 2 60000 --twap 60 --slices 2 --leverage 75", code=1)
    assert standing(trader) == before
    order = trader.order(PERP, "buy", "0.5")
    with pytest.raises(OrderRejected):
        trader.confirm(trader.perpetuals.place(trader.bracket(order, stop_loss=61_000), 75, 500))
    assert standing(trader) == before
    trader.confirm(trader.perpetuals.place(order, 75, 500))
    assert standing(trader)[1] == 75


@pytest.mark.long
def test_cancelling_names_the_orders_of_other_accounts_or_cancels_them(run, trader):
    placed = run(f"order place {PERP} buy 0.01 59000 --isolated 50 --stop-loss 58000 --json")
    entry, stop = (order["order"] for order in placed["orders"])
    for command in ("cancel-all", "fence", "cancel-after 60", "waiting"):
        assert f"still open in subaccount 16: orders {entry}, {stop}" in run(f"order {command}")
    assert run("order cancel-all --all-accounts --json")["remaining"] == []
    assert [one.order_numbers() for one in trader.all_accounts().values()] == [[], []]


@pytest.mark.long
def test_a_failed_look_at_what_is_left_does_not_call_a_request_executed(run, monkeypatch):
    async def fail(*_):
        raise client.RefusedByNode("E470", "the node is busy", "")

    for line in (
        "order cancel-all",
        f"position leverage {PERP} 10",
        "account transfer all USD --to 2",
    ):
        with monkeypatch.context() as patch:
            patch.setattr(client.Trader, "accounts_of", fail)
            said = run(f"{line} --no-wait")
        assert "accepted, not executed yet" in said
        assert "executed, so" not in said


@pytest.mark.long
def test_an_account_that_the_key_cannot_reach_is_named(run, trader):
    run("account transfer 100 USD --to 2")
    run("order place XOM-USD buy 5 1 --account 2")
    account = run("wallet api-key bot.json --light --account 2 --json")["account"]
    said = run(f"order cancel-all --all-accounts --wallet bot.json --account {account}", code=1)
    assert "the main account: failed" in said
    assert trader.subaccount(2).orders() == []


@pytest.mark.long
def test_closing_names_the_positions_of_other_accounts_or_closes_them(run, trader):
    run(f"order place {PERP} buy 0.01 --isolated 50")
    assert "unchanged in subaccount 16" in run(f"position protect {PERP} --stop-loss 50000")
    assert "unchanged in subaccount 16" in run(f"position leverage {PERP} 10")
    assert "still open in subaccount 16: long 0.01" in run(f"position close {PERP} 50%")
    run(f"position close {PERP} 0.001 --all-accounts", code=2)
    closed = run(f"position close {PERP} --all-accounts --json")
    assert [one["closed"] for one in closed["accounts"]] == ["0.005", "0.01"]
    assert closed["positions"] == trader.perpetuals.positions() == []


@pytest.mark.long
def test_every_summary_and_every_all_names_the_money_that_it_leaves_out(run):
    run("account transfer 100 USD --to 2")
    run("margin add 40 USD --account 2")
    run("order place XOM-USD buy 5 1")
    for command in ("account", "account list", "wallet balance", "withdraw all USD"):
        said = run(command)
        assert f"the margin is worth 299.1 USD, backs long 0.01 {PERP}" in said
        assert said.count("the margin of subaccount 2 is worth 40 USD") == 1
    assert "5 USD stay reserved" in said
    assert "subaccount 2 has 60 USD" in said
    assert run("account --json")["elsewhere"][0]["margin"]["equity"] == "299.1"
    for command in ("margin status", "position list", "margin remove all USD"):
        assert "subaccount 2 is worth 40 USD" in run(command)


@pytest.mark.long
def test_a_ladder_is_placed_whole_or_names_its_placed_orders(run, trader):
    assert "none of the 10" in run("order scale XOM-USD buy 3000 1.00 0.91", code=1)
    assert trader.orders() == []
    said = run(f"order scale {PERP} buy 0.12 60000 59000 --orders 2", code=1)
    assert "1 of 2 actions" in said
    assert "0.06 filled at 60000" in said


@pytest.mark.long
def test_no_money_stays_halfway_to_an_isolated_margin(run, trader, node):
    node.deposit(trader.address, BTC=1)
    run(f"order place {PERP} buy 0.01 --isolated 50")
    run(f"margin add 0.0005 BTC --market {PERP}", code=1)
    assert "--account 16" in run(f"margin remove 49 USD --market {PERP}", code=1)
    run("account transfer 70 USD --to 16")  # the first step of a command that was killed
    run(f"margin add 70 USD --market {PERP}")
    run(f"margin remove 10 USD --market {PERP}")
    assert trader.subaccount(16).perpetuals.margin().cash == 109_100_000
    run(f"margin remove all USD --market {PERP}")
    assert not any(one.free for one in trader.subaccount(16).balances())


@pytest.mark.long
def test_an_envelope_is_found_by_its_printed_id_on_any_page(trader):
    (first,) = trader.order_history()
    for _ in range(2):
        trader.confirm(trader.batch([trader.order("XOM-USD", "buy", 1, 1)] * 64))
    assert [one.order for one in trader.placed_by(first.envelope)] == [first.order]
    assert trader.order_result(first.envelope).placed[0].order.order == first.order
    with pytest.raises(InvalidEnvelopeId):
        trader.order_result("mine")


@pytest.mark.long
def test_the_vault_does_not_act_for_the_main_account_in_place_of_another(trader):
    with pytest.raises(NotMainAccount):
        trader.subaccount(2).through_vault().cancel_all()


@pytest.mark.long
def test_an_order_is_placed_and_cancelled_with_printed_values(run, trader):
    line = f"order place {PERP} buy '0.01 BTC' 59\u202f000.5 --leverage 25\u00d7 --good-for '3 min'"
    (first,) = run(f"{line} --json")["orders"]
    assert (first["size"], first["price"], standing(trader)[1]) == ("0.01", "59000.5", 25)
    assert len(run("order list --limit 1\u202f000 --json")["orders"]) == 1
    name = f"#{first['order']}"
    run(f"{line} --client-id {name}")
    run(f"order cancel {PERP} {name} --account 'the main account'")
    run(f"order cancel {PERP} {name}", code=1)  # a repetition does not mean the other order
    (third,) = run(f"{line} --json")["orders"]
    run(f"order cancel {PERP} #{third['order']}")
    assert trader.order_numbers() == [first["order"]]


@pytest.mark.long
def test_a_room_reads_a_grouped_size_as_one_number_and_names_what_stays(trader, node):
    trader.confirm(trader.perpetuals.isolate(trader.order(PERP, "buy", "0.01", 59_000), 50))
    shown = []

    async def decline(question):
        shown.append(question)

    async def type_in():
        async with client.Trader.connect(node.url, trader.wallet) as own:
            room, panel = SimpleNamespace(trader=own), TradingPanel(own, "XOM-USD")
            session = SimpleNamespace(room=room, panel=panel, notice=shown.append, confirm=decline)
            for line in ("/sell 1\u202f500", "/cancel all"):
                await Commands(session).obey(line)

    trio.run(type_in)
    assert shown[0].startswith("sell 1500 XOM at the market")
    assert "still open in subaccount 16" in shown[-1]


def advised(refusal, pattern):
    found = re.search(pattern, refusal)
    assert found, refusal
    return found[0]


@pytest.mark.long
def test_the_advised_margin_is_round_and_has_some_to_spare(run):
    order = f"order place {PERP} sell 0.01"
    refusal = run(f"{order} --isolated 5", code=1)
    assert "0.1 USD for the loss against the mark: 25.99985 USD are missing" in refusal
    run(f"{order} {advised(refusal, '--isolated 33.1 ')}")
    resting = f"order place {PERP} buy 0.2 50000"
    run(advised(run(resting, code=1), r"margin add \d+ USD"))
    run(resting)


@pytest.mark.long
def test_a_refusal_names_the_subaccount_that_was_meant(run, trader):
    trader.confirm(trader.perpetuals.close_position(PERP))
    for order in (trader.order(PERP, "buy", "0.01"), trader.order(PERP, "buy", "0.01", 59_000)):
        trader.confirm(trader.perpetuals.isolate(order, 50))
    (number,) = trader.subaccount(16).order_numbers()
    for line in (
        f"order replace {PERP} {number} 0.005 59000",
        f"order cancel {PERP} {number}",
        f"order place {PERP} sell 0.01 --reduce-only",
    ):
        run(f"{line} {advised(run(line, code=1), '--account 16')}")


@pytest.mark.long
def test_an_input_is_taken_or_refused_for_its_real_cause(run):
    for line, code, wanted in (
        ("order cancel-all --account 3", 1, "outcry account transfer AMOUNT TOKEN --to 3"),
        (f"order place {PERP} buy '100 USD'", 2, "is in USD, not in BTC"),
        (f"order place {PERP} buy $100", 2, "is in $, not in BTC"),
        (f"order place {PERP} buy 0.01 59000 --lifetime fok", 1, "give a higher price"),
        (f"position close {PERP} 'short 0.01'", 2, "the position is long 0.01 BTC"),
        (f"position close {PERP} 'long 0.01 BTC'", 0, "0.01"),
    ):
        assert wanted in run(line, code)


@pytest.mark.long
def test_a_sale_of_all_takes_the_whole_lots_that_are_free(run, node):
    node.wallet(XOM="50.000001").save("seller.json", "secret", light=True)
    run("wallet authorize --wallet seller.json")
    run("order place XOM-USD sell all 1 --wallet seller.json")
    assert [one["size"] for one in run("order list --wallet seller.json --json")["orders"]] == [
        "50"
    ]
    run("order cancel-all --wallet seller.json")
    assert "convert all USD XOM" in run("order place XOM-USD buy all 1", code=2)
    assert "takes XOM, not" in run("validator top-up 5 USD", code=2)
