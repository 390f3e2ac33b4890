"""Posts signed envelopes to nodes, and checks their receipts.

Nothing is signed here. If no node answers for an envelope, the nodes are asked what became of it.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

import msgspec
import trio

from outcry.client import faults
from outcry.client.transport.http import BUSY, Nodes
from outcry.client.views import EnvelopeView
from outcry.exchange.envelope import envelope_id
from outcry.exchange.types.actions import Action
from outcry.exchange.types.receipt import Receipt, check_receipt
from outcry.primitives.codec import Malformed
from outcry.primitives.text import document

FIND_ATTEMPTS_MAX = 6  # questions about an envelope that nobody answered for
FIND_PAUSE_S = 0.25
FIND_DEADLINE_S = 10.0  # for all of them: nodes may hang
WIRES_PER_REQUEST_ITEMS_MAX = 256  # more are sent in several requests


@dataclass(frozen=True, slots=True)
class Submission:
    """An envelope that has been submitted.

    `receipt` is None if no response arrived, but the envelope was later found on a node.

    The envelope is executed by height `last_valid` or not at all. For requests sent through the
    vault, which never expire, `last_valid` is 0. Actions for a market that is waiting for a
    committed order are executed later.

    `actions` is the number of actions, or 0 if the envelope was built elsewhere. `begun_ms` is set
    only if this call resumed an earlier one, through the vault or in `withdrawing`, instead of
    sending a duplicate.

    If several calls share the envelope, `joined` holds all of their actions, and this call's
    actions start at index `first`.
    """

    id: bytes
    last_valid: int
    receipt: Receipt | None
    actions: int = 0
    begun_ms: int | None = None
    first: int = 0
    joined: tuple[Action, ...] = field(default=(), repr=False)

    @property
    def positions(self) -> range:
        """The positions of this call's actions in the envelope."""
        return range(self.first, self.first + self.actions)


class _Receipts(msgspec.Struct):
    results: list[dict[str, Any]]


