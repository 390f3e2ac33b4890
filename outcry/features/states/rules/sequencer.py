"""Turns orders and inbox entries into slots that can be proved. Deterministic, and without I/O.

    sequencer.advance(now_s)
    trades = sequencer.submit(TakenOrder(order, sequencer.authorize(order, signature)))
    orders, drafts = sequencer.drain(), sequencer.netting.drain()

The exchange's engine matches, but charges nothing: it carries a fee's fraction to the next fill,
which could then miss the order's limit. Here each fill's fee is rounded down.
"""

from collections.abc import Callable, Iterator
from itertools import islice
from typing import Final, NamedTuple

from outcry.exchange.deadlines import Deadlines
from outcry.exchange.due import NEVER
from outcry.exchange.matching.book import BookSide
from outcry.exchange.matching.engine import Engine
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.actions import Cancel, Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.events import Closed, Filled
from outcry.exchange.types.genesis import PPM, Market
from outcry.features.states.rules.accounts import LiveAccount, TakenOrder
from outcry.features.states.rules.netting import BlockDraft, Netting
from outcry.features.states.types.blocks import AuthorizedSlot
from outcry.features.states.types.errors import (
    StateBalanceShort,
    StateNumberUsed,
    StateOrderInvalid,
    StateOrderTooSmall,
    StateOrderTooWide,
    StateOrderUnsigned,
    StateOrderUntimely,
)
from outcry.features.states.types.ledger import HISTORY_PLACES, StateLedger
from outcry.features.states.types.markets import OperatorTerms
from outcry.features.states.types.slots import HEAD, Slot, Source, StateOrder, Target, account_key
from outcry.primitives.bn254.babyjubjub import JubjubSignature, verify

MAKERS_MAX: Final = 1_000  # that one order meets; more: refused with E856


class StateTrade(NamedTuple):
    """A trade with the slots that it adds to the `draft`: the maker's first, with any credits."""

    fill: Filled
    slots: list[AuthorizedSlot]
    draft: BlockDraft


