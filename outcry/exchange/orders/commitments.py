"""Orders that are committed to by their hash, and revealed when the book of an auction has closed.

    order, salt = Place(...), token_bytes(32)
    Commit(market, commitment(network, account, order, salt), least_bonds(order, parameters))
    Reveal(order, salt)                                     # once the book has closed

A commitment counts for the next auction of its market. When that is due, the book closes: what
comes for the market from the next block on waits, all but the reveals. Once every order is
revealed, or the time to do it is over, those that are enter the book in the order of their
commitments and the auction is held. Then what waited is carried out in its order, and counts for
the auction after that. So a trader who sees a revealed order can do one thing about it: reveal
their own or not.

The bonds. A trader who may withhold an order after having seen others has a free option, and the
bonds are its price. One in quote tokens covers a bid, one in base tokens a sale, and no price on
the market matters, which somebody could move. They come back when the order enters the book, whole.
Everything else would be a way to withdraw it, and costs them: no reveal in time, funds that are
gone, a client id that is taken. For the same reason no revealed order takes another one of its
account out of the book: where the two could meet, it is the revealed one that ends. Lost bonds go
to the fee account, and validators get no share of them: none of them earns by holding a reveal
back.

The state root binds what waits: the history holds the ids of all transactions, which name every
byte of them, and how each commitment ended.

Cancellations wait, too, because they would be a free way to withdraw an order that a revealed one
would match. Withholding an order moves no more lots of others than it has, but can move the price:
nine lots bid at 105 and nine offered at 95 trade at 100, and with one more lot bid at 105 they
trade at 105. So `bond_units` should suit the usual volume and price range of an auction.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from typing import Final, TypeAlias, cast

import msgspec

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NOW
from outcry.exchange.feature import Feature
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext, ActionContextRecord
from outcry.exchange.orders.cancellations import count_search
from outcry.exchange.orders.pending_auction import CANCELLING, Hidden, PendingAuction
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.actions import (
    Cancel,
    CancelAll,
    CancelClient,
    Commit,
    Conditional,
    Fence,
    Iceberg,
    Place,
    PlaceUntil,
    Reduce,
    Replace,
    Reveal,
    SelfTrade,
    Side,
)
from outcry.exchange.types.events import Committed, Forfeited, Revealed, Unplaced, rejected
from outcry.exchange.types.faults import (
    ActionFault,
    BondTooSmall,
    NoCommitments,
    RepeatedCommitment,
    UnknownCommitment,
)
from outcry.exchange.types.genesis import Market
from outcry.primitives import codec
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.sections import Form

BOND_RATIO = 20  # an order worth more than so many times its bond cannot be revealed
BLOCK_MS_MAX = 500  # of the time to reveal go with one block: who could not reach a network that
#                     stood still must not pay for it

_DOMAIN = "outcry/commitment/1"
# What waits while the book is closed.
_WAITING = (*CANCELLING, Place, PlaceUntil, Iceberg, Replace, Commit)


def commitment(network: bytes, account: bytes, order: Place, salt: bytes) -> bytes:
    """The 32 bytes that stand for an order of `account`, which names its market.

    `salt` are 32 random bytes: without them an order could be guessed and tried.
    """
    return digest(_DOMAIN, network, account, codec.encode(order), salt)


def least_bonds(order: Place, market: Market) -> tuple[int, int]:
    """The units of the quote and of the base token that a commitment to `order` needs at least.

    They are a part of what the order would pay at its limit, rounded up.
    """
    least = market.rules.bond_units
    if order.side is Side.BUY:
        return max(least, -(-order.price * order.size * market.tick_units // BOND_RATIO)), 0
    return least, -(-order.size * market.lot_units // BOND_RATIO)


Delayed: TypeAlias = (
    Place
    | Reduce
    | PlaceUntil
    | Iceberg
    | Replace
    | Commit
    | Cancel
    | CancelClient
    | CancelAll
    | Fence
)
"""Actions that wait while the book is closed."""


class HiddenRecord(Record):
    """The stored form of a commitment, and the order behind it once that was revealed."""

    request: ActionContextRecord
    action: Commit
    order: tuple[ActionContextRecord, Place | Reduce] | None


class AuctionRecord(Record):
    """A market's stored next auction: what takes part in it, and what waits for it, in order."""

    market: Unsigned
    is_closed: bool
    left_ms: int
    hidden: list[HiddenRecord]
    waiting: list[tuple[ActionContextRecord, Delayed]]


