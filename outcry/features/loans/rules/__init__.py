"""The rules of loans against private positions, of which the exchange knows only totals.

feature   the actions, and what is kept
terms     which token is lent, and which are collateral
quotes    what collateral is worth, now and a moment ago
lenders   their shares, the interest, and the reserve
deals     what an owner's proof may do: open, change, lend, redeem
spare     which of these a full tree still takes, and for what fee
watch     the key with which validators read positions
rounds    the liquidation of weak positions
sale      the auctions of what rounds have taken
"""

from outcry.features.loans.rules.feature import Loans as Loans
