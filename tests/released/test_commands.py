"""An operator's commands on nodes that have not handed over to this release yet."""

import json
import re
import shutil
import socket
import sys
from pathlib import Path

import msgspec
import pytest

from outcry.cli.doctor.upgrade_checks import check_protocol
from outcry.consensus.announcement import Start
from outcry.devnet.report import ChatReport, DemoReport, LatencyReport
from outcry.node.audit.replay import replay
from outcry.node.config import load_config
from outcry.node.faults import EarlierRules, HandoverUnusable, PredecessorMissing
from outcry.node.genesis.document import load_genesis
from outcry.node.process import run_node
from outcry.node.tables import feature_tables
from outcry.node.upgrade import predecessor
from outcry.node.upgrade.versions import KNOWN, STARTS_MARK, handover_mark, stored_starts
from outcry.primitives import codec
from outcry.primitives.protocol_versions import PREDECESSOR, PROTOCOL_VERSION
from outcry.storage import Index
from tests.cli.conftest import outcry, outcry_process  # noqa: F401
from tests.released.stored_network import RELEASES, contents
from tests.released.test_migrations import of_last_release, schema
from tests.sizes import sized

FOLDER = predecessor.predecessor_folder()  # the fixture `outcry` clears the environment


class Node:
    """A copy of a stored node, all of whose peers and endpoints are at `port`."""

    def __init__(self, stored, name, folder, port):
        network, self.folder = stored.folder / "network", folder / "nodes" / name
        shutil.copytree(stored.node(name), self.folder)
        shutil.copy(network / "genesis.json", folder)
        self.passphrase = (network / "passphrase").read_text()
        self.path = self.folder / "config.toml"
        for file in self.folder.glob("*.toml"):
            text = re.sub(r"(127\.0\.0\.1(?::|/tcp/))\d+", rf"\g<1>{port}", file.read_text())
            text = re.sub(r"(?m)^listen = .*", 'listen = "127.0.0.1:0"', text)
            file.write_text(re.sub(r"(?m)^genesis = .*", 'genesis = "../../genesis.json"', text))
        self.config, self.genesis = load_config(self.path), load_genesis(folder / "genesis.json")

    def index(self):
        network = self.genesis.network_id()
        return Index.open(self.config.index_path, network, tables=feature_tables())

    def expect(self, *rules):
        """Let further versions be certain, from epoch 70 on."""
        with self.index() as index:
            starts = [*stored_starts(index), *(Start(one, 70 + n) for n, one in enumerate(rules))]
            index.record_marks([(STARTS_MARK, codec.encode(starts))])

    def hand_over(self):
        with self.index() as index:
            index.record_marks([handover_mark(PROTOCOL_VERSION)])

    def findings(self):
        return list(check_protocol(self.config, self.genesis))


@pytest.fixture
def node(request, stored, tmp_path):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        name = getattr(request, "param", "v1")
        yield Node(stored, name, tmp_path / "network", closed.getsockname()[1])


@pytest.fixture
def run(outcry, node, monkeypatch):  # noqa: F811
    monkeypatch.setenv("OUTCRY_PASSPHRASE", node.passphrase)
    monkeypatch.setenv(predecessor.FOLDER_VARIABLE, str(FOLDER))
    return lambda words: outcry(*words.split(), "--config", str(node.path))


@pytest.fixture
def missing(run, tmp_path, monkeypatch):  # noqa: ARG001  # `run` sets the variable first
    """The empty folder of the predecessor, in an installation that cannot build it."""
    (folder := tmp_path / "predecessor").mkdir()
    monkeypatch.setenv(predecessor.FOLDER_VARIABLE, str(folder))
    monkeypatch.setattr(predecessor, "_SCRIPT", tmp_path / "no script")
    return folder


killed_or_stopped = pytest.mark.parametrize("node", ["v0", "v1"], indirect=True)


@killed_or_stopped
def test_a_node_without_its_predecessor_stops_and_changes_no_file(node, missing, monkeypatch):
    for setting in ("collect_rarely", "raise_open_files", "configure_logs"):  # of this process
        monkeypatch.setattr(f"outcry.node.process.{setting}", lambda *_: None)
    monkeypatch.setattr("outcry.node.process.RECURSION_FRAMES_MAX", sys.getrecursionlimit())
    before = contents(node.folder)
    with pytest.raises(PredecessorMissing, match=f"scripts/predecessor {missing}") as raised:
        run_node(node.path)
    assert (raised.value.code, contents(node.folder)) == ("E516", before)


@pytest.mark.usefixtures("missing")
def test_a_node_does_not_go_back_to_the_predecessor_that_has_just_started_it(monkeypatch):
    monkeypatch.setenv("OUTCRY_HANDED_OVER", "1")
    with pytest.raises(HandoverUnusable):
        predecessor.run_predecessor([])
    predecessor.forget_handover()
    with pytest.raises(PredecessorMissing):
        predecessor.run_predecessor([])


