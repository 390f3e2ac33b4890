"""What commands make of a node's words about perpetual markets, in states that are rare."""

from collections.abc import Callable
from typing import Any

import pytest
from msgspec.structs import replace

from outcry.features.perpetuals.types.responses import (
    MarginView,
    OracleMarketView,
    OracleView,
    Perpetuals,
    PerpetualView,
    PositionView,
    PriceReportView,
    SourceView,
)
from tests.client.conftest import make_genesis
from tests.still_node import still_node

Outcry = Callable[..., Any]
OWNER = "0x71C7656EC7ab88b098defB751B7401B5f6d8976F"
GENESIS = make_genesis()
HOSTILE = "\x1b[2J[/bold]down"


def test_a_liquidation_that_waits_for_a_price_is_told(outcry: Outcry) -> None:
    held = PositionView("BTC-PERP", -100, -60_000_000, 607_000, -700_000, 0, 0, 100, 303_500, 1)
    amounts = 910_000, 210_000, 210_000, 607_000, 303_500, -397_000, 0
    margin = MarginView(OWNER.lower(), 0, 7, 0, None, *amounts, "waiting", [held], [], [], {})
    terms = 2, "BTC-PERP", "BTC", "USD", 0, "0.0001", 10, 0, 0, 100, [], None
    market = PerpetualView(*terms, "stale", "", 607_000, 615_000, 0, 0, 0, 0, 100, 1)
    served = {
        "/v1/perpetuals": Perpetuals(7, 0, [market]),
        f"/v1/accounts/{OWNER}/margin": {"margins": [margin]},
        f"/v1/accounts/{OWNER}/waiting-orders": {"orders": []},
    }
    with still_node(served, GENESIS) as node:
        told = outcry("position", "list", OWNER, "--node", node.url).out
    assert "short" in told
    assert "BTC-PERP is stale: its mark stands still, and the index is 61500" in told
    assert (
        "waits for a price (outcry oracle status): its equity is 21 USD, and has to be 30" in told
    )


def test_reports_that_do_not_count_say_why_and_a_nodes_words_stay_text(outcry: Outcry) -> None:
    reports = [
        PriceReportView(HOSTILE, 500_000, 600_000, 0, 5, 9_000, "old"),
        PriceReportView("bob", 500_000, None, None, None, None, "none"),
    ]
    market = OracleMarketView("BTC-PERP", HOSTILE, HOSTILE, None, None, 0, reports)
    oracle = OracleView(7, 0, [market], [SourceView("kraken", "exchange", {}, HOSTILE)])
    with still_node({"/v1/oracle": oracle}, GENESIS) as node:
        told = outcry("oracle", "status", "--node", node.url).out
    assert "no: too old" in told
    assert "no: has not reported" in told
    assert ("\x1b" in told, told.count("[/bold]down")) == (False, 4)


def test_the_sources_prices_of_the_stablecoin_are_shown(outcry: Outcry) -> None:
    market = OracleMarketView("BTC-PERP", "open", "", None, None, 0, [])
    source = SourceView("kraken", "exchange", {}, "", {"USDC": 999_850, HOSTILE: 1})
    with still_node({"/v1/oracle": OracleView(7, 0, [market], [source])}, GENESIS) as node:
        told = outcry("oracle", "status", "--node", node.url).out
    assert "0.999850" in told.partition("USDC")[2]
    assert "\x1b" not in told


@pytest.mark.parametrize("line", ["market perpetuals", "oracle status", f"position list {OWNER}"])
def test_a_network_without_perpetual_markets_says_so(outcry: Outcry, line: str) -> None:
    tokens = [replace(GENESIS.exchange.tokens[0], symbol="EUR"), *GENESIS.exchange.tokens[1:]]
    without_dollar = replace(GENESIS, exchange=replace(GENESIS.exchange, tokens=tokens))
    with still_node({}, without_dollar) as node:
        done = outcry(*line.split(), "--node", node.url)
    assert "this network has no perpetual markets" in done.out + done.err
