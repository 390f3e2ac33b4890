"""Version 5: loans against private positions, in networks with a pool, a dollar, and BTC or ETH."""

from typing import Final

from outcry.exchange.protocol.rules import Rules
from outcry.features.loans.rules import Loans

RULES: Final[Rules] = Rules(
    5,
    "notes can be lent, and pledged in private positions that borrow; validators watch these, "
    "liquidate them in rounds that show only sums, and what is seized is sold in auctions",
    (Loans,),
)
