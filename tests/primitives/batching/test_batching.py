"""The batching library computes what Python does, and stays within its memory."""

import os
import subprocess
import sys
from functools import cache
from unittest.mock import Mock

import pytest

from outcry.primitives import batching
from outcry.primitives.bn254 import building
from outcry.primitives.compiled import SWITCH
from outcry.primitives.ed25519 import SigningKey
from tests.primitives.batching import fuzzing
from tests.primitives.bn254.test_fuzzing import ROOT, SANITIZERS
from tests.sizes import sized


@pytest.fixture(autouse=True)
def _loaded_anew(monkeypatch):
    monkeypatch.delenv(SWITCH, raising=False)
    monkeypatch.setattr(batching, "library", cache(batching.library.__wrapped__))


def test_the_library_computes_what_python_does():
    assert batching.library() is not None
    fuzzing.fuzz(seed=1, rounds=20)


def test_without_a_compiler_python_computes_the_same(monkeypatch):
    monkeypatch.setattr(building, "build", Mock(side_effect=building.BuildFailed))
    assert batching.library() is None
    fuzzing.fuzz(seed=2, rounds=5)


def test_items_of_wrong_sizes_never_reach_the_c():
    with pytest.raises(ValueError, match="32 bytes"):
        SigningKey(bytes(32)).sign_many([bytes(31), bytes(33)])


@pytest.mark.long
def test_the_sanitizers_find_nothing(tmp_path):
    library = building.build(building.BATCHING._replace(flags=SANITIZERS), tmp_path)
    runtime = subprocess.check_output(["cc", "-print-file-name=libasan.so"], text=True).strip()
    watched = {"LD_PRELOAD": runtime, "PYTHONMALLOC": "malloc", "ASAN_OPTIONS": "detect_leaks=0"}
    command = [sys.executable, "-m", fuzzing.__name__, "3", str(sized(60, 2_000)), library]
    subprocess.run(command, cwd=ROOT, env=os.environ | watched, check=True)
