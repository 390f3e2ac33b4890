"""A joint restart in the files of a stopped node (docs/operations/backup.md, Joint restart).

    with open_stopped(config, genesis, key, last_rollup(config, genesis).height) as node:
        loss = node.loss_above(node.plan.best.height)
        write_signatures(path, node.sign(key, cid, height, epoch, now_ms))
        node.begin([read_signatures(path) for path in paths])

The rules are in `consensus.restart_plan`. Each step can be repeated after an interruption.

Envelopes that wait get a new place. A sealed one is void if another set was agreed on since it was
sealed. A validator that did not sign, and was waiting for the next epoch, can need two epochs to
vote again.
"""

from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from itertools import chain, islice
from pathlib import Path
from typing import Final

import trio

from outcry import consensus
from outcry.consensus.block import HANDOVER_BYTES_MAX
from outcry.consensus.faults import BadRestart
from outcry.exchange import envelope_id
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.flush import ENVELOPE_KIND, PendingWrites
from outcry.node.agreement.recovery import HEIGHTS_PER_READ, recover_replica
from outcry.node.config import Config
from outcry.node.genesis.document import agreement
from outcry.node.opening import JOURNAL_BYTES_MAX, JOURNAL_NAME
from outcry.node.settlement.anchor import open_chain
from outcry.node.signing.remote import RemoteSigner
from outcry.node.sync.snapshots.contents import epoch_starts
from outcry.node.sync.snapshots.resync import require_index
from outcry.node.sync.snapshots.starting import repair_position
from outcry.node.tables import feature_tables
from outcry.primitives import codec
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.text.text_files import decoded
from outcry.settlement import VaultRollup
from outcry.settlement.faults import ChainContradiction
from outcry.storage import Index, Journal, SnapshotFolder
from outcry.storage.faults import StorageUnusable

FILE_BYTES_MAX: Final = 2 * HANDOVER_BYTES_MAX + 64  # of hex digits and spaces; more: E354
LISTED_ITEMS_MAX: Final = 100_000  # envelopes in one list of a loss; later ones are left out


@dataclass(frozen=True)
class Loss:
    """The loss from a joint restart: what this node knows above the restart's block.

    blocks      how many certified blocks are given up
    executed    ids of envelopes that this node has executed in them
    unexecuted  ids of other envelopes in them, and of those that wait for a block here
    """

    blocks: int
    executed: list[bytes]
    unexecuted: list[bytes]


class StoppedNode:
    """The index and journal of a node that does not run; a gateway has no journal."""

    def __init__(
        self,
        genesis: NetworkGenesis,
        index: Index,
        journal: Journal | None,
        snapshots: SnapshotFolder,
        rollup_height: int,
    ) -> None:
        """Load the stored state that a stopped node needs for a joint restart.

        Errors: those of `RestartPlan`.
        """
        self._index = index
        self._journal = journal
        network = genesis.network_id()
        repair_position(snapshots, index, network)
        kinds = (*consensus.RESUME_KINDS, ENVELOPE_KIND)
        entries = {} if journal is None else {kind: journal.read(kind) for kind in kinds}
        starts = [codec.encode(start) for start in epoch_starts(snapshots, network)]
        wires = PendingWrites().resume(entries.get(ENVELOPE_KIND, {}))
        self._held = dict.fromkeys(envelope_id(wire, network) for wire in wires)
        at_hand = self._held.__contains__

        def recovered() -> consensus.Replica:
            replica = consensus.Replica(agreement(genesis), None, at_hand)
            recover_replica(replica, index, entries, starts)
            return replica

        self.plan = consensus.RestartPlan(
            recovered, entries, at_hand, genesis.epoch_ms, rollup_height
        )

    def loss_above(self, height: int) -> Loss:
        """What a restart on the block of this height would give up."""
        points, last = self.plan.points, self.plan.points[0].height
        pages = (
            self._index.sequenced(first, min(last, first + HEIGHTS_PER_READ - 1))
            for first in range(height + 1, last + 1, HEIGHTS_PER_READ)
        )
        executed = (name for _, name in chain.from_iterable(pages))
        kept = {name for point in points if point.height <= height for name in point.batch}
        known = dict.fromkeys(name for point in points for name in point.batch) | self._held
        others = (n for n in known if n not in kept and self._index.transaction(n) is None)
        return Loss(
            max(0, self.plan.certified_height - height),
            list(islice(executed, LISTED_ITEMS_MAX)),
            list(islice(others, LISTED_ITEMS_MAX)),
        )

    def sign(
        self, key: consensus.Signer, cid: bytes, height: int, begins: int, now_ms: int
    ) -> consensus.Restart:
        """Sign a restart, after which this validator signs nothing before epoch `begins`.

        A journal that watches ends that here: the key has signed nothing in that epoch.
        Errors: those of `RestartPlan.sign`, of `RemoteSigner.connect` and of the journal.
        """
        with ExitStack() as stack:
            if isinstance(key, RemoteSigner):
                key.connect()
                stack.callback(key.close)
            restart, entries = self.plan.sign(key, cid, height, begins, now_ms)
        self._write(entries).end_watch()
        return restart

    def has_begun(self, restart: consensus.Restart) -> bool:
        """Whether this node has a block of the restart's epoch or a later one."""
        return self.plan.points[0].epoch >= restart.begins

    def begin(self, restarts: Sequence[consensus.Restart]) -> consensus.Restart:
        """Have the validator start in the new epoch; the certificate.

        Errors: those of `RestartPlan.begin` and of the journal.
        """
        restart, entries = self.plan.begin(restarts)
        self._write(entries)
        return restart

    def _write(self, entries: Sequence[consensus.Entry]) -> Journal:
        assert self._journal is not None, "only validators sign and begin"
        self._journal.write([(entry.kind, entry.key, entry.value) for entry in entries])
        return self._journal


