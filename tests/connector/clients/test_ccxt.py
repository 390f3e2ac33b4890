"""ccxt's own tests of its structures, for the methods that the connector serves.

They run on futures, which have the most methods. freqtrade uses ccxt on a spot market.
"""

import json
import re

import pytest

pytestmark = pytest.mark.extras("ccxt")

REST = [
    *("load_markets", "fetch_markets", "fetch_status", "fetch_trading_fee", "fetch_trading_fees"),
    *("fetch_ticker", "fetch_tickers", "fetch_last_prices", "fetch_trades", "fetch_ohlcv"),
    *("fetch_order_book", "fetch_l2_order_book", "fetch_balance", "fetch_my_trades"),
    *("create_order", "fetch_orders", "fetch_open_orders", "fetch_closed_orders"),
    *("fetch_positions", "fetch_funding_rate_history", "fetch_ledger", "fetch_leverage_tiers"),
    *("fetch_market_leverage_tiers", "fetch_margin_mode", "fetch_margin_modes"),
]
PRO = [
    *("watch_ticker", "watch_tickers", "watch_bids_asks", "watch_ohlcv", "watch_ohlcv_for_symbols"),
    *("watch_trades", "watch_trades_for_symbols", "watch_order_book"),
    *("watch_order_book_for_symbols", "watch_balance", "watch_orders", "watch_my_trades"),
    "watch_positions",
]
NOT_PARSED = dict.fromkeys(
    ("account", "before", "after", "status", "fee"), "ccxt's parser for Binance always sets None"
) | {"type": "ccxt's parser writes 'commission', which its test does not know"}
NOT_STREAMED = dict.fromkeys(
    ("notional", "markPrice", "leverage", "collateral", "percentage"),
    "Binance's ACCOUNT_UPDATE lacks it",
)
SKIPPED = {"fetch_ledger": NOT_PARSED, "watch_positions": NOT_STREAMED}
"""The checks of single fields that are left out, each with its reason."""
BROKEN = {  # tests that cannot pass in Python, and how they fail
    # It expects a dict of a method that returns a list. load_markets checks the same markets.
    "fetch_markets": "AssertionError('binance fetchMarkets must return a dict.",
    # It expects one value to be both a dict and a list. fetch_margin_mode checks the same entry.
    "fetch_margin_modes": "AssertionError('response is expected to be an array",
    # It adds a number to a string, and expects a futures account to hold the base asset. The
    # program's `order_life` takes its place.
    "create_order": ("TypeError('can only concatenate str", "KeyError('free')"),
    # Binance's ACCOUNT_UPDATE has no free balance, which this test expects of every update.
    "watch_balance": "AssertionError('free is undefined",
}


def test_ccxt_passes_its_own_tests(terminal, owner):
    plan = {"rest": REST, "pro": PRO, "skipped": SKIPPED}
    (terminal.folder / "plan.json").write_text(json.dumps(plan))
    terminal.start_connector()
    terminal.run("outcry connector settings ccxt --futures > ccxt.json")
    terminal.run('python "$PROGRAMS/ccxt_structures.py" XOM/USD:USD')
    report = json.loads((terminal.folder / "outcomes.json").read_text())

    outcomes = report["outcomes"]
    assert len(outcomes) == 2 * len(REST) + len(PRO) + 5  # of the program itself
    unexpected = {
        name: outcome
        for name, outcome in outcomes.items()
        if outcome != "passed" and not outcome.startswith(BROKEN.get(name.split()[1], ()))
    }
    assert unexpected == {}
    addresses = json.dumps([report["urls"][name] for name in ("api", "test", "demo")])
    assert set(re.findall(r'://([^/"]+)', addresses)) == {"127.0.0.1:9100"}
    rates = owner.rates("XOM-PERP")[0]
    assert report["market"]["maker"] == rates.maker_ppm / 1e6
    assert report["market"]["taker"] == rates.taker_ppm / 1e6
