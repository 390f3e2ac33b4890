"""Checks requests to solvers and their refusals, and gossips them to all nodes.

Requests are free, so each source has its own rate. A refusal needs none: a request gets one only.
Together they stay below the rate at which peers refuse gossip.
"""

from collections.abc import Hashable, Sequence
from typing import TYPE_CHECKING, Any, Final

import trio

from outcry.features.crosschain.rules import Locks
from outcry.features.crosschain.service.faults import (
    RelayedUnsigned,
    SwapNotQuoted,
    UnknownSwapRequest,
)
from outcry.features.crosschain.service.mailbox import SwapMailbox
from outcry.features.crosschain.types.errors import LockTermsRefused
from outcry.features.crosschain.types.messages import (
    RECORD_BYTES_MAX,
    RelayedRefusal,
    RelayedRequest,
)
from outcry.features.crosschain.types.terms import REQUEST_MS_MAX, LockRequest, LockTerms
from outcry.node.faults import TooManyRequests
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.primitives.rates import RateTable

if TYPE_CHECKING:
    from outcry.node.node import Node
    from outcry.p2p import GossipMessage

TOPIC: Final = "crosschain"
REQUESTS_PER_SECOND_MAX: Final = {  # more: E429, and gossip is dropped
    "client": 5,
    "trader": 10,
    "node": 25,
    "group of nodes": 100,  # the validators are one, and all others
}
SOURCES_ITEMS_MAX: Final = 20_000  # of each kind; more: the oldest one's rate begins anew

_MESSAGE: Final[Any] = RelayedRequest | RelayedRefusal
_WRONG_EVERYWHERE: Final = (codec.Malformed, codec.Oversized, RelayedUnsigned)

Sources = Sequence[tuple[str, Hashable]]
"""The rates that a request spends, by kind and name, narrowest first."""


class SwapRelay:
    """Fills a mailbox from clients and peers. It counts what it has `relayed` and `refused`."""

    def __init__(self, node: "Node", mailbox: SwapMailbox) -> None:
        self._node, self._mailbox, self._domain = node, mailbox, node.genesis.domain()
        self._rates = {
            kind: RateTable(rate, SOURCES_ITEMS_MAX)
            for kind, rate in REQUESTS_PER_SECOND_MAX.items()
        }
        self.relayed = self.refused = 0

    async def post(self, wire: bytes, client: str) -> bytes:
        """Relay a client's message; the id of its lock. Errors: those of `_take`."""
        lock_id, is_new = self._take(wire, [("client", client), ("node", None)])
        if is_new:
            await self._node.p2p.publish(TOPIC, wire)
        return lock_id

    async def hear(self, message: "GossipMessage") -> float:
        """Take a peer's message; 1 if it is to be forwarded.

        Errors: only those that no state, clock or rate explains, since they count against the peer.
        """
        try:
            return float(self._take(message.payload, self._sources(message))[1])
        except _WRONG_EVERYWHERE:
            raise
        except RemoteFault:
            return 0

    def _sources(self, message: "GossipMessage") -> Sources:
        """Keep what a node has from its own clients apart from what it forwards for strangers."""
        validators, others = self._node.members.peers(), ("group of nodes", "others")
        if message.author in validators:
            return [("node", message.author), ("group of nodes", "validators")]
        if message.peer in validators:
            return [others]
        return [("node", (message.peer, message.author == message.peer)), others]

    def _take(self, wire: bytes, sources: Sources) -> tuple[bytes, bool]:
        """Check and keep a message; the id of its lock, and whether it is new.

        Errors: `Malformed`, `Oversized`, and those of `_take_request` and `_take_refusal`.
        """
        self._mailbox.forget_old()
        try:
            message = codec.decode(_MESSAGE, wire, bytes_max=RECORD_BYTES_MAX)
            if isinstance(message, RelayedRefusal):
                lock_id, is_new = message.lock, self._take_refusal(message)
            else:
                lock_id = message.request.terms.lock_id(self._node.network)
                is_new = self._take_request(lock_id, message.request, wire, sources)
        except RemoteFault:
            self.refused += 1
            raise
        self.relayed += is_new
        return lock_id, is_new

    def _take_request(
        self, lock_id: bytes, request: LockRequest, wire: bytes, sources: Sources
    ) -> bool:
        """Keep a request, unless the node has it or its lock.

        Checks: terms, the sender's rate, signatures, then the rates that others share.
        Errors: those of `_check_terms`, `TooManyRequests`, `RelayedUnsigned`.
        """
        context, terms = self._node.exchange.context, request.terms
        locks = context.get(Locks)
        if locks is None:
            raise SwapNotQuoted("this network has no cross-chain swaps; use its vault instead")
        if wire in self._mailbox.requests or lock_id in locks.table.places:
            return False
        self._check_terms(terms, locks)
        self._spend(sources[:1])
        if not request.is_signed(self._domain, context.tokens[terms.token]):
            raise RelayedUnsigned("the trader has not signed this request")
        if lock_id not in self._mailbox.swaps:  # a changed copy must not cost the trader
            self._spend([("trader", terms.trader)])
        self._spend(sources[1:])
        self._mailbox.add(lock_id, terms, wire)
        return True

    def _check_terms(self, terms: LockTerms, locks: Locks) -> None:
        """Check that the solver could open the lock. The price is the solver's to judge.

        Errors: `LockTermsRefused`, `SwapNotQuoted`, `UnknownAccount`, `InsufficientFunds`.
        """
        context, now_ms = self._node.exchange.context, self._node.time_ms()
        if not 0 < terms.expires_ms - now_ms <= REQUEST_MS_MAX:
            raise LockTermsRefused(
                f"the terms must expire in the next {REQUEST_MS_MAX // 1_000} s; "
                f"{LockTermsRefused.advice}"
            )
        sheet = locks.solvers.sheets.get(terms.solver)
        wanted = terms.direction, terms.token, terms.chain, terms.asset
        if not any(
            (quote.direction, quote.token, quote.chain, quote.asset) == wanted
            and quote.units_min <= terms.units <= quote.units_max
            for quote in (sheet.quotes if sheet and sheet.expires_ms > now_ms else ())
        ):
            raise SwapNotQuoted("the solver has no current quote for this swap")
        if terms.direction == "withdrawal":
            trader = context.accounts.known(terms.trader)
            context.money.check_free(trader, terms.token, terms.units, "the withdrawal")

    def _take_refusal(self, refusal: RelayedRefusal) -> bool:
        """Keep the first answer to a request. Errors: `UnknownSwapRequest`, `RelayedUnsigned`."""
        swap = self._mailbox.swaps.get(refusal.lock)
        if swap is None:
            raise UnknownSwapRequest(f"this node has no request for lock 0x{refusal.lock.hex()}")
        if swap.is_answered:
            return False
        if refusal.signer(self._node.network) != swap.terms.solver:
            raise RelayedUnsigned("the solver has not signed this refusal")
        self._mailbox.answer(refusal.lock, refusal)
        return True

    def _spend(self, sources: Sources) -> None:
        for kind, name in sources:
            if not self._rates[kind].take(name, trio.current_time()):
                raise TooManyRequests(
                    f"a {kind} can request {REQUESTS_PER_SECOND_MAX[kind]} swaps a second; "
                    "wait a second, or use another node"
                )
