"""The time from which a signature's expiry counts.

The exchange goes by block time, which only a node tells. With a false one it could have a key or an
order last for years, so the machine's clock is a bound.
"""

import time
from typing import Final

from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.exchange.types.network import NetworkGenesis

BLOCK_TIME_AHEAD_MS_MAX: Final = 3_600_000  # of this machine's clock; a later time is not believed
ORDER_TIME_AHEAD_MS_MAX: Final = 60_000  # likewise for orders, which often last for seconds


def bounded_time_ms(
    genesis: NetworkGenesis, told_ms: int, ahead_ms: int = BLOCK_TIME_AHEAD_MS_MAX
) -> int:
    """The block time that a node has told, or `ahead_ms` past the machine's clock if that is less.

    A development chain's time may be virtual. A node gains nothing by posing as one, because each
    signature names the network's id, and so its chain.
    """
    if genesis.exchange.chain_id in DEVELOPMENT_CHAINS:
        return told_ms
    return min(told_ms, time.time_ns() // 1_000_000 + ahead_ms)


def believed_time_ms(genesis: NetworkGenesis, told_ms: int) -> int:
    """`bounded_time_ms`, but also no further behind the machine's clock than it may be ahead."""
    if genesis.exchange.chain_id in DEVELOPMENT_CHAINS:
        return told_ms
    earliest_ms = time.time_ns() // 1_000_000 - BLOCK_TIME_AHEAD_MS_MAX
    return bounded_time_ms(genesis, max(told_ms, earliest_ms))
