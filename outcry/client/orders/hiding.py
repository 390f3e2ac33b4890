"""The steps to place an order that nobody can read before its book has closed.

Only the program that has committed to an order can reveal it, and without that the bonds are lost.
So no fault on the way ends it as long as the commitment may be executed, or its auction is to come.
"""

from collections.abc import Callable, Sequence
from secrets import token_bytes
from typing import TYPE_CHECKING

import trio

from outcry.answers.accounts import BalanceView
from outcry.client.envelopes.submission import LIFETIME_BLOCKS, Submission
from outcry.client.faults import (
    ClientFault,
    NodeMisbehaved,
    NodeUnreachable,
    NotExecuted,
    OutcomeUnknown,
    ReceiptInvalid,
    RefusedByNode,
)
from outcry.client.logs import get_logger
from outcry.client.transport.polling import POLL_S_MAX
from outcry.client.viewer import Viewer
from outcry.client.views import OrderView
from outcry.exchange.admission import check_actions
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.exchange.orders.commitments import BLOCK_MS_MAX, commitment, least_bonds
from outcry.exchange.types.actions import Commit, Lifetime, Place, Reveal, Side
from outcry.exchange.types.faults import (
    AuctionMarket,
    DuplicateClientId,
    InsufficientFunds,
    InvalidOrder,
    NoCommitments,
    TooManyOrders,
)
from outcry.exchange.types.genesis import Market
from outcry.primitives.codec import AMOUNT_MAX

if TYPE_CHECKING:
    from outcry.client.base_trader import BaseTrader

log = get_logger(__name__)

CLOSED_DEADLINE_MS = 60_000  # of block time, beyond that between two auctions: it was missed
SILENCE_S_MAX = 3_600.0  # for nodes that do not answer, or a network that stands still; then
#                          `NotExecuted`
REVEALED_S_MAX = 60.0  # likewise, for a node that takes the reveal; then `NodeUnreachable`
CLOSING_PAUSE_S = 0.1  # between two looks at a book that is about to close, and two attempts

_TOO_MANY = 429
_MAY_BE_EXECUTED = (NodeMisbehaved, OutcomeUnknown, ReceiptInvalid)


def hide(order: Place, account: bytes, network: bytes, market: Market) -> tuple[Commit, Reveal]:
    """The action that commits `account` to an order, with the smallest bonds that cover it, and the
    action that reveals the order.

    Errors: `NoCommitments`.
    """
    salt = token_bytes(32)
    if not market.rules.reveal_ms:
        raise NoCommitments(f"{market.symbol} does not accept commitments; send the order sealed")
    name = commitment(network, account, order, salt)
    return Commit(order.market, name, least_bonds(order, market)), Reveal(order, salt)


async def commit_to(
    trader: "BaseTrader", action: Commit, newest: Callable[[bytes], bytes]
) -> bytes:
    """Send a commitment, and wait until it has been executed; the id of its envelope.

    `newest` tells which envelope was signed in place of another one, if any.
    Errors: those of `batch` if nothing was sent; `OrderRejected`, `RefusedByNode`; `NotExecuted`
    once the envelope can have no effect any more.
    """
    sent: Submission | bytes
    try:
        sent = await trader.batch([action])
    except _MAY_BE_EXECUTED as fault:
        if not fault.envelope:
            raise
        sent = fault.envelope
    identity = sent if isinstance(sent, bytes) else sent.id
    until = trio.current_time() + SILENCE_S_MAX
    followed: bytes | None = None
    last_valid = 0
    while True:
        height = await _height(trader)
        if height and followed != newest(identity):
            followed, last_valid = newest(identity), height + LIFETIME_BLOCKS
        try:
            await trader.confirm(sent)
        except (*_MAY_BE_EXECUTED, NodeUnreachable, NotExecuted) as fault:
            is_over = followed == newest(identity) and last_valid < height
            if is_over or trio.current_time() > until:
                raise NotExecuted(newest(identity), "not executed") from None
            log.info("commitment_under_way", fault=fault.code)
            await trio.sleep(POLL_S_MAX)
        else:
            return identity


