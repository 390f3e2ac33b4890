"""An account's money in liquidity pools, for its value over time.

The index knows what a position has paid out, but not its tokens at each price. So at an earlier
time it counts with what it holds now, and with what it has paid out since.
"""

from collections import defaultdict
from collections.abc import Sequence
from functools import partial

from outcry.exchange import Exchange
from outcry.features.amm.rules import Amm
from outcry.features.amm.service.tables import ENTRIES_OF_ACCOUNT
from outcry.node.risk import Amounts
from outcry.node.risk.past import Flow, PastHoldings, PastReader, Reading

_SPONSORED = 0  # in place of a position's number
_PAYMENTS = ("forfeit", "move", "shares", "ticket_fee")  # entries that concern no own position


def pool_holdings(exchange: Exchange, address: bytes) -> PastReader:
    """Copy what an account has in pools now."""
    amm, account = exchange.context.the(Amm), exchange.accounts.known(address)
    held: defaultdict[int, Amounts] = defaultdict(Amounts)
    for token, units in amm.holdings(account).items():
        held[_SPONSORED][token] = units
    for position in amm.custody.positions(account):
        for token, units in position.holdings():
            held[position.number][token] += units
            held[_SPONSORED][token] -= units
    opened_ms = {one.number: one.since_ms for one in amm.custody.positions(account)}
    return partial(_over_time, address, exchange.height, held, opened_ms)


def _over_time(
    address: bytes,
    height: int,
    now: dict[int, Amounts],
    opened_ms: dict[int, int],
    reading: Reading,
    times: Sequence[int],
) -> PastHoldings:
    page = partial(reading.index.page, ENTRIES_OF_ACCOUNT, (address,))
    rows, known_ms = reading.since(times[0], page)
    rows = [row for row in reversed(rows) if row.height <= height]
    moves = [Flow(row.time_ms, row.token, -row.units) for row in rows if row.kind not in _PAYMENTS]
    opened_ms = {row.number: row.time_ms for row in reversed(rows)} | opened_ms
    held = defaultdict(Amounts, {number: amounts.copy() for number, amounts in now.items()})
    found: list[Amounts | None] = [sum(held.values(), Amounts())]
    is_provider = bool(rows or found[0])
    for time_ms in reversed(times):
        while rows and rows[-1].time_ms >= time_ms:
            row = rows.pop()
            if row.number and row.units < 0 and row.time_ms <= opened_ms[row.number]:
                held.pop(row.number, None)  # it has opened here; a fund's also grows later
            elif row.kind not in _PAYMENTS:
                held[row.number][row.token] += row.units
        total = sum((+amounts for amounts in held.values()), Amounts())
        found.append(None if is_provider and time_ms < known_ms else total)
    return PastHoldings(found[::-1], moves)
