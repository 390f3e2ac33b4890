"""Builds the status that a node reports about itself."""

import os
from importlib.metadata import PackageNotFoundError, version
from typing import TYPE_CHECKING, NamedTuple

from outcry.answers.node import (
    CheckpointView,
    EvmView,
    P2pView,
    PauseView,
    PeerView,
    ProtocolView,
    Status,
)
from outcry.exchange.pauses import PauseRecord, Pauses
from outcry.node.rest import is_rest
from outcry.node.telemetry.memory import resident_bytes

if TYPE_CHECKING:
    from outcry.node.agreement.interface import AgreementStatus
    from outcry.node.node import Node
    from outcry.p2p import PeerStatus


class Settled(NamedTuple):
    """The heights up to which executed blocks are settled on the EVM chain.

    `committed` is in a rollup block on the chain, `final` in one so deep that it will stay there.
    """

    committed: int = 0
    final: int = 0


def software_version() -> str:
    """The version of what is installed; "0" in a tree that is not."""
    try:
        return version("outcry")
    except PackageNotFoundError:
        return "0"


def status_of(node: "Node", agreed: "AgreementStatus") -> Status:
    """What a node shows at this instant, without the fields that services fill in."""
    replica, certificate, peers = agreed.replica, agreed.checkpoint, agreed.peers
    members = len(node.members)
    observed = None if node.observer is None else node.observer.statistics()
    disputes = None if node.anchor is None else node.anchor.disputes
    consumed = node.exchange.inbox.next_index
    return Status(
        name=node.name,
        role=node.role,
        version=software_version(),
        network=node.network.hex(),
        pid=os.getpid(),
        rss_mb=round(resident_bytes() / (1 << 20), 1),
        ready=node.closed() is None,
        signing=agreed.is_signing,
        signer_trouble=agreed.signer_trouble,
        height=node.ledger.height,
        epoch=replica.epoch,
        round=replica.round,
        time_ms=node.time_ms(),
        root=node.exchange.root.hex(),
        checkpoint=None
        if certificate is None
        else CheckpointView(certificate.height, certificate.root.hex()),
        validators=members,
        agreement_faults_max=(members - 1) // 3,
        fairness_faults_max=(members - 1) // 4,
        passed_over=[node.members.name(item) for item in replica.passed_over],
        accused=[node.members.name(item) for item in agreed.accused],
        peers_connected=sum(peer.connected for peer in peers),
        peers=[_peer_view(node, peer) for peer in peers],
        unreachable=[
            node.members.name(peer.validator)
            for peer in peers
            if peer.validator is not None and not peer.is_reachable
        ],
        p2p=P2pView(node.keys.peer_id(), agreed.port, agreed.announced),
        evm=EvmView(
            reachable=observed is not None and observed.reachable,
            number=0 if observed is None else observed.number,
            entries_seen=max(consumed, 0 if observed is None else observed.entries),
            entries_consumed=consumed,
            stopped=node.anchor is not None and node.anchor.is_stopped,
            trouble=node.settlement_trouble,
            unpayable=[*node.settlement.reserves.unpayable.values()] if node.settlement else [],
            window_s=None if disputes is None else disputes.window_s,
            forged_rollup=0 if disputes is None else disputes.forged,
            unknown_rollup=0 if disputes is None else disputes.unknown,
            guard=None if node.watchdog is None else node.watchdog.view,
        ),
        rollup=node.rollups.settled,
        mempool=agreed.waiting,
        protocol=_protocol_of(node, agreed),
        gas=None if node.gas_account is None else node.gas_account.seen,
        clock_ahead_ms=replica.clock_ahead_ms,
        stalled_s=node.stalled_s,
        asking=agreed.is_asking,
        wait_ms=agreed.wait_ms,
        paused=[_pause_view(item, node.exchange.pauses) for item in node.exchange.pauses.in_force],
        resting=_is_resting(node, agreed),
    )


def _peer_view(node: "Node", peer: "PeerStatus") -> PeerView:
    return PeerView(
        peer_id=peer.peer_id,
        validator=peer.validator,
        connected=peer.connected,
        address=peer.address,
        name="" if peer.validator is None else node.members.name(peer.validator),
        relay=peer.relay,
        dial_error=peer.dial_error,
    )


def _is_resting(node: "Node", agreed: "AgreementStatus") -> bool:
    """Whether the network rests. A node that does not vote can only tell by the blocks."""
    if agreed.waiting or node.is_behind or node.stalled_s:
        return False
    if agreed.is_signing:
        return agreed.is_resting
    return is_rest(node.ledger.time_ms, node.ledger.due_ms, node.clock.now_ms())


def _pause_view(item: PauseRecord, pauses: Pauses) -> PauseView:
    pause = item.pause
    owner = None if pause.owner is None else f"0x{pause.owner.hex()}"
    return PauseView(
        pause.kind, pause.name, owner, item.height, item.is_ending, pauses.until_ms.get(pause)
    )


def _protocol_of(node: "Node", agreed: "AgreementStatus") -> ProtocolView:
    protocol = node.ledger.statistics().protocol
    epochs = protocol.following_epoch - agreed.replica.epoch - 1  # after the one that runs
    epoch_ms = node.exchange.changed_epoch_ms or node.genesis.epoch_ms
    starts_ms = agreed.epoch_ends_ms + epochs * epoch_ms
    return ProtocolView(
        version=protocol.version,
        newest_known=protocol.newest_known,
        following=protocol.following,
        following_epoch=protocol.following_epoch,
        following_ms=starts_ms if protocol.following_epoch else 0,
        announced_ppm=protocol.announced_ppm,
        stops_before_epoch=protocol.stops_before_epoch,
    )
