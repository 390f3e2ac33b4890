"""Hands what the agreement tells to the components of the executing half."""

from typing import TYPE_CHECKING

import structlog

from outcry.consensus import CheckpointCertificate
from outcry.node.agreement.interface import Epoch, Progress
from outcry.node.sync.wire import NodeKind, RollupSignature
from outcry.node.telemetry.repetition import Repeated
from outcry.primitives.faults import RemoteFault

if TYPE_CHECKING:
    from outcry.node.node import Node

log = structlog.get_logger(__name__)


class Listener:
    """A node's `ExecutionInterface`."""

    def __init__(self, node: "Node") -> None:
        self._node = node
        self._refused = Repeated("message_refused", logger=log)

    def progressed(self, progress: Progress) -> None:
        self._node.replica.progress = progress

    def committed(self, height: int) -> None:
        self._node.replica.height = height

    def epoch_began(self, epoch: Epoch) -> None:
        node, found = self._node, epoch.committee.set
        node.replica.begin(epoch)
        if found is None:
            return
        node.members.install(found)
        node.groups.install(*epoch.sets)
        if node.rotation is not None:
            node.rotation.epoch_began(found, epoch.height)

    def checkpoint_reached(self, certificate: CheckpointCertificate) -> None:
        self._node.replica.add_checkpoint(certificate)
        self._node.rollups.checkpoint(certificate)

    def received(self, kind: int, payload: bytes, sender: int) -> None:
        try:
            if kind == NodeKind.SNAPSHOT_SIGNATURE:
                self._node.snapshots.on_signature(payload, sender)
            elif kind == NodeKind.ROLLUP_SIGNATURE:
                self._node.rollups.on_signature(payload, sender)
            else:
                self._node.chat_node.on_pack(payload)
        except RemoteFault as fault:
            self._refused.log((sender, fault.code), validator=sender, code=fault.code)

    def link_up(self) -> None:
        self._node.chat_node.catch_up()

    async def rollups_signed_by(self, anchors: list[bytes]) -> list[RollupSignature]:
        return self._node.rollups.signed_by(anchors)

    def rollups_recalled(self, peer: str, signed: list[RollupSignature]) -> None:
        self._node.rollups.recalled.record(peer, signed)
