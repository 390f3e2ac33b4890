"""The rows of the index: plain values, in the units of the exchange (ticks, lots, units).

Accounts are 20 bytes, CIDs 36, hashes and transaction ids 32. Integers are below 2^63.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final, Literal, NamedTuple, Self

from outcry.storage._reading import Row

ACCOUNT_BYTES: Final = 20
MARGIN_TOKEN: Final = -1  # stands for the token of the margin, where an event does not name it
RoomRole = Literal["owner", "moderator", ""]


class BlockRow(NamedTuple):
    """A committed and executed block; `root` is the state root after it."""

    height: int
    block: bytes
    batch: bytes
    time_ms: int
    root: bytes


class TradeRow(NamedTuple):
    """A trade; `number` counts the trades of its market from 1, `side` is the taker's.

    Fees are in units of what each side got; in a perpetual market of the margin's token.
    When reading, a side's origin is the stop, exit or parent order that its account had sent, and
    0 if the account sent the order in the book itself.
    """

    market: int
    number: int
    time_ms: int
    height: int
    price: int
    size: int
    side: int
    maker_account: bytes
    taker_account: bytes
    maker_order: int
    taker_order: int
    maker_fee: int = 0
    taker_fee: int = 0
    maker_origin: int = 0
    taker_origin: int = 0


class PrivateTradeRow(NamedTuple):
    """A trade outside the book, with the private offer of `owner`; `side` is the owner's.

    `position` is this node's cursor for paging, and means nothing in a row to be inserted. Fees are
    in units of what each side got; None if the trade is older than their being kept.
    """

    offer: int
    market: int
    time_ms: int
    height: int
    price: int
    size: int
    side: int
    owner: bytes
    taker: bytes
    position: int = 0
    owner_fee: int | None = 0
    taker_fee: int | None = 0


class OrderRow(NamedTuple):
    """An order as it entered; later rows tell its fills and its end.

    `status` is "open", or "waiting" outside the book, until an `OrderClosed` says otherwise.
    `position` is this node's cursor for paging: 0 when recording, set when reading.

    kind         empty for an order in the book
    trigger      the price for which it waits, 0 for none
    placed_for   the order outside the book for which it was placed, 0 for none
    time_ms      when reading: the time of the block with which it came, and
    ended_ms     of that with which it ended; 0 for unknown, or not yet
    traded       the lots that it has traded; `filled` has those of the orders that it replaced, too
    notional     the sum of their prices x sizes
    fee          units of what it got; in a perpetual market of the margin's token
    lifetime     its time in force, 0 for unknown
    stop_type    such as "stop-loss", if it waits for a price; empty for unknown
    """

    order: int
    account: bytes
    market: int
    side: int
    price: int
    size: int
    filled: int
    status: str
    client_id: str
    source: bytes
    height: int
    position: int = 0
    kind: str = ""
    trigger: int = 0
    placed_for: int = 0
    time_ms: int = 0
    ended_ms: int = 0
    traded: int = 0
    notional: int = 0
    fee: int = 0
    lifetime: int = 0
    stop_type: str = ""


class MergedOrder(NamedTuple):
    """An order as it was `sent`, and the `current` order as which it goes on after its triggers.

    `triggered_ms` is when its price was reached, 0 if that has not happened.
    """

    sent: OrderRow
    current: OrderRow
    triggered_ms: int = 0


class OrderFilled(NamedTuple):
    """The row of an order's fill outside the book; see `OrderRow`."""

    market: int
    order: int
    size: int
    notional: int
    fee: int


class OrderClosed(NamedTuple):
    """The row of an order that left the book, or never entered it; `status` is the reason, or the
    code with which it was refused when its turn came."""

    market: int
    order: int
    status: str


class OrderResized(NamedTuple):
    """The row of an open order's new size, of which as much is filled as before."""

    market: int
    order: int
    size: int


class TransactionRow(NamedTuple):
    """A transaction's outcome: its place in its block, and its `code` if it was refused.

    `ended` is the height at which the last of its actions was carried out, 0 while one waits.
    """

    source: bytes
    height: int
    position: int
    status: str
    code: str
    ended: int


class TransactionStatus(NamedTuple):
    """The new status of an earlier block's transaction, which ended with this block."""

    source: bytes
    status: str
    ended: int
    code: str = ""


class RejectionRow(NamedTuple):
    """The refusal, with `code`, of action number `action` of a transaction."""

    source: bytes
    action: int
    code: str
    client_id: str


class KeyRow(NamedTuple):
    """A key's `scope` over `account`, from block time `time_ms` until `expires_ms`.

    `height` is that of the block, 0 for what a node did not see itself, but found so.
    """

    account: bytes
    key: bytes
    time_ms: int
    scope: int
    expires_ms: int
    height: int = 0


class RoomRow(NamedTuple):
    """The settings of a community room from block time `time_ms` on; closed if it has no `owner`.

    It was opened at `since_ms`. `moderators` are their accounts, one after the other. `height` is 0
    for what a node did not see itself, but found so. `until_ms` is when it was closed, 0 while it
    is open; that is known when reading.
    """

    room: str
    height: int
    time_ms: int
    since_ms: int
    owner: bytes
    slow_ms: int
    keep_hours: int
    moderators: bytes
    until_ms: int = 0

    def role(self, account: bytes) -> RoomRole:
        """What an account is there, empty for anybody."""
        if account == self.owner:
            return "owner"
        starts = range(0, len(self.moderators), ACCOUNT_BYTES)
        known = [self.moderators[start : start + ACCOUNT_BYTES] for start in starts]
        return "moderator" if account in known else ""


