"""The errors for an action in a network whose genesis leaves its feature out."""

from typing import Final

from outcry.exchange.types.actions import Action
from outcry.exchange.types.faults import ActionFault
from outcry.features.loans.rules import Loans
from outcry.features.loans.types.errors import NoLoans
from outcry.features.notes.rules import Notes
from outcry.features.notes.types.errors import PoolClosed
from outcry.features.perpetuals.rules.feature import Perpetuals
from outcry.features.perpetuals.types.errors import NotPerpetual
from outcry.features.staking.types.errors import NoStaking

NO_DOLLARS: Final = (
    "this network has no dollar token, and so no perpetual markets; trade in spot markets"
)
NO_POOL: Final = "this network's vault cannot pay private notes; pay in public"


def refusal_without_feature(kind: type[Action]) -> ActionFault:
    """For an action that no feature of the exchange carries out."""
    if kind in Notes.actions:
        return PoolClosed(NO_POOL)
    if kind in Loans.actions:
        return NoLoans()
    return NotPerpetual(NO_DOLLARS) if kind in Perpetuals.actions else NoStaking()
