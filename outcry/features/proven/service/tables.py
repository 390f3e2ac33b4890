"""The index's tables of the proven ledger. A `block` is a proven block's serial number.

Each state numbers its accounts anew, so the column `account` holds an `indexed_account`.
"""

from typing import Any, Final, NamedTuple

from outcry.storage import Table, Update
from outcry.storage.tables import capped_sum, merged_prices

STATE_ACCOUNTS: Final = 1 << 24  # that one state can have


def indexed_account(account: int, earlier_states: int) -> int:
    """The index's number for an account of the state that follows so many earlier ones."""
    return earlier_states * STATE_ACCOUNTS + account


class ProvenOrderRow(NamedTuple):
    """An order that has `traded` lots, `void` ones included; the last of them in `block`.

    Once it has left its book, it has a `reason` and the height at which it `ended`. Its `position`
    and its block's `state` are known only when reading.
    """

    height: int
    time_ms: int
    owner: bytes
    account: int
    rank: int
    market: str
    side: int
    price: int
    size: int
    until_s: int
    traded: int = 0
    block: int = 0
    void: int = 0
    reason: str = ""
    ended: int = 0
    position: int = 0
    state: str = ""


class ProvenEntryRow(NamedTuple):
    """The encoded `event` of a movement, or of a fill of `lots` of the order with this `rank`.

    Only the taker's fill has a `market` and a `trade`. `voided` is the height at which its block
    became void, or 0. See `ProvenOrderRow` for the last two fields.
    """

    height: int
    time_ms: int
    owner: bytes
    account: int
    block: int
    event: bytes
    rank: int = 0
    lots: int = 0
    market: str = ""
    trade: int = 0
    voided: int = 0
    position: int = 0
    state: str = ""


class ProvenOrderEnd(NamedTuple):
    """An order has left its book."""

    account: int
    rank: int
    reason: str
    height: int


class ProvenBlockRow(NamedTuple):
    """A block has had this `state` `since` a height."""

    block: int
    state: str
    since: int


class UnlistedEntryRow(NamedTuple):
    """An inbox `entry` has moved the state's token `number`, which the terms did not list."""

    height: int
    time_ms: int
    earlier_states: int
    entry: int
    number: int
    position: int = 0


class ListedTokenRow(NamedTuple):
    """The terms have listed the state's token `number` as the exchange's `token` since a height."""

    earlier_states: int
    number: int
    token: int
    since: int
    position: int = 0


class ProvenCandleRow(NamedTuple):
    """The trades of a `series` in one interval; see `candles.series_of`, and `CandleRow`."""

    series: str
    interval_ms: int
    start_ms: int
    open: int
    high: int
    low: int
    close: int
    volume: int
    notional: int
    trades: int
    position: int = 0


_ADD_FILLS: Final = """
UPDATE proven_orders SET traded = traded + fills.lots, block = fills.block FROM (
    SELECT account, rank, sum(lots) AS lots, max(block) AS block FROM incoming
    WHERE lots != 0 GROUP BY account, rank
) AS fills WHERE proven_orders.account = fills.account AND proven_orders.rank = fills.rank
"""
_END_ORDERS: Final = """
UPDATE proven_orders SET reason = incoming.reason, ended = incoming.height FROM incoming
WHERE proven_orders.account = incoming.account AND proven_orders.rank = incoming.rank
"""
_VOID_FILLS: Final = """
UPDATE proven_orders SET void = void + fills.lots FROM (
    SELECT account, rank, sum(lots) AS lots FROM proven_entries
    WHERE block IN (SELECT block FROM incoming WHERE state = 'void') GROUP BY account, rank
) AS fills WHERE proven_orders.account = fills.account AND proven_orders.rank = fills.rank
"""
_VOID_ENTRIES: Final = """
UPDATE proven_entries SET voided = (
    SELECT max(since) FROM incoming WHERE state = 'void' AND block = proven_entries.block
) WHERE block IN (SELECT block FROM incoming WHERE state = 'void')
"""


