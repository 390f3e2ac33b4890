"""Looking after a node's disk: what is kept is shown, removed, carried away and repaired."""

import json
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from outcry.cli.doctor.disk_checks import check_history
from outcry.node import load_config
from outcry.node.execution.batch import Batch
from outcry.node.files import retention
from outcry.node.files.space import DiskSpace
from outcry.node.genesis.document import load_genesis
from outcry.node.keys import create_keys
from outcry.node.sync.snapshots.contents import Head
from outcry.node.tables import feature_tables
from outcry.primitives.ipfs import dagcbor
from outcry.primitives.ipfs.cid import RAW, cid_of, to_text
from outcry.primitives.ipfs.dagcbor import Link
from outcry.storage import (
    DAY_MS,
    BlockRow,
    ChainRecord,
    Freed,
    Index,
    SnapshotFolder,
    TransactionRow,
    write_archive,
)
from tests.cli.operating.test_journal import Validator, genesis_of
from tests.client.single_node import SingleNode
from tests.sizes import sized
from tests.storage.test_verification import chain, damage

Outcry = Callable[..., Any]
HEIGHTS = 8
NEVER = 100_000  # more transactions than any command commits
LEAF = cid_of(b"leaf", RAW), b"leaf"
ROOT = (lambda data: (cid_of(data), data))(dagcbor.encode([Link(LEAF[0])]))
# The command, in the smallest steps. It gets SIGKILL before it commits so many transactions.
KILLED_IN_A_TRANSACTION = """
import contextlib, itertools, os, signal, sys
from outcry.cli.main import main
from outcry.storage import _database, _steps

fatal, numbers, real = int(sys.argv.pop(1)), itertools.count(1), _database.Writer.transaction

@contextlib.contextmanager
def transaction(writer, **options):
    with real(writer, **options) as connection:
        yield connection
        if next(numbers) == fatal:
            os.kill(os.getpid(), signal.SIGKILL)

_database.Writer.transaction, _steps.STEP_MS_MAX, _steps.STEP_PAUSE_MS = transaction, 0, 0
main()
"""


@pytest.fixture
def node(tmp_path: Path) -> Validator:
    """One that has stopped, with a few blocks of a chain."""
    keys = create_keys()
    stopped = Validator(tmp_path / "node", keys, genesis_of(keys))
    stopped.data.mkdir()
    with_index(stopped, lambda index: [index.record_block(record) for record in chain(HEIGHTS)])
    return stopped


def with_index(node: Validator, work: Callable[[Index], Any]) -> Any:
    index = Index.open(node.data / "index.db", node.network, tables=feature_tables())
    try:
        return work(index)
    finally:
        index.close()


@pytest.fixture
def storage(outcry: Outcry, node: Validator) -> Outcry:
    """`outcry storage` for that node; JSON comes back decoded."""

    def run(*words: str, code: int = 0) -> Any:
        done = outcry("storage", *words, "--config", str(node.config))
        assert done.code == code, done.err + done.out
        return json.loads(done.out) if "--json" in words and code < 2 else done

    return run


@pytest.fixture
def archive(tmp_path: Path) -> str:
    """A root and its leaf, as a CAR file."""
    with (tmp_path / "report.car").open("wb") as file:
        write_archive(file, ROOT[0], [ROOT, LEAF])
    return "report.car"


def test_what_is_kept_is_shown(storage: Outcry, archive: str) -> None:
    storage("import", "--from", archive, "--pin", "report")
    found = storage("stat", "--json")
    assert (found["heights"], found["keep"]) == ([1, HEIGHTS], "auto")
    assert found["blocks"]["number"] == 2 * HEIGHTS + 2
    assert found["pins"] == [
        {"name": "report", "root": to_text(ROOT[0]), "blocks": 2, "bytes": len(ROOT[1]) + 4}
    ]
    told = storage("stat").out
    assert f"history   heights 1 to {HEIGHTS}; keeps auto" in told
    assert to_text(ROOT[0]) in told


