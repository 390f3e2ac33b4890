"""Two people talk and trade in their terminals, each through a node of his own."""

import trio

from outcry.client import Wallet
from tests.devnet.conftest import ON_SMALL_CLUSTER
from tests.devnet.scenarios import funded
from tests.terminal import Terminal

pytestmark = ON_SMALL_CLUSTER


MARKET = "XOM-USD"


async def test_two_people_talk_and_trade_through_different_nodes(
    small_cluster, tmp_path, monkeypatch
):
    state = small_cluster.state
    monkeypatch.setenv("OUTCRY_PASSPHRASE", "two people")
    for number, name in ((2, "ann"), (3, "ben")):
        async with funded(small_cluster, number) as trader:
            await trader.wait_executed((await trader.names.take(name)).id)
        wallet = Wallet.from_hex(state.traders[number].evm_secret)
        wallet.save(tmp_path / f"{name}.json", "two people", light=True)

    def talk() -> None:
        def join(name: str, node: str) -> Terminal:
            nodes = {"OUTCRY_NODE": small_cluster.node(node).api}
            words = ["chat", "join", MARKET, "--wallet", str(tmp_path / f"{name}.json")]
            return Terminal.running(words, nodes, tmp_path)

        with join("ann", "v0") as ann, join("ben", "g0") as ben:
            for each in (ann, ben):
                each.wait("/help")
            ann.type("who wants XOM?")
            ben.wait("ann")
            ben.wait("who wants XOM?")
            ben.press("me")
            ann.wait("is writing")
            ben.press("\x15")  # he thinks better of it, and clears the line
            ann.type("/sell 3 1.25")
            ann.wait("3.75 USD before fees [y/N]")
            ann.type("y")
            ann.wait("nothing traded yet")
            ann.type("/show take it")
            ben.wait("take it")
            ben.wait("sell 3 XOM at 1.25")
            ben.type("/buy 3 1.25")
            ben.wait("[y/N]")
            ben.type("y")
            ben.wait("you bought 3 XOM at 1.25")
            ann.wait("you sold 3 XOM at 1.25")
            ben.type("/nonsense")
            ben.wait("there is no command /nonsense")
            ann.type("/quit")
            assert ann.ended() == 0
            ben.press("\x04")
            assert ben.ended() == 0

    await trio.to_thread.run_sync(talk)
