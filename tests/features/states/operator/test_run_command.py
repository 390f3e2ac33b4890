"""`outcry state run` as a real process, with real proofs."""

import json
import subprocess
import sys
from contextlib import contextmanager
from hashlib import sha256

import httpx
import msgspec
import pytest

from outcry.client import Wallet
from outcry.features.states.api import SignedStateOrder
from outcry.features.states.types.slots import Target
from tests.features.states.world import USD
from tests.waiting import WAIT_S, wait_until

pytestmark = pytest.mark.process


@contextmanager
def running(world, folder):
    """The process and a client of its API. It is killed in the end."""
    command = [sys.executable, "-m", "outcry.cli.main", "state", "run", "--json", "--state", "1"]
    command += ["--evm", world.url, "--contract", "0x" + world.address.hex(), "--provers", "1"]
    command += ["--wallet", "wallet", "--terms", "terms.toml", "--dir", "operator"]
    command += ["--listen", "127.0.0.1:0", "--block-seconds", "600"]
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE) as process:
        try:
            url = json.loads(process.stdout.readline())["url"]
            with httpx.Client(base_url=f"{url}/v1", trust_env=False, timeout=WAIT_S) as client:
                yield process, client
        finally:
            process.kill()


def write_files(world, tmp_path, monkeypatch):
    monkeypatch.setenv("OUTCRY_PASSPHRASE", "secret")
    Wallet(world.operator.secret, bytes(32)).save(tmp_path / "wallet", "secret", light=True)
    (tmp_path / "terms.toml").write_text("markets = []\nfee_units = [5]")


def test_the_exit_key_is_served_for_contracts_of_version_1(first_world, tmp_path, monkeypatch):
    write_files(first_world, tmp_path, monkeypatch)
    with running(first_world, tmp_path) as (_, client):
        assert sha256(client.get("exit-key").content).digest() == first_world.keys.exit.file


def test_a_withdrawal_is_paid_across_kills_after_its_answer_and_its_commit(
    world, tmp_path, monkeypatch
):
    write_files(world, tmp_path, monkeypatch)
    alice, before = world.alice, world.units(world.alice.address, USD)

    def withdraw(client):
        order = world.order(alice, USD, USD, 105, 100, target=Target.WALLET)
        body = msgspec.json.encode(SignedStateOrder.of(order, alice.key, world.state.domain))
        assert client.post("orders", content=body).json()["state"] == "matched"

    with running(world, tmp_path) as (_, client):
        assert "needs no key" in client.get("exit-key").text
        withdraw(client)
    with running(world, tmp_path):
        wait_until(world.state.last)
    with running(world, tmp_path) as (process, client):
        wait_until(lambda: world.units(alice.address, USD) == before + 100)
        assert client.get("accounts/1/orders/0/1").json()["state"] == "final"
        assert client.get("status").json()["committed"] == 1
        withdraw(client)
        process.terminate()
        assert json.loads(process.stdout.readline()) == {"unproved": [], "uncommitted": [2]}
        assert process.wait(WAIT_S) == 0
