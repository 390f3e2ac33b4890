"""Every command explains itself with an example, and refuses nonsense with the right exit code."""

import io
import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import typer

from outcry.cli import main
from outcry.cli.connect import money_may_be_left
from outcry.client import AmountOffGrid, NodeUnreachable, NotExecuted, RefusedByNode, WalletExists
from outcry.devnet import ClusterState, Layout
from outcry.devnet.layout import NodeState
from outcry.primitives.faults import Fault

STEP_TIMEOUT_S = 60
Outcry = Callable[..., Any]
NOBODY = "http://127.0.0.1:9"
HEAVY = {"libp2p", "web3", "eth", "eth_account", "eth_abi", "starlette", "apsw", "trio", "httpx"}


def commands(group: typer.core.TyperGroup, path: tuple[str, ...] = ()) -> Iterator[tuple[str, ...]]:
    """The paths of all commands of the groups below `group`."""
    context = typer.Context(group)  # type: ignore[arg-type]
    for name in group.list_commands(context):
        found = group.get_command(context, name)
        if isinstance(found, typer.core.TyperGroup):
            yield from commands(found, (*path, name))
        else:
            yield (*path, name)


ROOT_GROUP = typer.main.get_group(main.app)
ALL = list(commands(ROOT_GROUP))


def test_the_help_lists_commands_by_who_needs_them_and_those_of_traders_first(outcry) -> None:
    shown = outcry("help", "all").out
    words = ["Trading", "wallet  ", "Private money", "loan  ", "Validating", "validator  "]
    assert sorted(words, key=shown.index) == words
    assert "Commands" not in shown, "every command has a heading"


def test_there_are_the_commands_that_a_trader_and_an_operator_need() -> None:
    wanted = {
        *(("wallet", name) for name in ("new", "show", "import", "balance", "deposit", "claim")),
        *(("wallet", name) for name in ("authorize", "revoke")),
        *(("order", name) for name in ("place", "cancel", "cancel-all", "list")),
        *(("order", name) for name in ("replace", "cancel-after", "fence")),
        *(("order", name) for name in ("when", "waiting", "history")),
        *(("chat", name) for name in ("history", "say", "listen")),
        *(("market", name) for name in ("list", "statistics", "candles")),
        *(("market", name) for name in ("perpetuals", "funding", "liquidations", "insurance")),
        *(("margin", name) for name in ("status", "add", "remove", "history")),
        *(("position", name) for name in ("list", "close", "protect", "leverage", "backstop")),
        ("oracle", "status"),
        *(("account", name) for name in ("show", "list", "transfer", "close")),
        *((name,) for name in ("book", "trades", "withdraw", "status")),
        *((name,) for name in ("init", "doctor", "score")),
        *(("validator", name) for name in ("init", "join", "leave", "top-up", "unjail")),
        *(("validator", name) for name in ("status", "rotate-keys")),
        *(("evidence", name) for name in ("list", "export", "verify")),
        ("node", "run"),
    }
    assert wanted <= set(ALL)


def find(path: tuple[str, ...]) -> typer.core.TyperCommand:
    group = ROOT_GROUP
    context = typer.Context(group)  # type: ignore[arg-type]
    for name in path:
        found = group.get_command(context, name)
        assert found is not None
        if isinstance(found, typer.core.TyperGroup):
            group = found
    assert isinstance(found, typer.core.TyperCommand)
    return found


def test_every_command_explains_itself_with_an_example() -> None:
    for path in ALL:
        command = find(path)
        assert command.help, path
        paragraphs = command.help.split("\n\n")
        assert all("\n" not in text for text in paragraphs), path  # fills a line of any width
        assert command.hidden or f"outcry {' '.join(path)}" in (command.epilog or ""), path


def test_an_example_has_all_options_that_must_be_given() -> None:
    for path in ALL:
        command = find(path)
        for item in command.params:
            if item.required and item.param_type_name == "option" and not item.envvar:
                assert any(name in (command.epilog or "") for name in item.opts), (path, item.opts)


def test_every_command_that_prints_a_result_can_print_json() -> None:
    makers = {("init",), ("validator", "init"), ("exit-offer",), ("node", "dashboard")}  # only JSON
    others = makers | {("node", "run"), ("signer", "run"), ("chat", "join")}  # they go on
    for path in ALL:
        names = {name for item in find(path).params for name in item.opts}
        assert "--json" in names or path in others or path[0] == "devnet", path


def test_help_is_shown_by_the_command_itself(outcry: Outcry) -> None:
    done = outcry("order", "place", "--help")
    assert done.code == 0
    assert "Example: outcry order place XOM-USD buy 5 1.05" in done.out


def test_the_dashboard_is_printed_as_json(outcry: Outcry) -> None:
    assert json.loads(outcry("node", "dashboard").out)["uid"] == "outcry"


def test_the_version_is_shown(outcry: Outcry) -> None:
    done = outcry("--version")
    assert (done.code, done.out.split()[0]) == (0, "outcry")


