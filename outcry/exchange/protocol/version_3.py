"""Version 3: perpetual futures, and the oracle from which their marks come."""

from typing import Final

from outcry.exchange.protocol.rules import Rules
from outcry.features.perpetuals.rules.feature import Perpetuals
from outcry.features.perpetuals.rules.oracle import Oracle

RULES: Final[Rules] = Rules(
    3,
    "validators report prices; BTC and ETH have perpetual futures, with margin, funding and "
    "liquidations; rollup blocks count margin at its value",
    (Oracle, Perpetuals),
)
