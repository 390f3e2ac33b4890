"""Faults of the files of this process, and of questions about them.

A `LocalFault` is about what this process stores: its journal (E610 to E619, E627, E628, E633), its
index and its blocks. A `RemoteFault` is about data from outside, or a question. docs/errors.md is
made from these classes.
"""

import errno
from pathlib import Path

from outcry.primitives.faults import LocalFault, RemoteFault
from outcry.primitives.ipfs.cid import is_cid, to_text

_RELEASE_CHARACTERS_MAX = 32  # of what a file says of its release; the rest is not shown


def _name(cid: bytes) -> str:
    return to_text(cid) if is_cid(cid) else cid[:40].hex()


class StorageFault(LocalFault, code="E600"):
    """Stored data of this process is lost or at risk."""

    advice = "stop the node, keep its data directory, and report this with its log"


class BlockDamaged(StorageFault, code="E601"):
    """The stored bytes of a block do not match its CID."""

    def __init__(self, cid: bytes, height: int | None = None) -> None:
        self.cid = cid
        self.height = height  # of a block in a segment
        super().__init__(
            f"block {_name(cid)} is damaged on disk; check the disk, then run: outcry storage "
            "verify"
        )


class BlockMissing(StorageFault, code="E602"):
    """A needed block is not in the node's store."""

    def __init__(self, cid: bytes) -> None:
        self.cid = cid
        super().__init__(
            f"block {_name(cid)} is not in the store; run outcry storage verify, which says how to "
            "get it back"
        )


class JournalMismatch(StorageFault, code="E610"):
    """The validator's journal belongs to another key or network.

    The node then begins a new journal, and signs from the next epoch on.
    """

    def __init__(self, path: Path, what: str) -> None:
        super().__init__(
            f"{path} belongs to another {what}; correct keystore, genesis or data under [node] in "
            "node.toml, or keep this journal elsewhere for its own validator"
        )


class JournalDamaged(StorageFault, code="E611"):
    """The validator's journal is damaged, or the file is not a journal."""

    def __init__(self, path: Path, what: str) -> None:
        super().__init__(
            f"{path} is damaged ({what}); move it and its -wal file away, never put back an older "
            "copy, and start the node"
        )


class SlotTaken(StorageFault, code="E612"):
    """The validator was about to sign twice where it may sign once.

    Nothing was signed: a second vote, proposal or rollup block would cost the stake.
    """

    def __init__(self, kind: str, key: bytes, what: str) -> None:
        self.kind = kind
        self.key = key
        super().__init__(
            f"{kind} {key.hex()} {what}, and nothing was written; permanently stop the other "
            "process that uses this validator's keys, then start this one. If there is none, "
            "report this"
        )


class JournalInUse(StorageFault, code="E613"):
    """Another process is using the validator's journal."""

    def __init__(self, path: Path, holder: str) -> None:
        super().__init__(
            f"{path} is used by process {holder}; stop that process first, or its parent if that "
            "is a node"
        )


class JournalMissing(StorageFault, code="E614"):
    """The data directory holds no journal of the validator."""

    def __init__(self, path: Path) -> None:
        super().__init__(
            f"{path} holds no journal; if the validator moves here, run outcry journal import. "
            "Otherwise start the node"
        )


class EntryRefused(StorageFault, code="E615"):
    """An entry is too long for the validator's journal: a defect of Outcry."""

    def __init__(self, what: str, size: int, size_max: int) -> None:
        super().__init__(
            f"{what} is too long ({size}, at most {size_max}), and nothing was written; start the "
            "node again, and report this with its log"
        )


class JournalExported(StorageFault, code="E616"):
    """The journal was exported to another machine, and is sealed here.

    Two copies of it would sign twice, which costs the stake.
    """

    def __init__(self, path: Path) -> None:
        super().__init__(
            f"{path} was exported and is sealed, as two copies would sign twice; start the "
            "validator on the machine that imported it, or export it there and import it here. "
            "Only if no copy was ever started: outcry journal resume --copy-never-started"
        )


