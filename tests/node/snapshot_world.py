"""A network with a snapshot, and peers that have it: real blocks, signatures and services; only the
wires between the nodes are missing."""

from dataclasses import dataclass
from pathlib import Path
from types import SimpleNamespace

import trio

from outcry.consensus import Block, Committee, EpochStart, decode_block
from outcry.consensus.certificate import genesis_certificate
from outcry.consensus.epoch_start import Turns
from outcry.node.execution.batch import decode_batch
from outcry.node.execution.executor import Execution
from outcry.node.execution.state import State, write_state
from outcry.node.files.blocks import reader_of
from outcry.node.sync.server import SyncServer
from outcry.node.sync.snapshots.contents import Head, parts
from outcry.node.sync.snapshots.history import history_up_to
from outcry.node.sync.snapshots.joining import Joining
from outcry.node.sync.snapshots.service import Snapshots
from outcry.node.sync.snapshots.signing import Signatures
from outcry.node.tables import feature_tables
from outcry.p2p.faults import PeerUnreachable
from outcry.primitives import codec
from outcry.primitives.ipfs.cid import matches
from outcry.storage import Index, Snapshot, SnapshotFolder
from tests.node.api.api_world import World

EPOCHS = 4


@dataclass
class Taken:
    """The state before an epoch, and the first block of that epoch."""

    epoch: int
    data: bytes
    block: Block


async def live(world: World, epochs: int = EPOCHS) -> Taken:
    """Let a world live, each epoch agreeing on the next set; the state before its newest epoch."""
    found: list[Taken] = []
    begun = [world.epoch]

    def before(commit, state) -> None:
        if world.epoch > begun[-1]:
            begun.append(world.epoch)
            found.append(Taken(world.epoch, write_state(state()), commit.block))

    world.node.ledger.before = before
    for _ in range(epochs):
        for number in range(4):
            agreed = number == 1 and world.epoch > 1
            await world.block(change=world.agreement_on_set() if agreed else None)
        world.next_epoch()
    await world.block()
    return found[-1]


def committee(world: World) -> Committee:
    return Committee.of(world.network, world.node.participation.in_force)


def start_of(world: World, taken: Taken) -> EpochStart:
    """What the agreement knows of the epoch that began on a state."""
    height = taken.block.height - 1
    row = world.node.index.block(height)
    in_force = codec.encode(committee(world).set)
    return EpochStart(
        epoch=taken.epoch,
        block=row.block,
        height=height,
        time_ms=row.time_ms,
        before=0,
        handover=b"proof",
        checkpoint_height=0,
        accused=[],
        standing=[Turns(0, 0)] * len(committee(world)),
        sets=[in_force, in_force],
    )


def write(world: World, taken: Taken, directory: Path) -> Snapshot:
    """The snapshot as every validator of the world would write it."""
    start, index = start_of(world, taken), world.node.index
    directory.mkdir(parents=True, exist_ok=True)
    path = directory / "state"
    path.write_bytes(taken.data)
    value = parts(history_up_to(index, start.height), path)
    folder = SnapshotFolder(directory / "snapshots")
    head = Head(start, start.block, start.height)
    return folder.write(start.height, head.encode(world.network), value)


class Wires:
    """What joiners see of a network: peers by name, each with what it answers."""

    def __init__(self) -> None:
        self.handlers = {}
        self.readers = {}
        self.asked = []

    def peer(self, name: str):
        """The network as the node `name` sees it."""
        self.handlers[name] = {}

        def serve(protocol, handler, **_limits):
            self.handlers[name][protocol] = handler

        return SimpleNamespace(serve=serve, broadcast=lambda _kind, _payload: None)

    def peers(self):
        return [
            SimpleNamespace(peer_id=name, connected=True, validator=None) for name in self.handlers
        ]

    async def request(self, peer, protocol, payload, *, deadline_ms, response_bytes_max):
        self.asked.append((peer, protocol))
        if protocol not in self.handlers[peer]:
            raise PeerUnreachable(peer, "it does not know that")
        with trio.move_on_after(deadline_ms / 1_000):
            answer = await self.handlers[peer][protocol]("joiner", payload)
            assert len(answer) <= response_bytes_max
            return answer
        raise PeerUnreachable(peer, "it said nothing")

    async def request_blocks(self, peer, cids, *, deadline_ms):
        found = {}
        with trio.move_on_after(deadline_ms / 1_000):
            for cid in cids:
                data = await self.readers[peer](cid)
                if data is not None and matches(cid, data):
                    found[cid] = data
        return found


def serve(world: World, wires: Wires, name: str, directory: Path, signers) -> Snapshots:
    """A node that has the snapshot in `directory`, signed by `signers` as far as it knows."""
    present, index, network = committee(world), world.node.index, wires.peer(name)
    certificate = genesis_certificate(1, index.newest().block)
    replica = SimpleNamespace(
        committee=present,
        sets=[],
        tail=lambda _above: ([], certificate),
    )
    members = SimpleNamespace(peers=dict)  # nobody asks here who is a validator
    SyncServer(network, replica, None, index, members, None, world.network).serve()
    folder = SnapshotFolder(directory / "snapshots")
    node = Snapshots(folder, index, network, replica, world.node.genesis, None)
    for snapshot in folder:
        for signer in signers:
            own = Signatures(world.network, lambda _epoch: present)
            node.on_signature(own.sign(signer, present.epoch, snapshot.root), 0)
    node.serve()
    wires.readers[name] = reader_of(index.blocks, folder)
    return node


def joining(world: World, wires: Wires, directory: Path) -> tuple[Joining, SnapshotFolder, Index]:
    """A new node: nothing but the genesis."""
    folder = SnapshotFolder(directory / "snapshots")
    index = Index.open(directory / "index.db", world.network, tables=feature_tables())
    return Joining(wires, world.node.genesis, folder, index), folder, index


def follow(world: World, state: State, first: int) -> list[bytes]:
    """The roots that a state comes to with the world's blocks from height `first` on."""
    execution = Execution(state, world.node.genesis.domain(), on_result=lambda _result: None)
    index, roots = world.node.index, []
    for row in index.heights(first, first + 100, 100):
        block = index.blocks.get(row.block)
        batch = decode_batch(index.blocks.get(row.batch), world.network)
        roots.append(execution.repeat(decode_block(block, world.network), batch).root)
    return roots
