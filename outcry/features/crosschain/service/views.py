"""Solvers and locks in the API's shapes."""

from msgspec.structs import asdict

from outcry.exchange.due import NEVER
from outcry.features.crosschain.rules import Crosschain, Locks
from outcry.features.crosschain.types.locks import SolverRecord, SwapLock
from outcry.features.crosschain.types.responses import (
    LockClockView,
    LockTurnView,
    SolverView,
    SwapLockView,
)
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.texts import hexed
from outcry.primitives import codec


def solver_view(locks: Locks, record: SolverRecord, time_ms: int) -> SolverView:
    """A solver, with its quotes unless they have expired at this time."""
    sheet = locks.solvers.sheets.get(record.address)
    return SolverView(
        **asdict(record) | {"address": hexed(record.address)},
        bound=locks.table.bound[record.address],
        sheet=hexed(codec.encode(sheet)) if sheet and sheet.expires_ms > time_ms else None,
    )


def clock_view(node: NodeInterface) -> LockClockView:
    """The locks' clock after the newest block."""
    exchange, context = node.exchange, node.exchange.context
    if (locks := context.get(Locks)) is None:
        return LockClockView(exchange.height, exchange.time_ms, 0, is_stopped=True)
    is_stopped = node.stalled_s > 0 or context.the(Crosschain).is_clock_stopped()
    return LockClockView(exchange.height, exchange.time_ms, locks.clock_ms, is_stopped)


def lock_view(lock: SwapLock, clock: LockClockView) -> SwapLockView:
    """A lock, with its turn by this clock."""
    terms, turn = lock.terms, lock.turn(clock.clock_ms)
    ends_ms = None if turn.ends_ms == NEVER else turn.ends_ms
    return SwapLockView(
        id=hexed(lock.id),
        direction=terms.direction,
        trader=hexed(terms.trader),
        solver=hexed(terms.solver),
        token=terms.token,
        units=terms.units,
        chain=terms.chain,
        asset=terms.asset,
        payment=terms.payment,
        address=terms.address,
        decision=lock.decision,
        status=lock.status,
        share=hexed(lock.share) if lock.share else None,
        is_closed=lock.is_closed,
        turn=LockTurnView(turn.number, turn.side, ends_ms) if lock.status == "open" else None,
        revision=lock.revision,
        record=hexed(codec.encode(lock)),
    )