class ExportDamaged(StorageFault, code="E617"):
    """The file is not an intact export of a validator's journal."""

    def __init__(self, path: Path, what: str) -> None:
        super().__init__(
            f"{path} is not an intact export ({what}), and nothing was imported; copy it again, or "
            "repeat outcry journal export on the old machine"
        )


class ExportMismatch(StorageFault, code="E618"):
    """The exported journal belongs to another key or network."""

    def __init__(self, path: Path, what: str, found: bytes) -> None:
        super().__init__(
            f"{path} was exported for the {what} 0x{found.hex()}, which is not this node's; copy "
            "that validator's keystore and genesis to this machine first"
        )


class ExportNewer(StorageFault, code="E633"):
    """A newer release of Outcry exported the journal."""

    def __init__(self, path: Path) -> None:
        super().__init__(
            f"{path} was exported by a newer Outcry; install the newest release, then repeat this"
        )


class JournalNewer(StorageFault, code="E619"):
    """This machine's journal has signed something that the export does not hold.

    With the export, the validator could sign twice.
    """

    def __init__(self, path: Path, what: str) -> None:
        super().__init__(
            f"{path} {what}, and nothing was imported; keep this journal if this machine signed "
            "last. Otherwise export the other one again"
        )


class SchemaMismatch(StorageFault, code="E620"):
    """A newer release of Outcry wrote the file."""

    def __init__(self, path: Path, release: str | None) -> None:
        known = release and release[:_RELEASE_CHARACTERS_MAX]
        wanted = f"Outcry {known} or newer" if known else "the newest release"
        super().__init__(
            f"{path} was written by a newer Outcry, and needs {wanted}; install that release, then "
            "repeat this"
        )


class SchemaOutdated(StorageFault, code="E630"):
    """An older release wrote the file, and this command cannot convert it."""

    def __init__(self, path: Path) -> None:
        super().__init__(
            f"{path} was written by an older Outcry, and is unchanged; start its node once, which "
            "converts it as docs/operations/upgrading.md describes, then repeat this"
        )


class MigrationRefused(StorageFault, code="E632"):
    """Converting the file would lose data: a defect of Outcry."""

    def __init__(self, path: Path) -> None:
        super().__init__(
            f"{path} was not brought up to date, because data would have been lost; "
            "install the release that wrote it again, and report this"
        )


class TableMismatch(StorageFault, code="E636"):
    """A table of the history differs from the one that a feature declares under the same name."""

    def __init__(self, path: Path, name: str) -> None:
        super().__init__(
            f"{name} in {path} differs from its declaration; use the program that wrote the file, "
            "or give the changed table or index a new name"
        )


class IndexDamaged(StorageFault, code="E621"):
    """The node's database `index.db` is damaged."""

    def __init__(self, path: Path, what: str) -> None:
        super().__init__(
            f"{path} is damaged ({what}); stop the node, move index.db* away, and start the node "
            "again"
        )


class DiskFull(StorageFault, code="E622"):
    """The disk is full, or the file has its maximum size."""

    def __init__(self, path: Path) -> None:
        super().__init__(
            f"there is no space to write {path}; free disk space as docs/operations/storage.md "
            "describes, then start again"
        )


class StorageUnusable(StorageFault, code="E623"):
    """The operating system refused to read or write a file.

    The newest data may be missing.
    """

    def __init__(self, path: Path, what: str) -> None:
        super().__init__(
            f"{path} cannot be used ({what}); check the path, its permissions and the disk, then "
            "start again"
        )


def disk_fault(path: Path, error: OSError) -> DiskFull | StorageUnusable:
    """The fault for an error of the operating system at a write to `path`."""
    if error.errno in (errno.ENOSPC, errno.EDQUOT):
        return DiskFull(path)
    return StorageUnusable(path, error.strerror or str(error))


class PagesDamaged(StorageFault, code="E639"):
    """A file with the shielded pool's log or its trees is damaged or missing."""

    def __init__(self, path: Path, what: str) -> None:
        super().__init__(
            f"{path} cannot be read ({what}); check the disk, and start the node if it has "
            "stopped: it builds the file again"
        )


