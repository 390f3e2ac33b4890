"""How much a carrier may take. A node names its own fee, and could name all that a note holds."""

from typing import Final

from outcry.exchange.types.genesis import ExchangeGenesis

USUAL_FEES_MAX: Final = 10  # a dearer carrier is not used unless the payer allows it
AMOUNT_PARTS: Final = 1_000  # but one of so many parts of the amount is never too much


def fee_allowed(exchange: ExchangeGenesis, token: int, units: int) -> int:
    """The highest fee for one proof of a transfer of `units`, from what no node can change.

    The usual fee is the pool's in the genesis, or else the bond of an envelope.
    """
    pool_fee = exchange.pool.fee_units[token] if exchange.pool else 0
    usual = max(pool_fee, exchange.tokens[token].void_bond_units)
    return max(USUAL_FEES_MAX * usual, units // AMOUNT_PARTS)
