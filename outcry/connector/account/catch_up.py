"""Brings the mirror to the block of a stream's snapshot, from a node's history.

The history may be ahead of the snapshot. So it tells only which orders and fills came up to that
block, and why orders have ended; the snapshot tells which ones are still open.

The missed period begins a few minutes before the connector stopped, or at the account's last event
if that is later. The start fails (E076) unless a node has at least its last day.
"""

from collections.abc import Awaitable, Callable
from functools import partial
from typing import TypeVar

from outcry.answers.account_events import AccountSnapshot
from outcry.answers.activity import AccountFillView
from outcry.answers.parameters import ROWS_MAX
from outcry.client.faults import NodeUnreachable, RefusedByNode
from outcry.client.trader import Trader
from outcry.client.viewer import Viewer
from outcry.client.views import OrderView
from outcry.connector.account.journal import RETRY_MS
from outcry.connector.account.mirror import Mirror
from outcry.connector.account.orders import Order, with_ids
from outcry.connector.faults import ConnectorTooFarBehind

MISSED_ROWS_MAX = 200_000  # of orders, and of fills; more: E076
STATUS_AHEAD_MS_MAX = 30_000  # in a rest, a node's time runs ahead of its newest block's

_NO_ORDER = "E007"
_NOT_MIRRORED = ("offer", "backstop")

Row = TypeVar("Row", OrderView, AccountFillView)


async def catch_up(trader: Trader, mirror: Mirror, snapshot: AccountSnapshot, height: int) -> None:
    """Take all steps that the mirror has missed up to `height`, or none.

    Errors: `HistoryIncomplete` if no node has the part of the gap in which a bot may still retry
        an order; `ConnectorTooFarBehind`; those of the node.
    """
    start_ms = max(mirror.time_ms, (await trader.status()).time_ms - RETRY_MS)
    alive = _open_markets(snapshot)
    async with trader.complete_history("orders", start_ms=start_ms) as viewer:
        if (await viewer.status()).height < height:
            raise NodeUnreachable(viewer.endpoints[0], "it lacks the newest blocks")
        placed, fills = await _read_missed(viewer, trader.address, mirror, height)
        ended = {
            order.current: await find_row(viewer, trader.address, order.market, order.current)
            for order in mirror.open.values()
            if order.current not in alive
        }
    ended |= {row.order: row for row in placed if row.order not in alive}
    time_ms = max([mirror.time_ms, *(row.time_ms for row in placed)])
    with mirror.advancing(height, time_ms):
        _begin_all(mirror, placed, ended)
        _take_terms(mirror, snapshot, time_ms)
        for fill in with_ids(fills):
            mirror.fill(fill)
        for number, row in ended.items():
            mirror.end(number, row.status if row else "expired", row.ended_ms if row else time_ms)
    await adopt_open(trader, mirror, snapshot, height, time_ms)


async def skip_quiet_time(trader: Trader, mirror: Mirror) -> None:
    """Move the mirror's time forward if the history has no newer order or fill of the account.

    A stream says nothing of such a time, so `catch_up` would ask for it after nodes have pruned it.
    The height stays, because the stream may still bring other events of these blocks.

    Errors: those of `catch_up`.
    """
    height = mirror.height
    async with trader.complete_history("orders", start_ms=mirror.time_ms) as viewer:
        status = await viewer.status()
        placed, fills = await _read_missed(viewer, trader.address, mirror, status.height)
    if not placed and not fills and mirror.height == height:
        mirror.skip_to(status.time_ms - STATUS_AHEAD_MS_MAX)


