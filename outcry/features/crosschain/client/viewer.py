"""`viewer.crosschain`: solvers, their quotes, locks, and the messages that nodes relay."""

from contextlib import suppress
from typing import TYPE_CHECKING, Final

import trio

from outcry.answers.queries import Query, Response
from outcry.client.faults import NOT_FOUND, ClientFault, NodeMisbehaved, RefusedByNode
from outcry.client.namespace import Namespace
from outcry.client.transport.http import EACH_TIMEOUT_S
from outcry.features.crosschain.client.answers import QuotingSolver as QuotingSolver
from outcry.features.crosschain.client.answers import SeenLock as SeenLock
from outcry.features.crosschain.client.answers import (
    decoded,
    seen_lock,
    verified_absence,
    verified_lock,
)
from outcry.features.crosschain.types import queries
from outcry.features.crosschain.types.errors import UnknownLock
from outcry.features.crosschain.types.locks import SwapLock
from outcry.features.crosschain.types.messages import RelayedRefusal, RelayedRequest
from outcry.features.crosschain.types.quotes import QuoteSheet
from outcry.features.crosschain.types.responses import (
    LockHistory,
    LockLookup,
    PendingLocks,
    SolverList,
)
from outcry.primitives import codec

if TYPE_CHECKING:
    from outcry.answers.ledger import LedgerEntry
    from outcry.client.hooks import Staying
    from outcry.client.ledger.parts import LedgerOwner, LedgerPart
    from outcry.client.wallet import Wallet

PAGES_MAX: Final = 100  # of one list from one node; the rest is left out
LEDGER_LOCKS_ITEMS_MAX: Final = 10_000  # the ledger's entries for older ones lack their details
POLL_MS: Final = 1_500  # of one long poll; after 2 s a node counts as silent
POLL_PAUSE_S: Final = 0.1  # between two polls, because a node may answer at once