def _block_state(table: str) -> str:
    """The SQL expression for the state of a row's block. A block has no row until it is cut."""
    return f"coalesce((SELECT state FROM proven_blocks WHERE block = {table}.block), 'matched')"


def _is_settled(table: str) -> str:
    """The SQL condition that a row has no block, or one that was final or void before `:below`."""
    return f"""(block = 0 OR EXISTS(SELECT 1 FROM proven_blocks
        WHERE block = {table}.block AND state IN ('final', 'void') AND since < :below))"""


BLOCKS: Final = Table(
    "proven_blocks", ProvenBlockRow, retention="forever", key="block", replace_by=("block",)
)

ORDERS: Final = Table(
    "proven_orders",
    ProvenOrderRow,
    retention="short",
    updates=[
        Update(ProvenEntryRow, ("account", "rank", "lots", "block"), _ADD_FILLS),
        Update(ProvenOrderEnd, ProvenOrderEnd._fields, _END_ORDERS),
        Update(ProvenBlockRow, ("block", "state"), _VOID_FILLS),
    ],
    final_if=f"ended > 0 AND ended < :below AND {_is_settled('proven_orders')}",
    computed={"state": _block_state("proven_orders")},
)
ORDERS_BY_RANK: Final = ORDERS.add_index("proven_orders_by_rank", "account", "rank", is_unique=True)
ORDERS_OF_OWNER: Final = {
    "all": ORDERS.add_index("proven_orders_of_owner", "owner", "position", is_deferred=True),
    "open": ORDERS.add_index("proven_orders_open", "owner", "position", where="ended = 0"),
}

ENTRIES: Final = Table(
    "proven_entries",
    ProvenEntryRow,
    retention="long",
    updates=[Update(ProvenBlockRow, ProvenBlockRow._fields, _VOID_ENTRIES)],
    final_if=_is_settled("proven_entries"),
    computed={"state": _block_state("proven_entries")},
)
ENTRIES.add_index("proven_entries_of_block", "block")  # for the updates after a revert
ENTRIES_OF_OWNER: Final = {
    None: ENTRIES.add_index("proven_entries_of_owner", "owner", "position", is_deferred=True),
    "void": ENTRIES.add_index("proven_entries_void", "owner", "position", where="voided != 0"),
    "movements": ENTRIES.add_index("proven_movements", "owner", "position", where="lots = 0"),
    "fills": ENTRIES.add_index(
        "proven_fills", "owner", "position", where="lots != 0", is_deferred=True
    ),
}
FILLS_OF_ORDER: Final = ENTRIES.add_index(
    "proven_fills_of_order", "account", "rank", "position", where="lots != 0", is_deferred=True
)
TRADES_OF_MARKET: Final = ENTRIES.add_index("proven_trades", "market", "trade", where="trade != 0")

CANDLES: Final = Table(
    "proven_candles",
    ProvenCandleRow,
    retention="forever",
    replace_by=("series", "interval_ms", "start_ms"),
    merged={
        **merged_prices("proven_candles"),
        **{
            column: capped_sum("proven_candles", column)
            for column in ("volume", "notional", "trades")
        },
    },
)
CANDLES_OF_SERIES: Final = CANDLES.add_index(
    "proven_candles_of_series", *CANDLES.replace_by, is_unique=True
)

UNLISTED: Final = Table("proven_unlisted", UnlistedEntryRow, retention="long")
UNLISTED_BY_ENTRY: Final = UNLISTED.add_index("proven_unlisted_by_entry", "earlier_states", "entry")

TOKENS: Final = Table(
    "proven_tokens",
    ListedTokenRow,
    retention="forever",
    replace_by=("earlier_states", "number"),
    merged={"since": "proven_tokens.since"},
)
TOKENS_BY_NUMBER: Final = TOKENS.add_index(
    "proven_tokens_by_number", *TOKENS.replace_by, is_unique=True
)

TABLES: list[Table[Any]] = [BLOCKS, ORDERS, ENTRIES, CANDLES, UNLISTED, TOKENS]
