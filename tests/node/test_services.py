"""A node runs the services that features declare, and reads their settings."""

import subprocess
import sys

import httpx
import pytest

from outcry.client import synchronous
from outcry.devnet.layout import Layout
from outcry.features.notes.service.settings import PoolSection
from outcry.features.rooms.service import service as rooms
from outcry.node.config import Config, EvmSection, NodeSection, load_config
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric
from outcry.testing import LocalNode, local_node
from tests.node.alone import CONFIG


def test_a_declared_service_is_started_in_order_and_measured(monkeypatch):
    steps = []

    class Probe(Service):
        @staticmethod
        def check_machine(_genesis):
            steps.append("checked")

        async def prepare(self):
            steps.append(("prepared", self._node.is_behind))

        async def run(self):
            steps.append(("running", self._node.is_behind))

        def metrics(self):
            return [Metric("outcry_probe", "Always 7.", 7)]

    monkeypatch.setattr(rooms, "RoomsService", Probe)
    with local_node() as node:
        assert "outcry_probe 7.0" in httpx.get(f"{node.url}/metrics").text
    assert steps == ["checked", ("prepared", True), ("running", False)]


@pytest.mark.long
def test_a_restarted_node_has_the_community_rooms_in_its_chat(tmp_path):
    with (
        local_node(tmp_path) as node,
        synchronous.Trader.connect(node.url, node.wallet(USD=100, XOM=10_000)) as trader,
    ):
        trader.confirm(trader.authorize())
        trader.confirm(trader.rooms.set_room("lounge"))
    config, passphrase = node.log.with_name("config.toml"), Layout(tmp_path).passphrase.read_text()
    with LocalNode(config, passphrase, vault=False) as again:
        assert "#lounge" in again._validator.node.chat.rooms


def test_a_section_is_found_by_its_class_and_has_defaults(tmp_path):
    path = tmp_path / "node.toml"
    path.write_text(f"{CONFIG}[pool]\nworkers = 3\n")
    config = load_config(path)
    assert config.section(PoolSection) == config.pool == PoolSection(workers=3)
    assert Config(NodeSection("solo"), EvmSection([])).section(PoolSection) == PoolSection()


@pytest.mark.long
def test_reading_the_settings_does_not_import_the_api():
    """Commands and the signer would wait for it, so a `service` with settings exports lazily."""
    program = "import sys, outcry.node.config; sys.exit('outcry.node.api.route' in sys.modules)"
    subprocess.run([sys.executable, "-c", program], check=True, timeout=60)
