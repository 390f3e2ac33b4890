"""The snapshots of one running node: made, signed, and shown to those who join."""

import random
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Annotated

import msgspec
import structlog
import trio

from outcry.consensus import Block, Committee, EpochStart, Finalized, ReplicaPosition
from outcry.consensus.faults import WrongEpoch
from outcry.consensus.position import begins_interval
from outcry.exchange.snapshots import attachments_of
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.interface import PeerNetwork
from outcry.node.agreement.view import ReplicaView
from outcry.node.execution.recording import set_mark
from outcry.node.execution.state import State, state_pieces
from outcry.node.faults import NotFound
from outcry.node.sync.snapshots.contents import Head, epoch_starts, parts, read_head
from outcry.node.sync.snapshots.history import history_up_to
from outcry.node.sync.snapshots.maker import SnapshotMaker
from outcry.node.sync.snapshots.signing import Root, Signatures, Under, is_signed
from outcry.node.sync.wire import PROTOCOL_SETS, PROTOCOL_SNAPSHOTS
from outcry.primitives import codec
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.faults import RemoteFault
from outcry.primitives.validator_set import SET_CERTIFICATE_BYTES_MAX
from outcry.storage import Index, Snapshot, SnapshotFolder

SIGNED_INTERVAL_MS = 3_600_000  # of block time between two snapshots; a multiple of the positions'
RECORDS_PER_EPOCH = 100_000  # accounts and orders; with more of them some epochs have no snapshot
ATTACHED_BYTES_PER_EPOCH = 10**9  # of the pool's log; with more, some epochs have no snapshot
OFFERS_ITEMS_MAX = 4  # in one answer
OFFERS_BYTES_MAX = 65_536  # of one answer
QUESTION_BYTES_MAX = 64
QUESTIONS_PER_SECOND = 50.0  # of one peer; more are refused
FETCH_INTERVAL_MS = 3_000  # between two requests for missing signatures, and the deadline of one

log = structlog.get_logger(__name__)


class Offer(Record):
    """A snapshot that a node has, of a state at the start of `epoch` or within it."""

    epoch: Unsigned
    root: Root
    signatures: Under


Offers = Annotated[list[Offer], msgspec.Meta(max_length=OFFERS_ITEMS_MAX)]


class SetWanted(Record):
    """A request for the certificate of the validator set of `epoch`, or of an older one."""

    epoch: Unsigned