class RollupRow(NamedTuple):
    """A rollup block.

    `signers` says who signs the next one, in the caller's encoding. `signature` and `transaction`
    are empty until they are known; `absent` is a bit mask of those who did not sign. Only a few
    rollup blocks of the third vault have `terms`.
    """

    number: int
    height: int
    root: bytes
    balance_root: bytes
    withdrawal_root: bytes
    entries: int
    accumulator: bytes
    data_hash: bytes
    signers: bytes
    absent: int = 0
    signature: bytes = b""
    transaction: bytes = b""
    terms: bytes = b""


class WithdrawalRow(NamedTuple):
    """Leaf number `leaf` (from 0) of a rollup block's withdrawal tree.

    `fee` of its `units` go to the sender of the claim.
    """

    rollup: int
    leaf: int
    account: bytes
    token: int
    units: int
    fee: int = 0


class GivenRow(NamedTuple):
    """A withdrawal that the owner `asker` had paid to somebody else."""

    asker: bytes
    rollup: int
    leaf: int


class CandleRow(NamedTuple):
    """Trades of one interval that begins at `start_ms`; prices in ticks, volume in lots.

    `notional` is the sum of price x size. Either sum stays at 2^63 - 1 when it would be larger.
    """

    start_ms: int
    open: int
    high: int
    low: int
    close: int
    volume: int
    notional: int
    trades: int


class OpeningBalanceRow(NamedTuple):
    """An account's balance of a token at the start of the day that begins at `day_ms`.

    There is one for each day on which that changed; so a day without one began like the next day
    with one, or like the present. Balances after every block would cost a write for each account
    that trades. The key begins with the day, so that a block writes its rows in one place.
    """

    day_ms: int
    account: bytes
    token: int
    units: int


class FlowRow(NamedTuple):
    """An account's inflow and outflow on a day other than by trading, in units of a token.

    `net` is what came less what left, `peak` the most that this was in the course of the day, at
    least 0. `height` is that of the last block that added to it. Neither sum goes beyond 2^63 - 1.
    What the insurance has paid out stands under `MARGIN_TOKEN`.
    """

    day_ms: int
    account: bytes
    token: int
    net: int
    peak: int
    height: int


class ChatRow(NamedTuple):
    """A chat message that is kept; its bytes are the block `cid`.

    `shown` is 0 while it waits for messages that it follows, `entry` what its room knows of it.
    """

    room: str
    cid: bytes
    shown: int
    entry: bytes


@dataclass(frozen=True, slots=True)
class ChainRecord:
    """Everything that one committed block adds to the index, whole or not at all.

    Each trade and each of `filled` also adds to what its orders have traded, and to that of those
    for which they were placed, after `orders` were inserted and before `closed` is applied.
    `blocks` are (CID, bytes); `marks` are (name, value) that the caller wants to find again with
    exactly this height, such as a replica's position; they stay for good. `unsettled` are (number,
    changes) of rollup blocks, for as long as the chain may lack them. Each of the `feature_rows`
    goes into the table that is declared for its type; see `storage.tables`.
    """

    block: BlockRow
    blocks: Sequence[tuple[bytes, bytes]] = ()
    orders: Sequence[OrderRow] = ()
    trades: Sequence[TradeRow] = ()
    private_trades: Sequence[PrivateTradeRow] = ()
    filled: Sequence[OrderFilled] = ()
    closed: Sequence[OrderClosed] = ()
    resized: Sequence[OrderResized] = ()
    transactions: Sequence[TransactionRow] = ()
    statuses: Sequence[TransactionStatus] = ()
    rejections: Sequence[RejectionRow] = ()
    keys: Sequence[KeyRow] = ()
    rooms: Sequence[RoomRow] = ()
    rollups: Sequence[RollupRow] = ()
    unsettled: Sequence[tuple[int, bytes]] = ()
    withdrawals: Sequence[WithdrawalRow] = ()
    given: Sequence[GivenRow] = ()
    opening_balances: Sequence[OpeningBalanceRow] = ()
    flows: Sequence[FlowRow] = ()
    marks: Sequence[tuple[str, bytes]] = ()
    feature_rows: Sequence[NamedTuple] = ()

    def with_rows(self, rows: Sequence[NamedTuple]) -> Self:
        """Return this record with further rows for the tables of features."""
        return replace(self, feature_rows=[*self.feature_rows, *rows]) if rows else self

    def rows_of(self, kind: type[Row]) -> list[Row]:
        """Return the `feature_rows` of one type, in order."""
        return [row for row in self.feature_rows if isinstance(row, kind)]


def all_rows(records: Iterable[ChainRecord], field: str) -> list[Any]:
    """Return the rows that the records have in one field, in order."""
    found: list[Any] = []
    for record in records:
        found += getattr(record, field)
    return found
