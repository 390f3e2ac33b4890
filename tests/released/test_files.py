"""Every kind of file that a released version stored opens; one of a later version says so."""

import json
import shutil
from collections.abc import Callable
from hashlib import sha256
from pathlib import Path
from typing import Any

import apsw
import msgspec
import pytest

from outcry.chat.faults import DeviceDamaged
from outcry.chat.private import Device
from outcry.cli.faults import EvidenceInvalid
from outcry.cli.operating.deploy import _begun
from outcry.client.private_chat._keeper import Notes
from outcry.devnet.faults import FailureUnreadable, NoCluster, TwinsFileUnreadable
from outcry.devnet.lab.simulation.failure import read_failure
from outcry.devnet.lab.simulation.twins.search import load_failure
from outcry.devnet.layout import Layout
from outcry.features.staking.cli.evidence_file import check, read_file
from outcry.node.config import load_config
from outcry.node.faults import ConfigInvalid, GenesisInvalid
from outcry.node.genesis.document import load_genesis
from outcry.node.keys import load_keys
from outcry.primitives import keystore
from outcry.primitives.faults import Fault
from outcry.primitives.keystore import KeystoreUnreadable
from outcry.settlement.embedded.store import FILE_NAME, EvmStore
from outcry.settlement.faults import EvmStateUnusable, PreparedUnusable
from outcry.storage import Journal, SlotTaken, import_journal
from outcry.storage.faults import ExportNewer
from tests.released.files import ORDER, SLOTS, SLOTS_KEPT
from tests.released.stored_network import HERE, RELEASES, WALLET_PASSPHRASE, StoredNetwork
from tests.storage.journal_files import NETWORK, OWNER, slot

ALICE, BOB = (name.ljust(20, b".") for name in (b"alice", b"bob"))
BOBS_SEED = b"bob1".ljust(32, b".")
NOW_MS = 1_800_000_100_000


@pytest.fixture(params=RELEASES)
def files(request: pytest.FixtureRequest, tmp_path: Path) -> Path:
    """Copies of what does not belong to a network."""
    return Path(shutil.copytree(HERE / request.param / "files", tmp_path / "files"))


def device(data: bytes) -> Device:
    return Device.from_bytes(NETWORK, BOB, BOBS_SEED, lambda *_: True, data)


def later(path: Path) -> Path:
    """The JSON file at `path` as a later release might write it."""
    told = json.loads(path.read_text())
    family = told.get("format", "outcry/none/1").rpartition("/")[0]
    path.write_text(json.dumps({**told, "format": f"{family}/2", "new": {"field": 1}}))
    return path


# ---- what was stored opens ---------------------------------------------------------------------


def test_wallets_and_the_keys_of_nodes_open(stored: StoredNetwork) -> None:
    cluster = Layout(stored.folder / "network").load()
    addresses = {trader.name: trader.address for trader in cluster.traders}
    for name in ("alice", "bob"):
        assert stored.wallet(name).address == addresses[name]
    passphrase = (stored.folder / "network" / "passphrase").read_text()
    genesis = load_genesis(stored.folder / "network" / "genesis.json")
    for validator in genesis.validators:
        keys = load_keys(stored.node(validator.name) / "keys.json", passphrase)
        assert keys.signing().public == validator.consensus


def test_a_cluster_its_genesis_and_its_configurations_are_read(stored: StoredNetwork) -> None:
    layout = Layout(stored.folder / "network")
    assert layout.load().network == load_genesis(layout.genesis).network_id().hex()
    for node in layout.load().nodes:
        config = load_config(layout.node(node.name) / "config.toml")
        assert (config.node.name, config.node.role) == (node.name, node.role)


def test_a_copy_of_a_network_claims_no_stored_port(stored: StoredNetwork) -> None:
    """Two tests that started at once could otherwise reserve the same ones."""
    for node in stored.state.nodes:
        assert node.api.endswith(":0")
        assert "/tcp/0/" in node.p2p


def test_a_private_device_knows_its_groups_and_notes(files: Path) -> None:
    found = device((files / "private.device").read_bytes())
    (group,) = found.groups
    assert (group.name, group.members) == ("friends", (ALICE, BOB))
    assert msgspec.msgpack.decode(found.notes, type=Notes).names == {group.id: "+friends"}
    assert device(found.to_bytes()).groups == found.groups