class Delivery:
    """Posts envelopes to one network's nodes. `sent` counts those that got a valid receipt."""

    def __init__(self, nodes: Nodes, network: bytes) -> None:
        self._nodes = nodes
        self._network = network
        self.sent = 0

    async def post(
        self,
        wire: bytes,
        identity: bytes,
        last_valid: int,
        waits_for: frozenset[str],
        *,
        repeated: bool,
    ) -> Submission:
        """Post one envelope; `repeated` if a stream may have brought it to a node."""
        request = {"envelope": "0x" + wire.hex()}
        try:
            answer = await self._nodes.post(
                "/v1/envelopes", request, repeated=repeated, waits_for=waits_for
            )
        except faults.Unanswered as fault:
            return await self._find(identity, last_valid, fault.reason)
        except faults.RefusedByNode as fault:
            if not fault.repeated:
                raise
            # The first attempt may have been taken, and this be its echo.
            return await self._find(identity, last_valid, fault.sentence)
        try:
            body = answer.read(dict[str, Any])
        except faults.NodeMisbehaved as fault:
            fault.envelope = identity
            raise
        receipt = self.take_receipt(body, identity, answer.endpoint)
        return Submission(identity, last_valid, receipt)

    async def post_many(self, wires: Sequence[bytes]) -> list[Submission | faults.RefusedByNode]:
        """Send signed envelopes in few requests: per envelope, in order, what a node said.

        Those for which a busy network has no room are sent again, before any later ones.
        Errors: `NodeUnreachable`; `Unanswered`, then send the same bytes again.
        """
        results: dict[int, Submission | faults.RefusedByNode] = {}
        waiting = list(range(len(wires)))
        until, repeated = self._nodes.busy_until(), False
        while waiting:
            pack = waiting[:WIRES_PER_REQUEST_ITEMS_MAX]
            try:
                found, again = await self._post_pack([wires[place] for place in pack], until)
            except faults.NodeUnreachable as fault:
                if repeated or any(isinstance(item, Submission) for item in results.values()):
                    raise faults.Unanswered(str(fault)) from None
                raise
            except faults.RefusedByNode as fault:
                if fault.code not in BUSY:
                    raise
                found, again = [fault] * len(pack), fault.repeated
            results |= zip(pack, found, strict=True)
            busy = {
                place: item
                for place, item in zip(pack, found, strict=True)
                if isinstance(item, faults.RefusedByNode) and item.code in BUSY
            }
            waiting[: len(pack)] = busy
            repeated = bool(busy) and (repeated or again)
            if busy and not await self._nodes.wait_busy(first := busy[waiting[0]], until):
                if repeated:  # the node that did not answer may have taken what this one refuses
                    raise faults.Unanswered(first.sentence)
                return [results.get(place, first) for place in range(len(wires))]
        return [results[place] for place in range(len(wires))]

    async def _post_pack(
        self, wires: Sequence[bytes], busy_until: float
    ) -> tuple[list[Submission | faults.RefusedByNode], bool]:
        """What a node said of each, and whether another one may have taken them before."""
        body = {"envelopes": ["0x" + wire.hex() for wire in wires]}
        answer = await self._nodes.post("/v1/envelopes", body, busy_until=busy_until)
        results = answer.read(_Receipts).results
        if len(results) != len(wires):
            raise faults.ReceiptInvalid(answer.endpoint, f"is for {len(results)} of {len(wires)}")
        pairs = zip(wires, results, strict=True)
        return [self._result(wire, result, answer.endpoint) for wire, result in pairs], (
            answer.repeated
        )

    async def views(self, identity: bytes) -> list[EnvelopeView]:
        """An envelope's status, as each node that knows it shows it."""
        views = await self._nodes.get_each(envelope_path(identity), EnvelopeView)
        return [view for view in views.values() if view.id == "0x" + identity.hex()]

    async def _find(self, identity: bytes, last_valid: int, reason: str) -> Submission:
        """Ask what became of an envelope that may have arrived. Errors: `OutcomeUnknown`."""
        with trio.move_on_after(FIND_DEADLINE_S):
            for _ in range(FIND_ATTEMPTS_MAX):
                await trio.sleep(FIND_PAUSE_S)
                try:
                    await self._nodes.get(envelope_path(identity), EnvelopeView)
                except (faults.RefusedByNode, faults.NodeUnreachable, faults.NodeMisbehaved):
                    continue  # whatever is wrong with the question says nothing about the envelope
                return Submission(identity, last_valid, None)
        raise faults.OutcomeUnknown(identity, reason)

    def _result(
        self, wire: bytes, result: dict[str, Any], endpoint: str
    ) -> Submission | faults.RefusedByNode:
        error = result.get("error")
        if isinstance(error, dict):
            code, message, advice = (str(error.get(n, "")) for n in ("code", "message", "next"))
            return faults.RefusedByNode(code, message, advice)
        identity = envelope_id(wire, self._network)
        receipt = self.take_receipt(result, identity, endpoint)
        last_valid = result.get("last_valid")
        return Submission(identity, last_valid if isinstance(last_valid, int) else 0, receipt)

    def take_receipt(self, body: dict[str, Any], identity: bytes, endpoint: str) -> Receipt:
        """Check and count the receipt in an answer. Errors: `ReceiptInvalid`."""
        try:
            receipt = document.parse(Receipt, body.get("receipt", body))
        except Malformed:
            raise faults.ReceiptInvalid(endpoint, "is not one", identity) from None
        if receipt.envelope != identity:
            raise faults.ReceiptInvalid(endpoint, "is for another envelope", identity)
        if not check_receipt(receipt, self._network):
            raise faults.ReceiptInvalid(endpoint, "has a wrong signature", identity)
        self.sent += 1
        return receipt


def envelope_path(identity: bytes) -> str:
    """The route at which a node tells what became of an envelope."""
    return f"/v1/envelopes/0x{identity.hex()}"
