"""Files that belong to no network, as this version stores them.

    python -m tests.released.files tests/released/RELEASE/files    # once, with a release

`tests/released/test_files.py` has every later version open them.
"""

import sys
from pathlib import Path
from tempfile import TemporaryDirectory

import msgspec

from outcry.client.private_chat._keeper import Notes
from outcry.client.private_chat._keys import Known
from outcry.settlement import Gift, Order, Prepared, TokenPlan
from outcry.settlement.deployment import Deployment
from outcry.settlement.sender import Sent
from outcry.storage import Journal, export_journal
from tests.chat.private.world import World
from tests.cli.operating.test_evidence import TEXT as EVIDENCE
from tests.released.stored_network import WALLET_PASSPHRASE
from tests.storage.journal_files import NETWORK, OWNER, slot

SLOTS, SLOTS_KEPT = range(1, 11), 6
ORDER = Order(
    [(b"\x05" * 128, 1)],
    [TokenPlan("USD", "Test dollar", 6, 100)],
    silence_s=77,
    gifts=[Gift(b"\x11" * 20, 3)],
    version=2,
)


def write_export(file: Path) -> None:
    """The journal of a validator that has signed and forgotten."""
    with TemporaryDirectory() as folder:
        path = Path(folder, "journal.db")
        journal = Journal.open(path, OWNER, NETWORK, once=("vote", "report"))
        votes = [("vote", slot(number), b"v" + slot(number)) for number in SLOTS]
        journal.write([*votes, ("safety", b"", b"state")])
        journal.prune("vote", SLOTS_KEPT)
        journal.close()
        export_journal(path, file, OWNER, NETWORK)


def write_device(file: Path, backup: Path) -> None:
    """Bob's device, which is in a group with alice's."""
    world = World()
    alice, bob = world.phone("alice"), world.phone("bob")
    group = alice.found()
    alice.invite(group, bob)
    world.settle()
    bob.say(group, "hello")
    world.settle()
    notes = Notes({group: "+friends"}, {b"r" * 32: 5}, {alice.account: Known(7, {alice.key: 9})})
    bob.device.notes = msgspec.msgpack.encode(notes)
    file.write_bytes(bob.device.to_bytes())
    backup.write_bytes(bob.device.backup(WALLET_PASSPHRASE, world.now_ms))


def write_deployment(file: Path) -> None:
    """What `outcry settlement deploy` goes on with."""
    deployment = Deployment(31337, "0x" + "22" * 20, [], 0)
    sent = Sent({"nonce": 1, "gas": 2}, b"raw", [b"h" * 32])
    file.write_bytes(msgspec.json.encode(Prepared(ORDER.hash(), deployment, 0, [sent])))


def main() -> None:
    """Write all of them into a new folder."""
    folder = Path(sys.argv[1])
    folder.mkdir(parents=True)
    write_export(folder / "journal.export")
    write_device(folder / "private.device", folder / "private.backup")
    write_deployment(folder / "genesis.json.unfinished")
    (folder / "evidence.json").write_bytes(EVIDENCE)


if __name__ == "__main__":
    main()
