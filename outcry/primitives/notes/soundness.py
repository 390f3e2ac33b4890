"""Checks whether verifying keys are safe for a network to rely on.

Nothing in a key shows that its secrets are forgotten: that takes the transcript of its ceremony.
What is found here are keys that check nothing, and those whose secrets everybody knows.
"""

from functools import lru_cache
from typing import Final

from outcry.primitives import groth16
from outcry.primitives.notes.claims import (
    AssociationClaim,
    LiquidationClaim,
    OpeningClaim,
    TransactionClaim,
)
from outcry.primitives.notes.development import development_keys
from outcry.primitives.notes.keys import NO_CEREMONY, VerifyingKeys

_CHECKED_ITEMS_MAX: Final = 8  # sets of keys whose verdict is kept; older ones are checked again
_INPUTS: Final = {
    "transaction": len(TransactionClaim._fields),
    "liquidation": len(LiquidationClaim._fields),
    "opening": len(OpeningClaim._fields),
    "association": len(AssociationClaim._fields),
}
_SECRET_POINTS: Final = (slice(0, 64), slice(64, 192), slice(320, 448))  # alpha, beta, delta


@lru_cache(_CHECKED_ITEMS_MAX)  # whenever an exchange is restored, its genesis is checked again
def flaw_of(keys: VerifyingKeys) -> str:
    """Why these are no keys of the four statements; empty if they could be."""
    for statement, inputs in _INPUTS.items():
        try:
            groth16.check_key(getattr(keys, statement), inputs)
        except ValueError as error:
            return f"the {statement} key is wrong ({error})"
    return ""


def is_forgeable(keys: VerifyingKeys) -> bool:
    """Whether one machine has made them: as their label says, or as a development key's point."""
    shared = _secret_points(keys) & _secret_points(development_keys())
    return keys.ceremony == NO_CEREMONY or bool(shared)


def _secret_points(keys: VerifyingKeys) -> set[bytes]:
    return {getattr(keys, statement)[at] for statement in _INPUTS for at in _SECRET_POINTS}
