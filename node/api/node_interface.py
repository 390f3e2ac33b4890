"""The interface through which the API uses a node; `node.Node` satisfies it structurally."""

from collections.abc import Callable
from contextlib import AbstractContextManager
from typing import Protocol

from outcry.answers.node import Status
from outcry.answers.orders import EnvelopeStatus
from outcry.answers.settlement import Claims, VaultWindowView
from outcry.chat import ChatService
from outcry.consensus import CheckpointCertificate
from outcry.exchange import Exchange
from outcry.exchange.types.network import NetworkGenesis
from outcry.exchange.types.receipt import Receipt
from outcry.node.config import Config
from outcry.node.execution.feed import Feed
from outcry.node.execution.recent_blocks import RecentBlocks
from outcry.node.files.deny_list import DenyList
from outcry.node.files.downloads import Downloads
from outcry.node.files.uploads import Files
from outcry.node.service import S
from outcry.node.settlement.claims import Page
from outcry.node.telemetry.metrics import Metric
from outcry.node.telemetry.status import Settled
from outcry.primitives.faults import RemoteFault
from outcry.storage import Index


class NodeInterface(Protocol):
    """A node, as its API sees it."""

    @property
    def config(self) -> Config: ...

    @property
    def genesis(self) -> NetworkGenesis: ...

    @property
    def network(self) -> bytes:
        """The 32 bytes of `genesis.network_id()`."""

    @property
    def exchange(self) -> Exchange: ...

    @property
    def index(self) -> Index: ...

    @property
    def feed(self) -> Feed: ...

    @property
    def chat(self) -> ChatService: ...

    @property
    def files(self) -> Files: ...

    @property
    def downloads(self) -> Downloads: ...

    @property
    def deny_list(self) -> DenyList: ...

    def service(self, kind: type[S]) -> S:
        """This node's instance of a feature's service."""

    @property
    def settled(self) -> Settled:
        """The heights up to which an emergency exit would include everything."""

    @property
    def anchored(self) -> Settled:
        """The heights at which the vault's rollup blocks were cut, light ones included."""

    @property
    def recent_blocks(self) -> RecentBlocks: ...

    def checkpoint(self, height: int) -> CheckpointCertificate | None:
        """The validators' signatures under the state root at a height, if they were seen lately."""

    @property
    def stalled_s(self) -> int:
        """For how long no block has come, if that is longer than usual; otherwise 0."""

    @property
    def settlement_trouble(self) -> str:
        """Why rollup blocks do not reach the vault, and the next step; empty if they do."""

    def time_ms(self) -> int:
        """Block time, which goes on while the network rests."""

    def want_blocks(self) -> None:
        """Wake the network if it rests: a client waits for a later height."""

    def want_checkpoint(self) -> None:
        """Have blocks made until validators sign a state: a client waits for a proof."""

    def at_checkpoints(self, hear: Callable[[], None]) -> AbstractContextManager[None]:
        """In this block, call `hear` whenever the exchange is in a state that validators sign."""

    def closed(self) -> RemoteFault | None:
        """Why no orders are taken; None while they are."""

    async def status(self) -> Status: ...

    async def metrics(self) -> list[Metric]:
        """Every number that a part of this node keeps."""

    async def submit(self, wires: list[bytes]) -> list[Receipt | RemoteFault]:
        """A signed receipt or a fault for each envelope, in order."""

    async def say(self, wires: list[bytes]) -> list[bytes | RemoteFault]:
        """Take chat messages; the CID or the fault of each, in order."""

    async def envelope(self, name: bytes) -> EnvelopeStatus | None:
        """How far an envelope has come, None for one that this node has not seen."""

    async def withdrawals(self, address: bytes, page: Page | None) -> Claims:
        """A page of an account's withdrawals, or an overview. Errors: `ChainFault`."""

    async def vault_window(self, token: int) -> VaultWindowView | None:
        """When the vault would pay a token; None if it has no window."""


def later_epochs_ms(node: NodeInterface) -> int:
    """The length of each epoch after the running one."""
    return node.exchange.changed_epoch_ms or node.genesis.epoch_ms
