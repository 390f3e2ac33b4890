"""Key rotation: a running validator switches to the keys that its operator has registered.

    rotation = Rotation(files, keys.signing().public, passphrase)
    rotation.epoch_began(validator_set, height)    # whenever one does, and after a restart
    keys = await rotation.due()                    # the next keys are in force: stop the node, then
    rotate(files, old_public, keys.signing().public, network)       # and open it again with `keys`

    rotation.retired_keys(sets)                    # what was sealed to them is still to be opened
    finish_rotation(files)                         # before keystore and journal are opened

`keys.next.json` beside the keystore holds the next keys. They are used from the first epoch in
whose set they stand, and until the end of the one before the present ones are. The vote journal
belongs to one consensus key, so the next key begins one of its own (`storage.succession`), and
keystore and journal change places together, in steps of which each is durable before the next:

    journal.db.next  is written             until here nothing has changed
    journal.db       -> journal.<old>.db    from here on only the next keys are used
    keys.next.json   loses its note that it was never used
    keys.json        -> keys.<old>.json
    keys.next.json   -> keys.json
    journal.db.next  -> journal.db

A process that ends between two of them finishes the rest when it starts again. Meanwhile no journal
is in its place, so nothing can be signed with either key.

The next journal does not begin empty: accepted envelopes and blocks that only voters hold could be
lost.

LocalFault
  NextKeysUnusable    E435  the next keys cannot be used
  RotationUnfinished  E436  a change of keys cannot be finished
"""

import os
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

import structlog
import trio

from outcry.consensus import EPOCH_KIND, ValidatorSet
from outcry.node.agreement.flush import ENVELOPE_KIND, ROLLUP_KIND
from outcry.node.faults import KeysMismatch
from outcry.node.keys import (
    NodeKeys,
    has_unused_note,
    load_keys,
    next_keystore,
    retired_keystore,
    take_unused_note,
)
from outcry.primitives.faults import LocalFault
from outcry.primitives.keystore import KeystoreUnreadable, WrongPassphrase
from outcry.primitives.runtime.durable import sync_directory
from outcry.storage import Succession, following_journal, retired_journal, succession

log = structlog.get_logger(__name__)

KEPT_KINDS = ("block", "handover", EPOCH_KIND, ENVELOPE_KIND, ROLLUP_KIND)
"""The entries that the next key's journal takes over: all but signatures of the old key, and its
signatures of rollup blocks, as their numbers go on: an old key still signs one that was made after
its time."""


class NextKeysUnusable(LocalFault, code="E435"):
    """The keystore with the validator's next keys cannot be used.

    The node looks there when an epoch begins and when it starts. It keeps its present keys, and
    signs nothing once the network has changed to the next ones.
    """

    def __init__(self, path: Path, why: str) -> None:
        super().__init__(
            f"the next keys cannot be used ({why}); correct that, or put the registered keystore "
            f"at {path} again, under the present passphrase"
        )


class RotationUnfinished(LocalFault, code="E436"):
    """A change of keys cannot finish: a file is missing or cannot be moved.

    The validator signs nothing until then.
    """

    def __init__(self, path: Path, why: str) -> None:
        super().__init__(
            f"the change of keys cannot be finished: {path} {why}; restore the file or correct its "
            "folder's permissions, then start the node again"
        )


@dataclass(frozen=True)
class RotationFiles:
    """Where keystore and vote journal of a node are; `bytes_max` bounds the journal."""

    keystore: Path
    journal: Path
    bytes_max: int

    @property
    def following(self) -> Path:
        """The keystore with the next keys."""
        return next_keystore(self.keystore)

    def retired(self, owner: bytes) -> tuple[Path, Path]:
        """Where keystore and journal of the consensus key `owner` are kept afterwards."""
        return retired_keystore(self.keystore, owner), retired_journal(self.journal, owner)


# ---- when ---------------------------------------------------------------------------------------


@dataclass(frozen=True)
class RotationStatistics:
    """The next keys of this validator.

    read       1 if the next keys are ready to be used
    refused    times since start that the next keys could not be used
    """

    read: bool
    refused: int


