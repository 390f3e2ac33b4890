"""An owner's money in the proven ledger, for its value over time. Void entries never count."""

from collections.abc import Collection, Sequence
from functools import partial

from outcry.exchange import Exchange
from outcry.features.proven.service.history import entry_view
from outcry.features.proven.service.tables import ENTRIES_OF_OWNER, indexed_account
from outcry.features.proven.service.views import earlier_states, ledger_of
from outcry.features.proven.types.responses import ProvenFillView, ProvenMovementView
from outcry.node.risk import Amounts
from outcry.node.risk.past import Flow, PastHoldings, PastReader, Reading, undone


def proven_holdings(exchange: Exchange, owner: bytes) -> PastReader | None:
    """Copy what an owner's accounts hold now.

    None if the state is closed, because the ledger does not learn who has left it.
    """
    ledger = ledger_of(exchange)
    if ledger is None or ledger.condition == "closed" or owner not in ledger.accounts:
        return None
    accounts, now = ledger.accounts[owner], Amounts()
    for account in accounts:
        for number, units in ledger.balances(account).items():
            if (token := ledger.terms.token_id(number)) is not None:
                now[token] += units
    indexed = {indexed_account(one, len(earlier_states(exchange))) for one in accounts}
    return partial(_over_time, owner, indexed, exchange.height, now)


def _over_time(
    owner: bytes,
    accounts: Collection[int],
    height: int,
    now: Amounts,
    reading: Reading,
    times: Sequence[int],
) -> PastHoldings:
    page = partial(reading.index.page, ENTRIES_OF_OWNER[None], (owner,))
    rows, known_ms = reading.since(times[0], page)
    entries = [
        entry_view(row)
        for row in rows
        if row.account in accounts and row.height <= height and not 0 < row.voided <= height
    ]
    flows = [
        Flow(one.time_ms, one.token, _added(one)[one.token] + one.fee)
        for one in entries
        if isinstance(one, ProvenMovementView) and one.token is not None
    ]
    changes = [(one.time_ms, _added(one)) for one in entries]
    return PastHoldings(undone(now, changes, times, known_ms), flows=flows)


def _added(entry: ProvenFillView | ProvenMovementView) -> Amounts:
    """What an entry has added to its account."""
    if isinstance(entry, ProvenFillView):
        return Amounts({entry.sells: -entry.sold, entry.buys: entry.got})
    units = entry.units if entry.movement in ("deposit", "received") else -entry.units
    return Amounts() if entry.token is None else Amounts({entry.token: units - entry.fee})