class Sequencer:
    """The books and balances that follow a `ledger`, which nothing else may change.

    The caller keeps two fields current: the number of `accounts` that the contract has, and the
    operator's own account as `author`, or 0. `used_ranks` gives the ranks of earlier orders, which
    the ledger may lack, when an account is first read.
    """

    def __init__(
        self, terms: OperatorTerms, domain: int, ledger: StateLedger, netting: Netting
    ) -> None:
        self.terms, self.domain, self.netting, self._ledger = terms, domain, netting, ledger
        self.accounts = self.author = 0
        self.used_ranks: Callable[[int], list[int]] | None = None
        self.last_payee = max(ledger.accounts, default=0)  # a reorganisation can undo later ones
        markets = [
            Market(one.symbol, one.base, one.quote, one.lot_units, one.tick_units, 0, 0)
            for one in terms.markets
        ]
        self.engine = Engine(markets, Account(0, b"", 1 << HEAD["sells"]))
        self._markets = {frozenset((one.base, one.quote)): at for at, one in enumerate(markets)}
        self._live: dict[int, LiveAccount] = {}
        self._open: dict[int, TakenOrder] = {}  # by the engine's number
        self._expiry = Deadlines()
        self._changed: dict[TakenOrder, None] = {}

    def account(self, number: int) -> LiveAccount:
        """An account that the contract has."""
        if number not in self._live:
            account = LiveAccount(number, self._ledger.account(number))
            for rank in self.used_ranks(number) if self.used_ranks else ():
                account.use(rank)
            self._live[number] = account
        return self._live[number]

    @property
    def open_count(self) -> int:
        """How many orders are in the books."""
        return len(self._open)

    @property
    def next_expiry_ms(self) -> int:
        """When `advance` closes the next order."""
        return min(self._expiry.next_ms + 1_000, NEVER)

    def advance(self, now_s: int) -> None:
        """Move the time on, and close the orders that have expired."""
        self.netting.time_s = max(self.netting.time_s, now_s)
        while expired := self._expiry.passed((self.netting.time_s - 1) * 1_000):
            for number in expired:
                self._remove(number, "expired")

    def authorize(self, order: StateOrder, signature: JubjubSignature) -> AuthorizedSlot:
        """The consent of a signed order. Errors: `StateOrderUnsigned`."""
        may_move = self.check_signature(order.account, order.hash(self.domain), signature)
        if order.target != Target.OWN and not may_move:
            raise StateOrderUnsigned("a broker's key moves no money; have the owner do it")
        return AuthorizedSlot(order.slot(Source.KEY, 0, 0), 0, order.terms, signature, may_move)

    def submit(self, taken: TakenOrder) -> list[StateTrade]:
        """Match an order, or make a payment.

        Effects: first cancels what its fence ends, or as a payment its number. That stands even if
            the order is then refused, as for its balance.
        Errors: `ActionFault`, also those of the engine.
        """
        order = taken.order
        self._check(taken)
        account = self.account(order.account)
        if order.fence > account.fence:
            self._remove_all(account, "fence", lambda _: True)
        trades = []
        if order.sells == order.buys:
            self._pay(account, taken)
        else:
            trades = self._trade(account, taken)
        account.use(taken.rank)
        self._changed[taken] = None
        return trades

    def restore(self, taken: TakenOrder) -> None:
        """Put what is left of an order back into the book. Call it for the oldest first."""
        self.advance(taken.order.since)  # the clock may have been set back
        market = self.market_of(taken.order)
        side, price, _ = self.terms.markets[market].limit(taken.order)
        self._place(taken, _action(market, side, price, taken.lots, Lifetime.POST_ONLY))

    def open_orders(self) -> list[TakenOrder]:
        """All orders in the books, the oldest first."""
        return list(self._open.values())

    def orders_of(self, account: int) -> list[TakenOrder]:
        """An account's orders in the books, the oldest first."""
        return [self._open[number] for number in self.account(account).open.values()]

    def find(self, account: int, rank: int) -> TakenOrder | None:
        """An order, if it is in its book."""
        number = self.account(account).open.get(rank % HISTORY_PLACES)
        return self._open[number] if number and self._open[number].rank == rank else None

    def cancel(self, taken: TakenOrder, reason: str = "cancelled") -> None:
        """Take an open order out of its book."""
        self._remove(self.account(taken.order.account).open[taken.rank % HISTORY_PLACES], reason)

    def enter(self, entry: Slot, key: int) -> None:
        """Consume the next inbox entry, after cancelling the orders that it ends."""
        account = self.account(entry.account)
        self.last_payee = max(self.last_payee, entry.account)
        if entry.target == Target.REKEY:
            self._remove_all(account, "new key", lambda slot: slot.source == Source.KEY)
            account.key = key
        elif entry.target == Target.WALLET:
            self._remove_all(account, "forced withdrawal", lambda slot: slot.sells == entry.sells)
            self.netting.separate(entry.account)
            wallet = account.wallet(entry.sells)
            entry, wallet.free = entry._replace(sold=wallet.free, got=wallet.free), 0
        else:
            account.wallet(entry.buys).free += entry.got
        self.netting.append(AuthorizedSlot(entry, key))

    def undo(self, slot: Slot) -> None:
        """Take a slot out of the balances. Its number stays used, and a new key stays."""
        account = self.account(slot.account)
        account.wallet(slot.sells).free += slot.sold
        if slot.target == Target.OWN:
            account.wallet(slot.buys).free -= slot.got

    def drain(self) -> list[TakenOrder]:
        """The orders that are new or changed since the last call."""
        changed, self._changed = self._changed, {}
        return list(changed)

    def check_signature(self, account: int, message: int, signature: JubjubSignature) -> bool:
        """Whether the account's key, which must have signed, may move money.

        Errors: `StateOrderUnsigned`.
        """
        if account < self.accounts and verify(message, signature):
            for may_move in (True, False):
                if account_key(signature.key, may_move=may_move) == self.account(account).key:
                    return may_move
        raise StateOrderUnsigned(f"the key of account {account} has not signed this for this state")

    def _check(self, taken: TakenOrder) -> None:
        order, netting = taken.order, self.netting
        if order.target == Target.REKEY:
            raise StateOrderInvalid("an order cannot change a key; ask the contract for that")
        if order.target != Target.PAYEE and order.other not in (0, self.author):
            raise StateOrderInvalid(f"this operator cannot sign for the author {order.other}")
        if order.target == Target.PAYEE and order.other > min(self.last_payee, self.accounts - 1):
            raise StateOrderInvalid(f"no account {order.other} is confirmed; check it, or wait")
        if order.until < netting.time_s:
            raise StateOrderUntimely(f"the order expired {netting.time_s - order.until} s ago")
        if order.since > netting.block_time_s:
            raise StateOrderUntimely("the order begins after this block; send it again later")
        if not self.account(order.account).is_fresh(taken.rank):
            raise StateNumberUsed(f"number {order.number} with fence {order.fence} is too low")

    def _pay(self, account: LiveAccount, taken: TakenOrder) -> None:
        order, token = taken.order, taken.order.sells
        if token >= len(self.terms.fee_units):
            raise StateOrderInvalid(f"this operator makes no payments in token {token}")
        got = order.most - self.terms.fee_units[token]
        if got < order.least:
            raise StateOrderTooSmall(f"a payment costs {order.most - got} units of token {token}")
        if replaced := account.open.get(order.number % HISTORY_PLACES):
            self._remove(replaced, "cancelled")
        _check_balance(account, order)
        account.wallet(token).free -= order.most
        slots = [taken.slot(order.most, got)]
        if order.target == Target.PAYEE:
            slots.append(self._credit(order.other, token, got))
        elif order.target == Target.OWN:
            account.wallet(token).free += got
        self.netting.append(*slots)
        taken.reason = "filled"

    def _trade(self, account: LiveAccount, taken: TakenOrder) -> list[StateTrade]:
        order, index = taken.order, self.market_of(taken.order)
        market, book = self.terms.markets[index], self.engine.books[index]
        side, price, lots = market.limit(order)
        if order.number % HISTORY_PLACES in account.open:
            raise StateNumberUsed(f"an open order has the place of number {order.number}")
        best = book.asks.best if side is Side.BUY else None  # a high limit must not excuse dust
        worth = lots * market.tick_units * min(price, best.price if best else price)
        if not worth or worth < market.minimum_units:
            raise StateOrderTooSmall(
                f"an order in {market.symbol} needs a lot, a tick, and a value of "
                f"{market.minimum_units} units of token {market.quote}"
            )
        _check_balance(account, order)
        against, key = (book.asks, -price) if side is Side.BUY else (book.bids, price)
        # All or none needs one block: for each order a slot, and one for its wallet.
        # The engine lets it meet fewer orders than a block has second words.
        makers_max = self.netting.slots_max // 2 - 1 if order.whole else MAKERS_MAX
        if any(islice(_makers(account.funds, against, key, lots), makers_max, None)):
            raise StateOrderTooWide(f"the order would meet more than {makers_max} others")
        lifetime = Lifetime.FOK if order.whole else taken.lifetime
        return self._place(taken, _action(index, side, price, lots, lifetime))

    def market_of(self, order: StateOrder) -> int:
        """The place of an order's market in the terms. Errors: `StateOrderInvalid`."""
        market = self._markets.get(frozenset((order.sells, order.buys)))
        if market is None:
            raise StateOrderInvalid(f"no market has the tokens {order.sells} and {order.buys}")
        if order.target == Target.PAYEE:
            raise StateOrderInvalid("a transfer cannot change its token; trade first")
        return market

    def _place(self, taken: TakenOrder, action: Place) -> list[StateTrade]:
        order, account = taken.order, self.account(taken.order.account)
        account.funds.wallets.ids.widen(max(order.sells, order.buys) + 1)
        self.engine.place(account.funds, action, b"")
        number = account.open[order.number % HISTORY_PLACES] = self.engine.placed
        self._open[number], taken.lots = taken, action.size
        self._expiry.entries.add((order.until * 1_000, number))
        settled, trades = [], []
        for event in self.engine.drain():
            if isinstance(event, Filled):
                settled.append((event, self._settle(event)))
            elif isinstance(event, Closed):
                self._close(event.order, event.reason)
        for together in [settled] if order.whole else [[one] for one in settled]:
            self.netting.net([slot for _, slots in together for slot in slots])
            trades += [StateTrade(*one, self.netting.draft) for one in together]
        return trades

    def _settle(self, fill: Filled) -> list[AuthorizedSlot]:
        """Charge the fees of a trade, and return its slots."""
        market, slots = self.terms.markets[fill.market], []
        units = {
            market.base: fill.size * market.lot_units,
            market.quote: fill.size * fill.price * market.tick_units,
        }
        for number, ppm in (fill.maker, market.maker_ppm), (fill.taker, market.taker_ppm):
            taken = self._open[number]
            order, gross = taken.order, units[taken.order.buys]
            fee, wallet = gross * ppm // PPM, self.account(order.account).wallet(order.buys)
            wallet.free -= fee if order.target == Target.OWN else gross
            taken.lots -= fill.size
            self._changed[taken] = None
            slots.append(taken.slot(units[order.sells], gross - fee))
            share = fee * self.terms.wallet_ppm // PPM
            if share and taken.wallet in self.terms.wallets and taken.wallet < self.accounts:
                slots.append(self._credit(taken.wallet, order.buys, share))
        return slots

    def _credit(self, account: int, token: int, units: int) -> AuthorizedSlot:
        self.account(account).wallet(token).free += units
        return AuthorizedSlot(Slot(account=account, buys=token, got=units))

    def _remove_all(self, account: LiveAccount, reason: str, ends: Callable[[Slot], bool]) -> None:
        for number in list(account.open.values()):
            if ends(self._open[number].consent.slot):
                self._remove(number, reason)

    def _remove(self, number: int, reason: str) -> None:
        order = self._open[number].order
        self.engine.cancel(self.account(order.account).funds, Cancel(self.market_of(order), number))
        self.engine.drain()
        self._close(number, reason)

    def _close(self, number: int, reason: str) -> None:
        taken = self._open.pop(number)
        del self.account(taken.order.account).open[taken.order.number % HISTORY_PLACES]
        self._expiry.entries.remove((taken.order.until * 1_000, number))
        taken.lots, taken.reason = 0, reason
        self._changed[taken] = None


def _action(market: int, side: Side, price: int, lots: int, lifetime: Lifetime) -> Place:
    return Place(market, side, price, lots, lifetime, SelfTrade.CANCEL_RESTING, "")


def _check_balance(account: LiveAccount, order: StateOrder) -> None:
    if (free := account.wallet(order.sells).free) < order.most:
        raise StateBalanceShort(
            f"the order sells {order.most} units of token {order.sells}, "
            f"and {free} units of token {order.sells} are free"
        )


def _makers(account: Account, against: BookSide, limit_key: int, lots: int) -> Iterator[int]:
    """The numbers of the orders that an order of this account would trade with."""
    for maker in against.orders():
        if lots <= 0 or maker.level.key < limit_key:
            return
        if maker.account is not account:
            lots -= maker.remaining
            yield maker.number
