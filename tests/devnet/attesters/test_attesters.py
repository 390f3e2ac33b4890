"""Attesters on real processes answer checks, keep files, and earn."""

import os

import pytest
import trio

from outcry.client import Trader, Wallet
from outcry.devnet.attesters import add_attesters, attester_names
from outcry.devnet.creation import STAKE_TOKEN, make_node
from outcry.devnet.membership import node_keys
from tests.devnet.nodes import metric
from tests.settlement.house_signer import House, serving
from tests.sizes import sized

pytestmark = [pytest.mark.cluster, pytest.mark.long]

VOTERS, ATTESTERS, FILES = sized((1, 1, 1), (4, 12, 8))
EPOCH_S = sized(16, 40)  # a quarter of it is the time for an answer
EPOCHS_WAITED = 20  # on a busy machine, answers can be late in some epochs


async def eventually(ask, condition=bool):
    with trio.fail_after(EPOCHS_WAITED * EPOCH_S):
        while not condition(found := await ask()):
            await trio.sleep(1)
    return found


@pytest.fixture
def cluster(outcry_clusters):
    """The first attester's EVM key is with a Web3Signer."""
    made = outcry_clusters(validators=VOTERS, seats=5, traders=1, epoch_ms=1_000 * EPOCH_S)
    first = make_node(made.layout, made.state, "a0")
    with serving(House(node_keys(made, first.name).evm)) as url:
        config = made.layout.node(first.name) / "config.toml"
        signer = f'\n[evm]\nsigner = "{url}"\naddress = "{first.evm_address}"\n'
        config.write_text(config.read_text().replace("\n[evm]\n", signer))
        yield made


async def lease_files(trader, path):
    await trader.wait_credited(await trader.deposit("XOM", "10"))
    await trader.confirm(await trader.authorize())
    for number in range(FILES):
        (file := path / str(number)).write_bytes(os.urandom(300_000))
        await trader.put_file(file)
        await trader.confirm(await trader.leases.lease_file(file, 7_200))


async def earn(cluster, viewer, node):
    """Wait until an attester has passed one more check, and is paid after that."""

    async def free():
        return (await viewer.account(bytes.fromhex(node.evm_address[2:]))).free(STAKE_TOKEN)

    def checks_passed():
        return metric(cluster, node.name, "outcry_checks_passed_total ")

    passed = await checks_passed()
    await eventually(checks_passed, lambda now: now > passed)
    before = await free()
    await eventually(free, lambda now: now > before)


async def test_attesters_earn_and_keep_files(cluster, tmp_path):
    wallet = Wallet.from_hex(cluster.state.traders[0].evm_secret)
    async with Trader.connect(cluster.node("v0").api, wallet, evm=cluster.state.evm) as trader:
        await lease_files(trader, tmp_path)
        await add_attesters(cluster, ATTESTERS, print)
        attesters = [cluster.node(name) for name in attester_names(ATTESTERS)]
        async with trio.open_nursery() as nursery:
            for node in attesters:
                nursery.start_soon(earn, cluster, trader, node)
        assert len((await trader.validators()).in_force) == VOTERS

        found = await eventually(trader.leases, lambda now: any(x.attesters for x in now.leases))
        keeper = cluster.node(next(name for one in found.leases for name in one.attesters))
        await eventually(
            trio.Path(cluster.log(keeper.name)).read_text, lambda log: "piece_shown" in log
        )
    assert cluster.dead() == []
