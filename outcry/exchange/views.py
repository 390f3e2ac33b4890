"""Views of the exchange's state: copies that later blocks do not change."""

from bisect import bisect_left
from dataclasses import dataclass
from zlib import crc32

from outcry.exchange.matching.auctions import Clearing
from outcry.exchange.matching.book import Book, BookSide, Order
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.inbox import InboxStatistics
from outcry.exchange.orders.brackets import Exit, order_of
from outcry.exchange.orders.offers import PrivateOffer
from outcry.exchange.orders.parents import Parent
from outcry.exchange.orders.waiting import Waiting
from outcry.exchange.types.actions import AtMarket, Conditional, Offer, ParentAction, Place, Side
from outcry.exchange.types.genesis import PoolTerms
from outcry.features.leases.types import LeaseStatistics
from outcry.features.rooms.rules import Room
from outcry.features.staking.rules.stakes import StakingStatistics

CHECKSUM_LEVELS = 25
MERGED_LEVELS_MAX = 5_000  # of each side; deeper ones are left out, and `partial` says so


@dataclass(frozen=True, slots=True)
class BookView:
    """The best levels of a market: (price in ticks, size in lots), best first.

    `sequence` grows with every order that rests, leaves or is filled. `checksum` is the CRC-32
    of the ASCII text "price:size,price:size,..." of the best 25 bids, a "|", and the same of the
    best 25 asks, whatever depth was asked for: "100:5,99:2|101:7" for three levels. `auction` is
    what an auction would come to now, None when the best bid is below the best ask; so it always
    is where orders meet at once. `closed` is True while committed orders are revealed before an
    auction: what comes for the market waits. `partial` is True where levels were merged and a side
    is so deep that its last one may lack orders. A market that has halted, or not opened yet, does
    so in the first block from `reopens_ms` on; elsewhere that is 0. No trade is outside the `band`,
    the lowest and the highest price in ticks, None for any.
    """

    market: int
    bids: list[tuple[int, int]]
    asks: list[tuple[int, int]]
    sequence: int
    checksum: int
    auction: Clearing | None
    closed: bool
    partial: bool = False
    reopens_ms: int = 0
    band: tuple[int, int] | None = None


@dataclass(frozen=True, slots=True)
class OrderView:
    """An open order: `remaining` of its `size` lots are unfilled.

    It shows `visible` lots at a time, or all of it where that is 0. It ends by itself when block
    time reaches `until_ms`, unless that is 0.
    """

    order: int
    market: int
    side: Side
    price: int
    size: int
    remaining: int
    client_id: str
    until_ms: int
    visible: int


@dataclass(frozen=True, slots=True)
class WaitingView:
    """An order that the envelope `source` asked for, and that waits for a price, or first for the
    end of order `entry`, unless that is 0. Its `trigger` price, and `limit` and `size` of what will
    be placed, may have changed since."""

    source: bytes
    order: int
    trigger: int
    limit: int
    size: int
    request: Place | Conditional
    entry: int = 0


@dataclass(frozen=True, slots=True)
class ParentView:
    """A parent order that the envelope `source` asked for, or a triggered one that goes on at the
    market; `filled` lots are traded.

    It ends by itself when block time reaches `until_ms`, unless that is 0.
    """

    source: bytes
    order: int
    filled: int
    until_ms: int
    request: ParentAction | AtMarket


@dataclass(frozen=True, slots=True)
class OfferView:
    """A private offer that the envelope `source` of account `owner` asked for.

    `left` lots of it were not taken yet.
    """

    source: bytes
    offer: int
    owner: bytes
    left: int
    request: Offer


@dataclass(frozen=True, slots=True)
class KeyView:
    """A trading key. Unused nonces from `nonce_min` to `nonce_max` are taken; `next_nonce` and
    those above it are unused. It is for all accounts of its owner, or for `subaccount` alone; one
    that is not the owner's own is that of `broker`."""

    key: bytes
    scope: int
    expires_ms: int
    next_nonce: int
    nonce_min: int
    nonce_max: int
    subaccount: int
    broker: bytes


@dataclass(frozen=True, slots=True)
class StandingView:
    """The basis of an account's fees: its tier, 0 for none, its volume of 30 days in units of the
    volume token, and who brought it."""

    tier: int = 0
    volume: int = 0
    referrer: bytes | None = None


