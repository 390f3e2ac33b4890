"""A program that does not know the version in force stops, and says so before."""

from types import SimpleNamespace

import pytest
from structlog.testing import capture_logs

from outcry.cli.doctor.upgrade_checks import check_protocol
from outcry.cli.main import exit_code
from outcry.consensus import Committee, Validator
from outcry.consensus.announcement import Announcement, Start
from outcry.consensus.upgrades import Upgrades, first_record
from outcry.node import __main__ as process
from outcry.node.config import load_config
from outcry.node.exits import Exit
from outcry.node.faults import VersionUnknown
from outcry.node.genesis.document import save_genesis
from outcry.node.keys import create_keys
from outcry.node.opening import open_node
from outcry.node.upgrade import versions
from outcry.primitives import codec
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.storage import Index
from tests.node.alone import CONFIG, genesis_of

TWO, THREE = b"\x02" * 32, b"\x03" * 32
NETWORK = bytes(32)


@pytest.fixture
def upgrades():
    """Versions 2 and 3 are certain in epoch 2, and start with epochs 3 and 4."""
    committee = Committee(NETWORK, 1, [Validator(b"k" * 32, 5)])
    made = Upgrades(first_record(committee, 1))
    link = SimpleNamespace(author=0, answer=codec.encode(Announcement([TWO, THREE], [])))
    made.see(SimpleNamespace(epoch=1, links=[link]))
    made.see(SimpleNamespace(epoch=2, links=[]))
    return made


@pytest.fixture
def index(tmp_path):
    opened = Index.open(tmp_path / "index.db", NETWORK)
    yield opened
    opened.close()


def test_this_program_knows_all_its_versions():
    assert versions.newest_of(versions.KNOWN) == PROTOCOL_VERSION


def test_a_program_stops_before_the_first_epoch_that_it_does_not_know(upgrades):
    versions.check_known(upgrades, [], 2)
    versions.check_known(upgrades, [TWO], 3)
    with pytest.raises(VersionUnknown, match=r"version 2 .* up to 1; install") as caught:
        versions.check_known(upgrades, [], 3)
    assert exit_code(caught.value) == Exit.OUTDATED
    with pytest.raises(VersionUnknown, match=r"version 2 .* other rules .*; run the release"):
        versions.check_known(upgrades, [THREE, TWO], 3)


def test_a_node_that_starts_again_knows_what_was_certain(upgrades, index):
    begun = Upgrades(first_record(Committee(NETWORK, 1, [Validator(b"k" * 32, 5)]), 1))
    starts = [Start(TWO, 3), Start(THREE, 4)]
    assert versions.certain_starts(index, begun) == []
    assert versions.certain_starts(index, upgrades) == starts, "its state knows more than the index"
    index.record_marks([versions.starts_mark(upgrades)])
    assert versions.certain_starts(index, begun) == starts


@pytest.mark.parametrize(
    ("rules", "version", "words"),
    [
        ([*versions.KNOWN[:-1], TWO], PROTOCOL_VERSION, "create it again"),
        ([*versions.KNOWN, TWO], PROTOCOL_VERSION + 1, "install a"),
    ],
    ids=["other rules", "newer version"],
)
async def test_a_node_that_starts_silent_says_why_before_any_block(tmp_path, rules, version, words):
    keys = create_keys()
    genesis = genesis_of(keys)
    save_genesis(tmp_path / "genesis.json", genesis)
    (tmp_path / "node.toml").write_text(CONFIG)
    config = load_config(tmp_path / "node.toml")
    async with open_node(config, keys) as node:
        starts = [Start(item, 0) for item in rules]
        node.index.record_marks([(versions.STARTS_MARK, codec.encode(starts))])
    with capture_logs() as logs:
        async with open_node(config, keys) as node:
            assert node.agreement.batches.unknown_from == 0
    (warning,) = [line for line in logs if line["event"] == "upgrade_needed"]
    assert warning["version"] == version
    assert words in warning["meaning"]
    (finding,) = check_protocol(config, genesis)
    assert words in finding.advice


def test_statistics_say_what_comes_and_when_this_program_stops(upgrades):
    told = versions.statistics_of(upgrades, [TWO])
    assert (told.version, told.newest_known) == (1, 2)
    assert (told.following, told.following_epoch, told.announced_ppm) == (2, 3, 1_000_000)
    assert told.stops_before_epoch == 4


@pytest.mark.parametrize(("version", "code"), [(2, Exit.OUTDATED), (0, 0)])
def test_a_process_tells_by_its_exit_code_that_it_needs_a_newer_release(monkeypatch, version, code):
    def run(_path):
        if version:
            raise BaseExceptionGroup("", [BaseExceptionGroup("", [VersionUnknown(version, 3, 1)])])

    monkeypatch.setattr("outcry.node.process.run_node", run)
    monkeypatch.setattr("sys.argv", ["node", "node.toml"])
    assert process.main() == code