@contextmanager
def open_stopped(
    config: Config, genesis: NetworkGenesis, key: bytes | None, rollup_height: int
) -> Iterator[StoppedNode]:
    """Open a node's files, so that it cannot start meanwhile. `key` is a validator's consensus key.

    Errors: `IndexMissing`, those of `StoppedNode`, and others of storage, also if the node runs.
    """
    data, network = config.path(config.node.data), genesis.network_id()
    require_index(config, network)
    with ExitStack() as stack:
        index = Index.open(
            config.index_path,
            network,
            tables=feature_tables(),
            pinned_bytes_max=config.storage.pinned_bytes,
            history_url=config.history_url,
        )
        stack.callback(index.close)
        journal = None
        if key is not None:
            path = data / JOURNAL_NAME
            journal = Journal.open(path, key, network, watch=True, bytes_max=JOURNAL_BYTES_MAX)
            stack.callback(journal.close)
        yield StoppedNode(
            genesis, index, journal, SnapshotFolder(data / "snapshots"), rollup_height
        )


def last_rollup(config: Config, genesis: NetworkGenesis) -> VaultRollup:
    """The vault's last rollup block, if the node's endpoints agree on it.

    Errors: `ChainContradiction`, others of `settlement.Chain`.
    """

    async def ask() -> VaultRollup:
        vault = open_chain(config.evm, genesis, None)
        if not await vault.is_undisputed("last_rollup()"):
            raise ChainContradiction("the endpoints name different rollup blocks")
        return await vault.last_rollup()

    return trio.run(ask)


def write_signatures(path: Path, restart: consensus.Restart) -> None:
    """Write a restart as one line of hex digits. Errors: `StorageUnusable`."""
    try:
        replace_file(path.absolute(), codec.encode(restart).hex().encode() + b"\n")
    except OSError as error:
        raise StorageUnusable(path, error.strerror or type(error).__name__) from error


def read_signatures(path: Path) -> consensus.Restart:
    """The restart in a file of another operator; no signature is checked. Errors: `BadRestart`."""
    restart = None
    try:
        if path.stat().st_size <= FILE_BYTES_MAX and path.is_file():  # a pipe would never end
            restart = consensus.restart_in(bytes.fromhex(decoded(path.read_bytes())))
    except OSError as error:
        raise BadRestart(f"{path} cannot be read: {error.strerror}") from None
    except (ValueError, codec.Malformed, codec.Oversized):
        pass
    if restart is None:
        raise BadRestart(f"{path} is not a file that outcry restart sign has written")
    return restart
