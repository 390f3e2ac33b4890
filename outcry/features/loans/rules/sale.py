"""The sale of seized collateral: one auction for each token, every two seconds.

Bids stand, and name a discount on the index: nobody could answer a round in time, and a fixed price
would be old in a crash. All that are filled in an auction pay the price of the lowest of them.

No bid displaces another, since it could be withdrawn at once for nothing. Instead there is separate
room for each class of size ($10 to 20, 20 to 40, and so on) and of discount (below 1%, from 1%,
from 2%, from 4%, and so on). To keep a bid out, others have to keep standing at a similar size and
price, and each further size takes twice the money.

When all is sold, the proceeds go to the lenders up to their claim, then to the liquidators up to
the penalty on theirs, in the order in which they came, then to the reserve. A negligible rest
without a good price keeps nobody waiting: it is sold later, with the next sale or for the reserve.
"""

from collections import Counter
from collections.abc import Sequence
from operator import countOf
from typing import Final

from msgspec.structs import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.genesis import PPM
from outcry.features.loans.rules.lenders import Lenders
from outcry.features.loans.rules.quotes import Quotes
from outcry.features.loans.rules.terms import LoanTerms
from outcry.features.loans.types.actions import DISCOUNT_PPM_MAX, Bid
from outcry.features.loans.types.errors import BidRefused
from outcry.features.loans.types.events import BidSet, FinderRewarded, PledgesBought
from outcry.features.notes.rules import Notes
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.notes.cover import ONE, PENALTY_PERCENT, up
from outcry.primitives.notes.entries import Purchase, Reward, Sold

AUCTION_MS: Final = 2_000
FIRST_DISCOUNT_PPM: Final = 100_000  # the first auction sells no further below the index,
LOWER_PERCENT: Final = 1  # and each later one so much lower than the one before
BID_DOLLARS_MIN: Final = 10  # a smaller bid is refused with E144
BIDS_ITEMS_MAX: Final = 64  # of a token, size class and discount class; one more is E144


class SaleRecord(Record):
    """The stored state of the `Sale`.

    Each bid has the index of its account; they are in the order of their turns.
    """

    left: list[Unsigned]
    discounts_ppm: list[Unsigned]
    proceeds: Unsigned
    finders: list[tuple[Bytes20, Unsigned]]
    bids: list[tuple[Unsigned, Bid]]
    entries: list[Unsigned]