@dataclass(frozen=True, slots=True)
class AccountView:
    """An account. `balances` are (free, reserved) units by token id.

    All its orders are cancelled at block time `cancel_at_ms`, unless that is 0 or it says so
    again. `sequence` is that of the last authorization, -1 before the first. `withdrawals` counts
    those that wait for a rollup block. `bonded` and `unbonding` units of the stake token back
    its validator. `waiting_orders` wait for a price or for their entry, `parent_orders` are
    traded by others; the oldest first. `owner` is the address of the main account, and `number`
    that among the owner's accounts, 0 for the main one; `keys` are those that may act for this one,
    with the main account all of them. The owner is called `name`, or nothing if that is empty; it
    can go back to the `resting` names, each until a block time.
    """

    address: bytes
    index: int
    balances: tuple[tuple[int, int], ...]
    keys: tuple[KeyView, ...]
    sequence: int
    open_orders: int
    withdrawals: int
    bonded: int = 0
    unbonding: int = 0
    cancel_at_ms: int = 0
    waiting_orders: tuple[WaitingView, ...] = ()
    parent_orders: tuple[ParentView, ...] = ()
    owner: bytes = b""
    number: int = 0
    fees: StandingView = StandingView()
    name: str = ""
    resting: tuple[tuple[str, int], ...] = ()


@dataclass(frozen=True, slots=True)
class RoomView:
    """A community room that `owner` opened at block time `since_ms`; `bond` units are reserved for
    it. An account waits `slow_ms` between two messages there, which are deleted after
    `keep_hours`, if that is not 0."""

    name: str
    owner: bytes
    about: str
    slow_ms: int
    keep_hours: int
    moderators: tuple[bytes, ...]
    since_ms: int
    bond: int


@dataclass(frozen=True, slots=True)
class PoolView:
    """The public state of the shielded pool; it is open if it has `terms`.

    Its log has `entries` with the hash `running`, and `published` counts those in rollup blocks.
    They made `leaves` under this `root`. By token, `hidden` units are in notes, and `may_leave` of
    them today. `wrong_proofs` counts the invalid proofs that have cost a bond.
    """

    terms: PoolTerms | None
    entries: int
    running: bytes
    leaves: int
    root: bytes
    hidden: tuple[int, ...]
    may_leave: tuple[int, ...]
    published: int
    wrong_proofs: int


@dataclass(frozen=True, slots=True)
class ExchangeStatistics:
    """What the exchange holds after its last block.

    height               the height of the last executed block
    accounts             accounts in the state
    open_orders          orders in the books
    trades               trades of all markets so far
    waiting_withdrawals  withdrawals that wait for a rollup block
    waiting_actions      commitments to orders of the next auctions, and what waits for these
    deadlines            times at which orders end or accounts count as silent; some are obsolete
    rollups              the number of the newest rollup block
    waiting_orders       orders that wait outside the books
    rooms                rooms of communities
    pauses               pauses that are in force after blocks have failed
    held_withdrawals     withdrawals that exceed the daily limit of their token
    """

    height: int
    accounts: int
    open_orders: int
    trades: int
    waiting_withdrawals: int
    waiting_actions: int
    deadlines: int
    rollups: int
    inbox: InboxStatistics
    staking: StakingStatistics | None = None
    waiting_orders: int = 0
    leases: LeaseStatistics | None = None
    rooms: int = 0
    pauses: int = 0
    held_withdrawals: int = 0


def book_view(book: Book, depth: int, closed: bool, step: int = 1) -> BookView:
    """The best `depth` levels of each side of `book`, in steps of `step` ticks."""
    checksum = book_checksum(book.bids.depth(CHECKSUM_LEVELS), book.asks.depth(CHECKSUM_LEVELS))
    (bids, less_bids), (asks, less_asks) = (
        (side.depth(depth), False) if step == 1 else merged_depth(side, depth, step)
        for side in (book.bids, book.asks)
    )
    return BookView(
        book.market,
        bids,
        asks,
        book.sequence,
        checksum,
        book.clearing(),
        closed,
        less_bids or less_asks,
        book.reopens_ms,
        book.band,
    )


