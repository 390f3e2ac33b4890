"""Spreads the file with the proving keys from one validator to all nodes.

A node without it tries the files that validators have reported, and saves the one with the SHA-256
of the pool's terms. A validator also pins it for its peers, and reports it until it is leased.
"""

from contextlib import suppress
from hashlib import sha256
from io import BytesIO
from typing import TYPE_CHECKING, Final

import structlog
import trio

from outcry.features.leases.types import FileToLease
from outcry.features.notes.rules.key_lease import KeyLease
from outcry.features.notes.service.key_file import KEYS_NAME, KeyFile
from outcry.features.notes.service.relayer import open_pool
from outcry.features.notes.types.reports import ProvingKeysReport
from outcry.node.faults import ConfigInvalid
from outcry.node.files.downloads import Downloads
from outcry.node.files.uploads import deadline_s
from outcry.primitives.faults import Fault
from outcry.primitives.ipfs.cid import is_cid, to_text
from outcry.primitives.ipfs.pieces import PieceTree
from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.keys import FILE_BYTES_MAX, VerifyingKeys
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.runtime.ticks import next_tick
from outcry.storage.ipfs.unixfs import import_file

if TYPE_CHECKING:
    from outcry.node.node import Node

LOOK_S: Final = 1.0  # between two looks at the reports
RETRY_S: Final = 30.0  # after a failure to fetch or to pin the file

log = structlog.get_logger(__name__)


class KeySharing:
    """One node's `file` of proving keys: that of its settings, or a copy in its data folder."""

    def __init__(self, node: "Node") -> None:
        self.file: KeyFile | None = None
        self._node = node
        self._path = node.config.index_path.with_name(KEYS_NAME)
        self._wrong: set[FileToLease] = set()

    def find(self, keys: VerifyingKeys) -> KeyFile | None:
        """The file, if it belongs to these keys."""
        return self.file if self.file and self.file.sha256 == keys.proving else None

    async def run(self) -> None:
        """Get the file, and as a validator have it leased. Returns when that is done."""
        node = self._node
        if (lease := node.exchange.context.get(KeyLease)) is None:
            return
        while not lease.is_wanted:
            await next_tick(LOOK_S)
        keys = open_pool(node.exchange)[1].keys
        if keys == development_keys():  # each node derives those
            return
        if not self.find(keys):
            with suppress(ConfigInvalid):
                self.file = await trio.to_thread.run_sync(KeyFile.read, self._path)
        while (file := self.find(keys)) is None:
            await self._fetch(lease.candidates(), keys)
        if node.role == "validator":
            await self._report(lease, file)

    async def _fetch(self, candidates: list[FileToLease], keys: VerifyingKeys) -> None:
        """Save the first candidate that has the keys, or else wait."""
        untested = [one for one in candidates if one not in self._wrong]
        for candidate in untested:
            try:
                with trio.fail_after(deadline_s(candidate.size)):
                    content = await self._download(candidate)
                if sha256(content).digest() == keys.proving:
                    await trio.to_thread.run_sync(replace_file, self._path, content)
                    self.file = KeyFile(self._path, len(content), keys.proving)
                    return
                self._wrong.add(candidate)
            except (Fault, OSError, trio.TooSlowError) as error:
                reason = str(error) or "too slow"
                log.warning("proving_keys_not_fetched", cid=to_text(candidate.cid), reason=reason)
        await next_tick(RETRY_S if untested else LOOK_S)

    async def _download(self, file: FileToLease) -> bytes:
        """The bytes of a reported file; none if it cannot be one of keys."""
        if not is_cid(file.cid) or file.size > FILE_BYTES_MAX:
            return b""
        download = await Downloads(self._node.index.blocks, self._node.p2p).open(file.cid)
        if download.size != file.size:
            return b""
        return b"".join([piece async for piece in download.pieces()])

    async def _report(self, lease: KeyLease, file: KeyFile) -> None:
        """Offer the file to peers, and report it until it is leased."""
        reports, pinned = self._node.reports, None
        while pinned is None:
            try:
                pinned = await trio.to_thread.run_sync(self._pin, file)
            except (Fault, OSError) as error:
                log.warning("proving_keys_not_shared", reason=str(error))
                await next_tick(RETRY_S)
        while lease.file is None:
            if reports.operator is not None and reports.operator not in lease.reported:
                reports.send(ProvingKeysReport(pinned))
            await next_tick(LOOK_S)

    def _pin(self, file: KeyFile) -> FileToLease:
        """Put the file into the block store. Runs in a thread."""
        content, tree = file.path.read_bytes(), PieceTree()
        if sha256(content).digest() != file.sha256:
            raise ConfigInvalid(f"{file.path} has changed; restore it, or restart the node")
        tree.add(content)
        with self._node.index.pins.draft() as draft:
            pin = draft.keep(KEYS_NAME, import_file(BytesIO(content), draft))
        return FileToLease(pin.root, len(content), tree.finish())
