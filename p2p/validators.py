"""Checks the mapping from validators' peer ids to their places."""

from collections.abc import Mapping
from typing import Final

from outcry.p2p.addresses import parse_peer_id
from outcry.primitives.validator_set import VALIDATORS_ITEMS_MAX

VALIDATORS_MAX: Final = VALIDATORS_ITEMS_MAX  # more: ValueError; bounds the links of a node


def checked_validators(validators: Mapping[str, int]) -> dict[str, int]:
    """A copy of `validators`, peer id (text) to place.

    Raises ValueError when there are more than VALIDATORS_MAX, a key is not the peer id of an
    Ed25519 key, a place is negative, or two peers share one.
    """
    if len(validators) > VALIDATORS_MAX:
        raise ValueError(f"{len(validators)} validators are more than {VALIDATORS_MAX}")
    if len(set(validators.values())) != len(validators):
        raise ValueError("two peer ids share one validator's place")
    for text, place in validators.items():
        parse_peer_id(text)
        if place < 0:
            raise ValueError(f"{place} is not a valid place for a validator; places begin at 0")
    return dict(validators)
