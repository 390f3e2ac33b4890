"""A wallet's lent money, collateral and debts among its holdings."""

from functools import partial

from outcry.answers.holdings import OwnerHoldings
from outcry.client.holdings.device import DeviceHolding, DevicePart
from outcry.client.trader import Trader
from outcry.features.loans.rules.terms import loan_terms
from outcry.features.loans.types.errors import NoLoans
from outcry.features.notes.client.portfolio import has_entries
from outcry.primitives.faults import Fault


async def _loans(trader: Trader, _public: OwnerHoldings) -> list[DeviceHolding]:
    terms = loan_terms(trader.genesis.exchange)
    if terms is None or not await has_entries(trader):
        return []
    try:
        lenders = (await trader.loans()).lenders
    except Fault as fault:
        if fault.code != NoLoans.code:
            raise
        return []
    shielded = trader.notes.wallet(trader.wallet)
    shares = sum(one.units for one in await shielded.balances() if one.token == terms.shares)
    lent = lenders.units_for(shares)
    locked = "partly, until borrowers repay" if lent > lenders.cash else ""
    found = [DeviceHolding("lending", "", terms.token, lent, locked)]
    for position in await shielded.positions():
        name, locked = f"position {position.number}", "backs the debt" if position.debt else ""
        for symbol, units in position.pledges.items():
            token = trader.known_tokens.find(symbol)[0]
            found.append(DeviceHolding("loan", f"{name} collateral", token, units, locked))
        found.append(DeviceHolding("loan", f"{name} debt", terms.token, -position.debt))
    return found


def device_parts(trader: Trader) -> list[DevicePart]:
    """Return the parts of an owner's holdings that only its device can read."""
    return [DevicePart("lent money and loans", partial(_loans, trader))]
