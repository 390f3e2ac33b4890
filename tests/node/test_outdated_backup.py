"""A network's only validator starts from a backup that is older than what the vault has."""

import shutil

import httpx
import pytest

from outcry.client.synchronous import Trader
from outcry.settlement.evm import local_chain
from outcry.testing import LocalNode
from tests.client.single_node import local_validator
from tests.waiting import wait_until

pytestmark = pytest.mark.long


def status(node):
    return httpx.get(f"{node.url}/v1/status", trust_env=False).json()


def test_it_signs_nothing_until_it_has_the_newer_data_again(tmp_path):
    data, older, newer = (tmp_path / name for name in ("data", "older", "newer"))
    with local_chain(tmp_path / "evm") as evm:
        with local_validator(tmp_path, evm) as network:
            wallet = network.local.wallet(USD=100)
        shutil.copytree(data, older)
        with (
            LocalNode(network.config, "secret", realtime=True) as node,
            Trader.connect(node.url, wallet, evm=evm) as trader,
        ):
            trader.confirm(trader.authorize())
            trader.confirm(trader.withdraw("USD", "50"))
            trader.receive()
        data.rename(newer)
        older.rename(data)

        with LocalNode(network.config, "secret", realtime=True) as node:
            height = node.height
            wait_until(lambda: node.height > height or "behind_vault" in node.log.read_text())
            assert (node.height, status(node)["signing"]) == (height, False)

        shutil.rmtree(data)
        newer.rename(data)
        with LocalNode(network.config, "secret", realtime=True) as node:
            assert status(node)["signing"]
