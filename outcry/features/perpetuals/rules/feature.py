"""Perpetual futures as one feature of the exchange. docs/trading/perpetuals.md has the rules.

A *price update* is what the first block of a new second does, before its inbox and transactions:

1. index, guards, mark                               `oracle`, `guards`, `markets`
2. funding                                           `funding`
3. stops and take-profits that the mark has reached  `exchange.orders.triggers`
4. liquidations, and the auctions that end halts     `liquidations`, `reopening`
5. positions of owners who leave, markets that end   `departures`

Withdrawals come after it, so money never leaves while somebody's loss is unpaid. To read on: what
an account has is in `margin`, what it needs in `requirements`, and all changes go through
`clearinghouse`. `order_entry` takes the orders.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NOW
from outcry.exchange.governance.parameters import Parameter
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.custody import Custodian
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.system_accounts import insurance_address
from outcry.exchange.money.valuation import Valuation, add_units
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.orders.triggers import Triggers
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.actions import MARKETS_EVER_ITEMS_MAX
from outcry.exchange.types.events import NO_SOURCE, Event
from outcry.exchange.types.faults import AccountBound, ActionFault, StateCorrupt
from outcry.exchange.types.genesis import (
    DEVELOPMENT_CHAINS,
    PPM,
    ExchangeGenesis,
    Market,
    margin_token,
)
from outcry.features.perpetuals.rules import records
from outcry.features.perpetuals.rules.alarms import Alarms, slack_of
from outcry.features.perpetuals.rules.backstops import LOOKS_PER_BLOCK_MAX, Backstops
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse, in_order
from outcry.features.perpetuals.rules.departures import Departures
from outcry.features.perpetuals.rules.funding import Funding
from outcry.features.perpetuals.rules.funds import Funds
from outcry.features.perpetuals.rules.guards import (
    DEVELOPMENT_OPENING_UPDATES,
    ENDED,
    ENDING_TICKS_MIN,
    OPENING_UPDATES,
    Guard,
)
from outcry.features.perpetuals.rules.isolation import Isolation
from outcry.features.perpetuals.rules.liquidations import Liquidations
from outcry.features.perpetuals.rules.margin import (
    Contract,
    Margin,
    add_plain_margins,
    position_holders,
    up,
)
from outcry.features.perpetuals.rules.markets import PerpetualMarket
from outcry.features.perpetuals.rules.oracle import Oracle
from outcry.features.perpetuals.rules.order_entry import OrderEntry
from outcry.features.perpetuals.rules.parameters import parameters_of
from outcry.features.perpetuals.rules.queries import PerpetualQueries, check_leverage
from outcry.features.perpetuals.rules.records import PerpetualsRecord
from outcry.features.perpetuals.rules.requirements import exposures, free
from outcry.features.perpetuals.rules.terms import Terms, terms_of
from outcry.features.perpetuals.types.actions import (
    AddMargin,
    Backstop,
    Isolate,
    RemoveMargin,
    SetLeverage,
)
from outcry.features.perpetuals.types.errors import MarginShort, NotPerpetual
from outcry.features.perpetuals.types.events import LeverageSet
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.sections import Form

UPDATE_MS: Final = 1_000  # of block time between two price updates
RESTED_MS_MAX: Final = 60_000  # a longer gap in blocks is an outage, even if no price is needed
ROLLUP_MOVE_PPM: Final = 50_000  # a mark so far from that of the last rollup block wants the next:
#                                  if the network dies, positions end at those marks


class Perpetuals(PerpetualQueries, Custodian):
    """All perpetual markets of an exchange, and all margin."""

    actions = (AddMargin, RemoveMargin, SetLeverage, Isolate, Backstop)
    exits = (RemoveMargin,)
    coupled = paused_by_owner = (AddMargin,)
    is_shared = True
    form = Form("perpetuals", 2, PerpetualsRecord, older={1: records.with_turns})

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        token, address = margin_token(context.genesis), insurance_address(context.network)
        assert token is not None, "see `is_in`"
        accounts, is_development = context.accounts, context.genesis.chain_id in DEVELOPMENT_CHAINS
        insurance = accounts.open(address) if accounts.can_open(address) else accounts.fees
        context.the(Rollups).ask(self, insurance)
        self._terms = {terms.market.symbol: terms for terms in terms_of(context.genesis)}
        self._opening_updates = DEVELOPMENT_OPENING_UPDATES if is_development else OPENING_UPDATES
        self._is_listed = False
        self._markets = {}
        self._order_entries: dict[Contract, OrderEntry] = {}
        self.clearing = clearing = Clearinghouse(context, token, insurance)
        self.alarms = Alarms(clearing)
        self._funds = Funds(clearing)
        self.backstops = Backstops(clearing)
        self._isolation = Isolation(clearing, self._funds)
        self.departures = Departures(clearing, self._order_entries, self._funds)
        self.liquidations = Liquidations(clearing, self._order_entries, self.backstops)
        self.mark_users: list[Callable[[], bool]] = []
        """For each other feature that uses the marks, whether it depends on them at present."""

    @classmethod
    def is_in(cls, genesis: ExchangeGenesis) -> bool:
        return margin_token(genesis) is not None

    @classmethod
    def refusal(cls) -> ActionFault:
        return NotPerpetual(
            "this network has no dollar token, and so no perpetual markets; trade in spot markets"
        )

    def add_terms(self, terms: Terms) -> None:
        """Know the terms of a further market, before it is opened."""
        self._terms[terms.market.symbol] = terms

    def open_market(self, number: int, market: Market) -> None:
        if not market.is_perpetual:
            return
        clearing, book = self.clearing, self.context.engine.books[number]
        contract = clearing.contracts[number] = Contract(self._terms[market.symbol], book, clearing)
        book.order_entry = self._order_entries[contract] = order_entry = OrderEntry(
            clearing, contract
        )
        book.call()
        self.alarms.watch(contract)
        funding = Funding(self.context.genesis.funding_ms)
        self._markets[number] = PerpetualMarket(clearing, contract, order_entry, Guard(), funding)

    def parameters(self) -> Iterable[Parameter]:
        for contract in self.clearing.contracts.values():
            yield from parameters_of(self.clearing, contract)

    def own_markets(self) -> Iterable[int]:
        return self._markets

    def pause_market(self, number: int) -> None:
        if number in self._markets:
            self._markets[number].pause()

    # ---- blocks -------------------------------------------------------------------------------

    def begin_block(self) -> None:
        """Update the prices if a second has begun; with the first block, open the markets."""
        context = self.context
        if not self._is_listed:
            self._list()
        self.backstops.looks = LOOKS_PER_BLOCK_MAX
        self.liquidations.losses.begin_day(context.time_ms)
        if context.before_ms // UPDATE_MS < context.time_ms // UPDATE_MS:
            self._update()
        else:
            self.liquidations.resume()

    def _list(self) -> None:
        """They come behind all markets that there are; one whose name is taken is left out."""
        context, self._is_listed = self.context, True
        taken = {market.symbol for market in context.markets}
        for market in (terms.market for terms in self._terms.values()):
            if market.symbol not in taken and len(context.markets) < MARKETS_EVER_ITEMS_MAX:
                context.open_market(market)

    def _update(self) -> None:
        """See the module."""
        context, oracle, triggers = (
            self.context,
            self.context.the(Oracle),
            self.context.the(Triggers),
        )
        paused = context.the(Pauses).markets
        markets = [
            market
            for number, market in self._markets.items()
            if market.guard.state != ENDED and number not in paused
        ]
        stood_ms = context.time_ms - context.before_ms
        if stood_ms <= RESTED_MS_MAX and not self._needs_prices():
            stood_ms = 0  # the network could rest
        self.liquidations.withdraw()
        self.clearing.gains.begin(self.clearing.contracts.values())
        for market in markets:
            market.read(oracle.read(market.contract.number), stood_ms, self._opening_updates)
            market.draw_band()
        for number in paused.intersection(self._markets):
            self._markets[number].read_index(oracle.read(number))
        good = [market.contract for market in markets if market.contract.is_good]
        for market in markets:
            market.funding.update(
                self.clearing, market.contract, context.before_ms, context.time_ms
            )
        triggers.follow_marks([(contract.number, contract.mark) for contract in good])
        self.liquidations.review_orders()
        self.liquidations.run(self.alarms.due(), [item for item in good if item.book.is_calling])
        for market in markets:
            market.draw_band()
        self.departures.work()
        for contract in good:
            if contract.mark < ENDING_TICKS_MIN:
                self._end(contract)

    def _end(self, contract: Contract) -> None:
        """Without a mark its asset is no collateral any more, and goes back to the wallets."""
        collateral = contract.terms.collateral
        for margin in in_order(self.clearing.margins.values()):
            if collateral is not None and contract in margin.posted:
                units = margin.posted[contract] * collateral.lot_units
                self._funds.move(margin, collateral.token, -units, NO_SOURCE)
        self._markets[contract.number].end()

    def end_block(self) -> None:
        if self._isolation.accounts:
            self._isolation.end_block()

    def after_block(self, _events: Sequence[Event]) -> None:
        """Note the marks at which a rollup block has valued the positions."""
        if self.context.the(Rollups).valued_height == self.context.height:
            for market in self._markets.values():
                market.published = market.guard.mark

    def due_ms(self) -> int:
        is_undecided = any(market.guard.is_undecided for market in self._markets.values())
        return NOW if is_undecided or self._needs_prices() else self.context.time_ms + RESTED_MS_MAX

    def _needs_prices(self) -> bool:
        """Whether a mark matters to anybody: for a position, an order, collateral or a loan."""
        if self.departures.leaving or any(depends() for depends in self.mark_users):
            return True
        return any(
            one.holders
            or one.posted
            or one.book.watched
            or one.book.bids.best
            or one.book.asks.best
            for one in self.clearing.contracts.values()
        )

    # ---- actions ------------------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Carry out one of the `actions`. Errors: see where it leads; then nothing changed."""
        margin, action, source = self.clearing.of(request.account), request.action, request.source
        if isinstance(action, AddMargin):
            self._funds.add(margin, action.token, action.units, source)
            self.departures.leaving.pop(margin, None)
        elif isinstance(action, RemoveMargin):
            self._funds.remove(margin, action.token, action.units, source)
        elif isinstance(action, SetLeverage):
            self._set_leverage(
                margin, self._order_entry(action.market).contract, action.leverage, source
            )
        elif isinstance(action, Isolate):
            order_entry = self._order_entry(action.order.market)
            check_leverage(order_entry.contract, action.leverage)
            self.departures.leaving.pop(self._isolation.open(order_entry, request, action), None)
        elif isinstance(action, Backstop):
            self.backstops.place(self._order_entry(action.order.market), request, action)

    def _order_entry(self, number: int) -> OrderEntry:
        """Return the order entry of the perpetual market with this number.

        Errors: `UnknownMarket`, `NotPerpetual`.
        """
        return self.find(self.context.engine.open_for(number).market).order_entry

    def _set_leverage(self, margin: Margin, contract: Contract, times: int, source: bytes) -> None:
        """Choose a leverage.

        From: an envelope of the account with scope TRADE.
        Checks: the market allows it; if it needs more margin than before, there is so much.
        Effects: `LeverageSet`.
        Errors: `LeverageTooHigh`, `MarginShort`; then nothing changed.
        """
        margin.leverage = self.checked_leverage(margin, contract, times)
        self.clearing.touch(margin)
        self.context.engine.emit(
            LeverageSet(source, margin.account.address, contract.number, times)
        )

    def checked_leverage(
        self, margin: Margin, contract: Contract, times: int
    ) -> dict[Contract, int]:
        """A margin's leverages with a new one. Errors: `LeverageTooHigh`, `MarginShort`."""
        check_leverage(contract, times)
        self.clearing.count_orders(margin)
        orders, trial = exposures(margin, self.clearing.contracts.values()), margin.copy()
        trial.leverage = margin.leverage | {contract: times}
        left = free(trial, orders, {})
        if left < min(0, free(margin, orders, {})):
            raise MarginShort(
                f"at {times}x the position and orders in {contract.book.symbol} need more margin; "
                f"close a part, or add {-left} units of token {self.clearing.token} of margin"
            )
        return trial.leverage

    # ---- margin as its owner's money ----------------------------------------------------------

    def holdings(self, account: Account) -> dict[int, int]:
        """The value of its margin and its collateral. The pots count as the insurance's.

        Errors: `StateCorrupt`.
        """
        is_insurance = account is self.clearing.insurance
        return self._holdings(account, self.clearing.pots() if is_insurance else 0)

    def _holdings(self, account: Account, pots: int) -> dict[int, int]:
        margin = self.clearing.margins.get(account)
        found = {} if margin is None else self._funds.holdings(margin)
        if account is self.clearing.insurance:
            found[self.clearing.token] = found.get(self.clearing.token, 0) + pots
        if min(found.values(), default=0) < 0:
            raise StateCorrupt(f"account {account.index} would have less than nothing in the vault")
        return found

    def add_holdings(self, valuation: Valuation) -> None:
        clearing, insurance = self.clearing, self.clearing.insurance
        others, due = add_plain_margins(valuation, clearing.margins, clearing.token, insurance)
        pots = due + sum(contract.pot for contract in clearing.contracts.values())
        for account in (*others, insurance):
            add_units(valuation[account], self._holdings(account, pots))

    def revalued(self) -> Iterable[Account]:
        return [self.clearing.insurance, *position_holders(self.clearing.margins)]

    def count_positions(self) -> int:
        return sum(len(contract.holders) for contract in self.clearing.contracts.values())

    def wants_rollup(self) -> bool:
        return any(
            abs(market.guard.mark - market.published) * PPM >= market.published * ROLLUP_MOVE_PPM
            for market in self._markets.values()
            if market.published
        )

    def check_unbound(self, account: Account) -> None:
        margin = self.clearing.margins.get(account)
        if margin is not None and margin.positions:
            whose = f"subaccount {account.number}" if account.number else "the account"
            raise AccountBound(f"{whose} has positions; close them with outcry position close")

    def give_back(self, account: Account, token: int, units: int, source: bytes) -> None:
        """Opening orders give way; then what may leave does."""
        margin = self.clearing.margins.get(account)
        if margin is None or token not in self._funds.holdings(margin):
            return
        self.liquidations.drop_orders(margin, every=True)
        step = self._funds.step(token)
        units = min(up(units, step) * step or AMOUNT_MAX, self._funds.withdrawable(margin, token))
        if units:
            self._funds.move(margin, token, -units, source)

    def forfeitable(self, account: Account, token: int) -> int:
        """Dollars beyond the maintenance margin: a lost bond causes no liquidation."""
        margin = self.clearing.margins.get(account)
        if margin is None or token != self.clearing.token:
            return 0
        equity, needed = margin.health()
        return max(0, min(margin.realisable(), equity - needed))

    def surrender(self, account: Account, token: int, units: int, source: bytes) -> None:
        self._funds.move(self.clearing.margins[account], token, -units, source)

    def leave(self, account: Account, source: bytes) -> None:
        for one in (account, *account.subaccounts.values()):
            if one in self.clearing.margins:
                self.departures.leave(self.clearing.margins[one], source)

    # ---- what must hold, and what is kept -----------------------------------------------------

    def count_held(self, held: list[int]) -> None:
        self.clearing.count_held(held)

    def custodied_units(self) -> Counter[int]:
        found = Counter({self.clearing.token: self.clearing.held})
        for contract in self.clearing.contracts.values():
            if (collateral := contract.terms.collateral) is not None:
                found[collateral.token] += contract.posted * collateral.lot_units
        return found

    def audit(self) -> None:
        """Audit the clearinghouse, and check that every account at its limit has an alarm.

        Errors: `StateCorrupt`.
        """
        self.clearing.audit()
        for margin in (
            set(self.clearing.margins.values()) - self.clearing.changed - self.alarms.near
        ):
            if slack_of(margin) < 0:
                raise StateCorrupt(f"account {margin.index} is at its limit, and nobody looks")

    def counters(self) -> tuple[object, ...]:
        """Positions follow from the events, marks from the reports; these sums tell a difference at
        once. They count less any multiple of 2^63."""
        sums = [
            [item.mark, item.open_lots, item.funding & AMOUNT_MAX, item.pot & AMOUNT_MAX]
            for item in self.clearing.contracts.values()
        ]
        return self.clearing.held & AMOUNT_MAX, sums

    def record(self) -> PerpetualsRecord:
        clearing, offered, leaving = (
            self.clearing,
            self.liquidations.offered,
            self.departures.leaving,
        )
        margins = [
            item
            for item in in_order(clearing.margins.values())
            if not records.is_empty(clearing, item)
        ]
        return PerpetualsRecord(
            self._is_listed,
            [records.contract_record(market) for market in self._markets.values()],
            [records.margin_record(clearing, margin) for margin in margins],
            self.backstops.record(),
            sorted((item.index, where.number, item.forced) for item, where in offered.items()),
            [(margin.index, source) for margin, source in leaving.items()],
            records.losses_record(self.liquidations.losses),
            [margin.index for margin in clearing.reviewed],
        )

    def restore(self, record: PerpetualsRecord) -> None:
        clearing, accounts = self.clearing, self.context.accounts.by_index
        self._is_listed = record.is_listed
        for kept in record.contracts:
            records.restore_contract(self._markets[kept.market], kept)
            if kept.guard.state == ENDED:
                self.context.engine.close_book(kept.market)
        margins = [records.restore_margin(clearing, kept) for kept in record.margins]
        clearing.recount()
        self._isolation.accounts.update(item.account for item in margins if item.isolated)
        self.backstops.restore(record.backstops)
        for index, market, number in record.offered:
            margin = clearing.of(accounts[index])
            margin.forced, self.liquidations.offered[margin] = number, clearing.contracts[market]
        for index, source in record.leaving:
            self.departures.leaving[clearing.of(accounts[index])] = source
        records.restore_losses(self.liquidations.losses, record.losses)
        clearing.reviewed.update((clearing.of(accounts[index]), None) for index in record.reviewed)