def is_due(state: State, epoch: int, epoch_ms: int) -> bool:
    """Whether a snapshot is taken before `epoch`; all validators come to the same.

    The more there is in it, the more epochs go by, but at most an hour of them.
    """
    held = state.exchange.statistics()
    records = held.accounts + held.open_orders + held.waiting_orders
    attached = sum(map(len, attachments_of(state.exchange).values()))
    epochs = 1 + records // RECORDS_PER_EPOCH + attached // ATTACHED_BYTES_PER_EPOCH
    epoch_ms = state.exchange.changed_epoch_ms or epoch_ms
    return epoch % min(epochs, max(1, SIGNED_INTERVAL_MS // epoch_ms)) == 0


def is_due_within(position: ReplicaPosition, block: Block) -> bool:
    """Whether a snapshot is taken at the position before a block, within a long epoch."""
    return begins_interval(
        position.began_ms, position.tip.time_ms, block.time_ms, SIGNED_INTERVAL_MS
    )


class Snapshots:
    """Makes, signs and serves a node's snapshots, for its next start and for nodes that join."""

    def __init__(
        self,
        folder: SnapshotFolder,
        index: Index,
        network: PeerNetwork,
        replica: ReplicaView,
        genesis: NetworkGenesis,
        sign: Callable[[Committee, int, bytes], None],
    ) -> None:
        """`sign` is `AgreementInterface.sign_snapshot`."""
        self._folder = folder
        self._index = index
        self._network = network
        self._replica = replica
        self._network_id = genesis.network_id()
        self._epoch_ms = genesis.epoch_ms
        self._have_signed = sign
        self._maker = SnapshotMaker(folder.directory)
        self._signatures = Signatures(
            self._network_id, self._committee_of, lambda: {item.root for item in folder}
        )
        self._signed_root = b""  # of the newest snapshot for which enough signatures are here

    def _committee_of(self, epoch: int) -> Committee:
        """Return the committee of an epoch.

        Errors: `WrongEpoch` if the epoch is older than the previous one, unless a stored snapshot
        belongs to it. Such a snapshot is signed again after a restart.
        """
        present = self._replica.committee
        if present.epoch == epoch:
            return present
        for found in self._replica.sets:
            if found.epoch == epoch:
                return Committee.of(self._network_id, found)
        for start in self.starts:
            if start.epoch == epoch:
                sets = start.validator_sets()
                return present if sets is None else Committee.of(self._network_id, sets[1])
        raise WrongEpoch(f"a snapshot of epoch {epoch} while in {present.epoch}")

    def restartable_at(self) -> int:
        """The height of the oldest snapshot that is kept: with any of them this node can start
        again. 0 while there is none."""
        return min((item.manifest.height for item in self._folder), default=0)

    @property
    def starts(self) -> list[EpochStart]:
        """The starts of the epochs of the snapshots that are here, the newest first."""
        return epoch_starts(self._folder, self._network_id)

    # Making them

    @property
    def is_busy(self) -> bool:
        """Whether a snapshot is being written."""
        return self._maker.is_busy

    def before(self, commit: Finalized, state: Callable[[], State]) -> None:
        """Take a snapshot if the next block begins an epoch, or a further hour of its epoch.

        A node that is an epoch behind takes none, because the others do not wait for it.
        """
        block, position, start = commit.block, commit.position, self._replica.epoch_start
        if block.epoch != self._replica.committee.epoch:
            return
        if position is not None and is_due_within(position, block):
            self._take(state(), Head(position.start, block.parent, block.height - 1), position)
        elif block.handover and start and is_due(state(), block.epoch, self._epoch_ms):
            # Every validator may have another proof that the epoch is over; this one all have.
            start = msgspec.structs.replace(start, handover=block.handover)
            self._take(state(), Head(start, start.block, start.height), None)

    def _take(self, state: State, head: Head, position: ReplicaPosition | None) -> None:
        def keep(path: Path) -> Snapshot:
            value = parts(history_up_to(self._index, head.height, position), path)
            return self._folder.write(head.height, head.encode(self._network_id), value)

        self._maker.take(head.height, lambda: state_pieces(state), keep)

    async def run(self) -> None:
        """Finish and sign what is taken, until cancelled."""
        for snapshot in self._folder:
            self._sign(snapshot)
        await self._maker.run(self._sign)

    def _sign(self, snapshot: Snapshot) -> None:
        """Tell the other validators that this one has the same."""
        epoch = read_head(snapshot, self._network_id).epoch
        with suppress(WrongEpoch):  # another one has taken its place meanwhile
            self._have_signed(self._committee_of(epoch), epoch, snapshot.root)

    def on_signature(self, payload: bytes, _sender: int) -> None:
        """See `Signatures.take`."""
        self._signatures.take(payload)

    async def collect_signatures(self) -> None:
        """Keep the signatures of the newest snapshot at hand for nodes that join, until cancelled.

        Validators send them only to each other, and a gateway may be all that a new node reaches.
        """
        while True:
            await trio.sleep(FETCH_INTERVAL_MS / 1_000)
            try:
                await self.fetch_signatures()
            except RemoteFault as fault:
                log.debug("signatures_not_fetched", code=fault.code)

    async def fetch_signatures(self) -> None:
        """Ask one peer for the signatures of the newest snapshot, unless enough of them are here.

        Errors: those of a request, and of `Signatures.take`.
        """
        newest = next(iter(self._folder), None)
        if newest is None or newest.root == self._signed_root:
            return
        epoch = read_head(newest, self._network_id).epoch
        known = self._signatures.under(epoch, newest.root)
        if is_signed(known, self._committee_of(epoch)):
            self._signed_root = newest.root
        elif peers := [peer for peer in self._network.peers() if peer.connected]:
            validators = [peer for peer in peers if peer.validator is not None]
            answer = await self._network.request(
                random.choice(validators or peers).peer_id,
                PROTOCOL_SNAPSHOTS,
                b"",
                deadline_ms=FETCH_INTERVAL_MS,
                response_bytes_max=OFFERS_BYTES_MAX,
            )
            for offer in codec.decode(Offers, answer, bytes_max=OFFERS_BYTES_MAX):
                for signature in offer.signatures:
                    if signature.root == newest.root and signature not in known:
                        self._signatures.take(codec.encode(signature))

    # Showing them

    def serve(self) -> None:
        """Answer other nodes from now on."""
        for protocol, handler, bytes_max in (
            (PROTOCOL_SNAPSHOTS, self._serve_offers, OFFERS_BYTES_MAX),
            (PROTOCOL_SETS, self._serve_set, SET_CERTIFICATE_BYTES_MAX),
        ):
            self._network.serve(
                protocol,
                handler,
                request_bytes_max=QUESTION_BYTES_MAX,
                response_bytes_max=bytes_max,
                per_second=QUESTIONS_PER_SECOND,
            )

    async def _serve_offers(self, _peer: str, _request: bytes) -> bytes:
        """The snapshots that are here, the newest first.

        From: any node.
        Checks: none, a question has no content.
        Effects: none.
        """
        offers = []
        for snapshot in self._folder:
            epoch = read_head(snapshot, self._network_id).epoch
            under = self._signatures.under(epoch, snapshot.root)
            offers.append(Offer(epoch, snapshot.root, under))
        return codec.encode(offers[:OFFERS_ITEMS_MAX])

    async def _serve_set(self, _peer: str, request: bytes) -> bytes:
        """The newest certificate that is here of a set for an epoch, or one before it.

        From: any node.
        Checks: shape.
        Effects: none.
        Errors: `Malformed`, `NotFound` when only the genesis is older.
        """
        wanted = codec.decode(SetWanted, request, bytes_max=QUESTION_BYTES_MAX)
        found = await trio.to_thread.run_sync(
            self._index.mark_between, set_mark(0), set_mark(wanted.epoch)
        )
        if found is None:
            raise NotFound(f"this node has no certificate of a set up to epoch {wanted.epoch}")
        return found
