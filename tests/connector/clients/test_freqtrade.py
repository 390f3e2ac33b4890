"""Unmodified freqtrade, with the printed settings."""

import json
import re
import sqlite3
from collections import Counter
from contextlib import closing
from pathlib import Path
from zipfile import ZipFile

import pytest

from outcry.answers.ledger import LEDGER

pytestmark = pytest.mark.extras("freqtrade")
DOCS = Path(__file__).resolve().parents[3] / "docs"
UNIT = 1e-6  # of USD; each fee is rounded to one


def rows(terminal, query):
    """Read freqtrade's database, which has no rows before the bot has made its tables."""
    address = f"file:{terminal.folder}/tradesv3.sqlite?mode=ro"
    try:
        with closing(sqlite3.connect(address, uri=True)) as database:
            database.row_factory = sqlite3.Row
            return [dict(row) for row in database.execute(query)]
    except sqlite3.OperationalError:
        return []


def closed_trade(terminal, bot):
    query = "SELECT * FROM trades WHERE id = 1 AND NOT is_open AND fee_close_currency IS NOT NULL"
    return terminal.wait(bot, lambda: rows(terminal, query))[0]


def ledger(owner, market):
    """Return the entries of the owner's ledger for a market, oldest first."""
    entries = owner.query(LEDGER, address=f"0x{owner.address.hex()}").entries
    return [entry for entry in reversed(entries) if entry.market == market]


def total(entries):
    sums = Counter()
    for entry in entries:
        for token, amount in entry.changes():
            sums[token] += float(amount)
    return sums


def test_the_manuals_commands_make_a_trade_whose_profit_is_that_of_the_ledger(terminal, owner):
    page = (DOCS / "programming" / "connector.md").read_text()
    first_trade, [backtest] = map(str.splitlines, re.findall(r"```\n(.*?)```", page, re.S)[:2])
    assert len(first_trade) == 5
    (terminal.folder / "docs").symlink_to(DOCS)
    terminal.start_connector(first_trade[0])
    for line in first_trade[1:-1]:
        terminal.run(line)
    bot = terminal.start(first_trade[-1])
    trade = closed_trade(terminal, bot)
    bot.kill()

    changes = total(ledger(owner, "XOM-USD")[:2])  # the purchase has paid its fee in spare XOM
    profit = changes["USD"] + changes["XOM"] * trade["open_rate"]
    assert (trade["open_rate"], trade["close_rate"]) == (1.002, 0.998)
    assert trade["close_profit_abs"] == pytest.approx(profit, abs=2 * UNIT)
    stops = "SELECT status FROM orders WHERE ft_trade_id = 1 AND ft_order_side = 'stoploss'"
    assert rows(terminal, stops) == [{"status": "canceled"}]

    terminal.run(backtest)
    [results] = (terminal.folder / "user_data" / "backtest_results").glob("*.zip")
    with ZipFile(results) as archive:
        report = json.loads(archive.read(f"{results.stem}.json"))["strategy"]["RoundTrip"]
    assert report["total_trades"] > 100
    assert {one["fee_open"] for one in report["trades"]} == {trade["fee_open"]} == {0.002}
