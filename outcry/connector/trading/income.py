"""The futures account's income. A row that a bot has seen never changes.

Funding is paid each minute, but bots read only one page of it, or only its newest row. So it is
booked as at Binance: once for each interval, at the time when that has ended.
"""

from functools import partial

from msgspec.structs import replace

from outcry.client.amounts import text
from outcry.connector.account.catch_up import STATUS_AHEAD_MS_MAX
from outcry.connector.api import ROWS_ITEMS_MAX, Api, Json, Limit, Natural
from outcry.connector.market_data.formats import period
from outcry.connector.symbols import Symbol
from outcry.connector.trading.context import AccountContext
from outcry.connector.trading.history import recent_start, scan
from outcry.features.perpetuals.types.responses import MarginEntryView

FUNDING_INTERVAL_MS = 3_600_000

API = Api()

_TYPES = {
    "margin": "TRANSFER",
    "collateral": "AUTO_EXCHANGE",
    **dict.fromkeys(("debt", "profit share", "socialised"), "INSURANCE_CLEAR"),
}

Booking = tuple[str, MarginEntryView]  # with Binance's type of income


class _Bookings:
    """Turns a margin's entries, oldest first, into bookings in the order of their times."""

    def __init__(self) -> None:
        self._funding: dict[str | None, MarginEntryView] = {}  # of one interval, by market

    def add(self, entry: MarginEntryView) -> list[Booking]:
        """Return the bookings that are complete with this entry."""
        bookings = self.due(entry.time_ms)
        if entry.kind == "funding":
            end_ms = _interval_start(entry.time_ms) + FUNDING_INTERVAL_MS
            so_far = self._funding.get(entry.market) or replace(entry, units=0, time_ms=end_ms)
            self._funding[entry.market] = replace(so_far, units=so_far.units + entry.units)
        elif entry.units:
            bookings.append((_TYPES.get(entry.kind, "REALIZED_PNL"), entry))
        if entry.fee:
            bookings.append(("COMMISSION", replace(entry, units=-entry.fee)))
        return bookings

    def due(self, time_ms: int) -> list[Booking]:
        """Take the funding of an interval that has ended by this time."""
        ended = [market for market, total in self._funding.items() if total.time_ms <= time_ms]
        return [("FUNDING_FEE", self._funding.pop(market)) for market in ended]


@API.signed("GET /fapi/v1/income")
async def income(
    context: AccountContext,
    *,
    symbol: Symbol | None = None,
    income_type: str | None = None,
    start_time: Natural | None = None,
    end_time: Natural | None = None,
    page: Limit = 1,
    limit: Limit = ROWS_ITEMS_MAX,
) -> list[Json]:
    trader, bookings, start_ms = context.trader, _Bookings(), recent_start(start_time, end_time)

    def wanted(found: list[Booking]) -> list[Booking]:
        return [
            (kind, entry)
            for kind, entry in found
            if income_type in (None, kind)
            and start_ms <= entry.time_ms
            and (end_time is None or entry.time_ms <= end_time)
        ]

    def select(entries: list[MarginEntryView]) -> list[Booking]:
        return wanted([booking for entry in entries for booking in bookings.add(entry)])

    complete_ms = (await trader.status()).time_ms - STATUS_AHEAD_MS_MAX  # before the entries
    read = partial(
        trader.perpetuals.account_margin_history,
        trader.address,
        market=symbol.market if symbol else None,
        **period(_interval_start(start_ms - 1), end_time),
    )
    rows = await scan(read, "number", select, page * limit) + wanted(bookings.due(complete_ms))
    return [_row(context, *row) for row in rows[(page - 1) * limit : page * limit]]


def _interval_start(time_ms: int) -> int:
    return time_ms - time_ms % FUNDING_INTERVAL_MS


def _row(context: AccountContext, kind: str, entry: MarginEntryView) -> Json:
    symbol = context.symbols.of_market(entry.market or "")
    token = context.trader.known_tokens[entry.token]
    return {
        "symbol": symbol.name if symbol else "",
        "incomeType": kind,
        "income": text(entry.units, token),
        "asset": token.symbol,
        "info": entry.kind,
        "time": entry.time_ms,
        "tranId": entry.number,
        "tradeId": "",
    }