def printed_and_loaded(folder: Path, *words: str) -> tuple[str, set[str]]:
    """What a command prints that ends with 0, and the packages that its process imported."""
    program = (
        f"import sys\nsys.argv = {['outcry', *words]}\nfrom outcry.cli.main import main\n"
        "try:\n    main()\nexcept SystemExit as stop:\n    assert not stop.code\n"
        "names = [name.removeprefix('outcry.') for name in sys.modules]\n"
        "print('LOADED', *(name for name in names if '.' not in name))\n"
    )
    done = subprocess.run(
        [sys.executable, "-c", program],
        cwd=folder,
        capture_output=True,
        text=True,
        timeout=STEP_TIMEOUT_S,
        check=True,
    )
    printed, _, loaded = done.stdout.partition("LOADED")
    return printed, set(loaded.split())


@pytest.mark.long
def test_help_imports_nothing_heavy(tmp_path: Path) -> None:
    printed, loaded = printed_and_loaded(tmp_path, "help", "all")
    assert "Usage" in printed
    assert loaded & HEAVY == set()


@pytest.mark.parametrize("command", ["status", "down"])
@pytest.mark.long
def test_looking_at_a_network_and_stopping_it_imports_little(tmp_path: Path, command: str) -> None:
    node = NodeState(
        name="v0", role="validator", index=0, api=NOBODY, p2p="", peer_id="", evm_address=""
    )
    state = ClusterState(
        network="",
        chain_id=1,
        vault="",
        tokens={},
        evm=NOBODY,
        evm_kind="embedded",
        nodes=[node],
        traders=[],
    )
    Layout(tmp_path).save(state)
    _, loaded = printed_and_loaded(tmp_path, "devnet", command, "--dir", ".")
    assert {"devnet", "httpx"} <= loaded
    assert loaded & (HEAVY - {"trio", "httpx"} | {"consensus", "exchange", "numpy"}) == set()


@pytest.mark.parametrize(
    "words",
    [
        ["nonsense"],
        ["order", "place"],
        ["order", "place", "BTC-USD", "hold", "1"],
        ["order", "place", "BTC-USD", "buy", "1", "--lifetime", "soon"],
        ["order", "place", "BTC-USD", "buy", "1", "1", "--commit", "--good-for", "5"],
        ["order", "place", "BTC-USD", "buy", "1", "1", "--twap", "soon"],
        ["order", "place", "BTC-USD", "buy", "1", "--twap", "10m"],
        ["order", "place", "BTC-USD", "buy", "1", "1", "--slices", "5"],
        ["order", "place", "BTC-USD", "buy", "1", "1", "--iceberg", "1", "--all-or-none"],
        ["order", "place", "BTC-USD", "buy", "1", "1", "--iceberg", "1", "--lifetime", "ioc"],
        ["order", "place", "BTC-USD", "buy", "1", "1", "--client-id", "17"],
        ["order", "when", "BTC-USD", "stays", "1", "buy", "1"],
        ["book", "BTC-USD", "--depth", "0"],
        ["book", "BTC-USD", "--depth", "many"],
        ["book", "BTC-USD", "--node", "localhost"],
        ["market", "candles", "BTC-USD", "--interval", "7m"],
        ["market", "candles", "BTC-USD", "--from", "yesterday"],
        ["withdraw", "1", "USD", "--receive"],
        ["account", "0x12"],
        ["account", "--wallet", "missing.json"],
        ["wallet", "authorize", "--scope", "everything"],
        ["wallet", "revoke", "key"],
        ["trades", "BTC-USD", "--mine", "--follow"],
        ["init", "--name", "Not A Name"],
        ["init", "--name", "alice", "--p2p", "nowhere"],
        ["node", "run"],
        ["doctor"],
        ["validator", "join", "--stake", "1"],
        ["validator", "init", "--name", "Not A Name"],
        ["validator", "top-up"],
        ["validator", "leave", "--node", "localhost"],
        ["validator", "init", "--name", "eve", "--network", "localhost"],
        ["score", "--explain"],
        ["score", "v0", "--epoch", "0"],
        ["score", "v0", "--epoch", "soon"],
        ["evidence", "verify"],
        ["evidence", "export"],
        ["exit", "--evm", ",".join(["http://127.0.0.1"] * 17), "--vault", f"0x{1:040x}"],
    ],
    ids=" ".join,
)
def test_nonsense_is_wrong_use(words: list[str], outcry: Outcry) -> None:
    done = outcry(*words)
    assert done.code == main.EXIT_WRONG_USE, done.out + done.err
    assert "Traceback" not in done.err
    assert done.out == ""


@pytest.mark.parametrize(
    "words",
    [
        ["status"],
        ["book", "BTC-USD"],
        ["market", "list"],
        ["chat", "history", "BTC-USD"],
        ["validator", "status"],
        ["score"],
        ["evidence", "list"],
    ],
)
def test_a_network_that_is_not_there_is_exit_code_3(words: list[str], outcry: Outcry) -> None:
    done = outcry(*words, "--node", f"{NOBODY},{NOBODY}")
    assert done.code == main.EXIT_NOT_THERE, done.err
    assert done.err.startswith("error E442: no node answered at ")
    assert "\n  next: " in done.err


