"""The accounting of outcome markets: each contract is fully paid, and pays as its feed says."""

from collections import Counter
from dataclasses import dataclass, field

from outcry.exchange import Exchange
from outcry.exchange.types.actions import Side
from outcry.exchange.types.genesis import PPM, margin_token
from outcry.features.feeds.types.records import FeedTerms
from outcry.features.outcomes.rules import Outcomes
from outcry.features.outcomes.types import events
from tests.all_features.findings import require
from tests.all_features.ledgers.feed_ledger import FeedLedger
from tests.all_features.mandates import Mandates


@dataclass
class Market:
    """A market with its `collateral` in units, and the contracts that are `held` by answer."""

    opened: events.OutcomeOpened
    collateral: int = 0
    held: dict[str, Counter[bytes]] = field(
        default_factory=lambda: {"yes": Counter(), "no": Counter()}
    )


class OutcomeLedger:
    """The markets that have not ended, and their orders. `seen` counts what happens there."""

    EVENTS = (
        events.OutcomeOpened,
        events.OutcomePlaced,
        events.OutcomeFilled,
        events.OutcomeOrderClosed,
        events.OutcomePaid,
        events.OutcomeEnded,
    )

    def __init__(self, exchange: Exchange, mandates: Mandates, seen: Counter[str]) -> None:
        self._exchange, self._mandates, self._seen = exchange, mandates, seen
        self.feeds, self._token = FeedLedger(exchange, seen), margin_token(exchange.genesis)
        self._markets: dict[int, Market] = {}
        self._orders: dict[int, events.OutcomePlaced] = {}
        self._left = Counter[int]()
        self._maker: events.OutcomeFilled | None = None
        self._raised_interest = 0  # the highest since the cap by stakes may have changed

    @property
    def _cent(self) -> int:
        return 10 ** self._exchange.genesis.tokens[self._token].decimals // 100

    def book(self, event) -> int:
        """Book one of the `EVENTS`, and return the units that its account gets."""
        match event:
            case events.OutcomeOpened():
                self._mandates.use(event.source, event.account, event.fee, ("service",))
                self._markets[event.outcome], self._raised_interest = Market(event), 0
                self._require_open(event.outcome)
                return -event.fee
            case events.OutcomePlaced():
                purpose = "outcome", event.outcome, event.side, event.answer, event.price
                self._mandates.use(event.source, event.account, event.size, purpose)
                self._require_open(event.outcome)
                self._orders[event.order], self._left[event.order] = event, event.size
            case events.OutcomeFilled():
                return self._fill(event)
            case events.OutcomeOrderClosed():
                del self._orders[event.order]
                require(self._left.pop(event.order) == event.remaining, "its rest is wrong")
                self._seen[f"outcome order {event.reason}"] += 1
            case events.OutcomePaid():
                return self._pay(event)
            case events.OutcomeEnded():
                self._end(event)
        return 0

    def end_block(self) -> None:
        """Check the cap by stakes, and that each trade had two sides. Errors: `Violation`."""
        self.feeds.end_block()
        require(self._maker is None, "a maker has traded with nobody")
        if self._raised_interest:
            cap = self._exchange.context.the(Outcomes).stake_cap
            require(self._raised_interest <= cap, "the open interest is beyond the stakes' cap")
        self._raised_interest = 0

    def claims(self) -> Counter[tuple[bytes, int]]:
        """The units that holders would get if the network ended now."""
        claims = Counter[tuple[bytes, int]]()
        for market in self._markets.values():
            for answer, holders in market.held.items():
                for account, size in holders.items():
                    claims[account, self._token] += size * self._cents(market)[answer] * self._cent
        return claims

    def _cents(self, market: Market) -> dict[str, int]:
        """The payout of a contract on each answer."""
        feed, target = market.opened.feed, market.opened.target
        if (value := self.feeds.newest[feed].value) is None:
            return {"yes": 50, "no": 50}
        is_choice = getattr(self.feeds.terms[feed], "choices", ())
        is_yes = value == target if is_choice else value > target
        return {"yes": 100 * is_yes, "no": 100 * (not is_yes)}

    def _require_open(self, outcome: int) -> None:
        feed = self._markets[outcome].opened.feed
        is_early = self._exchange.time_ms < self.feeds.terms[feed].closes_ms
        require(is_early and self.feeds.newest[feed].state == "pending", "the market has closed")

    def _fill(self, fill: events.OutcomeFilled) -> int:
        market, order = self._markets[fill.outcome], self._orders[fill.order]
        sign = 1 if fill.side is Side.BUY else -1
        self._require_open(fill.outcome)
        for name in "account", "outcome", "side", "answer":
            require(getattr(fill, name) == getattr(order, name), f"its order has another {name}")
        require(0 < fill.size <= self._left[fill.order], "its order is smaller")
        require(sign * fill.price <= sign * order.price, "it is beyond its order's limit")
        require(fill.units == fill.size * fill.price * self._cent, "it costs another amount")
        ppm = fill.is_taker * self._exchange.context.the(Outcomes).trading.taker_ppm
        require(abs(fill.fee * PPM - fill.size * 100 * self._cent * ppm) < PPM, "its fee is wrong")
        self._left[fill.order] -= fill.size
        self._move(market, fill.account, {fill.answer: sign * fill.size}, sign * fill.units)
        if fill.is_taker:
            self._check_trade(market, self._maker, fill)
        else:
            require(fill.price == order.price, "it is not at the maker's price")
        self._maker = None if fill.is_taker else fill
        return -sign * fill.units - fill.fee

    def _check_trade(self, market: Market, maker, taker: events.OutcomeFilled) -> None:
        require(maker.account != taker.account, "an account has traded with itself")
        for holders in market.held.values():
            needed = holders.total() * 100 * self._cent
            require(market.collateral == needed, "the contracts are not fully collateralised")
        self._seen[f"outcome trade of {[maker.side, taker.side].count(Side.BUY)} buyers"] += 1
        if maker.side is taker.side is Side.BUY:
            terms, subject = self.feeds.terms[market.opened.feed], self._subject(market)
            sharing = (one for one in self._markets.values() if self._subject(one) == subject)
            interest = sum(one.held["yes"].total() for one in sharing)
            is_within = not isinstance(terms, FeedTerms) or interest <= terms.contracts_max
            require(is_within, "the open interest is beyond the feed's cap")
            self._raised_interest = max(self._raised_interest, interest)

    def _subject(self, market: Market) -> FeedTerms | int:
        terms = self.feeds.terms[market.opened.feed]
        return terms if isinstance(terms, FeedTerms) else terms.index

    def _move(self, market: Market, account: bytes, sizes: dict[str, int], units: int) -> None:
        market.collateral += units
        for answer, size in sizes.items():
            market.held[answer][account] += size
            require(market.held[answer][account] >= 0, "the account lacks these contracts")

    def _pay(self, paid: events.OutcomePaid) -> int:
        market = self._markets[paid.outcome]
        cents, state = self._cents(market), self.feeds.newest[market.opened.feed].state
        is_due = {"pairs": paid.yes == paid.no, "result": state == "final", "void": state == "void"}
        require(is_due[paid.reason], "no payout is due")
        units = (paid.yes * cents["yes"] + paid.no * cents["no"]) * self._cent
        require(paid.units == units, f"it pays {paid.units} units, and should pay {units}")
        self._move(market, paid.account, {"yes": -paid.yes, "no": -paid.no}, -units)
        self._seen[f"outcome payout for {paid.reason}"] += 1
        return units

    def _end(self, ended: events.OutcomeEnded) -> None:
        market = self._markets.pop(ended.outcome)
        due = market.opened.account, market.opened.bond, self._cents(market)["yes"]
        require((ended.account, ended.bond, ended.yes_ticks) == due, "it should pay otherwise")
        require(not market.collateral, "collateral is left")
        require(all(one.outcome != ended.outcome for one in self._orders.values()), "orders stay")
        self._seen[f"outcome ended at {ended.yes_ticks}"] += 1
