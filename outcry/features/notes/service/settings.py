"""`[pool]` in node.toml: what a node does for private payments and loans.

[pool]
carry = true                # whether its own account brings the proofs of others
fees = { USD = "0.02" }     # what it asks for each, beside the network's fee
keys = "proving.keys"       # the file that it hands to wallets
workers = 1                 # processes that check proofs
liquidate = true            # whether a validator proposes rounds, beside watching
provers = 4                 # processes that prove liquidations; one a core unless you say
"""

from typing import Annotated, Final

import msgspec

from outcry.primitives.amounts import AmountSetting

WORKERS_MAX: Final = 16  # a file with more is refused with E430


class PoolSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The section `[pool]` of node.toml.

    `fees` are amounts of whole tokens by symbol; for a token that is left out, the node asks as
    much as the network does.
    """

    carry: bool = True
    fees: dict[str, AmountSetting] = {}
    keys: str = ""
    workers: Annotated[int, msgspec.Meta(ge=0, le=WORKERS_MAX)] = 1
    liquidate: bool = True
    provers: Annotated[int, msgspec.Meta(ge=0, le=WORKERS_MAX)] | None = None
