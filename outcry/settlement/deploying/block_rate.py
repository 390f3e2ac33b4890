"""Measures how many blocks a chain makes in a vault's window, by the numbers that contracts see.

A deployment goes by the slowest of several ranges of recent blocks. On Arbitrum it counts the
parent chain's blocks, as contracts do there. If a chain makes blocks only on demand, a quiet spell
can prolong a window, and any transactions help to end it.
"""

from itertools import pairwise
from typing import NamedTuple

from web3 import Web3

from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.settlement.deploying.discovery import read_header
from outcry.settlement.reading import integer

SAMPLES = 8  # consecutive ranges of blocks; their rates differ if a chain makes blocks on demand
SAMPLE_BLOCKS_MIN = 128  # a chain that is too short for such ranges has no known rate
SAMPLE_BLOCKS_MAX = 2_048  # on Arbitrum, these still span some 40 blocks of the parent chain
BLOCKS_PER_SECOND_MAX = 10  # is taken for the fastest rate if none is known
# Of the usual blocks, that a window needs. Alarms for missing data begin after half of it, and
# must have time after an outage. With more, missed slots would prolong each window.
WINDOW_PERCENT = 75


class WindowBlocks(NamedTuple):
    """The blocks of one window, at the chain's slowest and at its fastest recent rate."""

    slowest: int
    fastest: int

    @property
    def recommended(self) -> int:
        """The default of a vault's `blocks_min`."""
        return self.slowest * WINDOW_PERCENT // 100


def window_blocks(web3: Web3, chain_id: int, window_s: int, last: int) -> WindowBlocks:
    """Measure the blocks up to number `last`. Errors: `ChainContradiction`, `ChainUnreachable`."""
    step = min(SAMPLE_BLOCKS_MAX, (last - 1) // SAMPLES)  # block 0 can have any time
    if not window_s or step < SAMPLE_BLOCKS_MIN or chain_id in DEVELOPMENT_CHAINS:
        return WindowBlocks(0, BLOCKS_PER_SECOND_MAX * window_s)
    headers = [read_header(web3, hex(last - step * place)) for place in range(SAMPLES + 1)]
    counts = []
    for newer, older in pairwise(headers):
        blocks = max(0, newer.contract_number - older.contract_number)
        seconds = max(1, integer(newer.timestamp) - integer(older.timestamp))
        counts.append(window_s * blocks // seconds)
    return WindowBlocks(min(counts), max(counts))
