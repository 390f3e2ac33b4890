"""A network's only validator starts from a backup, which may be older than what the vault has."""

import json
import shutil
import threading

import httpx
import pytest

from outcry.client.synchronous import Trader
from outcry.primitives.evm.anchors import word
from outcry.primitives.evm.calldata import calldata
from outcry.settlement import endpoints
from outcry.settlement.evm import local_chain
from outcry.testing import LocalNode
from tests.client.single_node import local_validator
from tests.settlement.conftest import Relay
from tests.waiting import wait_until

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def restored(tmp_path_factory):
    """A function from "older" or "newer" and first endpoints to a node with that backup."""
    folder = tmp_path_factory.mktemp("network")
    data = folder / "data"
    with local_chain(folder / "evm") as evm:
        with local_validator(folder, evm) as network:
            wallet = network.local.wallet(USD=100)
        shutil.copytree(data, folder / "older")
        with (
            LocalNode(network.config, "secret", realtime=True) as node,
            Trader.connect(node.url, wallet, evm=evm) as trader,
        ):
            trader.confirm(trader.authorize())
            trader.confirm(trader.withdraw("USD", "50"))
            trader.receive()
        shutil.copytree(data, folder / "newer")
        settings = network.config.read_text()

        def restore(backup, *first):
            shutil.rmtree(data)
            shutil.copytree(folder / backup, data)
            network.config.write_text(settings.replace(f'["{evm}"]', json.dumps([*first, evm])))
            network.local.log.unlink()
            return LocalNode(network.config, "secret", realtime=True)

        restore.evm = evm
        yield restore


@pytest.fixture
def relay(restored):
    relay = Relay(restored.evm)
    yield relay
    relay.die()


def is_signing(node):
    return httpx.get(f"{node.url}/v1/status", trust_env=False).json()["signing"]


def assert_waits(node):
    wait_until(lambda: is_signing(node) or "behind_vault" in node.log.read_text())
    assert not is_signing(node)


def test_with_an_older_one_it_signs_nothing(restored):
    with restored("older") as node:
        assert_waits(node)


def test_an_endpoint_that_hangs_does_not_make_it_sign(restored, relay, monkeypatch):
    monkeypatch.setattr(endpoints, "ANSWER_TIMEOUT_S", 2)
    monkeypatch.setattr("outcry.node.settlement.anchored.RETRY_S", 0.1)
    over = threading.Event()

    def hang(_call, _forward):
        over.wait()

    relay.twist = hang
    try:
        with restored("older", relay.url) as node:
            assert_waits(node)
    finally:
        over.set()


def test_with_the_newest_one_it_signs_though_an_endpoint_invents_rollup_blocks(restored, relay):
    question = "0x" + calldata("last_rollup()").hex()

    def invent(call, forward):
        answer = json.loads(forward(json.dumps(call).encode()))
        if call["method"] == "eth_call" and call["params"][0]["data"] == question:
            rest = bytes.fromhex(answer["result"][2:])[64:]
            answer["result"] = "0x" + (word(1_000) + word(10**9) + rest).hex()
        return json.dumps(answer).encode()

    relay.twist = invent
    with restored("newer", relay.url) as node:
        wait_until(lambda: is_signing(node) or "behind_vault" in node.log.read_text())
        assert is_signing(node)