class SegmentDamaged(StorageFault, code="E603"):
    """The rows of a block in a segment file are damaged or missing."""

    def __init__(self, path: Path, height: int) -> None:
        self.height = height
        super().__init__(
            f"{path} is damaged at height {height}; check the disk, and run outcry storage verify"
        )


class SegmentUnrepaired(StorageFault, code="E607"):
    """No connected peer has the blocks that are damaged in a segment file."""

    def __init__(self, height: int) -> None:
        super().__init__(
            f"height {height} is damaged on disk, and no peer has sent it; add an archive to [p2p] "
            "bootstrap, or run outcry storage verify"
        )


class RowsLost(StorageFault, code="E608"):
    """The history needs rows that were damaged, and the node cannot compute them again."""

    def __init__(self, height: int, why: str) -> None:
        super().__init__(
            f"the rows of height {height} cannot be rebuilt ({why}); restore a backup, or stop the "
            "node, move index.db* away, and start the node again"
        )


class HistoryMismatch(StorageFault, code="E604"):
    """The history's database does not continue with the node's stored blocks."""

    def __init__(self, what: str) -> None:
        super().__init__(
            f"the history does not fit this node's blocks ({what}); restore it from a backup, or "
            "stop the node, move index.db* away, and start the node again"
        )


class HistoryUnusable(StorageFault, code="E637"):
    """The node cannot use the PostgreSQL database of its history, but goes on trading."""

    def __init__(self, database: str, why: str) -> None:
        self.why = why
        super().__init__(
            f"cannot use the database {database} ({why}); check its server, and history under "
            "[storage] in node.toml"
        )


class IndexContradiction(StorageFault, code="E624"):
    """New data contradicts the node's database `index.db`."""

    def __init__(self, what: str) -> None:
        super().__init__(
            f"the index refuses {what}; move index.db* away, but never journal.db, and start the "
            "node. Report this with the old files"
        )


class IndexMismatch(StorageFault, code="E625"):
    """The database `index.db` belongs to a different network than the genesis."""

    def __init__(self, path: Path, found: bytes) -> None:
        super().__init__(
            f"{path} belongs to network {found.hex()[:16]}; correct genesis or data under [node] "
            "in node.toml"
        )


class IndexInUse(StorageFault, code="E626"):
    """Another process is using the node's database `index.db`."""

    def __init__(self, path: Path, holder: str) -> None:
        super().__init__(f"{path} is used by process {holder}; stop that process first")


class IndexMissing(StorageFault, code="E629"):
    """The data directory holds no database `index.db`."""

    def __init__(self, path: Path) -> None:
        super().__init__(
            f"{path} does not exist; correct data under [node] in node.toml, or start the node once"
        )


class ExportExists(StorageFault, code="E627"):
    """The export of a journal would overwrite a file."""

    def __init__(self, path: Path) -> None:
        super().__init__(
            f"{path} exists, and nothing was exported; give another name with --output"
        )


class ExportOversized(StorageFault, code="E628"):
    """The journal exceeds the 512 MiB that an export can have."""

    def __init__(self, path: Path, size: int, size_max: int) -> None:
        super().__init__(
            f"{path} holds {size} bytes, at most {size_max} can be exported, and nothing was; let "
            "the node run until it has caught up, then export again"
        )


class BlockMismatch(RemoteFault, code="E640"):
    """The bytes received for a block do not match its CID."""

    def __init__(self, cid: bytes) -> None:
        super().__init__(f"these bytes are not {_name(cid)}; get the block from another node")


class BlockOversized(RemoteFault, code="E641"):
    """A block has more than 12 MiB."""

    def __init__(self, size: int, size_max: int) -> None:
        super().__init__(f"a block has {size} bytes, at most {size_max}; split it into several")


class QueryInvalid(RemoteFault, code="E642"):
    """A limit, cursor, range of heights, interval or pin's name is invalid."""

    advice = "choose a value that the message allows"


class QueryTooSlow(RemoteFault, code="E643"):
    """The query took more than 2 seconds, or 30 for a block."""

    def __init__(self, query_ms_max: int) -> None:
        super().__init__(f"stopped after {query_ms_max} ms; ask for fewer rows or a shorter time")


