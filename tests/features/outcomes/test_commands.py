"""`outcry outcome`, from the opening of a market to its payout."""

import re
import sys

import pytest
import typer

from outcry.cli.output import instant
from outcry.features.feeds.cli.texts import print_lines
from outcry.features.outcomes.cli.tickets import ONE_HALF
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.feeds.world import MATCH
from tests.features.outcomes import local
from tests.features.outcomes.commands import command_for


@pytest.fixture
def alice(outcry_node, outcry):  # noqa: F811
    """The opener of market 1, which has a cap of 10. This account bids 0.40 for 20 No."""
    run = command_for(outcry_node, outcry, outcry_node.wallet(USD=1_000))
    local.add_feed(outcry_node, title="Rain [/b] {0}", contracts_max=10)
    opened = run("outcome open 1 --above 1,5")
    assert re.search("fee of 1 USD.*bond of 100.*at most 10 .*one half.*market 1 is", opened, re.S)
    assert "E555" in run("outcome buy 1 no 20 0.40 --yes", code=1)
    run("terms accept outcome:1 --yes")
    assert "20 left in the book" in run("outcome buy 1 no 20 0.40")
    return run


@pytest.fixture
def bob(outcry_node, outcry, alice):  # noqa: F811, ARG001
    """A trader who has accepted the terms of market 1."""
    run = command_for(outcry_node, outcry, outcry_node.wallet(USD=100))
    run("terms accept outcome:1 --yes")
    return run


def test_a_title_can_neither_add_a_line_nor_steer_the_terminal(capsys):
    print_lines(["Rain\r\n  cost: 0\x1b\u202e"])
    assert capsys.readouterr().out == "Rain   cost: 0\n"


@pytest.mark.long
@pytest.mark.usefixtures("alice")
def test_a_market_pays_what_its_ticket_says_at_that_time(outcry_node, bob):
    assert re.search(r"Rain \[/b] \{0}: above 1.5 mm\? +│ +0.60", bob("outcome list"))
    assert re.search(r"buy Yes or sell No.*0.60.*0.40.*20", bob("outcome show 1"))
    ticket = bob("outcome buy 1 yes 10 --dry-run --json")["ticket"]
    assert (ticket["amount"], ticket["fee"], ticket["payout"]) == ("6.2", "0.01", "10")
    bought = bob("outcome buy 1 YES 12")
    assert bought.index(ONE_HALF) < bought.index("10 of 12 filled for 6 USD, fee 0.01 USD")
    assert "2 cancelled, because the open interest has reached its cap" in bought
    assert re.search(r"10 +│ +0 +│ open", bob("outcome positions"))
    local.decide(outcry_node, 1, 16)
    assert "E380" in bob("outcome sell 1 yes all", code=1)
    assert abs(bob("feed show 1 --json")["feed"]["next_ms"] - ticket["pays_ms"]) < 1_000
    local.next_stage(outcry_node, 1)
    assert re.search(r"result.* 10 USD", bob("outcome history"))
    assert "paid: Yes won" in bob("outcome show 1")


@pytest.mark.long
def test_a_result_names_redeemed_pairs_and_cancelled_orders(alice, bob):
    bob("outcome buy 1 yes 4")
    assert bob("outcome sell 1 yes all 0.70 --json")["order"]["remaining"] == 4
    assert "too few free contracts" in bob("outcome sell 1 yes all", code=1)
    bought = alice("outcome buy 1 yes 5 0.70 --lifetime ioc")
    assert re.search("4 of 5.*no more within.*redeemed for 4 USD.*order 1 was cancel", bought, re.S)


@pytest.mark.long
@pytest.mark.usefixtures("alice")
def test_nothing_is_bought_if_the_ticket_is_declined(bob, monkeypatch):
    def decline(*_, **__):
        raise typer.Abort

    monkeypatch.setattr(sys.stdin, "isatty", lambda: True)
    monkeypatch.setattr(typer, "confirm", decline)
    bob("outcome buy 1 yes 4", code=1)
    bob("outcome buy 1 yes 1 --yes")
    assert bob("outcome positions --json")["positions"][0]["yes"] == 1


