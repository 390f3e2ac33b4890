"""The same `SwapWorld` on three chains. Each test gets it as new.

| fixture          | the test's mark      |                                          |
| `world`          | `extras("anvil")`    | the quickest; has a mempool              |
| `embedded_world` |                      | for the main tests                       |
| `node_world`     | `outcry(vault=True)` | the chain of `outcry_node`, its `.node`  |

The embedded chain has a provider's limits on states and logs. For anvil they take a proxy, which
costs more than most tests. So `world` has them with the fixture `_limited`, and at full size.
"""

import shutil
import subprocess
import time

import pytest
import trio

from outcry.devnet.creation import CHAIN_ID
from outcry.devnet.processes import reserve_port
from outcry.node.genesis.document import deployment_of
from outcry.settlement import wait_ready
from outcry.settlement.anvil import anvil_command
from tests.providers import provider
from tests.routing.world import SwapWorld, build
from tests.settlement.manners import Ordinary
from tests.sizes import sized


@pytest.fixture(scope="session")
def built_anvil(anvil_binary, tmp_path_factory):
    folder, port = tmp_path_factory.mktemp("anvil"), reserve_port()
    command = anvil_command(anvil_binary, port, folder, CHAIN_ID)
    with subprocess.Popen([one for one in command if not one.startswith("--state")]) as process:
        try:
            trio.run(wait_ready, url := f"http://127.0.0.1:{port}", 60)
            build(url, folder)
            with provider(url, Ordinary()) as limited:
                yield limited, url, folder
        finally:
            process.kill()


@pytest.fixture
def _limited():
    """For a test that reads logs or old states: its `world` has a provider's limits."""


@pytest.fixture
def world(request, built_anvil, tmp_path):
    limited, origin, folder = built_anvil
    url = limited if "_limited" in request.fixturenames else sized(origin, limited)
    with SwapWorld(url, shutil.copytree(folder, tmp_path / "world"), origin=origin) as world:
        snapshot = world.rpc("evm_snapshot")
        world.rpc("evm_setTime", int(time.time()))  # a revert has turned the clock back
        world.rpc("anvil_setNextBlockBaseFeePerGas", hex(10**8))
        world.mine()
        yield world
        world.rpc("anvil_dropAllTransactions")
        world.rpc("evm_setAutomine", True)
        assert world.rpc("evm_revert", snapshot)


@pytest.fixture(scope="session")
def built_embedded(tmp_path_factory):
    from outcry.settlement.evm import local_chain

    folder = tmp_path_factory.mktemp("embedded")
    with local_chain(folder / "evm") as url:
        build(url, folder)
    return folder


@pytest.fixture
def embedded_world(built_embedded, tmp_path):
    from outcry.settlement.evm import local_chain

    folder = shutil.copytree(built_embedded, tmp_path / "embedded")
    with local_chain(folder / "evm") as url, SwapWorld(url, folder) as world:
        yield world


@pytest.fixture
def node_world(outcry_node, tmp_path_factory):
    assert outcry_node.evm, "mark this test with @pytest.mark.outcry(vault=True)"
    folder, tokens = tmp_path_factory.mktemp("pools"), deployment_of(outcry_node.genesis).tokens
    build(outcry_node.evm, folder, {token.symbol: token.address_bytes for token in tokens})
    with SwapWorld(outcry_node.evm, folder, outcry_node) as world:
        yield world
