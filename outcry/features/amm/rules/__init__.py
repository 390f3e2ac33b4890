"""The rules of liquidity pools, conversions and flash loans; see docs/internals/liquidity.md.

pool         a market's curve, and its quotes in the book
quoting      when a pool does not quote
auctions     a pool in the auction after a halt
deposits     the plan of a new position
positions    opening, ending and displacing
resizing     increases and decreases
rewards      sponsors' rewards
cover        sponsors' cover for impermanent loss
conversions  orders through several markets
groups       groups of actions, and flash loans
custody      the pools' money in rollup blocks
"""

from outcry.features.amm.rules.conversions import Conversions as Conversions
from outcry.features.amm.rules.feature import Amm as Amm
from outcry.features.amm.rules.groups import Groups as Groups
from outcry.features.amm.rules.resizing import PositionResizing as PositionResizing
