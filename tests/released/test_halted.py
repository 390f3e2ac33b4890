"""A network that release 0.2.0 has stopped for good goes on with this one; see halt.py."""

from collections.abc import Iterator
from pathlib import Path

import pytest
import trio

from outcry.client import Lifetime, Trader, Wallet
from outcry.devnet.cluster import Cluster
from outcry.devnet.plan import Plan
from tests.devnet.nodes import assert_one_history, status
from tests.devnet.scenarios import WAIT_S, together
from tests.released.checks import take_out
from tests.released.stored_network import unpack
from tests.released.upgrading import upgrade

pytestmark = pytest.mark.cluster

FAILED_HEIGHT = 91


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    """The chain runs, and no node does."""
    with Cluster(unpack("f3b2682", tmp_path, "halted").folder / "network") as made:
        made.prepare(Plan())
        yield made


def connected(cluster: Cluster, number: int):
    wallet = Wallet.from_hex(cluster.state.traders[number].evm_secret)
    return Trader.connect(cluster.node(f"v{number}").api, wallet, evm=cluster.state.evm)


async def follow_the_volume(trader: Trader) -> None:
    order = trader.order("XOM-USD", "buy", "1", "0.005", lifetime=Lifetime.IOC)
    await trader.confirm(await trader.batch([trader.participate(order, 10)]), deadline_s=WAIT_S)


async def test_a_halted_network_goes_on_and_its_pause_ends(cluster: Cluster) -> None:
    await trio.to_thread.run_sync(upgrade, cluster)
    assert '"event": "block_recovered"' in cluster.log("v0").read_text()
    assert (await status(cluster, "v0"))["paused"] == []
    async with connected(cluster, 0) as alice, connected(cluster, 2) as carol:
        for trader in (alice, carol):
            await trader.confirm(await trader.authorize(), deadline_s=WAIT_S)
        (fill,) = await carol.fills("XOM-USD")
        assert (fill.height, fill.price, fill.size) == (FAILED_HEIGHT, 101, 2)
        await together(follow_the_volume(alice), take_out(carol))
    await assert_one_history(cluster)
