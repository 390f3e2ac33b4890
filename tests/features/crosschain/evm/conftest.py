"""A `Scene` on the embedded chain, and as `anvil` on one with a mempool and reorganisations."""

import subprocess

import pytest
import trio

from outcry.devnet.processes import reserve_port
from outcry.settlement import wait_ready
from outcry.settlement.anvil import anvil_command
from tests.features.crosschain.evm.scene import staged


@pytest.fixture(scope="module")
def embedded_scene(tmp_path_factory):
    from outcry.settlement.evm import local_chain

    with local_chain(tmp_path_factory.mktemp("evm")) as url, staged(url) as scene:
        yield scene


@pytest.fixture
def scene(embedded_scene):
    return embedded_scene.renew()


@pytest.fixture(scope="module")
def anvil_scene(anvil_binary, tmp_path_factory):
    command = anvil_command(anvil_binary, port := reserve_port(), tmp_path_factory.mktemp("a"), 77)
    with subprocess.Popen([one for one in command if not one.startswith("--state")]) as process:
        try:
            trio.run(wait_ready, url := f"http://127.0.0.1:{port}", 60)
            with staged(url) as scene:
                yield scene
        finally:
            process.kill()


@pytest.fixture
def anvil(anvil_scene):
    anvil_scene.rpc("anvil_dropAllTransactions")
    anvil_scene.rpc("evm_setAutomine", True)
    anvil_scene.rpc("anvil_setNextBlockBaseFeePerGas", hex(10**9))
    return anvil_scene.renew()
