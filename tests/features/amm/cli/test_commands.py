"""`outcry convert` and `outcry liquidity`, as the manual has people type them."""

import json
from collections import Counter
from decimal import Decimal

import pytest

from tests.client.ledger.bittytax import held_amounts
from tests.features.amm.traders import convert, free, provide

ADD = "liquidity add XOM-USD 0.9 1.1 --amount 100 XOM --amount 100 USD"


def test_a_provider_adds_lists_and_removes_while_somebody_converts(run):
    added = run(ADD)
    assert (
        added.index("0.90069 to 1.0979")
        < added.index("set by you")
        < added.index("position 1 is open")
    )
    converted = run("convert 10 USD XOM")
    assert converted.index("USD > XOM") < converted.index("impact") < converted.index("executed")
    assert "against holding" in run("liquidity list")
    assert "removed position 1, got " in run("liquidity remove XOM-USD all")
    assert "E676" in run("liquidity remove XOM-USD all", code=1)


@pytest.mark.long
def test_a_payment_goes_through_two_markets_and_arrives_exactly(run, connect):
    payee = connect(XOM=1)
    run(ADD)
    run("market open ETH-USD --price-step 0.1 --size-step 0.0001 --pool-fee 0.05")
    run("liquidity add ETH-USD 0 inf --amount 0.5 ETH --amount all USD --price 3000")
    assert json.loads(run("liquidity pools ETH-USD --json"))["pools"][0]["fee_percent"] == "0.05"
    line = f"convert 25 ETH XOM --exact-output --to {payee.wallet.address}"
    assert "ETH > USD > XOM" in run(f"{line} --dry-run")
    done = json.loads(run(f"{line} --json"))
    assert (done["gave"], done["got"]) == (done["quote"]["give"], done["quote"]["get"])
    assert free(payee)["XOM"] == 26 * 10**8


@pytest.mark.long
def test_the_export_explains_the_holdings_of_a_provider_and_sponsor(
    run, trader, connect, outcry_node
):
    other = connect()
    provide(other)
    run("liquidity cover XOM-USD 1000")
    run("liquidity reward XOM-USD 0.5 ETH --days 1")
    assert "of cover" in run("liquidity add XOM-USD 0.45 2.2 --amount 200 USD --cover")
    convert(other, 1_000, "XOM", "USD")
    assert "E677" in run("liquidity collect XOM-USD 2", code=1)
    outcry_node.advance(600, step=600)
    assert "promised" in run("liquidity list")
    assert "0.5 ETH until" in run("liquidity pools")
    assert "in liquidity pools" in run("wallet balance")
    assert " ETH" in run("liquidity collect XOM-USD all")
    assert "position 3 is open" in run("liquidity move XOM-USD 2 0.95 1.2")
    run("liquidity cover XOM-USD 0")
    sums = Counter()
    for row in map(json.loads, run("export --json").splitlines()):
        for column, sign in (("received", 1), ("sent", -1), ("fee", -1)):
            sums[row[f"{column}_token"]] += sign * Decimal(row[column] or 0)
    assert +sums == held_amounts(trader, trader.holdings())
