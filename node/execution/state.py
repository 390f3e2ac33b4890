"""The state that executing blocks has led to, and its encoding, from which a node can resume.

    state = State.first(genesis)                 # before the first block
    data = write_state(state)                    # between two blocks
    state = read_state(data, genesis)

There is a record for each part that remembers anything (`primitives.sections`). Nodes that have
executed the same blocks write the same bytes.
"""

from collections.abc import Container, Iterator
from dataclasses import dataclass
from io import BytesIO
from typing import BinaryIO

from outcry.consensus import Committee
from outcry.consensus.upgrades import UPGRADES, Upgrades, first_record, notice_epochs
from outcry.exchange import Exchange
from outcry.exchange.snapshots import (
    DAMAGED,
    NO_BUFFERS,
    Buffers,
    attachments_of,
    restored,
    sections_of,
)
from outcry.exchange.types.faults import SnapshotUnreadable
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.faults import SnapshotInvalid
from outcry.node.genesis.document import agreement
from outcry.node.upgrade.conversion import HANDOVER, Handover, converted
from outcry.node.upgrade.versions import KNOWN, check_first_block
from outcry.node.validators.participation import Participation
from outcry.node.validators.remembered import PACE, PARTICIPATION
from outcry.primitives import sections
from outcry.primitives.attachments import attach, detach
from outcry.primitives.runtime.buffers import NewBuffer
from outcry.primitives.runtime.collector import quiet_collector
from outcry.primitives.sections import Unreadable


@dataclass(frozen=True, slots=True)
class State:
    """The execution state after the block at `exchange.height`.

    `participation` is there where the set of validators can change. `upgrades` says by which rules
    the next block is executed. `batch` is the CID of the newest batch, None before the first: nodes
    may differ in it (`node.execution.batch`), so it is not written. `successor_version` is set if
    the next block is the first of that version, which a later release has to execute.
    """

    exchange: Exchange
    participation: Participation | None
    upgrades: Upgrades
    batch: bytes | None = None
    successor_version: int | None = None

    @classmethod
    def first(cls, genesis: NetworkGenesis, new_buffer: NewBuffer = bytearray) -> "State":
        """That of a network that begins. Errors: `EarlierRules`."""
        check_first_block(genesis)
        committee = agreement(genesis).committee
        return cls(
            Exchange(
                genesis.exchange,
                genesis.network_id(),
                genesis.validators,
                genesis.vault,
                new_buffer,
                _contracts(genesis),
            ),
            Participation.of(genesis, committee),
            first_upgrades(genesis, committee),
        )


def _contracts(genesis: NetworkGenesis) -> list[bytes]:
    return [one.address for one in genesis.contracts]


def first_upgrades(genesis: NetworkGenesis, committee: Committee) -> Upgrades:
    """Those of a network that begins: no later version was announced yet."""
    notice = notice_epochs(genesis.epoch_ms, genesis.exchange.chain_id)
    return Upgrades(first_record(committee, notice, KNOWN))


def write_state(state: State) -> bytes:
    """Everything that the next block depends on, which is all but `batch`."""
    return b"".join(state_pieces(state))


def state_pieces(state: State) -> Iterator[bytes]:
    """The bytes of `write_state`, without holding the attachments in memory."""
    return attach(attachments_of(state.exchange), state_records(state))


def state_records(state: State, in_place: Container[str] = ()) -> bytes:
    """The state without its attachments, and without the `Buffers` that stay `in_place`."""
    with quiet_collector():
        kept = [*sections_of(state.exchange, in_place), UPGRADES.pack(state.upgrades.record())]
        if state.participation is not None:
            kept.append(PARTICIPATION.pack(state.participation.record()))
            if state.participation.pace is not None:
                kept.append(PACE.pack(state.participation.pace.record()))
        if state.successor_version is not None:
            kept.append(HANDOVER.pack(Handover(state.successor_version)))
        return sections.write(kept)


def read_state(
    data: bytes | memoryview | BinaryIO,
    genesis: NetworkGenesis,
    new_buffer: NewBuffer = bytearray,
    buffers: Buffers = NO_BUFFERS,
) -> State:
    """The state that `data` was written of, by this release or in its predecessor's handover.

    `genesis` is that of the network, and `buffers` are those that stayed in place.

    Errors: `SnapshotInvalid` for anything else.
    """
    origin = genesis.exchange, genesis.network_id(), genesis.validators, genesis.vault
    try:
        attachments, records = detach(
            BytesIO(data) if isinstance(data, bytes | memoryview) else data, new_buffer
        )
        with quiet_collector():
            kept = converted(sections.read(records))
            exchange = restored(
                kept, *origin, attachments, new_buffer, buffers, _contracts(genesis)
            )
        committee = agreement(genesis).committee
        record, announced = PARTICIPATION.unpack(kept), UPGRADES.unpack(kept)
        participation = None
        if genesis.exchange.staking is not None:
            if record is None:
                raise Unreadable("it lacks the work of the validators")
            participation = Participation.restored(genesis, committee, record, PACE.unpack(kept))
            participation.follow_parameters(exchange)
        if announced is None:
            raise Unreadable("it lacks the versions of the protocol")
    except (Unreadable, SnapshotUnreadable) as error:
        raise SnapshotInvalid(str(error)) from None
    except DAMAGED as error:
        raise SnapshotInvalid(f"its parts do not fit each other: {error!r}"[:300]) from None
    return State(exchange, participation, Upgrades(announced))