def test_a_wallet_is_made_shown_and_never_overwritten(outcry: Outcry) -> None:
    made = outcry("wallet", "new", "--light", "--json")
    assert made.code == 0, made.err
    told = json.loads(made.out)
    shown = json.loads(outcry("wallet", "show", "--json").out)
    assert shown == told
    again = outcry("wallet", "new", "--light")
    assert again.code == main.EXIT_REFUSED
    assert again.err.startswith("error E465: outcry-wallet.json exists\n  next: choose another")


def test_a_key_is_imported_from_standard_input(
    outcry: Outcry, monkeypatch: pytest.MonkeyPatch
) -> None:
    key = "ac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80\n"
    monkeypatch.setattr(sys, "stdin", io.StringIO(key))
    done = outcry("wallet", "import", "--light", "--json")
    assert json.loads(done.out)["address"] == "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"
    monkeypatch.setattr(sys, "stdin", io.StringIO("12\n"))
    wrong = outcry("wallet", "import", "--wallet", "b.json")
    assert wrong.code == main.EXIT_WRONG_USE
    assert "E463" in wrong.err


def test_a_wrong_passphrase_is_refused_with_a_sentence(
    outcry: Outcry, monkeypatch: pytest.MonkeyPatch
) -> None:
    outcry("wallet", "new", "--light")
    monkeypatch.setenv("OUTCRY_PASSPHRASE", "other")
    done = outcry("wallet", "show")
    assert done.code == main.EXIT_REFUSED
    assert done.err.startswith("error E011: ")


def test_a_new_wallet_never_gets_the_public_passphrase_of_a_devnet(
    outcry: Outcry, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("OUTCRY_WALLET_PASSPHRASE", "for-play-only")
    assert outcry("wallet", "new", "--light").code == 0
    assert outcry("wallet", "show").err.startswith("error E011: ")


def test_a_passphrase_that_cannot_be_asked_for_is_wrong_use(
    outcry: Outcry, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.delenv("OUTCRY_PASSPHRASE")
    monkeypatch.setattr(sys, "stdin", io.StringIO(""))
    done = outcry("wallet", "new")
    assert done.code == main.EXIT_WRONG_USE
    assert "OUTCRY_PASSPHRASE" in done.err
    assert not (tmp_path / "outcry-wallet.json").exists()


@pytest.mark.long
def test_a_reader_that_goes_away_is_no_error(outcry: Outcry, tmp_path: Path) -> None:
    outcry("wallet", "new", "--light")
    read, write = os.pipe()
    os.close(read)
    done = subprocess.run(
        [sys.executable, "-m", "outcry.cli.main", "wallet", "show", "--json"],
        cwd=tmp_path,
        stdin=subprocess.DEVNULL,
        stdout=write,
        stderr=subprocess.PIPE,
        text=True,
        timeout=STEP_TIMEOUT_S,
        check=False,
    )
    os.close(write)
    assert done.stderr == ""


@pytest.mark.parametrize(
    ("fault", "code"),
    [
        (NodeUnreachable("x", "y"), main.EXIT_NOT_THERE),
        (NotExecuted(bytes(32), "accepted"), main.EXIT_NOT_THERE),
        (AmountOffGrid("x"), main.EXIT_WRONG_USE),
        (RefusedByNode("E105", "no money", "deposit"), main.EXIT_REFUSED),
        (WalletExists("x"), main.EXIT_REFUSED),
    ],
)
def test_a_fault_has_its_exit_code(fault: Fault, code: int) -> None:
    assert main.exit_code(fault) == code


def test_a_refusal_is_told_as_a_colleague_would() -> None:
    fault = RefusedByNode("E105", "this needs 5 units; 3 are free", "deposit first")
    assert main.explain(fault) == (
        "error E105: this needs 5 units; 3 are free\n  next: deposit first"
    )
    assert main.explain(AmountOffGrid("it does not fit; try 3")) == (
        "error E460: it does not fit\n  next: try 3"
    )
    assert main.explain(AmountOffGrid("it does not fit")) == (
        f"error E460: it does not fit\n  next: {AmountOffGrid.advice}"
    )
    assert main.explain(Fault("it does not fit")) == "error E000: it does not fit"


def test_the_way_out_without_a_node_takes_the_place_of_other_advice() -> None:
    with pytest.raises(NodeUnreachable) as caught, money_may_be_left():
        raise NodeUnreachable("http://node", "no answer")
    first, step = main.explain(caught.value).split("\n")
    assert first == "error E442: no node answered at http://node (no answer)"
    assert step.endswith("withdraw your money from the vault with: outcry exit")


@pytest.mark.parametrize("content", ["{}", "no JSON", '{"receipt": {"height": 1}}', "[1]"])
def test_a_file_without_a_receipt_is_refused_before_a_node_is_asked(
    outcry: Outcry, tmp_path: Path, content: str
) -> None:
    (tmp_path / "o.json").write_text(content)
    done = outcry("verify-order", "--receipt", "o.json", "--node", NOBODY)
    assert done.code == main.EXIT_WRONG_USE
    assert "contains no receipt" in done.err
