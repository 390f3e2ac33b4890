"""Running the command: in this process for speed, or in one of its own."""

import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from outcry.cli import registry
from outcry.cli.main import main
from outcry.client import Wallet
from tests.client.single_node import SingleNode, local_network

STEP_TIMEOUT_S = 60
Outcry = Callable[..., Any]
load_once = cache(registry._load)  # building a parser takes longer than most commands


@dataclass(frozen=True)
class Done:
    """What a run of the command left."""

    code: int
    out: str
    err: str


@pytest.fixture
def outcry(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> Callable[..., Done]:
    """Run the command here, in an empty directory, with "secret" as the passphrase."""
    for name in [name for name in os.environ if name.startswith("OUTCRY_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("OUTCRY_PASSPHRASE", "secret")
    monkeypatch.setenv("COLUMNS", "100")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(registry, "_load", load_once)

    def run(*words: str) -> Done:
        monkeypatch.setattr(sys, "argv", ["outcry", *words])
        capsys.readouterr()
        with pytest.raises(SystemExit) as stopped:
            main()
        code = stopped.value.code
        assert isinstance(code, int)
        captured = capsys.readouterr()
        return Done(code, captured.out, captured.err)

    return run


@pytest.fixture
def outcry_process(tmp_path: Path) -> Callable[..., Done]:
    """Run the command in a process of its own, in an empty directory."""

    def run(*words: str, stdin: str = "", **environment: str) -> Done:
        clean = {name: v for name, v in os.environ.items() if not name.startswith("OUTCRY_")}
        done = subprocess.run(
            [sys.executable, "-m", "outcry.cli.main", *words],
            cwd=tmp_path,
            env={**clean, "COLUMNS": "100", **environment},
            input=stdin,
            capture_output=True,
            text=True,
            timeout=STEP_TIMEOUT_S,
            check=False,
        )
        return Done(done.returncode, done.stdout, done.stderr)

    return run


@pytest.fixture
def checked(outcry: Outcry) -> Outcry:
    """The command, which has to end with `code`; JSON comes back decoded."""

    def run(*words: str, code: int = 0) -> Any:
        done = outcry(*words)
        assert done.code == code, done.err + done.out
        return json.loads(done.out) if "--json" in words and not code else done

    return run


@pytest.fixture(scope="module")
def network(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[SingleNode]:
    """A `local_network` for one file. Its clock stands with the mark `outcry(realtime=False)`."""
    mark = request.node.get_closest_marker("outcry")
    with local_network(tmp_path_factory.mktemp("network"), **mark.kwargs if mark else {}) as found:
        yield found


@pytest.fixture
def trade(network: SingleNode, checked: Outcry, monkeypatch: pytest.MonkeyPatch) -> Outcry:
    """The `checked` command with the network in its environment."""
    monkeypatch.setenv("OUTCRY_NODE", network.url)
    monkeypatch.setenv("OUTCRY_EVM", network.bank.url)
    return checked


@pytest.fixture
def make_wallet(network: SingleNode, trade: Outcry) -> Callable[[str], str]:
    """A maker of funded wallets; gives the file's name."""

    def make(name: str) -> str:
        trade("wallet", "new", "--light", "--wallet", f"{name}.json")
        network.bank.fund(Wallet.load(f"{name}.json", "secret"), 10**10)
        return f"{name}.json"

    return make
