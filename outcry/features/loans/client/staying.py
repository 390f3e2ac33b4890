"""The lending and loans that a move to the successor leaves behind."""

from outcry.client import amounts
from outcry.client.hooks import Staying
from outcry.client.viewer import Viewer
from outcry.client.wallet import Wallet
from outcry.features.loans.rules.terms import loan_terms
from outcry.features.loans.types.errors import NoLoans
from outcry.features.notes.client.faults import NoPool
from outcry.primitives.faults import Fault


async def staying(viewer: Viewer, wallet: Wallet) -> list[Staying]:
    """What a wallet has lent or posted as collateral. Errors: those of `Viewer.loans` and of a
    `ShieldedWallet`."""
    terms, tokens = loan_terms(viewer.genesis.exchange), viewer.genesis.exchange.tokens
    if terms is None:
        return []
    try:
        lenders = (await viewer.loans()).lenders
        if not lenders.supply:
            return []
        shielded = viewer.notes.wallet(wallet)
        balances, positions = await shielded.balances(), await shielded.positions()
    except Fault as fault:
        if fault.code in (NoPool.code, NoLoans.code):
            return []
        raise
    by_symbol, lent = {token.symbol: token for token in tokens}, tokens[terms.token].symbol

    def money(units: int, symbol: str) -> str:
        return f"{amounts.text(units, by_symbol[symbol])} {symbol}"

    found = []
    if shares := sum(one.units for one in balances if one.token == terms.shares):
        worth = money(lenders.units_for(shares), lent)
        found.append(Staying(f"{worth} are lent", ["outcry lend redeem all"]))
    for one in positions:
        if collateral := {symbol: units for symbol, units in one.pledges.items() if units}:
            held = " and ".join(money(units, symbol) for symbol, units in collateral.items())
            debt = f", and owes {money(one.debt, lent)}" if one.debt else ""
            steps = ["repay all"] * bool(one.debt) + [f"take-out all {name}" for name in collateral]
            commands = [f"outcry loan {step} --position {one.number}" for step in steps]
            found.append(Staying(f"position {one.number} holds {held}{debt}", commands))
    return found