class CrosschainViewer(Namespace):
    """`viewer.crosschain`: solvers, their quotes, and locks.

    If the network does not support cross-chain swaps, all lists are empty. Only `proven_lock`
    verifies the lock that it returns.
    """

    _silent_polls = 0  # each moves the next poll to another node

    async def solvers(self, address: bytes | None = None) -> SolverList:
        """Return the minimum bond and all bonded solvers, largest bond first.

        Pass `address` to look up a single solver.
        """
        first = await self._ask(None, queries.SOLVERS, address=address and _hex(address))
        pages = [first or SolverList(0, 0, 0, [], None)]
        while (last := pages[-1]).next is not None and len(pages) < PAGES_MAX:
            pages.append(await self._query(queries.SOLVERS, offset=last.next))
        solvers = {one.address: one for page in pages for one in page.solvers}
        return SolverList(last.time_ms, last.bond_token, last.bond_min, [*solvers.values()], None)

    async def sheets(self) -> list[QuotingSolver]:
        """Return the solvers that have signed, unexpired quotes, largest bond first."""
        listed = await self.solvers()
        return [
            QuotingSolver(solver, sheet)
            for solver in listed.solvers
            if (sheet := decoded(QuoteSheet, solver.sheet))
            and _hex(sheet.solver) == solver.address
            and sheet.expires_ms > listed.time_ms
            and sheet.is_signed(self._client.network)
        ]

    async def lock(self, lock_id: bytes) -> SeenLock | None:
        """Return a lock from the first node that has it, even if the exchange has pruned it."""
        faults = []
        for endpoint in self._client.endpoints:
            try:
                found = await self._ask(endpoint, queries.LOCK, lock=_hex(lock_id))
            except ClientFault as fault:
                faults.append(fault)
                continue
            if seen := self._lock_in(found, lock_id):
                return seen
        self._check_answered(faults)
        return None

    async def proven_lock(
        self, lock_id: bytes, *, since_ms: int = 0, revision: int = 0
    ) -> SeenLock | None:
        """Return a lock verified against a signed state, or None if no node's state contains it.

        The nodes are asked in turn for a state that is no older than the block time `since_ms`,
        rounded down to the second, and in which the lock has reached `revision`. If no node has
        one, the lock comes from the latest verified state, so check the result.

        Errors: `KeysUnproven`; `NodeMisbehaved` if all proofs are invalid.
        """
        client, proven, faults = self._client, [], []
        since_ms = queries.signed_since(max(0, since_ms))
        for endpoint in client.endpoints:
            try:
                seen = await self._proven_by(endpoint, lock_id, since_ms)
            except ClientFault as fault:
                faults.append(fault)
                seen = None
            if seen and seen.time_ms >= since_ms and seen.lock.revision >= revision:
                return seen
            proven += [seen] if seen else []
            client._nodes.demote(endpoint)
        self._check_answered(faults)
        return max(proven, key=lambda seen: seen.height, default=None)

    async def proven_absence(self, lock_id: bytes, *, since_ms: int = 0) -> int | None:
        """Verify that a lock is absent from a signed state at or after `since_ms`.

        Returns the block time of that state, or None if no node provides a proof. A lock that is
        absent after its terms have expired was either never opened or has been pruned.
        """
        client = self._client
        asked = {"lock": _hex(lock_id), "since_ms": since_ms + queries.SIGNED_EVERY_MS}
        for endpoint in client.endpoints:
            with suppress(ClientFault, ValueError):
                if view := await self._ask(endpoint, queries.ABSENCE_PROOF, **asked):
                    validators = await client.validators_proven()
                    time_ms = verified_absence(view, lock_id, validators, client.network)
                    if time_ms >= since_ms:
                        return time_ms
        return None

    async def pending_locks(self, address: bytes) -> list[SeenLock]:
        """Return the locks that any node reports as possibly needing action from an account."""
        found: dict[str, list[SeenLock]] = {endpoint: [] for endpoint in self._client.endpoints}
        faults: list[ClientFault] = []

        async def read(endpoint: str) -> None:
            after = None
            try:
                for _ in range(PAGES_MAX):
                    asked = {"address": _hex(address), "after": after}
                    page = await self._ask(endpoint, queries.PENDING, **asked)
                    found[endpoint] += self._locks_in(page)
                    if page is None or (after := page.next) is None:
                        break
                nursery.cancel_scope.deadline = trio.current_time() + EACH_TIMEOUT_S
            except ClientFault as fault:
                faults.append(fault)

        async with trio.open_nursery() as nursery:
            for endpoint in found:
                nursery.start_soon(read, endpoint)
        self._check_answered(faults)
        told = [seen for locks in reversed(found.values()) for seen in locks]
        own = {seen.lock.id: seen for seen in told if address in seen.lock.pending_for}
        return sorted(own.values(), key=lambda seen: seen.lock.terms.expires_ms)

    async def _ledger_part(self, owner: "LedgerOwner") -> "LedgerPart | None":
        found = await self.lock_history(next(iter(owner.accounts)), limit=LEDGER_LOCKS_ITEMS_MAX)
        if not found:
            return None
        from outcry.features.crosschain.client.ledger import swap_details

        file = None if owner.wallet is None else owner.wallet.path
        return swap_details([seen.lock for seen in found], self._client.known_tokens, file)

    async def _earlier_entries(self, owner: "LedgerOwner") -> "list[LedgerEntry]":
        from outcry.features.crosschain.client.ledger import lock_entries

        address = next(iter(owner.accounts))
        found = await self.lock_history(address, limit=LEDGER_LOCKS_ITEMS_MAX)
        return [entry for seen in found for entry in lock_entries(self._client, seen.lock, address)]

    async def lock_history(self, address: bytes, *, limit: int = 100) -> list[SeenLock]:
        """Return an account's latest locks from the node's index, including finished ones."""
        found: list[SeenLock] = []
        before = None
        for _ in range(PAGES_MAX):
            page = await self._ask(None, queries.HISTORY, address=_hex(address), before=before)
            found += self._locks_in(page)
            if page is None or (before := page.next) is None or len(found) >= limit:
                break
        return found[:limit]

    async def wait_for_change(
        self, lock_id: bytes, known: SwapLock | None, *, timeout_s: float
    ) -> SeenLock | None:
        """Wait for a newer revision of a lock than `known`, and return it, or None on timeout."""
        revision = known.revision if known else queries.REFUSED_REVISION
        with trio.move_on_after(timeout_s):
            while True:
                seen = self._lock_in(await self._poll(lock_id, revision), lock_id)
                if seen and seen.lock.revision > revision:
                    self._silent_polls -= 1
                    return seen
                await trio.sleep(POLL_PAUSE_S)
        return None

    async def relay(self, message: RelayedRequest | RelayedRefusal) -> None:
        """Relay a request to its solver, or a refusal to its trader. This is safe to retry.

        Errors: `Unanswered`; `RefusedByNode`, after which that node still has the message.
        """
        await self._client._nodes.post(queries.RELAY_PATH, _body(message))

    async def wait_for_answer(
        self, relayed: RelayedRequest, *, timeout_s: float
    ) -> SeenLock | RelayedRefusal | None:
        """Wait for the solver to answer a relayed request with a lock or a refusal.

        While waiting, this resends the request to all nodes. Returns None after `timeout_s`.
        """
        terms, network = relayed.request.terms, self._client.network
        lock_id = terms.lock_id(network)
        with trio.move_on_after(timeout_s):
            while True:
                found = await self._poll(lock_id, 0)
                if seen := self._lock_in(found, lock_id):
                    return seen
                refusal = decoded(RelayedRefusal, found.refusal if found else None)
                if refusal and refusal.lock == lock_id and refusal.signer(network) == terms.solver:
                    return refusal
                await self._client._nodes.post_each(queries.RELAY_PATH, _body(relayed))
                await trio.sleep(POLL_PAUSE_S)
        return None

    async def requests(
        self, solver: bytes, *, after: int = 0, wait_ms: int = POLL_MS
    ) -> tuple[list[RelayedRequest], int]:
        """Wait for a solver's unanswered requests, and return them with the next `after` cursor.

        A request may be delivered twice. Verify its signatures before you act on it.
        """
        asked = {"address": _hex(solver), "after": after, "wait_ms": min(wait_ms, POLL_MS)}
        page = await self._query(queries.REQUESTS, **asked)
        return [one for text in page.requests if (one := decoded(RelayedRequest, text))], page.next

    async def _staying(self, wallet: "Wallet", /) -> "list[Staying]":
        from outcry.client.hooks import Staying

        return [
            Staying(f"the cross-chain swap {_hex(seen.lock.id)}", ["outcry crosschain resume"])
            for seen in await self.pending_locks(wallet.account)
        ]

    async def _proven_by(self, endpoint: str, lock_id: bytes, since_ms: int) -> SeenLock | None:
        view = await self._ask(endpoint, queries.LOCK_PROOF, lock=_hex(lock_id), since_ms=since_ms)
        if view is None:
            return None
        validators = await self._client.validators_proven()
        try:
            return verified_lock(view, lock_id, validators, self._client.network)
        except ValueError as error:
            raise NodeMisbehaved(endpoint, f"a false proof of a lock ({error})") from None

    async def _poll(self, lock_id: bytes, revision: int) -> LockLookup | None:
        endpoints = self._client.endpoints
        endpoint = endpoints[self._silent_polls % len(endpoints)]
        self._silent_polls += 1
        with suppress(ClientFault), trio.move_on_after(EACH_TIMEOUT_S):
            asked = {"lock": _hex(lock_id), "revision": revision, "wait_ms": POLL_MS}
            return await self._ask(endpoint, queries.LOCK, **asked)
        return None

    async def _ask(
        self, endpoint: str | None, query: Query[Response], /, **given: object
    ) -> Response | None:
        """The response of this node, or of any; None if it lacks the route or the lock."""
        try:
            if endpoint is None:
                return await self._query(query, **given)
            path, rest = query.request(given)
            return await self._client._nodes.get_from(endpoint, path, query.response, **rest)
        except RefusedByNode as refused:
            if refused.code in (NOT_FOUND, UnknownLock.code):
                return None
            raise

    def _check_answered(self, faults: list[ClientFault]) -> None:
        """Raise the first fault if every node had one."""
        if len(faults) >= len(set(self._client.endpoints)):
            raise faults[0]

    def _lock_in(self, found: LockLookup | None, lock_id: bytes) -> SeenLock | None:
        if found is None or found.lock is None:
            return None
        seen = seen_lock(found.lock.record, found.clock, self._client.network)
        return seen if seen and seen.lock.id == lock_id else None

    def _locks_in(self, page: PendingLocks | LockHistory | None) -> list[SeenLock]:
        if page is None:
            return []
        network = self._client.network
        return [seen for one in page.locks if (seen := seen_lock(one.record, page.clock, network))]


def _body(message: RelayedRequest | RelayedRefusal) -> queries.RelayBody:
    return queries.RelayBody(_hex(codec.encode(message)))


def _hex(data: bytes) -> str:
    return "0x" + data.hex()
