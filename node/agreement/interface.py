"""The interface between a node's two halves: the agreement, and execution with all that serves.

In one process these are direct calls; between two they cross a `node.ipc.channel`. So a plain
method returns nothing, and nobody changes an argument or a result afterwards. No vote and no report
waits for a method of execution.

A client's envelope crosses with the result of its check against the state, and comes back verified
and opened, in its final block. One from another validator crosses only then, because the agreement
has a copy of each account's owner and sequence. The journal is a file of its own because SQLite has
one writer for each file: in the index, a vote would wait while a block is recorded.
"""

from collections.abc import Awaitable, Callable, Sequence
from typing import NamedTuple, Protocol

from outcry import consensus
from outcry.answers.orders import EnvelopeStatus
from outcry.exchange import Admitted, Exchange, Refused
from outcry.exchange.types.receipt import Receipt
from outcry.node.ipc.channel import droppable, unhurried
from outcry.node.orders.admission_state import Checks
from outcry.node.orders.mempool.batches import BatchSource
from outcry.node.sync.push.tree import TreeNode
from outcry.node.sync.wire import RollupSignature
from outcry.p2p import GossipMessage, PeerStatus
from outcry.primitives.faults import RemoteFault


class Progress(NamedTuple):
    """What execution reads of the agreement without asking; see `consensus.Replica`.

    `linked` is the SHA-256 of the newest observation, once a link of the own report has it.
    """

    is_answered: bool = False
    is_signer_away: bool = False
    linked: bytes = b""
    is_silent: bool = False


class Epoch(NamedTuple):
    """The agreement's present epoch, which it knew at `height`; see `consensus.Replica`."""

    committee: consensus.Committee
    sets: list[consensus.ValidatorSet]
    start: consensus.EpochStart | None
    height: int


class AgreementStatus(NamedTuple):
    """The agreement's part of a node's status; `waiting` counts envelopes."""

    replica: consensus.ReplicaStatistics
    peers: list[PeerStatus]
    port: int
    announced: list[str]
    accused: tuple[int, ...]
    checkpoint: consensus.CheckpointCertificate | None
    epoch_ends_ms: int
    is_signing: bool
    is_asking: bool
    is_resting: bool
    signer_trouble: str
    waiting: int
    wait_ms: int


class EventSink(Protocol):
    """Takes this node's own events for the replica."""

    def post(self, event: consensus.Event) -> None: ...


class AgreementInterface(EventSink, Protocol):
    """The agreement as execution sees it. Final blocks come from its `BatchSource`."""

    async def recover(self, starts: list[bytes]) -> None:
        """Read journal and index; `starts` are those of the epochs that snapshots know."""

    async def run(self) -> None:
        """Take part until cancelled; after `recover`. Errors: all that stop a validator."""

    async def recall_key(self, consensus_key: bytes, sealing: bytes) -> None:
        """Help to open what was sealed to this node before its keys were replaced."""

    def silent_from(self, epoch: int) -> None:
        """Sign and release nothing from this epoch on, whose rules this program does not know."""

    def anchored(self, height: int) -> None:
        """Begin to sign only above this height, unless the others sign anyway."""

    def registered(self, nodes: list[TreeNode]) -> None:
        """Take all registered validators, from which this epoch's tree of followers is drawn."""

    def expect_seat(self, *, is_elected: bool) -> None:
        """Note whether this node's validator may enter the next set."""

    def take_gossip(self) -> None:
        """Take the envelopes that gateways hand on from now on: the state can judge them."""

    async def submit(self, wires: list[bytes], checks: Checks) -> list[Receipt | RemoteFault]:
        """Take envelopes from a client; a signed receipt or a fault for each, in order."""

    @droppable
    def count_refused(self, code: str, envelopes: int) -> None:
        """Count envelopes that execution has refused by itself."""

    async def held(self, name: bytes) -> EnvelopeStatus | None:
        """The status of an envelope by the mempool alone."""

    def sign_snapshot(self, committee: consensus.Committee, epoch: int, root: bytes) -> None:
        """Sign a snapshot for all validators and for execution, as soon as this node signs."""

    async def read_journal(self, kind: str) -> dict[bytes, bytes]:
        """See `Journal.read`; only in a validator."""

    async def write_journal(self, entries: Sequence[tuple[str, bytes, bytes]]) -> None:
        """See `Journal.write`; only in a validator."""

    async def status(self) -> AgreementStatus: ...

    async def statistics(self) -> dict[str, object]:
        """The statistics of the agreement's parts, by their names in `vitals.SHOWN`."""


class ExecutionInterface(Protocol):
    """Execution as the agreement sees it."""

    def progressed(self, progress: Progress) -> None: ...

    @unhurried
    def committed(self, height: int) -> None:
        """Note the agreement's newest final height, before that block comes to be executed."""

    def epoch_began(self, epoch: Epoch) -> None:
        """Take an epoch, before any of its blocks."""

    def checkpoint_reached(self, certificate: consensus.CheckpointCertificate) -> None: ...

    @droppable
    def received(self, kind: int, payload: bytes, sender: int) -> None:
        """Take a validator's chat messages, or its signature of a snapshot or rollup block."""

    @droppable
    def link_up(self) -> None:
        """Note that the link to a validator came up: messages may have been missed."""

    async def rollups_signed_by(self, anchors: list[bytes]) -> list[RollupSignature]:
        """See `Rollups.signed_by`."""

    def rollups_recalled(self, peer: str, signed: list[RollupSignature]) -> None:
        """Take what a peer knows this validator to have signed; before `Progress.is_answered`."""


class Outgoing(Protocol):
    """The methods of `p2p.Network` by which execution sends."""

    @droppable
    def broadcast(self, kind: int, payload: bytes) -> None: ...

    @droppable
    def visit(self, peer: str, address: str) -> None: ...

    async def publish(self, topic: str, payload: bytes) -> None: ...

    async def request(
        self, peer: str, protocol: str, payload: bytes, *, deadline_ms: int, response_bytes_max: int
    ) -> bytes: ...

    async def request_blocks(
        self, peer: str, cids: Sequence[bytes], *, deadline_ms: int
    ) -> dict[bytes, bytes]: ...


class PeerNetwork(Outgoing, Protocol):
    """The part of `p2p.Network` that chat, files, snapshots and settlement use."""

    def serve(
        self,
        protocol: str,
        handler: Callable[[str, bytes], Awaitable[bytes]],
        *,
        request_bytes_max: int,
        response_bytes_max: int,
        per_second: float,
    ) -> None: ...

    def serve_blocks(self, read: Callable[[bytes], Awaitable[bytes | None]]) -> None: ...

    def subscribe(
        self, topic: str, take: Callable[[GossipMessage], Awaitable[float]], *, linked: bool = False
    ) -> None: ...

    def peers(self) -> list[PeerStatus]:
        """The peers; rely only on their ids, and on whether they are connected."""


class Transport(Protocol):
    """How execution reaches an agreement whose journal and network are open."""

    @property
    def network(self) -> PeerNetwork: ...

    async def discard_frames(self) -> None:
        """Drop what validators send until cancelled: a node that joins must not hold them up."""

    def connect(
        self, execution: ExecutionInterface, exchange: Exchange
    ) -> tuple[AgreementInterface, BatchSource]:
        """Introduce the halves to each other; once, and before the following methods."""

    async def checks(self, wires: Sequence[bytes], /) -> Checks:
        """The checks of these envelopes against the state, for `AgreementInterface.submit`."""

    def state_changed(self, batch: Sequence[Admitted | Refused], /) -> None:
        """Let admission see the exchange's state, after a batch or a replay."""
