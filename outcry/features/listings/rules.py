"""The rules of spot markets that accounts open after genesis.

    opening = OpenMarket("XOM-USD2", 0, 1, 100, 1, 500, 1_000)
    listings.act(ActionContext(account, opening, source, position))
    listings.act(ActionContext(account, CloseMarket(64), source, position))

Any account may open a market between two tokens. It trades by the rules of the genesis' first
market without regular auctions, its fees are no lower and no higher than those of the genesis, and
neither a lot nor a tick is more than a whole token. Its name says what is traded, and nothing else.

Every node keeps a market's books for ever, so a network can have a limited number of them, and
an account that opens one has as many stake tokens reserved as a validator needs. They are free
again when the market is closed. Anybody may close one in which nobody has traded for as many epochs
as a stake takes to come free. What is still open there is cancelled. Its name is never given again.
Where there are no stakes, markets are those of the genesis.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.loops import endless
from outcry.exchange.matching.book import Book
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.actions import MARKETS_EVER_ITEMS_MAX, CancelAll
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import Market, MarketRules
from outcry.features.listings.types import (
    CloseMarket,
    MarketBondFreed,
    MarketClosed,
    MarketInUse,
    MarketOpened,
    MarketRefused,
    OpenMarket,
    check_terms,
)
from outcry.features.names.types import NotMainAccount
from outcry.features.staking.rules.stakes import Staking
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

CANCELLED_PER_BLOCK_ITEMS_MAX: Final = 20_000  # orders of closed markets; then the next block


@dataclass(slots=True)
class Listing:
    """A market that an account has opened: in epoch `busy` somebody traded there last, or it was
    opened; there had been `trades` when the newest epoch began. If the account was closed that has
    opened it, in epoch `left`, the bond is free some epochs later, and `opener` None from then on.
    """

    opener: Account | None
    busy: int
    trades: int = 0
    left: int = 0


class ListingRecord(Record):
    """The stored form of a `Listing`, with the account as its index."""

    market: Unsigned
    opener: Unsigned | None
    busy: Unsigned
    trades: Unsigned
    left: Unsigned


class ListingsRecord(Record):
    """The stored state of `Listings`: open markets, closed ones, and closed ones with orders."""

    open: list[ListingRecord]
    closed: list[Unsigned]
    clearing: list[Unsigned]


class Listings(StakedFeature):
    """The feature for markets opened after genesis; each open one has `bond` units reserved."""

    actions = (OpenMarket, CloseMarket)
    exits = (CloseMarket,)
    form = Form("listings", 1, ListingsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        rules = context.genesis.staking
        assert rules is not None, "see `is_in`"
        self._staking = context.the(Staking)
        self._idle_epochs = rules.unbonding_epochs
        self.bond = rules.stake_min
        self._names = {market.symbol for market in context.genesis.markets}
        """Of all markets that there ever were: an order always names the same one."""
        self._open: dict[int, Listing] = {}
        self._closed: list[int] = []
        self._clearing: list[int] = []

    def open_market(self, _number: int, market: Market) -> None:
        self._names.add(market.symbol)

    # ---- blocks -------------------------------------------------------------------------------

    def begin_epoch(self, epoch: EpochInput) -> None:
        """Note in which markets somebody has traded, and free the bonds of who has left.

        Effects: `MarketBondFreed`.
        """
        for number, listing in self._open.items():
            trades = self.context.engine.books[number].trades
            if trades != listing.trades:
                listing.busy, listing.trades = epoch.epoch - 1, trades
            if listing.left and epoch.epoch > listing.left + self._idle_epochs:
                opener, listing.left = listing.opener, 0
                assert opener is not None, "who has left has a bond until now"
                freed = NO_SOURCE, opener.address, number, self._release(listing)
                self.context.engine.emit(MarketBondFreed(*freed))

    def due_ms(self) -> int:
        return NOW if self._clearing else NEVER

    def begin_block(self) -> None:
        """Cancel what is open in closed markets.

        Effects: those of `CancelAll`, for a limited number of orders.
        """
        left = CANCELLED_PER_BLOCK_ITEMS_MAX
        for number in list(self._clearing):
            for owner in owners_in(self.context.engine.books[number]):
                if left <= 0:
                    return
                for account in (owner, *owner.subaccounts.values()):
                    left -= 1 + len(account.orders.get(number, ())) + len(account.waiting)
                    self.context.touched.add(account)
                    self.context.engine.cancel_all(account, CancelAll(number))
            self._clearing.remove(number)

    # ---- actions ------------------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Open a market, or close one. Errors: see `_list` and `_close`; then nothing changed."""
        if isinstance(request.action, OpenMarket):
            self._list(request, request.action)
        else:
            assert isinstance(request.action, CloseMarket)
            self._close(request, request.action.market)

    def _list(self, request: ActionContext, action: OpenMarket) -> None:
        """Open a market.

        From: an envelope of a main account with scope TRANSFER.
        Checks: the tokens, the name, the steps and the fees, and the bond.
        Effects: `MarketOpened`; the bond is reserved.
        Errors: `NotMainAccount`, `MarketRefused`, `InsufficientFunds`.
        """
        account, money = request.account, self.context.money
        if account.number:
            raise NotMainAccount(
                "a subaccount cannot open a market; send this from the main account"
            )
        self._check(action)
        money.check_free(account, self._staking.token, self.bond, "the bond of a market")
        money.reserve(account, self._staking.token, self.bond)
        number = self.context.open_market(
            Market(
                action.symbol,
                action.base,
                action.quote,
                action.lot_units,
                action.tick_units,
                action.maker_ppm,
                action.taker_ppm,
                self._rules,
            )
        )
        self._open[number] = Listing(account, self._staking.epoch)
        self.context.engine.emit(MarketOpened(request.source, account.address, number, self.bond))

    def _check(self, action: OpenMarket) -> None:
        """Raise `MarketRefused` if the market cannot be opened."""
        check_terms(action, self.context.genesis, self.context.tokens)
        if action.symbol in self._names:
            raise MarketRefused(
                f"a market {action.symbol} exists or existed before; take another number"
            )
        if len(self.context.markets) >= MARKETS_EVER_ITEMS_MAX:
            raise MarketRefused(
                f"the network has had {MARKETS_EVER_ITEMS_MAX} markets; use one that is open"
            )

    @property
    def _rules(self) -> MarketRules:
        """Those of the genesis' first market without regular auctions."""
        known = (market.rules for market in self.context.genesis.markets)
        return next((rules for rules in known if not rules.auction_ms), MarketRules())

    def _close(self, request: ActionContext, number: int) -> None:
        """Close a market in which nobody trades.

        From: an envelope of any account with scope TRANSFER.
        Checks: the market is open and not of the genesis; for how long nobody has traded there.
        Effects: `MarketClosed`; the bond is free. The orders there are cancelled with the next
            blocks.
        Errors: `UnknownMarket`, `MarketInUse`.
        """
        book = self.context.engine.open_for(number)
        listing = self._open.get(number)
        if listing is None:
            whose = "genesis" if book.order_entry is None else "protocol"
            raise MarketInUse(
                f"{book.symbol} belongs to the {whose} and cannot be closed; leave it open"
            )
        busy = listing.busy if book.trades == listing.trades else self._staking.epoch
        first = busy + self._idle_epochs + 1
        if self._staking.epoch < first:
            raise MarketInUse(
                f"{book.symbol} was opened or traded in epoch {busy}; close it in epoch {first} or "
                "later, if nobody trades there until then"
            )
        self.context.engine.close_book(number)
        del self._open[number]
        self._closed.append(number)
        self._clearing.append(number)
        to = request.account if listing.opener is None else listing.opener
        bond = self._release(listing)
        self.context.engine.emit(MarketClosed(request.source, to.address, number, bond))

    def _release(self, listing: Listing) -> int:
        """Free the bond of a market, if it still has one; the units."""
        if listing.opener is None:
            return 0
        self.context.money.release(listing.opener, self._staking.token, self.bond)
        listing.opener = None
        return self.bond

    def leave(self, account: Account, _source: bytes) -> None:
        """Let the bonds of an account that is closed be free as late as a stake would be: else one
        bond could open a market after the other. The markets stay for others."""
        self.context.engine.meter.look(len(self._open))
        for listing in self._open.values():
            if listing.opener is account:
                listing.left = listing.left or self._staking.epoch

    # ---- what must hold, and what is kept -----------------------------------------------------

    def bonds(self) -> Counter[tuple[Account, int]]:
        found: Counter[tuple[Account, int]] = Counter()
        for listing in self._open.values():
            if listing.opener is not None:
                found[listing.opener, self._staking.token] += self.bond
        return found

    def audit(self) -> None:
        """Raise `StateCorrupt` if a closed market has orders that are not being cancelled."""
        for number in set(self._closed) - set(self._clearing):
            if next(owners_in(self.context.engine.books[number]), None) is not None:
                raise StateCorrupt(f"market {number} is closed and still has orders")

    def record(self) -> ListingsRecord:
        return ListingsRecord(
            [
                ListingRecord(
                    number,
                    None if item.opener is None else item.opener.index,
                    item.busy,
                    item.trades,
                    item.left,
                )
                for number, item in self._open.items()
            ],
            list(self._closed),
            list(self._clearing),
        )

    def restore(self, record: ListingsRecord) -> None:
        accounts = self.context.accounts.by_index
        for kept in record.open:
            opener = None if kept.opener is None else accounts[kept.opener]
            self._open[kept.market] = Listing(opener, kept.busy, kept.trades, kept.left)
        self._names = {market.symbol for market in self.context.markets}
        for number in record.closed:
            self.context.engine.close_book(number)
        self._closed, self._clearing = list(record.closed), list(record.clearing)


def owners_in(book: Book) -> Iterator[Account]:
    """The main accounts of all who have orders in a market, while these are cancelled: first those
    in the book, then those outside it.

    Errors: `StateCorrupt` if the first order in the book is still there after its owner's turn.
    """
    first = None
    while (level := book.bids.best or book.asks.best) is not None:
        if level.head is first:
            raise endless(1, f"cancelling order {level.head.number}")
        first = level.head
        yield first.account.owner
    yield from sorted(book.places, key=lambda owner: owner.index)
