"""The limits that the page on light and full rollup blocks states."""

from outcry.exchange.money import light_rollups
from outcry.exchange.money.withdrawals import DUST_VOID_BONDS

FIGURES = [
    f"number at most {light_rollups.ALWAYS_FULL_ACCOUNTS_MAX},",
    f"Anyone with {light_rollups.ALWAYS_FULL_ACCOUNTS_MAX} accounts",
    f"is {light_rollups.FULL_INTERVAL_MS_MAX // 60_000} minutes old",
    f"hash {light_rollups.LEAVES_PER_BLOCK_MAX:,} leaves each",
    f"every {light_rollups.ACCOUNTS_PER_CLAIM} accounts",
    f"or {DUST_VOID_BONDS} void bonds",
]
