"""A validator whose keys are being replaced, on disk."""

import os
import signal
from dataclasses import dataclass
from pathlib import Path

from outcry.consensus import EPOCH_KIND, ONCE_KINDS
from outcry.node.agreement.flush import ENVELOPE_KIND, ROLLUP_KIND, PendingWrites, perform
from outcry.node.keys import (
    NodeKeys,
    create_keys,
    has_unused_note,
    load_keys,
    save_keys,
    take_unused_note,
)
from outcry.node.validators.rotation import KEPT_KINDS, RotationFiles, rotate, rotation_steps
from outcry.storage import Journal, following_journal

NETWORK = b"\7" * 32
SECRET = "secret"
LIMIT = 1 << 26
SCRYPT_N = 1 << 4
PATIENCE_S = 60
STEPS = [
    "journal prepared",
    "journal retired",
    "note taken",
    "keystore retired",
    "keystore installed",
    "journal installed",
]
ENVELOPES = [(bytes([n]) * 32, b"envelope %d" % n) for n in range(3)]
SIGNED = (*sorted(ONCE_KINDS), "safety")
OLD, NEW = create_keys(), create_keys()
OWNER, HEIR = OLD.signing().public, NEW.signing().public
ONCE = [*sorted(ONCE_KINDS), ROLLUP_KIND]


@dataclass
class Operator:
    """A validator's directory: its keys, the next ones, and a journal in which much is signed."""

    folder: Path

    @property
    def files(self) -> RotationFiles:
        return RotationFiles(self.folder / "keys.json", self.folder / "data" / "journal.db", LIMIT)

    def begin(self) -> None:
        (self.folder / "data").mkdir(parents=True)
        save_keys(self.files.keystore, OLD, SECRET, scrypt_n=SCRYPT_N)
        take_unused_note(self.files.keystore)
        self.give(NEW)
        journal = self.journal(OWNER)
        journal.write([(kind, b"k" * 8, b"signed") for kind in (*SIGNED, ROLLUP_KIND)])
        journal.write([(kind, b"k" * 8, b"known") for kind in ("block", "handover", EPOCH_KIND)])
        pending = PendingWrites()
        pending.arrived(ENVELOPES)
        pending.hurry()
        for write in pending.take([]):
            perform(journal, write)
        journal.close()

    def give(self, keys: NodeKeys, secret: str = SECRET) -> None:
        save_keys(self.files.following, keys, secret, scrypt_n=SCRYPT_N)

    def journal(self, owner: bytes) -> Journal:
        return Journal.open(self.files.journal, owner, NETWORK, once=ONCE)

    def rotate(self) -> None:
        rotate(self.files, OWNER, HEIR, NETWORK)

    def public(self) -> bytes:
        return load_keys(self.files.keystore, SECRET).signing().public

    def is_old(self) -> bool:
        """Whether all is as before, or all is replaced: what the keystore says, all must say."""
        assert not following_journal(self.files.journal).exists()
        if self.public() == OWNER:
            assert load_keys(self.files.following, SECRET) == NEW
            assert has_unused_note(self.files.following)
            journal = self.journal(OWNER)
            assert all(journal.read(kind) for kind in SIGNED)
            journal.close()
            return True
        self.check_new()
        return False

    def check_new(self) -> None:
        keystore, old_journal = self.files.retired(OWNER)
        assert self.public() == HEIR
        assert load_keys(keystore, SECRET) == OLD
        assert not self.files.following.exists()
        assert not has_unused_note(self.files.following)
        assert not has_unused_note(self.files.keystore)
        assert not list((self.folder / "data").glob("*.next*"))
        journal = self.journal(HEIR)
        assert not journal.watch
        assert not any(journal.read(kind) for kind in SIGNED)
        assert PendingWrites().resume(journal.read(ENVELOPE_KIND)) == [w for _, w in ENVELOPES]
        assert all(journal.read(kind) for kind in KEPT_KINDS)
        journal.close()
        retired = Journal.open(old_journal, OWNER, NETWORK)
        assert all(retired.read(kind) for kind in SIGNED)
        retired.close()


def killed_after(steps: int, files: RotationFiles, network: bytes = NETWORK) -> None:
    """Another process does so many steps of the change, and is killed."""
    child = os.fork()
    if child == 0:
        walk = rotation_steps(files, OWNER, HEIR, network)
        for _ in range(steps):
            next(walk)
        os.kill(os.getpid(), signal.SIGKILL)
    _, status = os.waitpid(child, 0)
    assert os.WIFSIGNALED(status)