async def wait_closed(viewer: Viewer, market: Market) -> bool:
    """Wait until a book has closed for its next auction; False if that was missed.

    An auction is due at a multiple of `auction_ms`, by the time of blocks: about then the node is
    asked often.
    """
    interval_ms, until_ms = market.rules.auction_ms, 0
    with trio.move_on_after(interval_ms / 1_000 + SILENCE_S_MAX):
        while True:
            pause_s = CLOSING_PAUSE_S
            try:
                if (await viewer.book(market.symbol, depth=1)).closed:
                    return True
                now_ms = (await viewer.status()).time_ms
            except ClientFault as fault:
                log.info("auction_not_seen", fault=fault.code)
            else:
                until_ms = until_ms or now_ms + interval_ms + CLOSED_DEADLINE_MS
                if now_ms > until_ms:
                    return False
                past_ms = now_ms % interval_ms
                far_ms = min(past_ms, interval_ms - past_ms) - BLOCK_MS_MAX  # the next may be it
                pause_s = min(max(far_ms / 1_000, pause_s), POLL_S_MAX)
            await trio.sleep(pause_s)
    return False


async def send_reveal(trader: "BaseTrader", action: Reveal) -> Submission:
    """Have a node accept what reveals an order. The time for it passes with blocks only, so this is
    tried again while no node can be reached. Errors: those of `batch`.
    """
    until = trio.current_time() + REVEALED_S_MAX
    while True:
        try:
            return await trader.batch([action])
        except (NodeUnreachable, RefusedByNode) as fault:
            is_final = isinstance(fault, RefusedByNode) and fault.status != _TOO_MANY
            if is_final or trio.current_time() > until:
                raise
            log.info("reveal_not_taken", fault=fault.code)
        await trio.sleep(CLOSING_PAUSE_S)


async def _height(viewer: Viewer) -> int:
    """The network's height; 0 if no node tells it."""
    try:
        return (await viewer.status()).height
    except ClientFault:
        return 0


def check_order(
    order: Place, market: Market, balances: Sequence[BalanceView], orders: Sequence[OrderView]
) -> None:
    """Whether an order would enter the book as things are now; otherwise it would cost its bonds.

    `balances` and open `orders` are the account's.
    Errors: `MalformedEnvelope`, `AuctionMarket`, `InvalidOrder`, `InsufficientFunds`,
        `TooManyOrders`, `DuplicateClientId`.
    """
    check_actions([order])
    if not order.price or order.lifetime is Lifetime.FOK:
        raise AuctionMarket("an order for an auction needs a price, and cannot be fill-or-kill")
    quote, base = order.price * order.size * market.tick_units, order.size * market.lot_units
    if max(quote, base) > AMOUNT_MAX:
        raise InvalidOrder(f"the order is worth more than {AMOUNT_MAX} units; make it smaller")
    is_bid = order.side is Side.BUY
    token, need = (market.quote, quote) if is_bid else (market.base, base)
    free = sum(item.free for item in balances if item.token == token)
    if free < need:
        raise InsufficientFunds(
            f"the order needs {need} units of token {token}, {free} are free; "
            "deposit, or cancel other orders"
        )
    if len(orders) >= OPEN_ORDERS_PER_ACCOUNT_MAX:
        raise TooManyOrders(f"{len(orders)} orders are open; cancel some first")
    for other in (item for item in orders if item.market == market.symbol):
        if order.client_id and other.client_id == order.client_id:
            raise DuplicateClientId(f"order {other.order} has this client id; choose another")
        bid, ask = (order.price, other.price) if is_bid else (other.price, order.price)
        if is_bid != (other.side == "buy") and bid >= ask:
            raise InvalidOrder(f"it could meet the account's own order {other.order}; cancel that")