class Rotation:
    """Waits for the epoch in which the next keys come in force. For one node, as long as it runs.

    `owner` is its present consensus key.
    """

    def __init__(self, files: RotationFiles, owner: bytes, passphrase: str) -> None:
        self._files = files
        self._owner = owner
        self._passphrase = passphrase
        self._in_force: frozenset[bytes] = frozenset()
        self._registered = b""  # the next consensus key, once an attester may switch to it
        self._began = trio.Event()
        self._read: tuple[tuple[int, ...], NodeKeys] | None = None
        self._refused = 0
        self.height = 0
        """Blocks up to this height belong to the epochs before."""

    @property
    def next_consensus(self) -> bytes:
        """The public consensus key among the next keys; empty until they were read."""
        read = self._read
        return b"" if read is None else read[1].signing().public

    def epoch_began(self, found: ValidatorSet, height: int) -> None:
        """The validators of `found` decide from now on, above `height`."""
        self._in_force = frozenset(item.consensus for item in found.members)
        self.height = height
        self._began.set()

    def follow_registry(
        self, holder_of: Callable[[bytes], bytes | None], sets: Iterable[ValidatorSet]
    ) -> None:
        """Put registered next keys in force, unless the present ones are in one of these `sets`.

        An attester may never enter a set, and others dial it under its registered peer id.
        """
        following = self.next_consensus
        if not following or following == self._registered or not holder_of(following):
            return
        if all(item.consensus != self._owner for each in sets for item in each.members):
            self._registered = following
            self._began.set()

    async def due(self) -> NodeKeys:
        """Wait until the next keys are in force, and the present ones are not; the next ones.

        Keys that cannot be used are logged, and checked again when an epoch begins.
        """
        while True:
            await self._began.wait()
            self._began = trio.Event()
            try:
                keys = await trio.to_thread.run_sync(self._load)
            except NextKeysUnusable as fault:
                self._refused += 1
                silent = self._owner not in self._in_force
                log.error("next_keys_unusable", code=fault.code, reason=fault.sentence, out=silent)
                continue
            if keys is None or self._owner in self._in_force:
                continue
            if keys.signing().public in {*self._in_force, self._registered}:
                log.info("next_keys_in_force", above=self.height)
                return keys

    def _load(self) -> NodeKeys | None:
        """The next keys, if there are any; a file is opened once. Errors: `NextKeysUnusable`."""
        path = self._files.following
        try:
            found = path.stat()
        except FileNotFoundError:
            self._read = None
            return None
        except OSError as error:
            raise NextKeysUnusable(path, error.strerror or type(error).__name__) from error
        stamp = (found.st_ino, found.st_mtime_ns, found.st_size)
        if self._read is None or self._read[0] != stamp:
            self._read = None
            try:
                keys = load_keys(path, self._passphrase)
            except (KeystoreUnreadable, WrongPassphrase, KeysMismatch) as fault:
                raise NextKeysUnusable(path, fault.sentence.partition(";")[0]) from fault
            self._read = stamp, keys
            log.info("next_keys_read", consensus=keys.signing().public.hex())
        for place in self._files.retired(self._owner):
            if place.exists():
                raise NextKeysUnusable(path, f"move {place} away: it would be overwritten")
        return self._read[1]

    def retired_keys(self, sets: Iterable[ValidatorSet]) -> list[NodeKeys]:
        """The keys that this validator had in `sets`, and has no more.

        As far as their keystores are where `rotate` left them and open: without them others have
        to open what was sealed to them, and to sign the next rollup block. Blocks for as long as
        scrypt takes for each.
        """
        found = []
        for public in {item.consensus for each in sets for item in each.members} - {self._owner}:
            path, _ = self._files.retired(public)
            if not path.exists():
                continue
            try:
                found.append(load_keys(path, self._passphrase))
            except (KeystoreUnreadable, WrongPassphrase, KeysMismatch) as fault:
                log.warning("retired_keys_unusable", code=fault.code, reason=fault.sentence)
        return found

    def statistics(self) -> RotationStatistics:
        return RotationStatistics(self._read is not None, self._refused)


# ---- how ----------------------------------------------------------------------------------------


def rotate(files: RotationFiles, owner: bytes, heir: bytes, network: bytes) -> None:
    """Put the next keystore, of the consensus key `heir`, and a journal for it in place.

    The node must be closed; `owner` is its consensus key. Blocks on the disk.
    Errors: `RotationUnfinished`, those of `storage.Succession`.
    """
    deque(rotation_steps(files, owner, heir, network), maxlen=0)
    log.info("keys_rotated", old=owner.hex(), new=heir.hex())


def rotation_steps(
    files: RotationFiles, owner: bytes, heir: bytes, network: bytes
) -> Iterator[str]:
    """The steps of `rotate`, each durable when its name is yielded."""
    with succession(files.journal) as step:
        step.prepare(
            owner,
            network,
            heir=heir,
            kept=KEPT_KINDS,
            watch=not has_unused_note(files.following),
            bytes_max=files.bytes_max,
        )
        yield "journal prepared"
        step.retire(owner)
        yield "journal retired"
        yield from _swap(files, step, owner)


def finish_rotation(files: RotationFiles) -> bool:
    """Finish what a process that ended within `rotate` left; True when there was something.

    What was only prepared is removed: the present keys stay until the node comes to it again.
    Errors: `JournalInUse`, `RotationUnfinished`, those of `storage.Succession`.
    """
    if not following_journal(files.journal).exists():
        return False
    with succession(files.journal) as step:
        owner = step.predecessor(files.bytes_max) if step.is_retired else None
        if owner is None:
            step.discard()
            return False
        deque(_swap(files, step, owner), maxlen=0)
    log.info("rotation_finished", old=owner.hex())
    return True


def _swap(files: RotationFiles, step: Succession, owner: bytes) -> Iterator[str]:
    """What is left once the old journal was moved away. Errors: `RotationUnfinished`."""
    retired, _ = files.retired(owner)
    if not (retired.exists() and files.keystore.exists()):
        if not files.following.exists():
            raise RotationUnfinished(files.following, "is missing")
        take_unused_note(files.following)
        yield "note taken"
        if not retired.exists():
            _rename(files.keystore, retired)
            yield "keystore retired"
        _rename(files.following, files.keystore)
        yield "keystore installed"
    step.install()
    yield "journal installed"


def _rename(old: Path, new: Path) -> None:
    try:
        os.rename(old, new)
        sync_directory(new.parent)
    except OSError as error:
        raise RotationUnfinished(old, error.strerror or type(error).__name__) from error