class QueriesBusy(RemoteFault, code="E644"):
    """The node is busy with other queries, and none ended within 2 seconds."""

    def __init__(self, wait_ms_max: int) -> None:
        super().__init__(f"the node was busy for {wait_ms_max} ms; ask again in a few seconds")


class BlocksUnavailable(RemoteFault, code="E645"):
    """No peer sends the blocks that this node needs."""

    def __init__(self, missing: int, patience_ms: int) -> None:
        self.missing = missing
        super().__init__(
            f"no peer sent a block for {patience_ms} ms, with {missing} missing; no action is "
            "needed. If it lasts, add another node to [p2p] bootstrap"
        )


class PinsFull(RemoteFault, code="E646"):
    """The node's pins together would exceed `pinned_gb` under `[storage]`."""

    def __init__(self, bytes_max: int) -> None:
        super().__init__(
            f"all pins together hold at most {bytes_max} bytes; run outcry storage unpin and "
            "outcry storage gc, or raise pinned_gb in node.toml"
        )


class PinUnknown(RemoteFault, code="E647"):
    """No pin on this node has this name."""

    def __init__(self, name: str) -> None:
        super().__init__(f"no pin is called {name[:200]!r}; see all with: outcry storage stat")


class SourceUnusable(RemoteFault, code="E664"):
    """A copy of the chain that `node.toml` names does not give the next block."""

    def __init__(self, what: str) -> None:
        super().__init__(
            f"a source of old blocks cannot be read: {what}; if the node does not catch up, "
            "correct sources under [storage] in node.toml, or add another one"
        )


class DaemonUnusable(RemoteFault, code="E648"):
    """The IPFS daemon that `node.toml` names does not answer."""

    def __init__(self, what: str) -> None:
        super().__init__(
            f"the IPFS daemon cannot be used: {what}; start it, or correct ipfs under [storage] in "
            "node.toml"
        )


class DaemonRefused(RemoteFault, code="E649"):
    """The IPFS daemon refused a command of the node."""

    def __init__(self, command: str, message: str) -> None:
        self.message = message
        super().__init__(
            f"the IPFS daemon refuses {command}: {message}; read the daemon's log for the cause"
        )


class ArchiveInvalid(RemoteFault, code="E650"):
    """The file is not an intact CAR archive (version 1, with one root)."""

    def __init__(self, offset: int, what: str) -> None:
        super().__init__(f"at byte {offset}: {what}; copy the archive again, or export it again")


class DagInvalid(RemoteFault, code="E652"):
    """A block's links cannot be followed, or lead to more than 1,000,000 blocks."""

    def __init__(self, cid: bytes, what: str) -> None:
        super().__init__(
            f"the links of {_name(cid)} cannot be followed: {what}; use DAG-CBOR, DAG-PB or raw "
            "blocks with SHA-256, and pin large graphs in parts"
        )


class FileInvalid(RemoteFault, code="E653"):
    """The CID does not name a readable file of at most 128 GiB.

    It may name a directory or other data, or a file that is built in an unusual way.
    """

    def __init__(self, cid: bytes | None, what: str) -> None:
        name = "the file" if cid is None else _name(cid)
        super().__init__(
            f"{name} cannot be read as a file: {what}; give the CID of a single file, or store it "
            "with outcry file put"
        )


class SnapshotMalformed(RemoteFault, code="E655"):
    """A snapshot of the network's state is damaged or mixed with another."""

    advice = "no action is needed"


class HistoryBehind(QueriesBusy, code="E605"):
    """The node's history lacks the newest blocks for the moment, which does not affect trading."""

    advice = "ask again, or ask another node"

    def __init__(self, why: str) -> None:
        RemoteFault.__init__(
            self, f"this node's history is not up to date ({why}); ask again, or ask another node"
        )


HISTORY_FAILURES = (StorageFault, QueriesBusy, QueryTooSlow)
"""The errors of a query while the history is away, behind or damaged."""
