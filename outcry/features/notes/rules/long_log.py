"""The protocol change that lets the shielded pool use its whole tree."""

from outcry.exchange.feature import Feature
from outcry.exchange.types.genesis import ExchangeGenesis


class LongLog(Feature):
    """With it the tree takes `LONG_LEAVES_MAX` leaves, and snapshots have the log attached."""

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return genesis.pays_notes
