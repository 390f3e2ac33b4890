"""`trader.routing` in all styles."""

import asyncio

import pytest

from outcry.client import Trader, Wallet, aio, synchronous
from outcry.routing import Intent
from outcry.routing.faults import RecordUnusable


@pytest.mark.long
@pytest.mark.outcry(vault=True)
def test_programs_of_each_style_share_their_swaps_with_commands(node_world, commands_in):
    run, node, wallet = commands_in(node_world), node_world.node, node_world.alice
    with synchronous.Trader.connect(node.url, wallet) as trader:
        swap = trader.routing.swap(trader.routing.quote(Intent(100, "USD", "XOM")))

    async def resumed():
        async with aio.Trader.connect(node.url, wallet) as trader, trader.routing.session() as one:
            return await one.resume(swap.id)

    assert asyncio.run(resumed()) == swap
    assert run(f"swap status {swap.id} --json")["state"] == "filled"

    with synchronous.Trader.connect(node.url, node.wallet(XOM=1_000, USD=100)) as maker:
        maker.confirm(maker.authorize())
        maker.confirm(maker.sell("XOM-USD", 1_000, "0.5"))
    with synchronous.Trader.connect(node.url, node.wallet(USD=1_000)) as bob:
        bob.confirm(bob.authorize())
        bob.wallet.save("bob.json", "secret", light=True)
    typed = f"100 USD XOM --node {node.url}"
    assert "if you deposit there first" in run(f"quote {typed} --wallet none.json")
    assert "from your account on Outcry" in run(f"swap {typed} --wallet bob.json --yes")


async def test_a_wallet_without_a_file_needs_a_folder_for_its_records(outcry_node):
    async with Trader.connect(outcry_node.url, Wallet.create()) as trader:
        with pytest.raises(RecordUnusable, match="no file"):
            await trader.routing.quote(Intent(1, "USD", "XOM"))


@pytest.mark.parametrize("base", [Trader, synchronous.Trader, aio.Trader])
def test_a_subclass_keeps_its_own_attribute(base):
    class Own(base):
        def __init__(self):
            self.routing = "its own"

    assert Own().routing == "its own"
