"""How much a carrier may take. A node names its own fee, and could name all that a note holds."""

from typing import Final

from outcry.exchange.types.genesis import ExchangeGenesis

USUAL_FEES_MAX: Final = 10  # a dearer carrier is not used unless the payer allows it


def fee_allowed(exchange: ExchangeGenesis, token: int) -> int:
    """The highest fee for one proof, from what no node can change.

    The usual fee is the pool's in the genesis, or else the bond of an envelope. The amount has no
    part in it: a node would learn it from the fees that the payer accepts.
    """
    pool_fee = exchange.pool.fee_units[token] if exchange.pool else 0
    usual = max(pool_fee, exchange.tokens[token].void_bond_units)
    return USUAL_FEES_MAX * usual
