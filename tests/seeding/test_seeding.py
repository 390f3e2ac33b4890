"""What a test draws depends on its name and the seed, and on nothing else."""

import os
import random
import re
import secrets
import subprocess
import sys
import threading
from collections import Counter
from uuid import uuid4

import pytest
from libp2p.crypto.ed25519 import create_new_key_pair
from nacl.public import PrivateKey

from outcry.client import Wallet
from outcry.node.keys import create_keys
from tests.seeding import entropy
from tests.seeding.entropy import seeded
from tests.seeding.seed import VARIABLE

SOURCES = {
    "secrets": secrets.token_bytes,
    "random": random.random,
    "uuid": uuid4,
    "scheduler": entropy.scheduler.random,
    "wallet": lambda: Wallet.create().address,
    "node": lambda: create_keys().public("v0", 1),
    "box": lambda: bytes(PrivateKey.generate()),
    "peer": lambda: create_new_key_pair().public_key.to_bytes(),
}
SUITE = """
import pytest
from secrets import token_hex

CONSTANT = token_hex()

@pytest.fixture(scope="session")
def shared():
    return token_hex()

def test_first(shared):
    token_hex()

def test_second(shared):
    print("drawn:", CONSTANT, shared, token_hex())
    assert False
"""


@pytest.fixture
def first_use(monkeypatch):
    """A function that draws under a name, as a new process would."""

    def draw(name, source):
        monkeypatch.setattr(entropy, "_uses", Counter())
        with seeded(name):
            return source()

    return draw


@pytest.mark.parametrize("source", SOURCES.values(), ids=SOURCES)
def test_keys_and_numbers_follow_from_the_name(first_use, source):
    assert first_use("one", source) == first_use("one", source) != first_use("other", source)


def test_a_name_that_is_used_again_repeats_no_key():
    draw = seeded("again")(secrets.token_bytes)
    assert draw() != draw()


def test_another_thread_does_not_change_what_a_test_draws(first_use):
    def after_a_thread():
        thread = threading.Thread(target=secrets.token_bytes)
        thread.start()
        thread.join()
        return secrets.token_bytes()

    assert first_use("one", after_a_thread) == first_use("one", secrets.token_bytes)


def test_a_forked_child_does_not_repeat_the_keys_of_its_parent():
    reading, writing = os.pipe()
    if (child := os.fork()) == 0:
        os.write(writing, secrets.token_bytes(32))
        os._exit(0)
    os.close(writing)
    os.waitpid(child, 0)
    with open(reading, "rb") as pipe:
        assert pipe.read(32) not in (b"", secrets.token_bytes(32))


@pytest.mark.process
def test_a_failure_repeats_alone_with_the_seed_that_it_prints(tmp_path):
    def drawn(seed, *arguments):
        command = [sys.executable, "-m", "pytest", "-p", "tests.seeding.plugin", *arguments]
        environment = os.environ | {VARIABLE: seed}
        output = subprocess.run(
            command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False
        ).stdout
        assert f"{VARIABLE}={seed} .venv/bin/python -m pytest test_it.py::test_second\n" in output
        return set(re.search(r"^drawn: (.+)", output, re.MULTILINE)[1].split())

    (tmp_path / "test_it.py").write_text(SUITE)
    among_others = drawn("7", "-n1", "--dist=loadgroup")
    assert len(among_others) == 3
    assert drawn("7", "test_it.py::test_second") == among_others
    assert drawn("8").isdisjoint(among_others)
