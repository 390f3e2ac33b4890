"""The index's tables of transfers between accounts and liquidity pools, and of pools' volumes."""

from typing import Any, Final, NamedTuple

from outcry.storage import Table
from outcry.storage.tables import capped_sum


class LiquidityEntryRow(NamedTuple):
    """An account has got `units` from a market's liquidity pool, or below 0 has paid them.

    `number` is that of the liquidity position, and `ended` says why it has ended in this block.
    """

    height: int
    time_ms: int
    account: bytes
    market: int
    number: int
    kind: str
    token: int
    units: int
    ended: str
    position: int = 0


class PoolVolumeRow(NamedTuple):
    """The sum of ticks times lots that a market's pool has traded in an hour, counted from 1970."""

    market: int
    hour_number: int
    notional: int
    position: int = 0


class CostBasisRow(NamedTuple):
    """The units paid for what is left of a position, after a block that has moved its principal.

    `is_new` is 1 if it was opened in that block.
    """

    height: int
    time_ms: int
    number: int
    base: int
    quote: int
    is_new: int
    position: int = 0


ENTRIES: Final = Table("liquidity_entries", LiquidityEntryRow, retention="long")
ENTRIES_OF_ACCOUNT: Final = ENTRIES.add_index("liquidity_entries_of_account", "account", "position")
PRINCIPAL_OF_POSITION: Final = ENTRIES.add_index(
    "liquidity_principal", "number", "height", where="kind = 'principal'"
)

VOLUMES: Final = Table(
    "pool_volumes",
    PoolVolumeRow,
    retention="forever",
    replace_by=("market", "hour_number"),
    merged={"notional": capped_sum("pool_volumes", "notional")},
)
VOLUMES_OF_POOL: Final = VOLUMES.add_index("volumes_of_pool", *VOLUMES.replace_by, is_unique=True)

COST_BASES: Final = Table("cost_bases", CostBasisRow, retention="long")
BASES_OF_POSITION: Final = COST_BASES.add_index("cost_bases_of_position", "number", "height")

TABLES: list[Table[Any]] = [ENTRIES, VOLUMES, COST_BASES]