async def adopt_open(
    trader: Trader, mirror: Mirror, snapshot: AccountSnapshot, height: int, time_ms: int
) -> None:
    """Take in the snapshot's orders that are older than the journal, or than the node's history."""
    unknown = {
        number: symbol
        for number, market in _open_markets(snapshot).items()
        if (symbol := mirror.symbol_of(market)) and mirror.find_open(number) is None
    }
    listed = partial(trader.account_orders, trader.address, merged=True, limit=ROWS_MAX)
    rows = {row.current: row for row in await listed()} if unknown else {}
    filled = {one.order: one.size - one.remaining for one in snapshot.orders}
    parents = {one.order: one.filled for one in snapshot.parent_orders}
    orders = []
    for number, symbol in sorted(unknown.items()):
        row = rows.get(number) or await find_row(trader, trader.address, symbol.market, number)
        if row is not None:
            order = Order.of_row(row)
            order.size, order.filled = row.size, filled.get(number) or parents.get(number, 0)
            # What it has traded since the snapshot, it has traded as a maker, at its own price.
            later = (row.traded - order.filled) * order.price * symbol.tick_units
            order.value = order.value - later if order.filled else 0
            order.current, order.is_parent, order.end = number, number in parents, ""
            order.triggered_ms = 0 if number == order.number else order.triggered_ms
            orders.append(order)
    with mirror.advancing(height, time_ms):
        for order in orders:
            mirror.adopt(order)
        _take_terms(mirror, snapshot, time_ms)


async def find_row(
    viewer: Viewer, address: bytes, market: str, name: int | str
) -> OrderView | None:
    """Return an order from a node's history by number or client id, or None if it has none."""
    try:
        return await viewer.account_order(address, market, name)
    except RefusedByNode as fault:
        if fault.code != _NO_ORDER:
            raise
        return None


async def _read_missed(
    viewer: Viewer, address: bytes, mirror: Mirror, height: int
) -> tuple[list[OrderView], list[AccountFillView]]:
    """Read the new orders and the fills between the mirror's block and `height`."""
    read_fills = partial(viewer.account_fills, address)
    fills = await _missed(mirror, height, read_fills, "height", mirror.height)
    read_orders = partial(viewer.account_orders, address, closed=True, start_ms=mirror.time_ms)
    placed = await _missed(mirror, height, read_orders, "position", None)
    return placed, fills


async def _missed(
    mirror: Mirror,
    height: int,
    read: Callable[..., Awaitable[list[Row]]],
    cursor: str,
    after: int | None,
) -> list[Row]:
    """Read the rows between the mirror's block and `height`, oldest first."""
    rows: list[Row] = []
    while len(rows) <= MISSED_ROWS_MAX:
        page = await read(after=after, limit=ROWS_MAX)
        rows += page
        if not page or page[-1].height > height:
            return [row for row in rows if mirror.height < row.height <= height]
        after = getattr(page[-1], cursor)
    raise ConnectorTooFarBehind(
        f"{mirror.journal.path} lacks more than {MISSED_ROWS_MAX:,} orders or fills"
    )


def _begin_all(mirror: Mirror, placed: list[OrderView], ended: dict[int, OrderView | None]) -> None:
    """Take in new orders. The history links an amended order to the old one only by client id."""
    newest = {(one.market, one.client_id): one.current for one in mirror.open.values()}
    for row in placed:
        if row.kind in _NOT_MIRRORED:
            continue
        number = newest.get((row.market, row.client_id), 0) if row.client_id else 0
        old = ended.get(number)
        if old and old.status == "replaced" and not (row.kind or row.placed_for):
            mirror.amend(number, row.order, row.price, row.size, row.time_ms)
        else:
            mirror.begin(Order.as_placed(row), row.placed_for)
        newest[row.market, row.client_id] = row.order


def _take_terms(mirror: Mirror, snapshot: AccountSnapshot, time_ms: int) -> None:
    """Take from the snapshot what the history lacks: reduced sizes, and the flags of stops."""
    for one in snapshot.orders:
        order = mirror.find_open(one.order)
        if order and order.current == one.order and order.size != one.size:
            mirror.amend(one.order, one.order, None, one.size, time_ms)
    for stop in snapshot.waiting_orders:
        if order := mirror.find_open(stop.order):
            order.is_reduce_only = stop.reduce_only
            mirror.adopt(order)


def _open_markets(snapshot: AccountSnapshot) -> dict[int, str]:
    """Return the market of each open, waiting or parent order, by its number."""
    return (
        {one.order: one.market for one in snapshot.orders}
        | {one.order: one.market for one in snapshot.waiting_orders}
        | {one.order: one.market for one in snapshot.parent_orders}
    )