class Sale:
    """The state of the auction of each collateral token.

    By slot: the units that are `left`, the `discounts_ppm` down to which they are offered, and the
    `bids`.

    `proceeds` have come so far. `entries` are the places of all ended sales in the pool's log.
    """

    def __init__(
        self, context: ExchangeContext, terms: LoanTerms, lenders: Lenders, quotes: Quotes
    ) -> None:
        self._context = context
        self._terms = terms
        self._lenders = lenders
        self._quotes = quotes
        self._liquidators: Counter[bytes] = Counter()  # the claim that each has brought
        self.left = [0] * len(terms.assets)
        self.discounts_ppm = [FIRST_DISCOUNT_PPM] * len(terms.assets)
        self.bids: list[dict[Account, Bid]] = [{} for _ in terms.assets]
        self.proceeds = 0
        self.entries: list[int] = []

    @property
    def is_on(self) -> bool:
        """Whether a round has not been paid for yet."""
        return bool(self._liquidators)

    def add(self, liquidator: bytes, taken: Sequence[int], claim: int) -> None:
        """Offer what a round has taken. It does not begin at the discount of older leftovers."""
        self._liquidators[liquidator] += claim
        for slot, units in enumerate(taken[: len(self.left)]):
            if units:
                self.left[slot] += units
                self.discounts_ppm[slot] = FIRST_DISCOUNT_PPM

    # ---- bids ---------------------------------------------------------------------------------

    def bid(self, request: ActionContext, bid: Bid) -> None:
        """Replace an account's bid for a token; the new one stands behind all others.

        From: an envelope of the account with scope TRADE.
        Checks: the token is collateral; the bid is none, or large enough, its money is free,
            and its class has room.
        Effects: `BidSet`.
        Errors: `BidRefused`, `InsufficientFunds`; then nothing changed.
        """
        account, terms, slot = request.account, self._terms, self._terms.slot_of(bid.token)
        if slot is None:
            raise BidRefused(
                f"token {bid.token} is not accepted as collateral; bid for one that outcry lend "
                "status lists"
            )
        if 0 < bid.units < (least := BID_DOLLARS_MIN * terms.dollar):
            raise BidRefused(
                f"the bid is too small; bid {least} units of token {terms.token} or more"
            )
        bids = self.bids[slot]
        before = bids[account].units if account in bids else 0
        self._context.money.check_free(account, terms.token, bid.units - before, "this bid")
        self._context.engine.meter.look(2 * len(bids) if bid.units else 0)
        if bid.units and not self._has_room(account, slot, bid):
            raise BidRefused(f"there are too many bids like this one; {BidRefused.advice}")
        self._set(account, slot, bid, request.source)

    def _has_room(self, account: Account, slot: int, bid: Bid) -> bool:
        """Whether the bids of other accounts leave room in the class of this one."""
        others = (one for other, one in self.bids[slot].items() if other is not account)
        return countOf(map(self._class_of, others), self._class_of(bid)) < BIDS_ITEMS_MAX

    def _class_of(self, bid: Bid) -> tuple[int, int]:
        """A bid's classes of size and discount: 0 below $10 or 1%, and one more per doubling."""
        least = BID_DOLLARS_MIN * self._terms.dollar
        return (bid.units // least).bit_length(), (100 * bid.discount_ppm // PPM).bit_length()

    def queue(self, slot: int) -> list[tuple[Account, Bid]]:
        """The bids for a collateral token as they are filled: by discount, then as they came."""
        return sorted(self.bids[slot].items(), key=lambda one: one[1].discount_ppm)

    def leave(self, account: Account, source: bytes) -> None:
        """End the bids of an account. Effects: `BidSet`."""
        for slot, bids in enumerate(self.bids):
            if account in bids:
                self._end(account, slot, source)

    def reserved(self) -> Counter[tuple[Account, int]]:
        """What bids have set aside, by account and token."""
        found: Counter[tuple[Account, int]] = Counter()
        for bids in self.bids:
            found.update({(who, self._terms.token): bid.units for who, bid in bids.items()})
        return found

    def _end(self, account: Account, slot: int, source: bytes) -> None:
        self._set(account, slot, replace(self.bids[slot][account], units=0), source)

    def _set(self, account: Account, slot: int, bid: Bid, source: bytes) -> None:
        before = self.bids[slot].pop(account, None)
        more = bid.units - (0 if before is None else before.units)
        self._context.money.change(account, self._terms.token, -more, more)
        if bid.units:
            self.bids[slot][account] = bid
        fields = bid.token, bid.discount_ppm, bid.units
        self._context.engine.emit(BidSet(source, account.address, *fields))

    # ---- auctions -----------------------------------------------------------------------------

    def end_block(self) -> None:
        """Hold the auctions if it is their time; a token without a good price waits.

        Effects: `PledgesBought`, `BidSet`, and when all is sold `FinderRewarded`; their entries.
        """
        context, quotes = self._context, self._quotes
        is_due = context.before_ms // AUCTION_MS != context.time_ms // AUCTION_MS
        if not is_due or not (self.is_on or any(self.left)):
            return
        for slot in self._sellable():
            self._auction(slot, quotes.prices[slot])
        may_rest = self.is_on and quotes.is_negligible(self.left, self._lenders.value)
        if not any(self.left) or (may_rest and not self._sellable()):
            self._settle()

    def _sellable(self) -> list[int]:
        """The slots that have something left, and a good price."""
        return [slot for slot, good in enumerate(self._quotes.good) if good and self.left[slot]]

    def _auction(self, slot: int, index: int) -> None:
        """A bid wants as much as its money buys at its own price."""
        lowest_ppm, left, price = self.discounts_ppm[slot], self.left[slot], 0
        fills: list[tuple[Account, int, bool]] = []
        for account, bid in self.queue(slot):
            if not left or bid.discount_ppm > lowest_ppm:
                break
            offered = max(1, up(index * (PPM - bid.discount_ppm), PPM))
            if wanted := bid.units * ONE // offered:
                fills.append((account, min(left, wanted), wanted <= left))
                left, price = left - min(left, wanted), offered
        for account, units, is_whole in fills:
            self._fill(account, slot, units, up(units * price, ONE))
            rest = self.bids[slot].get(account)
            if rest is not None and (is_whole or not self._has_room(account, slot, rest)):
                self._end(account, slot, NO_SOURCE)
        lower = (PPM - lowest_ppm) * (100 - LOWER_PERCENT) // 100
        next_ppm = min(PPM - lower, DISCOUNT_PPM_MAX)
        self.discounts_ppm[slot] = next_ppm if left else FIRST_DISCOUNT_PPM

    def _fill(self, account: Account, slot: int, units: int, paid: int) -> None:
        context, money, bid = self._context, self._terms.token, self.bids[slot][account]
        context.money.change(account, money, 0, -paid)
        context.money.give(account, bid.token, units)
        self.bids[slot][account] = replace(bid, units=bid.units - paid)
        if bid.units == paid:
            del self.bids[slot][account]
        self.left[slot] -= units
        self.proceeds += paid
        context.the(Notes).note_trade(bid.token, -units)
        context.the(Notes).note_trade(money, paid)
        fields = bid.token, units, money, paid
        context.the(Notes).log.append(Purchase(context.time_ms, account.address, *fields))
        context.engine.emit(PledgesBought(NO_SOURCE, account.address, *fields))

    def _settle(self) -> None:
        context, token, claim = self._context, self._terms.token, self._lenders.claim
        proceeds, notes = self.proceeds, self._context.the(Notes)
        for liquidator, brought in self._liquidators.items():
            reward = min(self.proceeds - claim, brought * PENALTY_PERCENT // 100)
            if reward > 0:
                self.proceeds -= reward
                context.money.give(context.accounts.known(liquidator), token, reward)
                notes.note_trade(token, -reward)
                notes.log.append(Reward(context.time_ms, liquidator, token, reward))
                context.engine.emit(FinderRewarded(NO_SOURCE, liquidator, token, reward))
        rewards, borne = proceeds - self.proceeds, self._lenders.settle(self.proceeds)
        self.proceeds, self._liquidators = 0, Counter()
        self.entries.append(
            notes.log.append(Sold(context.time_ms, claim, proceeds, rewards, borne))
        )

    # ---- what is kept -------------------------------------------------------------------------

    def record(self) -> SaleRecord:
        bids = [(account.index, bid) for bids in self.bids for account, bid in bids.items()]
        running = self.left, self.discounts_ppm, self.proceeds, list(self._liquidators.items())
        return SaleRecord(*running, bids, self.entries)

    def restore(self, record: SaleRecord) -> None:
        self.left, self.discounts_ppm = list(record.left), list(record.discounts_ppm)
        self.proceeds, self._liquidators = record.proceeds, Counter(dict(record.finders))
        self.entries = list(record.entries)
        for index, bid in record.bids:
            slot = self._terms.collateral.index(bid.token)
            self.bids[slot][self._context.accounts.by_index[index]] = bid
