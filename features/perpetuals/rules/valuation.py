"""The loops over all margins that a full rollup block needs. They are apart to be compiled."""

from outcry.exchange.money.accounts import Account
from outcry.exchange.money.valuation import Valuation
from outcry.features.perpetuals.rules.margin import Contract, Margin


def position_holders(margins: dict[Account, Margin]) -> list[Account]:
    """Return the accounts that have a position."""
    return [account for account, margin in margins.items() if margin.positions]


def add_plain_margins(
    valuation: Valuation, margins: dict[Account, Margin], token: int, insurance: Account
) -> list[Account]:
    """Add what the margins hold to a valuation, and return the accounts that were left out.

    Those are the insurance's, which also holds the pots, and any whose value is below 0.
    """
    others: list[Account] = []
    for account, units in valuation.items():
        margin = margins.get(account)
        value = 0 if margin is None else margin.value()
        if account is insurance or value < 0:
            others.append(account)
        elif margin is not None:
            units[token] += value
            for contract, lots in margin.posted.items():
                if (collateral := contract.terms.collateral) is not None:
                    units[collateral.token] += lots * collateral.lot_units
    return others


def settled_pot(contract: Contract) -> int:
    """Return what would be in a contract's pot if everybody's funding was settled."""
    pot = contract.pot
    for position in contract.holders.values():
        pot += position.due(contract.funding)
    return pot
