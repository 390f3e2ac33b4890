"""Unmodified NautilusTrader, with the printed settings."""

import json

import pytest

pytestmark = pytest.mark.extras("nautilus")
MARKET = "XOM-PERP"
# The status and the filled size of the program's orders, by their size.
PLACED = {"20": ["FILLED", 20], "30": ["ACCEPTED", 0], "40": ["ACCEPTED", 0], "10": ["ACCEPTED", 0]}


def wait_for_state(terminal, bot, **expected):
    file = terminal.folder / "state.json"

    def find():
        assert "[ERROR]" not in terminal.output(bot)
        state = json.loads(file.read_text()) if file.exists() else {}
        return expected.items() <= state.items() and state

    return terminal.wait(bot, find)


def test_a_restarted_node_finds_what_happened_meanwhile(terminal, maker, owner):
    terminal.start_connector()
    terminal.run("outcry connector settings nautilus --futures > outcry_settings.py")
    command = 'python "$PROGRAMS/nautilus_node.py" XOMUSD-PERP.BINANCE'
    bot = terminal.start(f"{command} trade")
    before = wait_for_state(terminal, bot, orders=PLACED, best_bid=0.999)
    bot.kill()
    bot.wait()
    (terminal.folder / "state.json").unlink()

    maker.confirm(maker.sell(MARKET, 12))
    deep = min(owner.account_orders(owner.address), key=lambda order: order.price)
    owner.confirm(owner.cancel(MARKET, deep.order))
    bot = terminal.start(command)
    after = wait_for_state(terminal, bot, best_bid=0.999)

    assert after["orders"] == PLACED | {"30": ["PARTIALLY_FILLED", 12], "40": ["CANCELED", 0]}
    assert after["ids"] == before["ids"]
    assert (after["position"], after["corrections"]) == (32, 0)
    assert after["taker_fee"] == owner.rates(MARKET)[0].taker_ppm / 1e6
    maker.confirm(maker.sell(MARKET, 18))
    wait_for_state(terminal, bot, orders=after["orders"] | {"30": ["FILLED", 30]}, best_bid=0.998)
