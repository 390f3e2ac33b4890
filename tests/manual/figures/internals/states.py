"""Limits in docs/internals/states.md."""

import re

from outcry.features.states.holder.follower import BEHIND_S_MAX
from outcry.features.states.settlement import follower, history
from outcry.features.states.types import blocks, ledger
from outcry.settlement.compile import source_of

_PENDING = re.search(r"PENDING_MAX: .* = (\d+)", source_of("Blocks").read_text())[1]
_FEE = re.search(r"FEE_LIMIT: .* = (\d+) \* 10\*\*16", source_of("States").read_text())[1]
_POWERS = {2**24: "2²⁴"}

FIGURES = [
    f"and {blocks.GRACE_BLOCKS} blocks",
    f"up to {blocks.GRACE_BLOCKS_MAX:,} blocks",
    f"last {history.OLD_SLOTS_MAX:,} slots",
    f"those of {follower.SNAPSHOT_AGE_BLOCKS:,} blocks",
    f"more than {BEHIND_S_MAX // 3_600} hours",
    f"once {follower.SNAPSHOT_LOG_BYTES >> 10} KiB",
    f"at least {follower.SNAPSHOT_DEPTH_BLOCKS} blocks",
    f"fails {follower.FAILED_CHECKS_MAX + 1} times",
    f"up to {_POWERS[4**ledger.ACCOUNTS_DEPTH]} accounts",
    f"{4**ledger.BALANCES_DEPTH} balances and {ledger.HISTORY_PLACES:,} places",
    f"1 to {blocks.PIECES_MAX} *pieces* of {blocks.SMALL_PIECE} or {blocks.LARGE_PIECE} slots",
    f"at most {blocks.EXTRAS_MAX} second words, and {blocks.RUNS_MAX} runs",
    f"at most {_PENDING} can wait",
    f"at most {int(_FEE) / 100} of the coin",
    f"runs of {blocks.RUN_WORDS_MAX:,} words",
    f"of {blocks.CLAIM_PAYOUTS_MAX} to new holders",
    f"two blocks of {blocks.SHARED_PIECES_MAX} pieces",
]
