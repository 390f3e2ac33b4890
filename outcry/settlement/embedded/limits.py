"""Makes the embedded chain behave like a provider's endpoint, so that tests cannot rely on more.

The limits are a JSON object in the environment, which chains in child processes inherit.
"""

import os
from typing import Annotated

import msgspec

LIMITS_VARIABLE = "EMBEDDED_EVM_LIMITS"

_Count = Annotated[int, msgspec.Meta(ge=1)]


class EndpointLimits(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """How an endpoint differs from a development chain. None turns a difference off.

    states           it has the state of only this many of the newest blocks
    log_blocks       it returns the logs of at most this many blocks at once
    finality_blocks  a block is finalized when this many have followed it
    empty_block_s    an empty block follows after this long without a transaction
    """

    states: _Count | None = None
    log_blocks: _Count | None = None
    finality_blocks: _Count | None = None
    empty_block_s: _Count | None = None


def current_limits() -> EndpointLimits:
    """The limits that the environment sets now. Errors: `msgspec.DecodeError`."""
    return msgspec.json.decode(os.environ.get(LIMITS_VARIABLE) or "{}", type=EndpointLimits)
