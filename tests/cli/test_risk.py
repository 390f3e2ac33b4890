"""An account's value and risk on the command line."""

import json
from collections import defaultdict
from collections.abc import Callable, Iterator
from typing import Any

import pytest
import trio

from outcry.cli.portfolio.texts import summary_lines, table_row, value_places
from outcry.node.api.server import serve_api
from tests.node.api.api_served import in_thread
from tests.node.api.api_world import Trader, World, buy, sell

DAYS = 22
ALICE = Trader(1)
Outcry = Callable[..., Any]


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """The address of a node on which BTC has traded every day, and ETH never."""
    urls: list[str] = []

    async def furnish(world: World, nursery: trio.Nursery) -> None:
        bob = Trader(2)
        await world.fund(ALICE, bob)
        for day in range(DAYS):
            price = 200 - 20 * (day % 2)
            await world.do(ALICE, sell(price, 1))
            await world.do(bob, buy(price, 1))
            await world.block()
        urls.append(await nursery.start(serve_api, world.node, "127.0.0.1", 0))

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("tests.node.api.api_world.BLOCK_MS", 8 * 3_600_000)
        with in_thread(tmp_path_factory.mktemp("world"), furnish):
            yield urls[0]


def test_value_and_risk_are_shown(node: str, outcry: Outcry) -> None:
    shown = outcry("risk", ALICE.hex, "--node", node).out.replace("│", " ")
    lines = [" ".join(line.split()) for line in shown.splitlines()]
    assert "ETH 10000 - -" in lines
    assert any(line.startswith("maximum drawdown 6.") for line in lines)
    assert any(
        line.startswith("value at risk, 95%, one day ") and "USD 2" in line for line in lines
    )


def test_an_account_is_valued_in_another_token(node: str, outcry: Outcry) -> None:
    told = json.loads(outcry("risk", ALICE.hex, "--in", "btc", "--json", "--node", node).out)
    usd, btc, eth = told["holdings"]
    assert (told["reference"], btc["held"], eth["value"]) == ("BTC", btc["value"], None)
    assert float(told["exposure"]) == float(usd["value"])
    assert told["value_at_risk"]["reason"] == ""
    assert told["days"][0]["day"] == "2023-11-15"


def test_what_is_not_known_yet_has_a_reason(node: str, outcry: Outcry) -> None:
    told = json.loads(outcry("risk", ALICE.hex, "--in", "ETH", "--json", "--node", node).out)
    assert (told["value"], told["value_at_risk"]["loss"]) == ("10000", "0")
    assert told["sharpe_ratio"]["figure"] is None
    assert told["sharpe_ratio"]["reason"] == "needs returns that differ from day to day"
    shown = outcry("risk", ALICE.hex, "--in", "ETH", "--node", node).out
    assert told["sharpe_ratio"]["reason"] in shown


def test_a_token_that_nobody_knows_is_refused(node: str, outcry: Outcry) -> None:
    refused = outcry("risk", ALICE.hex, "--in", "XYZ", "--node", node)
    assert (refused.code, "E461" in refused.err) == (2, True)


def test_portfolio_and_risk_have_one_total_and_name_what_has_no_price(
    node: str, outcry: Outcry
) -> None:
    portfolio, risk = (
        json.loads(outcry(command, ALICE.hex, "--json", "--node", node).out)
        for command in ("portfolio", "risk")
    )
    assert risk["total"] == portfolio["total"]
    shown = outcry("portfolio", ALICE.hex, "--node", node).out
    whole, _, part = portfolio["total"].partition(".")
    assert f"total value: {int(whole):,}.{part:0<2.2} USD".replace(",", " ") in shown
    assert "not in the total: 10000 ETH, which has no price" in shown


@pytest.mark.parametrize(
    ("exact", "chosen", "shown"),
    [
        ("12345.678999", None, "12 345.67"),
        ("-200", None, "-200.00"),
        ("-1.999", None, "-1.99"),
        ("-0.009", None, "0.00"),
        ("0.12345678", "BTC", "0.123456"),
    ],
)
def test_values_are_cut_off_as_on_the_page(exact: str, chosen: str | None, shown: str) -> None:
    row = defaultdict[str, Any](str, amount=exact, value=exact)
    result = defaultdict[str, Any](list, total=exact, locked=exact, reference="X")
    places = value_places(result, chosen)
    assert table_row(row, places) == ["", exact, "", shown, ""]
    assert summary_lines(result, places) == [f"total value: {shown} X, of which {shown} are locked"]
