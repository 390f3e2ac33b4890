"""What the SDK and the commands show of a position that the exchange has closed."""

import json

import pytest

from outcry.client.synchronous import Trader

MARKET = "ETH-PERP"


@pytest.mark.long
def test_deleveraging_leaves_a_fill_on_both_sides(outcry_node, outcry):
    def ask(trader, line):
        file = f"{trader.address.hex()}.json"
        done = outcry(*line.split(), "--wallet", file, "--node", outcry_node.url)
        assert done.code == 0, done.err
        return json.loads(done.out) if "--json" in line else done.out

    with (
        Trader.connect(outcry_node.url, outcry_node.wallet(USD=1_000)) as winner,
        Trader.connect(outcry_node.url, outcry_node.wallet(USD=1_000)) as loser,
    ):
        for trader in (winner, loser):
            trader.confirm(trader.authorize())
            trader.wallet.save(f"{trader.address.hex()}.json", "secret", light=True)
        winner.confirm(winner.perpetuals.add_margin("USD", 900))
        winner.confirm(winner.sell(MARKET, 1, 3_000, stop_loss=3_100))
        loser.confirm(loser.perpetuals.isolate(loser.order(MARKET, "buy", 1), 40, 100))
        outcry_node.set_price("ETH", 2_900)

        closed, opened = winner.account_fills(winner.address, MARKET)
        assert [trade.number for trade in winner.fills(MARKET)] == [opened.number]
        assert (closed.side, closed.size, closed.number) == ("buy", opened.size, 0)
        assert "counterparty" in ask(winner, f"trades {MARKET} --mine")
        last, _ = ask(loser, f"trades {MARKET} --mine --json")["trades"]
        assert (last["cause"], last["realised"]) == ("deleveraging", "-100 USD")
        orders = ask(winner, "order history --json")["orders"]
        assert [one["reason"] for one in orders if one["kind"] == "exit"] == [
            "activated by its entry"
        ]
