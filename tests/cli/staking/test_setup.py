"""`outcry validator setup` on a local network. A stand-in gives the status of the new node."""

import io
import shutil
import subprocess
import sys
from pathlib import Path

import httpx
import pytest

from outcry.devnet.processes import reserve_port
from outcry.features.staking.cli.setup import machine
from outcry.features.staking.cli.setup.faults import ServiceUnavailable, SetupBlocked
from outcry.node.config import P2pSection
from outcry.node.validators import registration
from outcry.testing import local_node
from tests.cli.operating.test_validating import saying

pytestmark = pytest.mark.long

ANALYZE = shutil.which("systemd-analyze")
ANSWERS = "--stake 1000 --ballot v0 --yes"
LOCAL = "/ip4/127.0.0.2/tcp/1"
PRIVATE, PUBLIC, NAMED = "/ip4/10.0.0.7/tcp/1", "/ip4/11.0.0.7/tcp/1", "/dns4/eve.invalid/tcp/1"


@pytest.fixture(scope="module")
def node():
    with local_node(vault=True) as found:
        yield found


@pytest.fixture(autouse=True)
def _own_system(tmp_path, monkeypatch):
    """No test reaches this machine's systemd, or depends on its free disk space."""
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    monkeypatch.setattr(
        "outcry.cli.doctor.disk_checks.check_disk", lambda _: machine.ok("disk", "")
    )


def setup(node, name, listen=None):
    ports = f"--p2p 127.0.0.1:{reserve_port()} --api {listen or f'127.0.0.1:{reserve_port()}'}"
    return f"validator setup --name {name} --dir {name} --evm {node.evm} {ports} --light"


def running(node, name, announced=()):
    status = httpx.get(f"{node.url}/v1/status", trust_env=False).json()
    status["p2p"]["addresses"] = announced
    return saying(status | {"name": name, "own": {"status": "unregistered"}, "height": 10**6})


@pytest.mark.usefixtures("wallet")
def test_a_script_goes_on_after_each_obstacle_and_stakes_once(node, run):
    assert "E224" in run(setup(node, "v0"), 1)
    with running(node, "eve", [LOCAL]) as listen:
        line = setup(node, "eve", listen)
        assert "give --stake" in run(line, 2)
        Path("eve/keys.json").unlink()  # as if it had been killed before it wrote them
        assert "deposit 1000 XOM" in run(f"{line} --stake 6000", 1)
        assert "give --ballot" in run(f"{line} --stake 1000", 2)
        first, again = (run(f"{line} {ANSWERS} --json")["validator"] for _ in range(2))
    assert first["stake"] == again["stake"] == 1_000 * 10**8
    assert first["keys"]["address"].startswith(f"{LOCAL}/p2p/")
    assert "it does not stand for a seat" in run("validator status eve")
    assert "start it yourself" in run(f"{line} {ANSWERS} --service", 1)


def test_a_wallet_on_another_machine_is_asked_for_the_ballot(node, run, wallet, monkeypatch):
    with running(node, "fay") as listen:
        line = f"{setup(node, 'fay', listen)} --operator {wallet.address} --stake 1000 --json"
        written = run(f"{line} --address {LOCAL}")
        assert written["request"]["address"].startswith(f"{LOCAL}/p2p/")
        assert "--address" in run(f"validator setup --request fay/join.json --address {LOCAL}", 2)
        typed = io.StringIO("y\n\nv0\nn\ny\n")  # fingerprint, stake, ballot, seat, confirmation
        typed.isatty = lambda: True
        monkeypatch.setattr(sys, "stdin", typed)
        shown = run(f"validator setup --request {written['file']}")
        assert written["request"]["fingerprint"] in shown
        assert "fay does not stand for a seat" in shown
        assert (written["state"], run(line)["state"]) == ("requested", "registered")


@pytest.mark.usefixtures("wallet")
def test_nothing_is_staked_while_a_check_fails(node, run):
    line = f"{setup(node, 'gus')} {ANSWERS} --evm http://127.0.0.1:{reserve_port()}"
    assert f"{SetupBlocked.code}: these checks have failed: evm" in run(line, 1)
    run("validator status gus", 1)
    Path("gus/node.toml").unlink()
    assert "E467" in run(line, 1), "keys without a configuration may be in use"


@pytest.mark.parametrize(
    ("settings", "announced", "chosen"),
    [
        ({}, [PRIVATE, PUBLIC], PUBLIC),
        ({}, [], ""),
        ({"announce": [NAMED, PUBLIC]}, [NAMED, PUBLIC], NAMED),
        ({"announce": []}, [PUBLIC], ""),
        ({"strangers": 0, "announce": [PUBLIC]}, [PUBLIC], ""),
        ({"sentries": [f"{PRIVATE}/p2p/sentry"]}, [PUBLIC], ""),
    ],
)
def test_only_a_node_that_does_not_hide_offers_its_address(settings, announced, chosen):
    addresses = [f"{transport}/p2p/own" for transport in announced]
    assert registration.open_address(P2pSection(**settings), addresses) == chosen


@pytest.mark.usefixtures("wallet")
def test_a_service_is_installed_only_on_request(node, run, monkeypatch):
    line, secret = f"{setup(node, 'hal')} {ANSWERS}", Path("config/outcry/outcry-hal.passphrase")
    assert "repeat this with --service" in run(line, 1)
    assert ServiceUnavailable.code in run(f"{line} --service", 1)
    assert not secret.exists()

    Path("systemctl").write_text('#!/bin/sh\necho "$@" >> calls\n')
    Path("systemctl").chmod(0o700)
    monkeypatch.setattr(machine, "NO_PROGRESS_S_MAX", -1)
    assert "the node has not started" in run(f"{line} --service", 1)
    assert Path("calls").read_text().endswith("--user enable --now outcry-hal\n")
    assert (secret.read_text(), secret.stat().st_mode & 0o777) == ("secret\n", 0o600)
    unit = Path("config/systemd/user/outcry-hal.service").resolve()
    assert "RestartPreventExitStatus=2 5 6\n" in unit.read_text()
    if ANALYZE:
        subprocess.run([ANALYZE, "verify", unit], check=True)
