"""The defaults of known chains. `scripts/deployments.py` derives them from the makers' packages.

The packages lack Balancer on Base and its factories after February 2023. SushiSwap v3 has the code
of Uniswap v3. A Balancer factory's code contains a time that its package does not tell, so
`code_gaps` leaves that constant out of the hash.
"""

from importlib.resources import files
from typing import Annotated, Any

import msgspec


class ListEntry(msgspec.Struct, rename="camel"):
    """A token as the standard of tokenlists.org writes it."""

    chain_id: int
    address: str
    symbol: str
    decimals: Annotated[int, msgspec.Meta(ge=0, le=255)]


class KnownChain(msgspec.Struct):
    """A chain's defaults for `routing.toml`, and its most traded tokens."""

    settings: dict[str, Any] = {}
    tokens: list[ListEntry] = []


def known_chain(chain_id: int) -> KnownChain:
    """What is known of a chain, which may be nothing."""
    data = files("outcry.routing.venues").joinpath("deployments.json").read_bytes()
    return msgspec.json.decode(data, type=dict[int, KnownChain]).get(chain_id, KnownChain())
