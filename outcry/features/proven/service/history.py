"""The API's views of the index's rows of the proven ledger."""

from outcry.features.proven.service.tables import STATE_ACCOUNTS, ProvenEntryRow, ProvenOrderRow
from outcry.features.proven.types import responses
from outcry.features.proven.types.events import ProvenFilled, ProvenMoved
from outcry.node.api.routes.markets import side_text
from outcry.primitives import codec


def order_view(row: ProvenOrderRow) -> responses.ProvenOrderView:
    """An order with its sums."""
    return responses.ProvenOrderView(
        position=row.position,
        time_ms=row.time_ms,
        height=row.height,
        state_account=row.account % STATE_ACCOUNTS,
        order=row.rank,
        market=row.market,
        side=side_text(row.side),
        price=row.price,
        size=row.size,
        remaining=0 if row.ended else row.size - row.traded,
        filled=row.traded - row.void,
        void=row.void,
        until_ms=1_000 * row.until_s,
        state=_order_state(row),
        reason=row.reason,
    )


def _order_state(row: ProvenOrderRow) -> str:
    if not row.ended:
        return "open"
    if not row.traded:
        return "closed"
    return row.state if row.block else "final"  # already when this node joined


def entry_view(row: ProvenEntryRow) -> responses.ProvenFillView | responses.ProvenMovementView:
    """A fill or a movement."""
    if row.lots:
        return fill_view(row)
    moved = codec.decode(ProvenMoved, row.event, bytes_max=len(row.event))
    fields = moved.movement, moved.reference, moved.token, moved.units, moved.fee, moved.other
    return responses.ProvenMovementView(*_common_fields(row), *fields)


def fill_view(row: ProvenEntryRow) -> responses.ProvenFillView:
    """One side of a trade."""
    fill = _fill(row)
    trade = fill.trade, fill.symbol, side_text(fill.side), fill.ticks, fill.lots, fill.is_maker
    amounts = fill.sells, fill.sold, fill.buys, fill.got, fill.fee
    return responses.ProvenFillView(*_common_fields(row), fill.order, *trade, *amounts)


def trade_view(
    taker: ProvenFilled, time_ms: int, height: int, state: str
) -> responses.ProvenTradeView:
    """A trade, from its taker's fill."""
    fields = taker.ticks, taker.lots, side_text(taker.side), taker.block
    return responses.ProvenTradeView(taker.trade, time_ms, height, *fields, state)


def trades_view(symbol: str, rows: list[ProvenEntryRow]) -> responses.ProvenTrades:
    """A market's trades, from its takers' rows."""
    trades = [trade_view(_fill(row), row.time_ms, row.height, row.state) for row in rows]
    return responses.ProvenTrades(symbol, trades)


def _fill(row: ProvenEntryRow) -> ProvenFilled:
    return codec.decode(ProvenFilled, row.event, bytes_max=len(row.event))


def _common_fields(row: ProvenEntryRow) -> tuple[int, int, int, int, int, str]:
    return row.position, row.time_ms, row.height, row.account % STATE_ACCOUNTS, row.block, row.state
