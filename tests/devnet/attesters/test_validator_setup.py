"""`outcry validator setup` starts a real node by its unit, and registers it."""

import json
import os
import re
import shlex
import subprocess
from contextlib import ExitStack

import pytest

from outcry.client import RefusedByNode
from outcry.client.synchronous import Viewer
from outcry.devnet import membership
from outcry.devnet.creation import make_node
from outcry.features.staking.cli.setup import machine, service
from tests.cli.conftest import outcry as outcry
from tests.waiting import wait_until

pytestmark = pytest.mark.cluster


@pytest.fixture
def _systemd(tmp_path, monkeypatch):
    """Run an enabled unit's command in systemd's place, with only the unit's passphrase."""

    def systemctl(*command):
        if "enable" in command:
            text = (tmp_path / f"systemd/user/{command[-1]}.service").read_text()
            unit = dict(re.findall(r"^(\w+)=:?(.*)", text, re.MULTILINE))
            variables = dict(one.split("=", 1) for one in shlex.split(unit["Environment"]))
            others = {key: value for key, value in os.environ.items() if "PASSPHRASE" not in key}
            node = subprocess.Popen(shlex.split(unit["ExecStart"]), env=others | variables)
            started.callback(node.wait)
            started.callback(node.terminate)

    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path))
    monkeypatch.setattr(service, "_run", systemctl)
    monkeypatch.setattr(
        "outcry.cli.doctor.disk_checks.check_disk", lambda _: machine.ok("disk", "")
    )
    with ExitStack() as started:
        yield


@pytest.mark.usefixtures("_systemd")
def test_one_command_starts_and_registers_an_attester(outcry_clusters, outcry, monkeypatch):
    def has_account():
        try:
            return viewer.account(wallet.account)
        except RefusedByNode:
            return None

    cluster = outcry_clusters(validators=1, traders=0)
    eve, passphrase = make_node(cluster.layout, cluster.state, "eve"), cluster.layout.passphrase
    folder, wallet = cluster.layout.node("eve"), membership.operator_wallet(cluster, "eve")
    (folder / "node.toml").symlink_to("config.toml")  # it keeps the node on this machine
    wallet.save("outcry-wallet.json", passphrase.read_text(), light=True)
    monkeypatch.setenv("OUTCRY_PASSPHRASE", passphrase.read_text())
    monkeypatch.setenv("OUTCRY_NODE", cluster.node("v0").api)
    with Viewer.connect(cluster.node("v0").api) as viewer:
        membership._fund(cluster.state.evm, viewer.genesis, wallet.account, membership.STAKE)
        wait_until(has_account)

    answers = "--stake", "1000", "--ballot", "v0", "--service", "--yes", "--json"
    for _ in range(2):
        done = outcry("validator", "setup", "--dir", str(folder), *answers)
        assert done.code == 0, done.err
        assert json.loads(done.out)["validator"]["stake"] == 1_000 * 10**8
    wait_until(lambda: "it has no seat" in outcry("status", "--node", eve.api).out)
