"""Completes a node's list of holdings with the parts that the owner's device reads."""

from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from outcry.answers.holdings import HoldingRow, OwnerHoldings, total_of
from outcry.client.holdings.device import DeviceHolding
from outcry.client.holdings.ending import after_the_end, has_ended
from outcry.client.holdings.transit import in_transit
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.primitives.faults import Fault

if TYPE_CHECKING:
    from outcry.client.base_trader import BaseTrader

ATTEMPTS: Final = 3  # if the balances change during each, the last one counts


async def complete_holdings(
    trader: "BaseTrader", read_public: Callable[[], Awaitable[OwnerHoldings]]
) -> OwnerHoldings:
    """Return all holdings of a trader's wallet.

    Money that moves between two readings would count twice or not at all, so both are repeated if
    the balances have changed meanwhile.
    """
    if await has_ended(trader, trader._chain):
        return after_the_end(await read_public())
    for _ in range(ATTEMPTS):
        public = await read_public()
        found = await with_device_parts(trader, public)
        after = await trader.holdings(trader.address, pnl_days=0)
        if _balances(after) == _balances(public):
            break
    return found


def _balances(public: OwnerHoldings) -> list[tuple[str, int, int]]:
    rows = (row for row in public.holdings if row.place in ("balance", "fund", "proven"))
    return [(row.place, row.token, row.units) for row in rows]


async def with_device_parts(trader: "BaseTrader", public: OwnerHoldings) -> OwnerHoldings:
    """Return a node's list, followed by the holdings that the device reads."""
    rows, unread = list(public.holdings), list(public.unread)
    of_features = [part for one in trader._namespaces() for part in one._holdings()]
    for part in (*of_features, *in_transit(trader)):
        try:
            found = [one for one in await part.read(public) if one.units]
            await trader._learn_tokens(one.token for one in found)
            rows += [_row(trader, public, one) for one in found]
        except Fault as fault:
            unread.append(f"{part.name} could not be read ({fault.code}): {fault.sentence}")
    return replace(public, holdings=rows, total=total_of(rows), unread=unread)


def _row(trader: "BaseTrader", public: OwnerHoldings, one: DeviceHolding) -> HoldingRow:
    address = subaccount_address(trader.network, trader.address, one.subaccount)
    where = f"0x{address.hex()}", one.subaccount, one.place, one.item
    amount = one.token, trader.known_tokens[one.token].symbol, one.units
    return HoldingRow(*where, *amount, public.value_of(one.token, one.units), one.locked, None)
