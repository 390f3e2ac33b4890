"""Every flavour of the kernel computes the same, and stays within its memory."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from outcry.primitives.bn254 import building, kernel
from tests.primitives.bn254 import fuzzing

ROOT = Path(__file__).resolve().parents[3]
SEED, ROUNDS = 25, 8
# Without inlining it compiles in a third of the time.
SANITIZERS = ("-fsanitize=address,undefined", "-fno-sanitize-recover=all", "-O0")
NO_INLINING = "-Dalways_inline=unused"


def fuzz_elsewhere(rounds, *library, **variables):
    done = subprocess.run(
        [sys.executable, "-m", fuzzing.__name__, str(SEED), str(rounds), *library],
        cwd=ROOT,
        env=os.environ | variables,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


@pytest.mark.process
def test_the_plain_flavour_computes_what_this_processors_does():
    assert fuzz_elsewhere(ROUNDS, OUTCRY_KERNEL="plain") == fuzzing.fuzz(SEED, ROUNDS)


@pytest.mark.long
def test_the_sanitizers_find_nothing(tmp_path):
    flavour = kernel.flavour()
    library = building.build(
        flavour._replace(flags=(*flavour.flags, *SANITIZERS, NO_INLINING)), tmp_path
    )
    runtime = subprocess.check_output(["cc", "-print-file-name=libasan.so"], text=True).strip()
    watched = {"LD_PRELOAD": runtime, "PYTHONMALLOC": "malloc", "ASAN_OPTIONS": "detect_leaks=0"}
    assert fuzz_elsewhere(2, library, **watched) == fuzzing.fuzz(SEED, 2)
