"""What a volume of proven trades needs, extrapolated from the figures in docs/benchmarks.md."""

from math import ceil
from typing import Final, NamedTuple

from outcry.features.proven.types.terms import (
    BACKLOG_SLOTS_MAX,
    BLOCK_SLOTS_MAX,
    PROVED_SLOTS_MAX,
    WAITING_S_MAX,
)
from outcry.features.states.types.blocks import LARGE_PIECE, SMALL_PIECE

SLOTS_PER_TRADE: Final = 1.06  # after netting
SLOTS_PER_CORE_S: Final = 3.3 * SLOTS_PER_TRADE
PROVER_GB: Final = {SMALL_PIECE: 1, LARGE_PIECE: 3}
_PIECE_GAS: Final = {SMALL_PIECE: 71_000, LARGE_PIECE: 113_400}
_DAY_S: Final = 86_400


class ProvingNeeds(NamedTuple):
    """The cores and memory that keep up without any reserve, and gas at Prague's prices.

    If nothing is proved, markets wait after `backlog_s`, with `trades_at_risk`.
    """

    cores: int
    memory_gb: int
    gas_per_trade: int
    gas_per_day: int
    backlog_s: int
    trades_at_risk: int


def block_gas(pieces: int, size: int) -> int:
    """The gas of `commit` and `prove` under an operator by list."""
    return 484_000 + pieces * _PIECE_GAS[size]


def quorum_gas(validators: int) -> int:
    """The gas that a quorum adds to a commit."""
    return 196_000 + 12_300 * validators


def finality_s(trades_per_s: float) -> int:
    """How long proved blocks can await the chain's finality before markets wait."""
    return int(min(WAITING_S_MAX, PROVED_SLOTS_MAX / SLOTS_PER_TRADE / trades_per_s))


def needs_of(trades_per_s: float, block_s: int, validators: int) -> ProvingNeeds:
    """The needs of an even flow of trades, with the largest blocks and backlog."""
    trades = min(max(1, trades_per_s * block_s), BLOCK_SLOTS_MAX / SLOTS_PER_TRADE)  # of a block
    slots, blocks_per_s = round(trades * SLOTS_PER_TRADE), trades_per_s / trades
    size = SMALL_PIECE if slots < LARGE_PIECE else LARGE_PIECE
    pieces = ceil(slots / size)
    cores = ceil(blocks_per_s * pieces * size / SLOTS_PER_CORE_S)
    gas = block_gas(pieces, size) + quorum_gas(validators)
    backlog_s = min(WAITING_S_MAX, BACKLOG_SLOTS_MAX / SLOTS_PER_TRADE / trades_per_s)
    return ProvingNeeds(
        cores=cores,
        memory_gb=cores * PROVER_GB[size],
        gas_per_trade=round(gas / trades),
        gas_per_day=round(gas * blocks_per_s * _DAY_S),
        backlog_s=int(backlog_s),
        trades_at_risk=ceil(trades_per_s * backlog_s),
    )