class CommitmentsRecord(Record):
    """The stored state of `Commitments`: the markets that take commitments, ascending."""

    auctions: list[AuctionRecord]


class Commitments(Feature):
    """The commit-reveal feature: its markets, and what waits in those whose book has closed."""

    actions = (Commit, Reveal)
    coupled = (Reveal,)
    is_shared = True
    form = Form("commitments", 1, CommitmentsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._markets = context.genesis.markets
        self._next = {
            number: PendingAuction(market.rules.reveal_ms)
            for number, market in enumerate(self._markets)
            if market.rules.reveal_ms
        }
        self.closed: Final[dict[int, PendingAuction]] = {}
        """The auctions for which orders are being revealed, by market."""
        self._waiting: frozenset[bytes] = frozenset()

    def __len__(self) -> int:
        return sum(len(item.hidden) + len(item.waiting) for item in self._next.values())

    # ---- auctions -----------------------------------------------------------------------------

    def due_ms(self) -> int:
        """Also an auction without orders is due: else the next order would get it at once."""
        return NOW if self.closed else self.context.engine.next_auction_ms(self.context.time_ms)

    def end_block(self) -> None:
        """Hold the auctions that are due, and close the book where orders are to be revealed first.

        Effects: those of `Engine.hold_auction`; `Revealed` or `Forfeited` for each commitment to
            an order of the auction, and what follows from the actions that waited for it.
        """
        before_ms, now_ms, engine = (
            self.context.before_ms,
            self.context.time_ms,
            self.context.engine,
        )
        paused = self.context.the(Pauses).markets
        for market, auction in sorted(self.closed.items()):
            if market in paused:
                continue
            auction.left_ms -= min(now_ms - before_ms, BLOCK_MS_MAX)
            if auction.left_ms <= 0 or auction.is_revealed:
                self._open(market)
        for book in engine.auctions_due(before_ms, now_ms):
            if book.market in paused:
                continue
            following = self._next.get(book.market)
            if following is not None and following.hidden:
                self.closed[book.market] = following
            else:
                engine.hold_auction(book)

    def note_waiting(self) -> tuple[frozenset[bytes], frozenset[bytes]]:
        """After a block: the transactions of which something waits, and those of which nothing
        does any more."""
        before, self._waiting = self._waiting, frozenset(self._sources())
        return self._waiting, before - self._waiting

    def own_markets(self) -> list[int]:
        return [book.market for book in self.context.engine.books if book.auction_ms]

    def _open(self, market: int) -> None:
        """Hold the auction with the orders that were revealed, and go on with what waited."""
        auction = self.closed.pop(market)  # what is carried out now must not wait again
        self._next[market] = PendingAuction(self._markets[market].rules.reveal_ms)
        for hidden in auction.hidden.values():
            self._settle(hidden)
        self.context.engine.hold_auction(self.context.engine.books[market])
        for request in auction.waiting:
            self.carry_out(request)

    def _settle(self, hidden: Hidden) -> None:
        """Free the bonds and let the order into the book; if it does not get there, take them."""
        account, order, place = hidden.account, hidden.order, (hidden.source, hidden.position)
        for token, units in self._bonds(hidden.action):
            self.context.money.release(account, token, units)
        resting = account.orders[hidden.action.market]
        if order is not None and self.carry_out(order) and self.context.engine.placed in resting:
            self.context.engine.emit(Revealed(*place, account.address, hidden.action.market))
            return
        if order is not None and self.context.the(Pauses).of(type(order.action).__name__):
            return  # such orders are paused for everybody, which is not its owner's doing
        reason = "hidden" if order is None else "refused"
        for token, units in self._bonds(hidden.action):
            if units:
                event = Forfeited(*place, account.address, token, units, reason)
                self.context.engine.forfeit(account, event)

    def carry_out(self, request: ActionContext) -> bool:
        """Do now what had to wait, or say why not; whether it was done."""
        try:
            self.context.act(request)
        except ActionFault as fault:
            address, action = request.account.address, request.action
            self.context.engine.emit(
                rejected(request.source, request.position, address, action, fault.code)
            )
            self.context.reasons.note(request.source, request.position, fault)
            if request.waited and isinstance(action, Place | Conditional):
                unplaced = Unplaced(request.source, request.waited, address, action, fault.code)
                self.context.engine.emit(unplaced)
            return False
        return True

    def _sources(self) -> Iterator[bytes]:
        for auction in self.closed.values():
            yield from (item.order.source for item in auction.hidden.values() if item.order)
            yield from (item.source for item in auction.waiting)

    # ---- actions ------------------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Commit to an order, or reveal one. Errors: those of `_commit` and `_reveal`."""
        if isinstance(request.action, Commit):
            self._commit(request, request.action)
        elif isinstance(request.action, Reveal):
            self._reveal(request, request.action)

    def _commit(self, request: ActionContext, action: Commit) -> None:
        """Have an order that nobody knows take part in the next auction.

        From: an envelope of the account with scope TRADE.
        Checks: the market takes commitments; the bonds are enough for it, and free; there is room.
        Effects: `Committed`; the bonds are reserved.
        Errors: `UnknownMarket`, `NoCommitments`, `BondTooSmall`, `InsufficientFunds`,
            `RepeatedCommitment`, `TooManyWaiting`; then nothing changed.
        """
        account, market = request.account, action.market
        symbol, auction = self.context.engine.book(market).symbol, self._next.get(market)
        if auction is None:
            raise NoCommitments(
                f"{symbol} does not accept commitments; place the order without --commit"
            )
        least = self._markets[market].rules.bond_units
        if action.bonds[0] < least:
            raise BondTooSmall(
                f"{symbol} needs a bond of {least} units of token {self._markets[market].quote}; "
                "commit again with a larger one"
            )
        for token, units in self._bonds(action):
            self.context.money.check_free(account, token, units, "the bond")
        if (account, action.hash) in auction.hidden:
            raise RepeatedCommitment(
                f"this hash is already in the auction; {RepeatedCommitment.advice}"
            )
        auction.commit(Hidden(account, action, request.source, request.position))
        for token, units in self._bonds(action):
            self.context.money.reserve(account, token, units)
        place = request.source, request.position, account.address
        self.context.engine.emit(Committed(*place, market, action.hash, action.bonds))

    def _reveal(self, request: ActionContext, action: Reveal) -> None:
        """Tell the order behind a commitment, now that the book has closed.

        From: an envelope of the account that committed to it, with scope TRADE.
        Checks: the auction waits for this order and salt; the bonds cover it.
        Effects: those of the order, when the auction is held; then its own errors cost the bonds.
        Errors: `UnknownCommitment`, `BondTooSmall`; then nothing changed.
        """
        hidden = self._commitment_to(request.account, action)
        yielding = msgspec.structs.replace(action.order, self_trade=SelfTrade.CANCEL_INCOMING)
        hidden.order = replace(request, action=yielding)

    def count_due(self, account: Account) -> int:
        """Return how many commitments an account has in the auctions that take reveals now."""
        return sum(auction.committed[account] for auction in self.closed.values())

    def awaits(self, account: Account, action: Reveal) -> bool:
        """Whether a reveal would succeed now."""
        try:
            self._commitment_to(account, action)
        except ActionFault:
            return False
        return True

    def _commitment_to(self, account: Account, action: Reveal) -> Hidden:
        """The commitment that a reveal opens. Errors: `UnknownCommitment`, `BondTooSmall`."""
        order = action.order
        name = account, commitment(self.context.network, account.address, order, action.salt)
        auction = self.closed.get(order.market)
        hidden = None if auction is None else auction.hidden.get(name)
        if hidden is None or hidden.order is not None:
            raise UnknownCommitment("no auction waits for an order with this salt")
        least, bonds = least_bonds(order, self._markets[order.market]), hidden.action.bonds
        if bonds[0] < least[0] or bonds[1] < least[1]:
            market = self._markets[order.market]
            raise BondTooSmall(
                f"the order needs bonds of {least[0]} units of token {market.quote} and "
                f"{least[1]} units of token {market.base}"
            )
        return hidden

    def delay(self, request: ActionContext) -> bool:
        """Let an action wait if its market's book has closed; whether it is done with for now.

        To cancel in all markets is to cancel in each: at once where the book is open.
        Errors: `TooManyWaiting`; then nothing changed.
        """
        action = request.action
        if not isinstance(action, _WAITING):
            return False
        if action.market is not None:
            if action.market in self.closed:
                self.closed[action.market].wait(request)
            return action.market in self.closed
        for auction in self.closed.values():
            auction.check_room(request.account)
        self.cancel_everywhere(request)
        return True

    def cancel_everywhere(self, request: ActionContext) -> None:
        """Cancel all orders of an account: now, or after the auction where the book has closed."""
        account = request.account
        count_search(self.context.engine, account, None)
        bound = [market for market, auction in self.closed.items() if auction.concerns(account)]
        for market in sorted({*account.markets, *bound}):
            leaving = CancelAll(market)
            if market in self.closed:
                self.closed[market].insist(replace(request, action=leaving))
            else:
                self.context.engine.cancel_all(request.account, leaving)
        for cancel in self.context.cancel_elsewhere:
            cancel(request)

    def binds(self, account: Account) -> bool:
        """Whether an account has to stay as it is until an auction was held."""
        return any(auction.concerns(account) for auction in self._next.values()) or any(
            account.orders.get(market) for market in self.closed
        )

    # ---- bonds --------------------------------------------------------------------------------

    def _bonds(self, action: Commit) -> tuple[tuple[int, int], tuple[int, int]]:
        """(token, units) for both."""
        book = self.context.engine.books[action.market]
        return (book.quote, action.bonds[0]), (book.base, action.bonds[1])

    def reserved(self) -> Counter[tuple[Account, int]]:
        """The units that are reserved for commitments, by account and token."""
        found: Counter[tuple[Account, int]] = Counter()
        for auction in self._next.values():
            for item in auction.hidden.values():
                for token, units in self._bonds(item.action):
                    found[item.account, token] += units
        return found

    # ---- what is kept -------------------------------------------------------------------------

    def record(self) -> CommitmentsRecord:
        return CommitmentsRecord(
            [
                AuctionRecord(
                    market,
                    market in self.closed,
                    auction.left_ms,
                    [_kept(item) for item in auction.hidden.values()],
                    [(item.record, cast("Delayed", item.action)) for item in auction.waiting],
                )
                for market, auction in sorted(self._next.items())
            ]
        )

    def restore(self, record: CommitmentsRecord) -> None:
        accounts = self.context.accounts.by_index
        for kept in record.auctions:
            auction = self._next[kept.market] = PendingAuction(kept.left_ms)
            if kept.is_closed:
                self.closed[kept.market] = auction
            for item in kept.hidden:
                request = item.request.of(item.action, accounts)
                hidden = Hidden(request.account, item.action, request.source, request.position)
                hidden.order = (
                    None if item.order is None else item.order[0].of(item.order[1], accounts)
                )
                auction.admit(hidden)
            for order_record, action in kept.waiting:
                auction.insist(order_record.of(action, accounts))
        self._waiting = frozenset(self._sources())


def _kept(hidden: Hidden) -> HiddenRecord:
    order = hidden.order
    fields = None if order is None else (order.record, cast("Place | Reduce", order.action))
    return HiddenRecord(hidden.record, hidden.action, fields)
