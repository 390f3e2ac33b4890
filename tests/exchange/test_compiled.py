"""Compiled modules compute what their sources do, and are used only while those stay the same."""

import os
import shutil
import subprocess
import sys
from importlib.machinery import EXTENSION_SUFFIXES
from pathlib import Path

import pytest

from outcry.exchange.matching import engine
from outcry.primitives.compiled import FOLDER, MODULES, PACKAGES, CompiledFinder, digest_of_sources
from tests.exchange.everything import Everything
from tests.sizes import sized

ROOT = Path(__file__).resolve().parent.parent.parent
COMPILE = ROOT / "scripts" / "compile"
SEEDS = range(sized(3, 12))
BLOCKS = 60
ENGINE = "outcry.exchange.matching.engine"
HISTORIES = """
from outcry.exchange.matching import engine
from tests.exchange.test_compiled import histories
print(engine.__file__)
for root in histories():
    print(root)
"""


def histories() -> list[str]:
    """What is left of a few random histories: the last state root binds all events."""
    found = []
    for seed in SEEDS:
        flow = Everything(seed)
        for _ in range(BLOCKS):
            flow.next_block()
        found.append(flow.exchange.root.hex())
    return found


@pytest.fixture
def package(tmp_path: Path) -> Path:
    """A copy of the rooms that are compiled, and something in the place of a compiled engine."""
    for room in PACKAGES:
        shutil.copytree(ROOT / "outcry" / room, tmp_path / room)
    folder = tmp_path / FOLDER / digest_of_sources(tmp_path)
    folder.mkdir(parents=True)
    (folder / (ENGINE + EXTENSION_SUFFIXES[0])).touch()
    return tmp_path


@pytest.mark.process
def test_compiled_modules_give_the_same_random_histories():
    subprocess.run([sys.executable, COMPILE], check=True)  # returns at once after make setup
    done = subprocess.run(
        [sys.executable, "-c", HISTORIES],
        cwd=ROOT,
        env={**os.environ, "PYTHONPATH": str(ROOT)},
        capture_output=True,
        text=True,
        check=True,
    )
    file, *roots = done.stdout.splitlines()
    assert file.endswith(EXTENSION_SUFFIXES[0])
    assert roots == histories()


def test_tests_run_the_sources():
    assert engine.__file__.endswith("engine.py")


def test_a_compiled_module_is_found_for_the_sources_that_it_was_made_from(package):
    found = CompiledFinder(package).find_spec(ENGINE, None)
    assert found is not None
    assert found.origin.endswith(EXTENSION_SUFFIXES[0])


@pytest.mark.parametrize(
    "file",
    sized(
        ["primitives/codec.py"],
        ["exchange/matching/engine.py", "exchange/types/genesis.py", "primitives/codec.py"],
    ),
)
@pytest.mark.long
def test_an_edit_without_a_set_up_runs_the_source(package, file):
    times = (package / file).stat()
    with (package / file).open("a") as source:
        source.write("# edited\n")
    os.utime(package / file, ns=(times.st_atime_ns, times.st_mtime_ns))  # as some copies do
    assert CompiledFinder(package).find_spec(ENGINE, None) is None


@pytest.mark.long
def test_an_edit_that_is_taken_back_runs_the_compiled_module_again(package):
    path = package / "exchange" / "matching" / "engine.py"
    before = path.read_bytes()
    path.write_bytes(before + b"# edited\n")
    path.write_bytes(before)
    assert CompiledFinder(package).find_spec(ENGINE, None) is not None


def test_every_module_that_is_compiled_exists():
    missing = [name for name in MODULES if not (ROOT / (name.replace(".", "/") + ".py")).is_file()]
    assert missing == []


def test_the_switch_makes_python_run_the_sources():
    program = "from outcry.exchange.matching import engine; print(engine.__file__)"
    done = subprocess.run(
        [sys.executable, "-c", program],
        env={**os.environ, "PYTHONPATH": str(ROOT), "OUTCRY_PURE": "1"},
        capture_output=True,
        text=True,
        check=True,
    )
    assert done.stdout.strip().endswith("engine.py")


def test_unknown_arguments_are_refused():
    done = subprocess.run(
        [sys.executable, str(COMPILE), "--fly"], capture_output=True, text=True, check=False
    )
    assert done.returncode == 1
    assert "unknown argument" in done.stderr


@pytest.mark.long
def test_compiled_modules_pass_the_tests_of_the_exchange():
    environment = {**os.environ, "OUTCRY_TEST_COMPILED": "1", "OUTCRY_PURE": ""}
    is_compiled = f"import tests.pure, {ENGINE} as e; assert e.__file__[-3:] == '.so'"
    for command in (
        [COMPILE],  # returns at once after make setup
        ["-c", is_compiled],
        [
            *("-m", "pytest", "-q", "-p", "no:cacheprovider"),
            *sized(["-m", "not long"], []),
            "--ignore=tests/exchange/test_compiled.py",  # it chooses for itself what is compiled
            sized("tests/exchange/matching", "tests/exchange"),
        ],
    ):
        done = subprocess.run(
            [sys.executable, *command], cwd=ROOT, env=environment, capture_output=True, text=True
        )
        assert done.returncode == 0, done.stdout + done.stderr
