"""Limits on a relayer's fee. A node names its own fee, and could name all that a note holds."""

from typing import Final

from outcry.exchange.types.genesis import Token

USUAL_FEES_MAX: Final = 10  # a more expensive relayer is not used unless the payer allows it


def fee_allowed(token: Token, network_fee: int) -> int:
    """The highest fee for one proof, from what no node can change.

    The usual fee is the network's, or the bond of an envelope if that is more. The amount has no
    part in it: a node would learn it from the fees that the payer accepts.
    """
    return USUAL_FEES_MAX * max(network_fee, token.void_bond_units)
