"""A real node that votes through a real signer, set up by the commands that operators use."""

import json
import os
import re
import signal
import subprocess
import sys
from contextlib import ExitStack, contextmanager

import httpx
import pytest
import yaml

from outcry.primitives.secp256k1 import EvmKey, checksum_address
from tests.client.single_node import ROOT, running_network
from tests.node.signing.house import held_port
from tests.settlement.house_signer import SIGN, House, serving
from tests.waiting import wait_until

WAIT_S = 60.0
PASSPHRASE = {"OUTCRY_PASSPHRASE": "secret"}


def outcry(*words):
    command = [sys.executable, "-m", "outcry.cli.main", *map(str, words)]
    environment = {**os.environ, **PASSPHRASE}
    done = subprocess.run(
        command, cwd=ROOT, env=environment, capture_output=True, text=True, timeout=WAIT_S
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


class Signer:
    """The machine of the signer: its folder, and the process."""

    def __init__(self, folder, genesis, address):
        self.folder = folder
        self.genesis = genesis
        self.address = address
        self.process = None

    def start(self):
        command = [sys.executable, "-m", "outcry.cli.main", "signer", "run"]
        for name, file in (
            ("--keystore", "consensus.json"),
            ("--secret", "signer.secret"),
            ("--journal", "signer.db"),
        ):
            command += [name, str(self.folder / file)]
        command += ["--genesis", str(self.genesis), "--listen", self.address]
        with (self.folder / "log").open("ab") as log:
            self.process = subprocess.Popen(
                command, cwd=ROOT, env={**os.environ, **PASSPHRASE}, stdout=log, stderr=log
            )

    def stop(self, number=signal.SIGTERM):
        self.process.send_signal(number)
        return self.process.wait(WAIT_S)

    def look(self):
        secret = self.folder / "signer.secret"
        words = "signer", "status", "--address", self.address, "--secret", secret, "--json"
        return json.loads(outcry(*words))


@contextmanager
def split_network(tmp_path, **options):
    """A network of one validator whose key is at a signer that runs."""
    with held_port() as port:
        address = f"127.0.0.1:{port}"
        signer = Signer(tmp_path / "safe", tmp_path / "genesis.json", address)

        def split(config):
            words = "--config", config, "--output", signer.folder, "--address", address, "--light"
            evm = signer.folder.with_name("evm.yaml")
            outcry("signer", "split", *words, "--evm-key", evm)
            secret = bytes.fromhex(yaml.safe_load(evm.read_text())["privateKey"][2:])
            house = signer.house = House(secret)
            url = stack.enter_context(serving(house))
            account = checksum_address(EvmKey(secret).address)
            lines = f'[evm]\nsigner = "{url}"\naddress = "{account}"'
            config.write_text(config.read_text().replace("[evm]", lines))
            signer.start()

        try:
            with (
                ExitStack() as stack,
                running_network(tmp_path, prepare=split, **options) as network,
            ):
                yield network, signer
        finally:
            if signer.process is not None and signer.process.poll() is None:
                signer.stop()


def status(network):
    return httpx.get(f"{network.url}/v1/status", trust_env=False).json()


@pytest.fixture
def split(tmp_path):
    with split_network(tmp_path, epoch_ms=10_000) as found:
        yield found


def grows(network, blocks=3):
    height = status(network)["height"]
    wait_until(lambda: status(network)["height"] >= height + blocks)


@pytest.mark.process
def test_a_node_votes_and_pays_through_signers_and_waits_for_that_of_its_votes(split):
    network, signer = split
    grows(network)
    assert status(network)["signing"]
    assert signer.look()["signed"]["vote"] > 0
    wait_until(lambda: status(network)["rollup"])
    assert any(path.startswith(SIGN) for _, path in signer.house.asked)

    assert signer.stop(signal.SIGKILL) == -signal.SIGKILL
    wait_until(lambda: not status(network)["signing"])
    assert status(network)["signer_trouble"] == "its signer does not answer"
    height = status(network)["height"]
    assert not status(network)["ready"]

    signer.start()
    wait_until(lambda: status(network)["signing"])
    grows(network)
    assert status(network)["height"] > height
    assert signer.stop() == 0
    log = network.config.with_name("node.log").read_text()
    told = " ".join(re.findall(r'"signer_(away|is_back)"', log))
    assert re.fullmatch("(away is_back ?)+(away)?", told), "each absence is told once"
