"""Routes about solvers, locks and the relay. A network without them answers with empty lists."""

from functools import partial
from heapq import nsmallest
from typing import Final

import trio

from outcry.answers.queries import Nothing
from outcry.features.crosschain.rules import Locks
from outcry.features.crosschain.rules.table import LockTable
from outcry.features.crosschain.service.service import CrosschainService
from outcry.features.crosschain.service.tables import LOCKS_BY_ID, LOCKS_OF_ACCOUNT, LockRow
from outcry.features.crosschain.service.views import clock_view, lock_view, solver_view
from outcry.features.crosschain.types import queries, responses
from outcry.features.crosschain.types.errors import LocksSuspended, UnknownLock
from outcry.features.crosschain.types.locks import SwapLock
from outcry.features.crosschain.types.messages import RECORD_BYTES_MAX
from outcry.node.api.route import JSON, Call, Route, if_found
from outcry.node.api.texts import hexed, unhexed
from outcry.primitives import codec

RELAY_BYTES_MAX: Final = 4_096  # a larger body: E413


async def list_solvers(call: Call[queries.SolversQuery, Nothing]) -> responses.SolverList:
    """A page of the solvers with a bond, or one solver.

    Quotes, messages and locks travel as msgpack in hex, which `viewer.crosschain` decodes and
    checks. A trader picks a quote here, and sends a `RelayedRequest` to `POST /v1/crosschain/relay`
    of any node. A deposit needs no account.
    """
    query, now_ms = call.parameters, call.node.time_ms()
    if (locks := call.node.exchange.context.get(Locks)) is None:
        return responses.SolverList(now_ms, 0, 0, [], None)
    solvers, end = locks.solvers, query.offset + query.limit
    address = query.address and unhexed(query.address)
    async with call.services.allowance.computing_depth(call.client):
        records = solvers.records.values()
        found = [one for one in records if (one.address == address if address else one.bond)]
        found.sort(key=lambda one: -one.bond)
        page = [solver_view(locks, one, now_ms) for one in found[query.offset : end]]
    following = end if end < len(found) else None
    return responses.SolverList(now_ms, solvers.token, solvers.bond_min, page, following)


async def read_lock(call: Call[queries.LockQuery, Nothing]) -> responses.LockLookup:
    """A lock or its refusal, once that is later than the client's revision or the wait is over."""
    query, mailbox = call.parameters, call.node.service(CrosschainService).mailbox
    lock_id, until_s = unhexed(query.lock), trio.current_time() + query.wait_ms / 1_000
    while True:
        news = mailbox.news(lock_id)
        lock, swap = await _find_lock(call, lock_id), mailbox.swaps.get(lock_id)
        refusal = hexed(codec.encode(swap.refusal)) if swap and swap.refusal else None
        revision = lock.revision if lock else queries.REFUSED_REVISION * bool(refusal)
        if revision > query.revision or trio.current_time() >= until_s:
            clock = clock_view(call.node)
            return responses.LockLookup(clock, lock_view(lock, clock) if lock else None, refusal)
        with trio.move_on_at(until_s):
            await news.wait()


async def _find_lock(call: Call[queries.LockQuery, Nothing], lock_id: bytes) -> SwapLock | None:
    locks = call.node.exchange.context.get(Locks)
    if locks is not None and lock_id in locks.table.places:
        return locks.table.find(lock_id)
    row = await call.services.read(call.node.index.find, LOCKS_BY_ID, (lock_id,))
    return _stored(row) if row else None


async def prove_lock(call: Call[queries.LockProofQuery, Nothing]) -> responses.LockProofView:
    """A lock in a signed state. Errors: `UnknownLock`.

    Verify this before you pay or take. Validators sign each block that changes a lock, and once the
    network has a solver, the first block of each second. A lock that the exchange has forgotten has
    no proof (E031), but nodes that have seen it keep it, with its share.
    """
    proofs, table = call.node.service(CrosschainService).proofs, _table(call)
    find = partial(table.placed, unhexed(call.parameters.lock))
    return responses.LockProofView(*await proofs.prove(table.tree, find, _since_ms(call)))


async def prove_absence(call: Call[queries.LockProofQuery, Nothing]) -> responses.LockProofView:
    """The gap that has an id, or that ends with it if the lock exists. Errors: `UnknownLock`.

    Before you give up a request, verify this for a time after its expiry: the id must lie strictly
    inside the gap.
    """
    proofs, table = call.node.service(CrosschainService).proofs, _table(call)
    find = partial(table.gap_below, unhexed(call.parameters.lock))
    return responses.LockProofView(*await proofs.prove(table.gaps, find, _since_ms(call)))


def _since_ms(call: Call[queries.LockProofQuery, Nothing]) -> int:
    return queries.signed_since(min(call.parameters.since_ms, call.node.time_ms()))


