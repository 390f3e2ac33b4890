"""The holdings with which a ledger has to agree, as in the audit of a tax program."""

from collections import Counter
from decimal import Decimal

from outcry.primitives.amounts import to_tokens


def held_amounts(viewer, holdings) -> dict[str, Decimal]:
    """The sum of each token in an `OwnerHoldings`, unless it is 0."""
    sums = Counter()
    for row in holdings.holdings:
        sums[row.symbol] += to_tokens(row.units, viewer.known_tokens[row.token].decimals)
    return {token: amount for token, amount in sums.items() if amount}