@pytest.mark.long
def test_a_backup_of_private_groups_is_restored(files: Path) -> None:
    fresh = Device.create(NETWORK, BOB, b"another".ljust(32), lambda *_: True)
    fresh.restore((files / "private.backup").read_bytes(), WALLET_PASSPHRASE, NOW_MS)
    assert [group.name for group in fresh.groups] == ["friends"]


def test_an_exported_journal_is_imported_with_all_that_it_closed(
    files: Path, tmp_path: Path
) -> None:
    path = tmp_path / "journal.db"
    import_journal(files / "journal.export", path, OWNER, NETWORK)
    journal = Journal.open(path, OWNER, NETWORK)
    assert journal.watch
    assert list(journal.read("vote")) == [slot(number) for number in SLOTS[-SLOTS_KEPT:]]
    for number in (SLOTS[0], SLOTS[-1]):  # one was pruned, one is there
        with pytest.raises(SlotTaken):
            journal.write([("vote", slot(number), b"another")])
    journal.close()


def test_evidence_holds(files: Path) -> None:
    check(read_file((files / "evidence.json").read_bytes()))


def test_a_deployment_that_was_begun_goes_on(files: Path) -> None:
    prepared = _begun(files / "genesis.json.unfinished")
    assert prepared is not None
    assert prepared.order in (ORDER.hash(), msgspec.structs.replace(ORDER, version=1).hash())
    assert prepared.transactions[0].raw == b"raw"


# ---- what a later release stored is refused, and says what opens it ----------------------------


def later_device(files: Path) -> None:
    found = device((files / "private.device").read_bytes())
    found._memory.format = "outcry/private-device/2"
    device(found.to_bytes())


def later_backup(files: Path) -> None:
    plain = msgspec.msgpack.encode({"format": "outcry/private-device/2", "people": []})
    data = keystore.lock({"private groups": plain}, "", scrypt_n=2)
    device((files / "private.device").read_bytes()).restore(data, "", NOW_MS)


def later_export(files: Path) -> None:
    data = b"outcry/journal-export/2\nanything else"
    (files / "later").write_bytes(data + sha256(data).digest())
    import_journal(files / "later", files / "journal.db", OWNER, NETWORK)


def later_json(name: str, family: str, read: Callable[[Path], Any]) -> Callable[[Path], None]:
    def attempt(files: Path) -> None:
        path = files / name
        path.write_text(json.dumps({"format": f"outcry/{family}/2", "new": {"field": 1}}))
        read(path)

    return attempt


@pytest.mark.parametrize(
    ("attempt", "fault"),
    [
        (later_device, DeviceDamaged),
        (later_backup, DeviceDamaged),
        (later_export, ExportNewer),
        (
            later_json("keys.json", "keystore", lambda path: keystore.read(path, "")),
            KeystoreUnreadable,
        ),
        (later_json("cluster.json", "cluster", lambda path: Layout(path.parent).load()), NoCluster),
        (later_json("e", "evidence", lambda path: read_file(path.read_bytes())), EvidenceInvalid),
        (later_json("f", "simulation-failure", read_failure), FailureUnreadable),
        (later_json("t", "twins-failure", load_failure), TwinsFileUnreadable),
        (
            later_json("p", "prepared-deployment", _begun),
            PreparedUnusable,
        ),
    ],
)
def test_a_file_of_a_later_release_asks_for_a_newer_outcry(
    files: Path, attempt: Callable[[Path], None], fault: type[Fault]
) -> None:
    with pytest.raises(fault, match=r"newer Outcry.*; install the newest release"):
        attempt(files)


def test_a_development_chain_of_a_later_release_asks_for_a_newer_outcry(tmp_path: Path) -> None:
    EvmStore(tmp_path, "chain 1").close()
    database = apsw.Connection(str(tmp_path / FILE_NAME))
    database.execute("UPDATE meta SET value = 'chain 1 schema 2'")
    database.close()
    with pytest.raises(EvmStateUnusable, match="; install the newest release"):
        EvmStore(tmp_path, "chain 1")


def test_what_people_write_names_a_newer_outcry_where_it_knows_more(
    stored: StoredNetwork, tmp_path: Path
) -> None:
    config = tmp_path / "node.toml"
    text = (stored.node("v0") / "config.toml").read_text()
    config.write_text(text.replace("[api]", "[api]\nfuture = 1"))
    with pytest.raises(ConfigInvalid, match=r"`future`.*; correct its name, or install the newest"):
        load_config(config)
    genesis = shutil.copy(stored.folder / "network" / "genesis.json", tmp_path)
    with pytest.raises(GenesisInvalid, match="or install the newest Outcry"):
        load_genesis(later(Path(genesis)))