@pytest.mark.parametrize(
    "words",
    [
        "storage stat",
        "storage verify",
        "storage gc",
        "storage prune",
        "restart plan",
        "settlement alarms",
        "settlement decline 1",
        "settlement confirm 1",
    ],
)
@pytest.mark.parametrize("stored", [RELEASES[0], RELEASES[-1]], indirect=True)
@pytest.mark.usefixtures("missing")
def test_a_command_does_not_do_the_work_of_a_missing_predecessor(node, run, words):
    before = contents(node.folder)
    done = run(words)
    assert (done.code, done.out, contents(node.folder)) == (1, "", before)
    assert "E516" in done.err


@of_last_release
def test_a_node_that_was_killed_while_it_created_its_index_is_a_new_one(node):
    for path in node.config.index_path.parent.glob("index.db*"):
        (shutil.rmtree if path.is_dir() else Path.unlink)(path)
    node.config.index_path.touch()
    assert not predecessor.needs_predecessor(node.config, node.genesis)
    with node.index() as index:
        assert index.newest() is None


@of_last_release
@pytest.mark.usefixtures("missing")
@pytest.mark.long
def test_after_the_handover_a_command_needs_no_predecessor(node, run):
    node.hand_over()
    done = run("storage verify")
    assert done.code == 0, done.err
    assert PREDECESSOR not in done.err


@pytest.mark.process
@pytest.mark.parametrize("stored", sized(RELEASES[:1], RELEASES), indirect=True)
def test_the_predecessor_runs_a_command_and_leaves_an_index_that_opens_whole(
    node,
    outcry_process,  # noqa: F811
    tmp_path,
):
    variables = {predecessor.FOLDER_VARIABLE: str(FOLDER)}
    predecessor.install_predecessor()
    done = outcry_process("storage", "gc", "--config", str(node.path), "--json", **variables)
    assert done.code == 0, done.err
    assert f"release {PREDECESSOR} runs this command" in done.err
    assert json.loads(done.out)["file_bytes"] > 0
    with node.index() as index:
        assert (index.newest().height > 300, list(index.verify())) == (True, [])
    Index.open(tmp_path / "new.db", node.genesis.network_id()).close()
    assert schema(node.config.index_path) == schema(tmp_path / "new.db")


def test_a_replay_from_the_genesis_names_the_release_that_can_do_it(node, tmp_path):
    with pytest.raises(EarlierRules, match=f"use release {PREDECESSOR}"):
        replay(tmp_path / "blocks.car", node.genesis)


@pytest.mark.usefixtures("missing")
def test_the_check_of_an_earlier_demo_is_refused_before_its_network_starts(
    stored,
    outcry,  # noqa: F811
    tmp_path,
):
    network = tmp_path / "network"  # with the genesis, from the fixture `node`
    shutil.copy(stored.folder / "network" / "cluster.json", network)
    latency, chat = LatencyReport(0, 0, 0), ChatReport("", [], [], equal_on_all_nodes=True)
    report = DemoReport("", str(network), "", 0, [], [], latency, [], [], [], chat, "")
    (tmp_path / "report.json").write_bytes(msgspec.json.encode(report))
    before = contents(network)
    done = outcry("devnet", "check", "report.json")
    assert (done.code, "error E515" in done.err) == (1, True), done.err
    assert contents(network) == before


# ---- outcry doctor -----------------------------------------------------------------------------


@killed_or_stopped
def test_the_doctor_finds_no_fault_in_stored_files_and_changes_none(node, run, missing):
    (missing / "complete").touch()
    before = contents(node.folder)
    checks = json.loads(run("doctor --json").out)["checks"]
    failed = {item["check"] for item in checks if item["state"] == "fail"}
    assert failed - {"peers"} == {"evm"}  # the network is down
    assert not [item for item in checks if "E630" in item["what"]]
    assert contents(node.folder) == before


def test_the_doctor_says_how_to_get_the_predecessor(node, missing):
    def finding():
        return [item for item in node.findings() if item.check == "upgrade"][1]

    assert finding().state == "fail"
    assert finding().advice.endswith(f"scripts/predecessor {missing}")
    predecessor._SCRIPT.touch()
    assert finding().state == "warn"
    assert finding().advice.endswith(f"scripts/predecessor {missing}")
    (missing / "complete").touch()
    assert finding().state == "ok"


def test_the_doctor_warns_of_unsafe_versions_that_may_be_ahead(node, stored):
    warnings = [item.state for item in node.findings() if item.check == "security"]
    assert warnings == ([] if stored.release == RELEASES[-1] else ["warn"])


@of_last_release
def test_the_doctor_names_the_upgrade_epoch_once_it_is_certain(node):
    assert "four fifths of the power" in node.findings()[1].what
    node.expect(KNOWN[-1])
    assert f"version {PROTOCOL_VERSION} begins with epoch 70" in node.findings()[1].what
    node.hand_over()
    assert [(item.check, item.state) for item in node.findings()] == [("protocol", "ok")]


@of_last_release
@pytest.mark.parametrize(
    ("rules", "what"),
    [([bytes(32)], "differ from the network's"), ([KNOWN[-1], bytes(32)], "starts with epoch 71")],
)
def test_the_doctor_fails_if_unknown_rules_are_certain(node, rules, what):
    node.expect(*rules)
    found = node.findings()[0]
    assert found.state == "fail"
    assert what in found.what