@pytest.mark.long
def test_orders_are_cancelled(alice):
    for line in "outcome cancel 1 1", "outcome cancel 1", "order cancel-all":
        assert "0.40" in alice("outcome orders")
        alice(line)
        assert alice("outcome orders") == "there are no orders\n"
        alice("outcome buy 1 no 10 0.40")


@pytest.mark.long
def test_markets_open_on_a_choice_an_index_and_a_negative_number(outcry_node, alice, bob):
    local.add_feed(outcry_node, MATCH)
    for words, end in {
        "2 --choice Draw": "draw?",
        "1 --above -2": "above -2 mm?",
        "btc-perp --above 60000 --in 2m": "above 60000 USD?",
    }.items():
        result = alice(f"outcome open {words} --json")
        assert all(result[part]["question"].endswith(end) for part in ("ticket", "market"))
    off_grid = instant(result["market"]["feed"]["at_ms"] + 1_000)
    for line, code, cause in [
        ("open 2 --above 1", 2, "give --choice"),
        ("open 2 --choice tie", 2, "'home' or 'draw' or 'away'"),
        ("open BTC-PERP --above 1", 2, "needs a time"),
        ("open XOM-USD --above 1 --in 1h", 1, "has no index"),
        (f"open BTC-PERP --above 1 --at {off_grid}", 1, "every 10 seconds"),
        ("open 1 --above 7", 1, "outcry wallet deposit 1 USD"),
        ("buy 1 yes 1000 0.5", 1, "needs 501 USD"),
    ]:
        assert cause in bob(f"outcome {line}", code=code)


@pytest.mark.long
def test_operators_require_a_credential(outcry_node, outcry, alice):  # noqa: F811
    operator = command_for(outcry_node, outcry, local.operator_wallet(outcry_node))
    operator("vote outcomes on --require age=18")
    assert "18" in alice("outcome buy 1 no 1 0.1", code=1)
    operator("vote outcomes off")
    assert "E382" in alice("outcome buy 1 no 1 0.1", code=1)
    assert "E382" in alice("outcome buy 1 no 1 0.1 --dry-run", code=1)
    assert "E383" in alice("outcome sell 1 no 1 0.1 --dry-run", code=1)
    assert "switched off" in outcry("outcome", "list", "--node", outcry_node.url).err


@pytest.mark.long
@pytest.mark.usefixtures("alice")
def test_a_halt_shows_before_any_order_is_sent(outcry_node, bob):
    bob("outcome buy 1 yes 5")
    assert "can be sold" in str(bob("portfolio --json"))
    local.halt_by_a_move(outcry_node)
    assert "halted" in bob("outcome list")
    assert "no orders, because operators are moving" in bob("outcome show 1")
    assert "E380" in bob("outcome sell 1 yes all --dry-run", code=1)
    assert "can be sold" not in str(bob("portfolio --json"))


@pytest.mark.long
def test_withdrawing_all_cancels_orders_and_names_what_waits(alice, bob):
    bob("outcome buy 1 yes 5")
    assert "5 of your contracts, and reserve 6 USD for orders and 100" in alice("wallet balance")
    assert "outcome markets" in alice("account close --yes", code=1)
    assert "orders in outcome markets" in alice("withdraw all --dry-run")
    report = alice("withdraw all --yes --json")
    waiting = {one["what"]: one["amounts"] for one in report["left"]["waiting"]}
    assert (waiting["outcome 1"], waiting["outcome markets"]) == ({"USD": "2"}, {"USD": "100"})
    assert report["done"][-1]["amounts"] == {"USD": "897"}
    bob("withdraw all --yes")
    assert "E237" in bob("outcome buy 1 yes 1 0.5", code=1)
    bob("outcome sell 1 yes all 0.5")
    assert "5 of 5 filled" in alice("outcome sell 1 no all")
