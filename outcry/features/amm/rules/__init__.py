"""The rules of liquidity pools, conversions and flash loans; see docs/internals/liquidity.md."""

from outcry.features.amm.rules.conversions import Conversions as Conversions
from outcry.features.amm.rules.feature import Amm as Amm
from outcry.features.amm.rules.groups import Groups as Groups
from outcry.features.amm.rules.resizing import PositionResizing as PositionResizing
