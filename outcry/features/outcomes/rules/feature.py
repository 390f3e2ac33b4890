"""Outcome markets in the state of the exchange: their actions, and their money in rollup blocks."""

from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import partial
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.governance.parameters import Parameter, around
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.custody import Custodian
from outcry.exchange.money.fees import Fees
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.valuation import Valuation
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.actions import Side
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.faults import AccountBound, ActionFault, StateCorrupt, UnknownOrder
from outcry.exchange.types.genesis import ExchangeGenesis, margin_token
from outcry.exchange.types.pauses import ActionPaused
from outcry.features.credentials.rules import Credentials
from outcry.features.credentials.rules.restrictions import ACCESS_WORK
from outcry.features.feeds.rules import Feeds
from outcry.features.feeds.types.records import Feed
from outcry.features.outcomes.rules.books import OutcomeOrder
from outcry.features.outcomes.rules.caps import source_cap, stake_cap
from outcry.features.outcomes.rules.collateral import Collateral
from outcry.features.outcomes.rules.halts import OutcomeHalts
from outcry.features.outcomes.rules.lifecycle import OutcomeMarkets
from outcry.features.outcomes.rules.markets import OutcomeMarket
from outcry.features.outcomes.rules.records import (
    OutcomeMarketRecord,
    OutcomeOrderRecord,
    OutcomesRecord,
)
from outcry.features.outcomes.rules.trading import TAKER_PPM, OutcomeTrading
from outcry.features.outcomes.types.actions import (
    CancelOutcome,
    OpenIndexOutcome,
    OpenOutcome,
    PlaceOutcome,
    SetOutcomeAccess,
)
from outcry.features.outcomes.types.errors import OutcomeClosed, OutcomeRefused, OutcomesOff
from outcry.features.outcomes.types.events import OutcomeOpened
from outcry.primitives.sections import Form

MARKETS_ITEMS_MAX: Final = 4_096  # that have not paid out; one more is refused with E381
BOND_DOLLARS: Final = 100  # until a proposal changes it
OPENING_DOLLARS: Final = 1  # likewise
PARAMETER_FACTOR: Final = 10  # by which proposals can change these, and the taker's fee
MARGIN_DECIMALS: Final = range(2, 13)  # so that a tick is whole units, and any order an amount


