"""Fetches and verifies the validator set to which the next order is sealed.

A node tells, once an epoch, and shows the certificate of the set. It is proven from the newest set
that is known, at first that of the genesis (`primitives.skipping`).
"""

from collections import deque
from contextlib import suppress

import trio

from outcry.answers.node import SealingView
from outcry.client.faults import KeysUnproven
from outcry.client.transport.http import Nodes
from outcry.exchange.types.network import group_of
from outcry.primitives import codec
from outcry.primitives.sealing import Group
from outcry.primitives.skipping import skip_to
from outcry.primitives.validator_set import (
    SET_CERTIFICATE_BYTES_MAX,
    BadValidatorSet,
    SetCertificate,
    ValidatorSet,
)

RENEWED_S = 1.0  # after the epoch should have ended: some validators may have other keys then
EARLIER_ITEMS_MAX = 8  # sets to which a program can go back; older ones are forgotten

_UNPROVEN = (ValueError, codec.Malformed, codec.Oversized)


class Seals:
    """The current validators' sealing keys, fetched and verified once per epoch."""

    def __init__(self, nodes: Nodes, first: ValidatorSet, network: bytes, epoch_ms: int) -> None:
        """`first` are the validators of the genesis."""
        self._nodes = nodes
        self._network = network
        self._epoch_ms = epoch_ms
        self._known = first  # the newest set that is proven; for an older one see `_go_back`
        self._earlier: deque[ValidatorSet] = deque(maxlen=EARLIER_ITEMS_MAX)
        self._is_refused = False
        self._group: Group | None = None
        self._until = 0.0
        self._asking = trio.Lock()

    def current(self) -> Group | None:
        """What `group` would return without a request; None if it has to ask."""
        return self._group if trio.current_time() < self._until else None

    async def group(self) -> Group:
        """The current validators' sealing keys, fetched again when they are due.

        Errors: `KeysUnproven` when no node proves them, `RefusedByNode`, `NodeUnreachable`,
        `NodeMisbehaved`.
        """
        async with self._asking:
            if self._group is None or trio.current_time() >= self._until:
                left_ms = min(await self._renew(), self._epoch_ms)
                self._group, self._is_refused = group_of(self._known), False
                self._until = trio.current_time() + left_ms / 1_000 + RENEWED_S
            return self._group

    async def validators(self) -> ValidatorSet:
        """The newest set that is proven. Errors: those of `group`."""
        await self.group()
        return self._known

    def forget(self, refused: Group) -> None:
        """Ask again, unless that was done since: a node refused what was sealed to these."""
        if refused == self._group:
            self._group, self._is_refused = None, True

    async def _renew(self) -> int:
        """Learn the present set from the first node that proves a newer one; how long it decides,
        in ms. All are asked before the known one stays: a single node could hold on to an old one.
        """
        nodes, known = self._nodes, self._known
        left_ms, fault = None, None
        for _ in tuple(nodes.endpoints):
            view = await nodes.get("/v1/sealing", SealingView)
            try:
                await self._prove(view)
            except _UNPROVEN as error:
                fault = KeysUnproven(nodes.endpoints[0], view.epoch, str(error))
            else:
                left_ms = view.left_ms
                if self._known is not known:
                    return left_ms
            nodes.demote(nodes.endpoints[0])
        if left_ms is not None:
            if self._is_refused:
                await self._go_back()
            return left_ms
        assert fault is not None, "there is an endpoint"
        raise fault

    async def _go_back(self) -> None:
        """Give up a set that was signed, but too late, so that it was never agreed on.

        More than half of the nodes have to name an older one, and two at least: else a single node
        could bring back a set whose members may have sold their keys since.
        """
        nodes = self._nodes
        views = list((await nodes.get_each("/v1/sealing", SealingView)).values())
        views.sort(key=lambda item: item.epoch)
        enough = max(2, len(nodes.endpoints) // 2 + 1)
        if len(views) < enough:
            return
        epoch = views[enough - 1].epoch  # so many name this one, or an older one
        while self._earlier and self._known.epoch > epoch:
            self._known = self._earlier.pop()
        for item in reversed(views):
            if item.epoch <= epoch:
                with suppress(*_UNPROVEN):
                    await self._prove(item)

    async def _prove(self, view: SealingView) -> None:
        """Make the set that a node names the known one, unless it is older.

        Errors: `BadValidatorSet` and other `Malformed`, `Oversized`, ValueError.
        """
        if view.epoch <= self._known.epoch:
            return
        certificate = _certificate(view)
        async for found in skip_to(certificate, self._known, self._network, self._ask):
            self._earlier.append(self._known)
            self._known = found

    async def _ask(self, epoch: int) -> SetCertificate | None:
        view = await self._nodes.get("/v1/sealing", SealingView, epoch=epoch)
        return _certificate(view) if view.certificate else None


def _certificate(view: SealingView) -> SetCertificate:
    """Decode a validator set certificate and check its epoch.

    Errors: `Malformed`, `Oversized`, `BadValidatorSet`; ValueError for invalid hex.
    """
    wire = bytes.fromhex(view.certificate.removeprefix("0x"))
    found = codec.decode(SetCertificate, wire, bytes_max=SET_CERTIFICATE_BYTES_MAX)
    if found.following().epoch != view.epoch:
        raise BadValidatorSet(f"its certificate is for epoch {found.epoch + 1}")
    return found