def book_checksum(bids: list[tuple[int, int]], asks: list[tuple[int, int]]) -> int:
    """The CRC-32 of the best levels of two sides, each the best first."""
    sides = (side[:CHECKSUM_LEVELS] for side in (bids, asks))
    text = "|".join(",".join(f"{price}:{size}" for price, size in side) for side in sides)
    return crc32(text.encode())


def merged_depth(side: BookSide, depth: int, step: int) -> tuple[list[tuple[int, int]], bool]:
    """The best `depth` levels once bids are rounded down, and asks up, to multiples of `step`.

    Also whether the last one may lack orders, because the side has more than `MERGED_LEVELS_MAX`.
    """
    keys, levels = side.best_keys(MERGED_LEVELS_MAX + 1), side.levels
    found: list[tuple[int, int]] = []
    end, last = len(keys), max(0, len(keys) - MERGED_LEVELS_MAX)
    while end > last and len(found) < depth:
        # A key is the price of a bid and the negated one of an ask: both are rounded down.
        edge = keys[end - 1] // step * step
        start = bisect_left(keys, edge, last, end)
        found.append((abs(edge), sum([levels[key].quantity for key in keys[start:end]])))
        end = start
    return side.with_pool(found, depth, step), 0 < end == last


def order_view(order: Order, until_ms: int) -> OrderView:
    """One open order, and when it ends by itself."""
    level = order.level
    return OrderView(
        order.number,
        order.market,
        level.side.side,
        level.price,
        order.size,
        order.remaining,
        order.client_id,
        until_ms,
        0 if order.hidden is None else order.hidden.visible,
    )


def armed_view(source: bytes, number: int, request: Place | Conditional, entry: int) -> WaitingView:
    """One order as it was asked for; it waits for its entry first, unless that is 0."""
    trigger = request.price if isinstance(request, Conditional) else 0
    order = order_of(request)
    return WaitingView(source, number, trigger, order.price, order.size, request, entry)


def waiting_view(waiting: Waiting | Exit) -> WaitingView:
    """One order that waits for a price, or for its entry."""
    if isinstance(waiting, Exit):
        return armed_view(
            waiting.request.source, waiting.number, waiting.action, waiting.entry.number
        )
    return WaitingView(
        waiting.request.source,
        waiting.number,
        waiting.price,
        waiting.limit,
        waiting.size,
        waiting.action,
    )


def offer_view(offer: PrivateOffer) -> OfferView:
    """One private offer."""
    owner = offer.account.address
    return OfferView(offer.request.source, offer.number, owner, offer.left, offer.action)


def parent_view(parent: Parent) -> ParentView:
    """One order that is traded by others."""
    return ParentView(
        parent.request.source, parent.number, parent.filled, parent.ends_ms, parent.action
    )


def room_view(room: Room, bond: int) -> RoomView:
    """One community room."""
    request = room.request
    times, moderators = (request.slow_ms, request.keep_hours), tuple(request.moderators)
    about = request.name, room.account.address, request.about
    return RoomView(*about, *times, moderators, room.since_ms, bond)


def account_view(
    account: Account, cancel_at_ms: int, fees: StandingView, resting: dict[str, int]
) -> AccountView:
    """One account, its keys sorted."""
    outside = account.waiting_orders()
    return AccountView(
        account.address,
        account.index,
        tuple((wallet.free, wallet.reserved) for wallet in account.wallets),
        tuple(
            KeyView(
                public,
                key.scope,
                key.expires_ms,
                key.nonces.next,
                key.nonces.range.start,
                key.nonces.range.stop - 1,
                key.subaccount,
                key.broker,
            )
            for public, key in sorted(account.owner.keys.items())
            if not account.number or key.subaccount in (0, account.number)
        ),
        account.owner.sequence,
        account.open_count,
        account.withdrawals,
        account.bonded,
        account.unbonding,
        cancel_at_ms,
        tuple(waiting_view(item) for item in outside if isinstance(item, Waiting | Exit)),
        tuple(parent_view(item) for item in outside if isinstance(item, Parent)),
        account.owner.address,
        account.number,
        fees,
        account.owner.name,
        tuple(resting.items()),
    )