def test_snapshots_are_shown_with_the_file_that_a_new_node_can_take(
    storage: Outcry, node: Validator
) -> None:
    made = SnapshotFolder(node.data / "snapshots").write(7, None, [b"state"])
    shown = {"height": 7, "root": to_text(made.root), "bytes": 5, "file": str(made.path)}
    assert storage("stat", "--json")["snapshots"] == [shown]
    assert made.path.name in storage("stat").out


def test_local_snapshots_are_shown_apart(storage: Outcry, node: Validator) -> None:
    made = SnapshotFolder(node.data / "snapshots" / "local").write(7, None, [b"state"])
    found = storage("stat", "--json")
    assert [item["file"] for item in found["local_snapshots"]] == [str(made.path)]
    assert found["snapshots"] == []
    assert made.path.name in storage("stat").out


@pytest.fixture
def snapshot(node: Validator, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A signed snapshot, from which a restart needs the heights from 5 on."""
    monkeypatch.setattr(retention, "SEQUENCED_HEIGHTS_MAX", 2)
    head = Head(None, list(chain(7))[-1].block.block, 7).encode(node.network)
    return SnapshotFolder(node.data / "snapshots").write(7, head, [b"state"]).path


@pytest.mark.usefixtures("snapshot")
def test_pruning_leaves_what_a_restart_needs(storage: Outcry) -> None:
    assert "up to 4 more heights" in storage("prune").out
    assert storage("prune", "--keep", "6 heights", "--json")["heights"] == [3, HEIGHTS]
    assert "a restart needs them" in storage("prune", "--keep", "1 heights", "--shrink").out
    found = storage("stat", "--json")
    assert (found["heights"], found["orders_from"], found["fills_from"]) == ([5, HEIGHTS], 5, 5)


@pytest.mark.usefixtures("snapshot")
def test_a_damaged_history_is_named_and_no_block_is_pruned(
    storage: Outcry, node: Validator
) -> None:
    (node.data / "index.db-history").write_bytes(b"damaged" * 1_000)
    assert "error E621" in storage("prune", "--keep", "1 heights", code=1).err
    done = storage("stat")
    assert "warning E621" in done.err
    assert f"heights 1 to {HEIGHTS}" in done.out


@pytest.mark.parametrize("flaw", ["damaged", "ahead of the index"])
def test_pruning_relies_on_no_unusable_snapshot(
    storage: Outcry, node: Validator, snapshot: Path, flaw: str
) -> None:
    snapshot.write_bytes(snapshot.read_bytes()[:-1])
    if flaw != "damaged":
        head = Head(None, LEAF[0], 99).encode(node.network)
        SnapshotFolder(snapshot.parent).write(99, head, [b"state"])
    told = storage("prune", "--keep", "1 heights").out
    assert "removed 0 heights" in told
    assert "no intact signed snapshot" in told


@pytest.mark.parametrize("keep", ["", "all", "0 days", "much"])
def test_pruning_needs_a_limit(storage: Outcry, keep: str) -> None:
    assert "--keep" in storage("prune", "--keep", keep, code=2).err


def test_doctor_says_how_many_days_fit(node: Validator, monkeypatch: pytest.MonkeyPatch) -> None:
    disk = SimpleNamespace(total=10**11, free=10**11)
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: disk)

    def found() -> str:
        config = load_config(node.config)
        (finding,) = check_history(config, load_genesis(config.path(config.node.genesis)))
        return f"{finding.state}: {finding.what}"

    assert found() == "ok: the disk holds 5.2 days of history at 100 orders a second"
    later = ChainRecord(BlockRow(HEIGHTS + 1, LEAF[0], LEAF[0], 3 * DAY_MS, bytes(32)))
    with_index(node, lambda index: index.record_block(later))
    disk.free -= DiskSpace.measure(node.data).spare_bytes
    assert found().startswith("ok: the disk holds 3.0 days of history at its average")
    disk.free = 0
    assert found().startswith("warn")
    node.config.write_text(node.config.read_text() + '\n[storage]\nkeep = "all"\n')
    assert found().startswith("warn: this archive fills the disk in 0.0 days")


def test_doctor_counts_only_blocks_if_the_history_is_in_postgresql(
    node: Validator, monkeypatch: pytest.MonkeyPatch
) -> None:
    disk = SimpleNamespace(total=10**11, free=10**11)
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: disk)
    setting = '\n[storage]\nhistory = "postgresql://user@never.invalid/history"\n'
    node.config.write_text(node.config.read_text() + setting)
    (finding,) = check_history(load_config(node.config), None)
    assert finding.what.startswith("the disk holds 6.5 days of blocks at 100 orders a second")
    assert "PostgreSQL" in finding.what


def test_the_write_ahead_logs_of_a_running_node_are_shown(storage: Outcry, node: Validator) -> None:
    def while_running(index: Index) -> None:
        index.history.current()
        index.record_marks([("mark", b"")])
        first, second = (path.stat().st_size for path in node.data.glob("index.db*-wal"))
        assert storage("stat", "--json")["wal_bytes"] == first + second
        assert "write-ahead logs" in storage("stat").out

    with_index(node, while_running)


def test_it_is_shown_while_the_node_runs_and_changed_only_when_it_does_not(
    storage: Outcry, node: Validator, archive: str
) -> None:
    def while_running(_index: Index) -> None:
        assert storage("stat", "--json")["heights"] == [1, HEIGHTS]
        assert storage("verify", "--json")["ok"]
        storage("export", "--heights", "1-3", "--output", "part.car")
        for words in (
            ("gc",),
            ("prune",),
            ("pin", "a", to_text(LEAF[0])),
            ("unpin", "a"),
            ("import", "--from", archive),
        ):
            done = storage(*words, code=1)
            assert "error E626" in done.err
            assert "next: stop that process first" in done.err

    with_index(node, while_running)


@pytest.mark.long
def test_what_a_real_node_writes_is_whole(network: SingleNode, outcry: Outcry) -> None:
    network.local.advance(1)
    done = outcry("storage", "verify", "--config", str(network.config), "--json")
    assert json.loads(done.out)["ok"], done.out + done.err
    told = outcry("storage", "stat", "--config", str(network.config), "--json")
    found = json.loads(told.out)
    assert found["heights"][0] == 1
    assert all(Path(item["file"]).exists() for item in found["snapshots"])
    names = [pin["name"] for pin in found["pins"]]
    assert [name for name in names if not name.startswith(("lease/", "file/"))] == ["genesis"]
    assert found["loose_bytes"] == 0


def test_a_name_keeps_blocks_until_it_is_forgotten(storage: Outcry, archive: str) -> None:
    assert "report keeps 2 blocks" in storage("import", "--from", archive, "--pin", "report").out
    assert storage("pin", "leaf", to_text(LEAF[0]), "--json")["blocks"] == 1
    assert "removed the pin report" in storage("unpin", "report").out
    assert storage("gc", "--json")["blocks"] == 1
    assert storage("unpin", "leaf", "--json") == {"name": "leaf"}
    assert "removed 1 blocks with 4 bytes" in storage("gc").out
    assert "error E647" in storage("unpin", "leaf", code=1).err
    assert "error E602" in storage("pin", "leaf", to_text(LEAF[0]), code=1).err


def test_free_space_can_be_given_back(storage: Outcry, node: Validator) -> None:
    big = bytes(3_000_000)
    with_index(node, lambda index: index.blocks.put(cid_of(big, RAW), big))
    assert storage("gc", "--json")["file_bytes"] > len(big)
    assert storage("gc", "--shrink", "--json")["file_bytes"] < len(big)
    assert storage("verify", "--json")["ok"]


def test_what_was_exported_can_be_imported_elsewhere(storage: Outcry, archive: str) -> None:
    storage("import", "--from", archive, "--pin", "report")
    for words in (("--pin", "report"), ("--root", to_text(ROOT[0]))):
        told = storage("export", *words, "--output", f"{words[0]}.car", "--json")
        assert told == {"root": to_text(ROOT[0]), "blocks": 2, "bytes": told["bytes"]}
        assert Path(f"{words[0]}.car").read_bytes() == Path(archive).read_bytes()


def test_damage_is_found_and_repaired_as_it_says(
    storage: Outcry, node: Validator, outcry: Outcry
) -> None:
    assert f"all {2 * HEIGHTS} blocks are intact" in storage("verify").out
    network = load_genesis(node.config.with_name("genesis.json")).network_id()
    before = list(chain(HEIGHTS))[-1].block
    block = dagcbor.encode([9, Link(before.block)])
    batch = Batch(9, cid_of(block), before.batch, bytes(32), (b"envelope",), (b"",))
    own, theirs = (
        [(cid_of(data), data) for data in (block, one.encode(network))]
        for one in (batch, replace(batch, previous=cid_of(b"another")))
    )
    row = BlockRow(9, batch.block, batch.cid(network), 9, batch.root)
    record = ChainRecord(
        row, own, transactions=[TransactionRow(bytes(32), 9, 0, "executed", "", 9)]
    )
    with Path("9.car").open("wb") as file:
        write_archive(file, row.block, theirs)
    with_index(node, lambda index: index.record_block(record))
    with_index(node, lambda index: damage(index, 9, "rows", "block", "batch"))
    told = storage("verify", "--json", code=1)
    assert [(item["wrong"], item["height"]) for item in told["findings"]] == [
        ("without rows", 9),
        ("damaged", 9),
        ("damaged", 9),
    ]
    advice = storage("verify", code=1).out
    assert "curl -o 9.car 'NODE/v1/export?from=9&to=9'" in advice
    (command,) = [line for line in advice.splitlines() if "--from 9.car" in line]
    assert outcry(*command.split()[1:]).code == 0
    assert storage("verify", "--json")["ok"]
    storage("gc")
    assert storage("verify", "--json")["ok"]


def test_wrong_use_is_told_before_anything_is_read(storage: Outcry, archive: str) -> None:
    for words in (
        ("export", "--output", "x.car"),
        ("export", "--output", "x.car", "--pin", "a", "--heights", "1-2"),
        ("export", "--output", "x.car", "--heights", "one"),
        ("export", "--output", archive, "--heights", "1-2"),
        ("export", "--output", "x.car", "--root", "nonsense"),
        ("pin", "a", "nonsense"),
    ):
        storage(*words, code=2)
    assert "error E647" in storage("export", "--output", "x.car", "--pin", "a", code=1).err
    assert "error E642" in storage("export", "--output", "x.car", "--heights", "7-99", code=1).err
    assert not Path("x.car").exists()


def test_a_node_that_never_ran_has_nothing_to_look_after(storage: Outcry, node: Validator) -> None:
    (node.data / "index.db").unlink()
    for words in (("stat",), ("gc",), ("verify",)):
        assert "error E629" in storage(*words, code=1).err


@pytest.mark.parametrize("command", sized(["gc"], ["import", "gc"]))
@pytest.mark.process
def test_kill_9_leaves_whole_graphs_and_no_names_for_half_ones(
    storage: Outcry, node: Validator, tmp_path: Path, command: str
) -> None:
    leaves = [(cid_of(data, RAW), data) for data in (b"%d" % n + bytes(6_000) for n in range(600))]
    data = dagcbor.encode([Link(cid) for cid, _ in leaves])
    with (tmp_path / "big.car").open("wb") as file:
        write_archive(file, cid_of(data), [(cid_of(data), data), *leaves])
    words = ["storage", command, "--config", str(node.config)]
    if command == "import":
        words += ["--from", "big.car", "--pin", "big"]
    partly = 0
    for fatal in sized([3], [1, 2, 3, 5, NEVER]):
        if command == "gc":
            with_index(node, lambda index: index.blocks.put_many(leaves))
        program = [sys.executable, "-c", KILLED_IN_A_TRANSACTION, str(fatal), *words]
        ended = subprocess.run(program, cwd=tmp_path, check=False).returncode
        assert ended in ([0] if fatal == NEVER else [0, -signal.SIGKILL])
        found = storage("verify", "--json")
        assert found["ok"]
        names = [pin["name"] for pin in storage("stat", "--json")["pins"]]
        left = found["blocks"] - 2 * HEIGHTS
        partly += 0 < left < len(leaves) or (command == "import" and left > 0 and not names)
        for name in names:
            assert left == len(leaves) + 1
            storage("unpin", name)
        with_index(node, lambda index: sum(index.pins.collect(), Freed()))
        assert storage("verify", "--json")["blocks"] == 2 * HEIGHTS
    assert partly, "no kill came in the middle"