class Outcomes(Custodian):
    """All outcome markets, of which `opened` have existed so far.

    A new one costs `opening_fee` units of the margin token, and `bond` units until it has paid out.
    """

    actions = (OpenOutcome, OpenIndexOutcome, PlaceOutcome, CancelOutcome, SetOutcomeAccess)
    exits = (PlaceOutcome,)
    coupled = (CancelOutcome,)
    needs = ("feeds", "resolutions", "epochs")
    form = Form("outcomes", 1, OutcomesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        token = margin_token(context.genesis)
        assert token is not None, "see `is_in`"
        self.token, self.collateral = token, Collateral(context, token)
        self.trading = OutcomeTrading(context, self.collateral)
        self.markets = OutcomeMarkets(context, self.collateral, self.trading)
        self.halts = OutcomeHalts(context)
        self.access = SetOutcomeAccess(is_on=True, requirement=None)
        self.bond = BOND_DOLLARS * self.collateral.contract_units
        self.opening_fee = OPENING_DOLLARS * self.collateral.contract_units
        self.opened = self.stake_cap = self._counted = 0
        self._feeds, self._resolutions = context.the(Feeds), context.the(Resolutions)
        context.the(Rollups).ask(self)
        context.cancel_elsewhere.append(self._cancel_all)

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        token = margin_token(genesis)
        has_token = token is not None and genesis.tokens[token].decimals in MARGIN_DECIMALS
        return has_token and Feeds.is_in(genesis)

    @classmethod
    def refusal(cls) -> ActionFault:
        return OutcomesOff(
            "outcome markets need stakes and a dollar token with 2 to 12 decimals, which this "
            "network lacks; trade in its other markets"
        )

    def parameters(self) -> Iterator[Parameter]:
        for name, meaning, dollars in (
            ("bond", "the bond of an outcome market, until it has paid out", BOND_DOLLARS),
            ("opening_fee", "the fee for opening an outcome market", OPENING_DOLLARS),
        ):
            yield Parameter(
                f"outcome_{name}",
                meaning,
                "units",
                getattr(self, name),
                around(dollars * self.collateral.contract_units, PARAMETER_FACTOR),
                partial(setattr, self, name),
                token=self.token,
            )
        yield Parameter(
            "outcome_taker_fee",
            "the taker's fee in outcome markets, as a share of a contract's full payout",
            "ppm",
            self.trading.taker_ppm,
            around(TAKER_PPM, PARAMETER_FACTOR),  # at most a tick, which any sale brings in
            partial(setattr, self.trading, "taker_ppm"),
        )

    def cap(self, feed: Feed) -> int:
        """The open interest, in contracts, that all markets on a feed or its index may have."""
        return min(source_cap(self.context, feed), self.stake_cap)

    # ---- blocks -------------------------------------------------------------------------------

    def begin_epoch(self, _epoch: EpochInput) -> None:
        if self.markets.by_number:
            self.stake_cap = stake_cap(self.context)

    def due_ms(self) -> int:
        return self.markets.due.next_ms

    def begin_block(self) -> None:
        self.halts.read_clocks()
        if self.context.time_ms >= self.due_ms():
            self.markets.work()

    # ---- actions ------------------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Carry out one of the `actions`. Errors: those of its handler; then nothing changed."""
        match action := request.action:
            case PlaceOutcome():
                self._place(request, action)
            case CancelOutcome():
                self._cancel(request, action)
            case OpenOutcome():
                self._open(request, action, self._feeds.table.find(action.feed))
            case OpenIndexOutcome():
                self._open(request, action, self._feeds.average(action.index, action.at_ms))
            case SetOutcomeAccess():
                adopt = partial(setattr, self, "access")
                self._resolutions.vote(request, action, self._check_motion, adopt)

    def _open(
        self, request: ActionContext, action: OpenOutcome | OpenIndexOutcome, feed: Feed
    ) -> None:
        """Open a market.

        From: any account with access, with scope TRANSFER.
        Effects: `OutcomeOpened`, after `FeedChanged` for a new average.
        Errors: those of `_check_access` and `_check_question`; `InsufficientFunds`.
        """
        context, account, fee = self.context, request.account, self.opening_fee
        self._check_access(account)
        self._check_question(feed, action.target)
        if fee > action.fee_max:
            raise OutcomeRefused(f"the fee is {fee} units of token {self.token}; allow that much")
        context.money.check_free(account, self.token, self.bond + fee, "the bond with the fee")

        context.money.reserve(account, self.token, self.bond)
        context.money.take(account, self.token, fee)
        context.the(Fees).collect(self.token, fee)
        self._feeds.add(feed)
        self.opened += 1
        self.stake_cap = stake_cap(context)
        market = OutcomeMarket(self.opened, feed, action.target, account, self.bond)
        self.markets.add(market, feed.terms.closes_ms)
        fields = market.number, feed.number, market.target, market.bond, fee
        context.engine.emit(OutcomeOpened(request.source, account.address, *fields))

    def _check_question(self, feed: Feed, target: int) -> None:
        """Check that there can be a new market on this. Errors: `OutcomeRefused`."""
        if reason := self.halts.metered_reason(feed):
            raise OutcomeRefused(f"{reason}; choose another feed or time")
        if not feed.terms.allows(target):
            raise OutcomeRefused(f"the feed has no such value; see outcry feed show {feed.number}")
        if (equal := self.markets.by_feed.get(feed.number, {}).get(target)) is not None:
            raise OutcomeRefused(f"outcome market {equal.number} asks the same; trade there")
        if len(self.markets.by_number) >= MARKETS_ITEMS_MAX:
            raise OutcomeRefused(f"there are {MARKETS_ITEMS_MAX} markets; wait until some end")

    def _place(self, request: ActionContext, action: PlaceOutcome) -> None:
        """Place an order.

        From: any account, with scope TRADE. A purchase needs access.
        Errors: `UnknownOutcome`, `OutcomeClosed`, those of `_check_access` and `OutcomeTrading`.
        """
        market = self.markets.find(action.outcome)
        if reason := self.halts.metered_reason(market.feed):
            raise OutcomeClosed(f"{reason}; {OutcomeClosed.advice}")
        if action.side is Side.BUY:
            self._check_access(request.account)
        room = max(0, self.cap(market.feed) - self.collateral.interest[market.subject])
        self.trading.place(request, action, market, room)

    def _cancel(self, request: ActionContext, action: CancelOutcome) -> None:
        """Cancel orders in one market. Errors: `UnknownOutcome`, `UnknownOrder`."""
        market = self.markets.find(action.outcome)
        own = self.trading.books.by_account.get(request.account, {})
        if action.order is None:
            self.context.engine.meter.look(len(own))
            orders = [order for order in own.values() if order.market is market]
        elif action.order in own and own[action.order].market is market:
            orders = [own[action.order]]
        else:
            raise UnknownOrder(f"order {action.order} is not open; see outcry outcome orders")
        for order in orders:
            self.trading.cancel(order, "cancelled", request.source)

    def _cancel_all(self, request: ActionContext) -> None:
        """Cancel all orders of an account, unless a pause would refuse to cancel each of them."""
        if own := self.trading.books.by_account.get(request.account):
            with suppress(ActionPaused):
                self.context.the(Pauses).check(request.account, CancelOutcome(0, None))
                for order in list(own.values()):
                    self.trading.cancel(order, "cancelled", request.source)

    def _check_access(self, account: Account) -> None:
        """Check that an account may take on new risk. Errors: `OutcomesOff`, `ClaimMissing`."""
        if not self.access.is_on:
            raise OutcomesOff(f"outcome markets are switched off; {OutcomesOff.advice}")
        if self.access.requirement is not None:
            self.context.engine.meter.add(ACCESS_WORK)
            self.context.the(Credentials).check(account, self.access.requirement)

    def _check_motion(self, motion: SetOutcomeAccess) -> None:
        for issuer in motion.requirement.issuers if motion.requirement else ():
            self.context.the(Credentials).check_issuer(issuer)

    # ---- contracts as their holders' money ----------------------------------------------------

    def holdings(self, account: Account) -> dict[int, int]:
        units = self.collateral.worth(account)
        return {self.token: units} if units else {}

    def holders(self) -> Iterable[Account]:
        return self.collateral.positions

    def add_holdings(self, valuation: Valuation) -> None:
        self.collateral.add_worth(valuation, self.markets.by_number.values())

    def revalued(self) -> Iterator[Account]:
        for market in self.markets.by_number.values() if self.markets.revalued else ():
            if market.feed.state != "pending":
                yield from market.positions

    def count_positions(self) -> int:
        return self.markets.revalued

    def wants_rollup(self) -> bool:
        """Never, or a market's small fee would buy a full rollup block. Each epoch has one."""
        return False

    def check_unbound(self, account: Account) -> None:
        if account in self.collateral.positions or (account, self.token) in self.markets.bonds:
            raise AccountBound(
                "the account has contracts or bonds in outcome markets; sell the contracts, or "
                "wait until the markets have paid out"
            )

    def give_back(self, account: Account, token: int, units: int, source: bytes) -> None:
        """Nothing can leave early, because the other side may win all of it."""

    def forfeitable(self, _account: Account, _token: int) -> int:
        return 0

    def surrender(self, account: Account, token: int, units: int, source: bytes) -> None:
        """Nothing is forfeitable."""

    # ---- invariants and stored state ----------------------------------------------------------

    def count_held(self, held: list[int]) -> None:
        held[self.token] += self.collateral.units - self._counted
        self._counted = self.collateral.units

    def custodied_units(self) -> Counter[int]:
        return Counter({self.token: self.collateral.units})

    def bonds(self) -> Counter[tuple[Account, int]]:
        return self.markets.bonds.copy()

    def reserved(self) -> Counter[tuple[Account, int]]:
        found = self.bonds()
        for order in self.trading.books.orders.values():
            if order.side is Side.BUY:
                ticks = order.remaining * order.price
                found[order.account, self.token] += ticks * self.collateral.tick_units
        return found

    def audit(self) -> None:
        """Check that the collateral pays all holders, whatever the results."""
        for market in self.markets.by_number.values():
            positions = market.positions.values()
            yes, no = (
                sum(one.held["yes"] for one in positions),
                sum(one.held["no"] for one in positions),
            )
            if yes != market.interest or (yes != no and not market.feed.has_ended):
                raise StateCorrupt(f"outcome market {market.number} has {yes} Yes and {no} No")
        if sum(map(self.collateral.worth, self.holders())) != self.collateral.units:
            raise StateCorrupt("the collateral of outcome markets differs from their payouts")

    def record(self) -> OutcomesRecord:
        markets, due_ms = self.markets.by_number, self.markets.due_ms
        return OutcomesRecord(
            self.opened,
            self.trading.placed,
            self.collateral.units,
            self.stake_cap,
            self.access,
            [OutcomeMarketRecord.of(one, due_ms.get(number)) for number, one in markets.items()],
            [OutcomeOrderRecord.of(order) for order in self.trading.books.orders.values()],
            sorted(self.halts.clocks.items()),
            self._resolutions.votes_for(SetOutcomeAccess),
        )

    def restore(self, record: OutcomesRecord) -> None:
        accounts = self.context.accounts.by_index
        self.opened, self.trading.placed = record.opened, record.placed
        self.collateral.units = self._counted = record.collateral
        self.stake_cap, self.access = record.stake_cap, record.access
        self.halts.clocks = dict(record.clocks)
        for kept in record.markets:
            terms = self._feeds.table.find(kept.feed), kept.target, accounts[kept.opener], kept.bond
            market = OutcomeMarket(kept.number, *terms, kept.last_ticks, kept.volume)
            for index, yes, no, yes_cost, no_cost in kept.positions:
                self.collateral.add(market, accounts[index], "yes", yes, yes_cost)
                self.collateral.add(market, accounts[index], "no", no, no_cost)
            self.markets.add(market, kept.due_ms)
        for one in record.orders:
            names = one.number, accounts[one.account], self.markets.find(one.outcome)
            self.trading.restore(
                OutcomeOrder(*names, one.side, one.answer, one.price, one.size, one.remaining)
            )
        self._resolutions.restore_votes(record.votes)
