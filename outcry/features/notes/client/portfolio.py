"""A wallet's notes among its holdings. Loans and funds list the notes that are their shares."""

from functools import partial

from outcry.answers.holdings import OwnerHoldings
from outcry.client.holdings.device import DeviceHolding, DevicePart
from outcry.client.trader import Trader
from outcry.features.notes.client.faults import NoPool
from outcry.primitives.faults import Fault


async def has_entries(trader: Trader) -> bool:
    """Return whether the network has a shielded pool that anybody has used."""
    try:
        return (await trader.notes.pool()).entries > 0
    except Fault as fault:
        if fault.code != NoPool.code:
            raise
        return False


async def _notes(trader: Trader, _public: OwnerHoldings) -> list[DeviceHolding]:
    if not await has_entries(trader):
        return []
    return [
        DeviceHolding("notes", "", one.token, one.units)
        for one in await trader.notes.wallet(trader.wallet).balances()
        if one.token < len(trader.genesis.exchange.tokens)
    ]


def device_parts(trader: Trader) -> list[DevicePart]:
    """Return the parts of an owner's holdings that only its device can read."""
    return [DevicePart("private notes", partial(_notes, trader))]