def _table(call: Call[queries.LockProofQuery, Nothing]) -> LockTable:
    locks = call.node.exchange.context.get(Locks)
    if locks is None or not locks.solvers.records:
        raise UnknownLock("this network has no cross-chain swaps; ask a node of the lock's network")
    return locks.table


async def list_pending_locks(
    call: Call[queries.PendingLocksQuery, Nothing],
) -> responses.PendingLocks:
    """A page of an account's pending locks. An unknown account has none."""
    query, locks = call.parameters, call.node.exchange.context.get(Locks)
    if locks is None or not (pending := locks.table.pending.get(unhexed(query.address))):
        return responses.PendingLocks(clock_view(call.node), [], None)
    async with call.services.allowance.computing_depth(call.client):
        after, clock = unhexed(query.after) if query.after else b"", clock_view(call.node)
        ids = nsmallest(query.limit + 1, (one for one in pending if one > after))
        page = [lock_view(locks.table.find(one), clock) for one in ids[: query.limit]]
    return responses.PendingLocks(clock, page, page[-1].id if len(ids) > len(page) else None)


async def list_lock_history(call: Call[queries.LockHistoryQuery, Nothing]) -> responses.LockHistory:
    """A page of an account's locks from the index."""
    query, index = call.parameters, call.node.index
    await call.services.wait_recorded(call.node.exchange.height)
    asked = (unhexed(query.address),), query.limit, query.before
    rows = await call.services.read(index.page, LOCKS_OF_ACCOUNT, *asked)
    async with call.services.allowance.computing_depth(call.client):
        clock = clock_view(call.node)
        page = [lock_view(_stored(row), clock) for row in rows]
    return responses.LockHistory(
        clock, page, rows[-1].position if len(rows) == query.limit else None
    )


def _stored(row: LockRow) -> SwapLock:
    return codec.decode(SwapLock, row.record, bytes_max=RECORD_BYTES_MAX)


async def list_solver_requests(
    call: Call[queries.SolverRequestsQuery, Nothing],
) -> responses.SolverRequests:
    """A page of a solver's requests, once there is one or the wait is over.

    The solver polls this on any node, and opens the lock or relays a `RelayedRefusal`. Any node can
    change `address_proof`, so a solver must ignore a copy with a wrong one, and not refuse it.
    """
    query, mailbox = call.parameters, call.node.service(CrosschainService).mailbox
    solver, until_s = unhexed(query.address), trio.current_time() + query.wait_ms / 1_000
    while True:
        async with call.services.allowance.computing_depth(call.client):
            found = mailbox.unanswered(solver, query.after, call.node.time_ms())
            page = dict(sorted(found)[: queries.PAGE_ITEMS_MAX])
        if page or trio.current_time() >= until_s:
            cursor = max(page, default=mailbox.cursor)
            return responses.SolverRequests([*map(hexed, page.values())], cursor)
        with trio.move_on_at(until_s):
            await mailbox.news(solver).wait()


async def relay_message(call: Call[Nothing, queries.RelayBody]) -> responses.RelayReceipt:
    """Pass a message on to all nodes.

    A node relays a request if it is signed (E059), has not expired (E032), fits a current quote
    (E058), and if a withdrawal is covered (E105). It keeps the request for 60 seconds, and anybody
    can read it.

    In a second, it takes 5 requests of a client, 10 of a trader, 25 of a node, and 100 each of all
    validators and of all other nodes. More get E429, or are not forwarded; no request displaces
    another. If no answer comes, send yours to a validator or to the solver's node.

    Errors: `NotReady`, `LocksSuspended`, and those of `SwapRelay.post`.
    """
    if (closed := call.node.closed()) is not None:
        raise closed
    if trouble := call.node.settlement_trouble:
        raise LocksSuspended(f"{trouble.partition('; ')[0]}; {LocksSuspended.advice}")
    relay = call.node.service(CrosschainService).relay
    return responses.RelayReceipt(hexed(await relay.post(unhexed(call.body.message), call.client)))


ROUTES = [
    Route.of(queries.SOLVERS, list_solvers),
    Route.of(queries.REQUESTS, list_solver_requests),
    Route.of(queries.LOCK, read_lock, history=["candles"], is_complete=if_found),
    Route.of(queries.LOCK_PROOF, prove_lock),
    Route.of(queries.ABSENCE_PROOF, prove_absence),
    Route.of(queries.PENDING, list_pending_locks),
    Route.of(queries.HISTORY, list_lock_history, history=["candles"]),
    Route(
        "POST",
        queries.RELAY_PATH,
        "Send a request to a solver, or a solver's refusal to the trader",
        relay_message,
        responses.RelayReceipt,
        body={JSON: queries.RelayBody},
        body_bytes_max=RELAY_BYTES_MAX,
    ),
]
