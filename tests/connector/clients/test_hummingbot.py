"""Unmodified Hummingbot, through the printed launcher."""

import json
import os
import runpy
import shutil
from pathlib import Path

import pytest

pytestmark = pytest.mark.extras("hummingbot")
PACKAGE = Path(__file__).resolve().parents[3] / ".extras" / "hummingbot" / "app" / "hummingbot"
HBOT = "python launcher.py python -m hummingbot.cli.main"  # its wheel lacks the script `hbot`
MARKET, STRATEGY = "XOM-USD", "pure_market_making"
QUOTES = {"market": MARKET, "bid_spread": 0.1, "ask_spread": 0.1, "order_amount": 20}
TIMES = {"order_refresh_time": 3_600, "filled_order_delay": 3_600}
OFFLINE = {  # by default, Hummingbot also asks other exchanges, and reports to its makers
    "paper_trade": {"paper_trade_exchanges": []},
    "rate_oracle_source": {"name": "binance"},
    "anonymized_metrics_mode": "anonymized_metrics_disabled",
    "send_error_logs": False,
}


def install(folder):
    """Hummingbot keeps its settings beside its package, so a test needs a package of its own."""
    shutil.copytree(PACKAGE, folder / "hummingbot", copy_function=os.symlink)
    (folder / "hummingbot" / "__init__.py").unlink()
    shutil.copy(PACKAGE / "__init__.py", folder / "hummingbot")
    for name in ("conf/connectors", "conf/strategies", "logs"):
        (folder / name).mkdir(parents=True)
    (folder / "conf" / "conf_client.yml").write_text(json.dumps(OFFLINE))


def test_a_market_maker_quotes_both_sides_and_sees_its_fill(terminal, maker, owner):
    folder = terminal.folder
    install(folder)
    terminal.environment["HBOT_PASSWORD"] = "secret"
    terminal.start_connector()
    terminal.run("outcry connector settings hummingbot > launcher.py")
    settings = runpy.run_path(folder / "launcher.py")["SETTINGS"]
    keys = {"binance_api_key": settings["api_key"], "binance_api_secret": settings["secret"]}
    (folder / "keys.json").write_text(json.dumps(keys))
    (folder / "values.json").write_text(json.dumps({"exchange": "binance"} | QUOTES | TIMES))
    terminal.run(f"{HBOT} connect binance --keys-stdin < keys.json")
    bot = terminal.start(f"{HBOT} deploy {STRATEGY} --foreground --values-stdin < values.json")

    def quotes():
        grid, orders = owner.grid(MARKET), owner.account_orders(owner.address)
        return {order.side: grid.price_text(order.price) for order in orders}

    def log():
        return "".join(file.read_text() for file in (folder / "logs").glob("*.log"))

    terminal.wait(bot, lambda: len(quotes()) == 2)
    assert quotes() == {"buy": "0.999", "sell": "1.001"}
    maker.confirm(maker.buy(MARKET, 20))
    terminal.wait(bot, lambda: "SellOrderCompletedEvent" in log())
    bot.terminate()
    bot.wait()
    assert "0.999" not in quotes().values()
    assert "Cannot connect to host" not in log()
