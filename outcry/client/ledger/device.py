"""What the device of a trader adds to the end of its ledger."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING

from outcry.answers.ledger import unrealised_entry
from outcry.client.amounts import text
from outcry.client.holdings.complete import with_device_parts
from outcry.client.ledger.parts import Device, LedgerPart, Remainder

if TYPE_CHECKING:
    from collections.abc import Sequence

    from outcry.client.base_trader import BaseTrader


def device_of(trader: BaseTrader) -> Device:
    """Return the device of a trader for a main account."""
    return Device(trader.wallet, partial(_unrealised, trader))


async def _unrealised(trader: BaseTrader, parts: Sequence[LedgerPart], time_ms: int) -> LedgerPart:
    """The holdings that only the device knows, less what the entries of `parts` have booked."""
    public = await trader.holdings(trader.wallet.account, pnl_days=0)
    found = await with_device_parts(trader, public)
    rows = [
        (row.place, row.symbol, text(row.units, trader.known_tokens[row.token]))
        for row in found.holdings[len(public.holdings) :]
    ]
    transit = Remainder(row[1:] for row in rows if row[0] == "transit")
    private = Remainder(row[1:] for row in rows if row[0] != "transit")
    for entry in (entry for part in parts for entry in part.entries):
        private.subtract(entry)
    entries = [
        unrealised_entry(time_ms, "notes", *one, "shares and debts") for one in private.amounts()
    ]
    entries += [
        unrealised_entry(time_ms, "transit", *one, "on the chain") for one in transit.amounts()
    ]
    return LedgerPart(entries, warnings=found.unread)
