"""Read-only queries about perpetual futures between two blocks."""

from bisect import bisect_left
from itertools import islice
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.actions import Place, Side
from outcry.exchange.types.faults import ActionFault
from outcry.features.notes.rules import Notes
from outcry.features.perpetuals.rules.alarms import Alarms
from outcry.features.perpetuals.rules.backstops import BackstopOffer
from outcry.features.perpetuals.rules.clearinghouse import Clearinghouse
from outcry.features.perpetuals.rules.funding import IMPACT_ORDERS_MAX, tradable_lots
from outcry.features.perpetuals.rules.funds import Funds
from outcry.features.perpetuals.rules.isolation import Isolation
from outcry.features.perpetuals.rules.liquidations import Liquidations
from outcry.features.perpetuals.rules.margin import Contract, Margin
from outcry.features.perpetuals.rules.markets import PerpetualMarket
from outcry.features.perpetuals.rules.oracle import MARK_TICKS_MAX, Oracle
from outcry.features.perpetuals.rules.plan import limit_key, taker_of
from outcry.features.perpetuals.rules.requirements import (
    after_trade,
    direction,
    expected_open_lots,
    exposures,
    gap_margin_note,
    initial,
)
from outcry.features.perpetuals.rules.steps import next_step
from outcry.features.perpetuals.rules.views import (
    BackstopView,
    FundsView,
    MarginView,
    PerpetualView,
    PositionView,
    PostedView,
    PreviewView,
    ReportView,
)
from outcry.features.perpetuals.types.errors import LeverageTooHigh, NotPerpetual, PriceUncertain

WARNING_PERCENT: Final = 150  # of the maintenance margin; with less equity an account is warned


class PerpetualQueries:
    """The read-only queries of `Perpetuals`, which holds the state."""

    context: ExchangeContext
    clearing: Clearinghouse
    alarms: Alarms
    liquidations: Liquidations
    _markets: dict[int, PerpetualMarket]
    _funds: Funds
    _isolation: Isolation

    def find(self, number: int) -> PerpetualMarket:
        """The perpetual market with this number. Errors: `UnknownMarket`, `NotPerpetual`."""
        symbol = self.context.engine.book(number).symbol
        if number not in self._markets:
            raise NotPerpetual(f"{symbol} is a spot market; {NotPerpetual.advice}")
        return self._markets[number]

    def markets(self) -> list[PerpetualView]:
        """All, by their numbers."""
        return [self.market(number) for number in self._markets]

    def market(self, number: int) -> PerpetualView:
        """A view of the perpetual market with this number. Errors: those of `find`."""
        market, time_ms = self.find(number), self.context.time_ms
        contract, guard, funding = market.contract, market.guard, market.funding
        near = (margin.health() for margin in self.alarms.near if contract in margin.positions)
        return PerpetualView(
            number,
            contract.terms,
            guard.state,
            guard.reason,
            guard.mark,
            guard.index,
            guard.reporting_ppm,
            funding.rate,
            funding.until_ms(time_ms),
            funding.next_rate(time_ms),
            contract.open_lots,
            sum(equity < needed for equity, needed in near),
            contract.posted,
            contract.limits(),
        )

    def price_reports(self, number: int) -> list[ReportView]:
        """The newest of each validator that has made one. Errors: those of `find`."""
        return self.context.the(Oracle).views(self.find(number).contract.number)

    def margin(self, address: bytes) -> MarginView:
        """That of an account. Errors: `UnknownAccount`."""
        return self._view(self._margin(self.context.accounts.known(address)))

    def margins(self, address: bytes) -> list[MarginView]:
        """That of an account, then those of its isolated subaccounts. Errors: `UnknownAccount`."""
        account = self.context.accounts.known(address)
        others = [other for _, other in sorted(account.subaccounts.items())]
        isolated = [other for other in others if other in self._isolation.accounts]
        return [self._view(self._margin(one)) for one in (account, *isolated)]

    def preview(
        self, address: bytes, order: Place, leverage: int = 0, isolated_units: int = 0
    ) -> PreviewView:
        """What an order would do, with another `leverage` or as an `Isolate` unless these are 0.

        Errors: `UnknownAccount`, `LeverageTooHigh`, `PriceUncertain` before the first price, and
            those of `find` and `Isolation.trial`.
        """
        account, market = self.context.accounts.known(address), self.find(order.market)
        contract, before = market.contract, self._margin(account).copy()
        if not contract.mark:
            raise PriceUncertain(
                f"{contract.book.symbol} has no price yet; {PriceUncertain.advice}"
            )
        leverage = leverage or _leverage(before, contract)
        check_leverage(contract, leverage)
        before.leverage = before.leverage | {contract: leverage}
        if isolated_units:
            before = self._isolation.trial(account, contract, isolated_units, leverage)
        order, refusal = market.order_entry.cut(account, order), None
        try:
            market.order_entry.check(before, order)
        except ActionFault as fault:
            refusal = fault.code, fault.sentence
        price = self._likely_price(contract, order)
        fee = taker_of(before, contract, order).fee(order.size * price * contract.tick_units)
        after = after_trade(before, contract, direction(order.side) * order.size, price, fee)
        open_lots = expected_open_lots(before, contract, order)
        needed = max(0, initial(after, {}, open_lots) - initial(before, {}, {}))
        note = gap_margin_note(after, exposures(after, self.clearing.contracts.values()), open_lots)
        return PreviewView(price, fee, needed, self._view(after, open_lots), refusal, note)

    def funds(self) -> FundsView:
        """All money, counted account by account."""
        clearing, losses, token = self.clearing, self.liquidations.losses, self.clearing.token
        accounts, staking = self.context.accounts.by_index, self.context.genesis.staking
        elsewhere = sum(
            item.wallets[token].free + item.wallets[token].reserved for item in accounts
        )
        if staking is not None and staking.token == token:
            elsewhere += sum(item.bonded + item.unbonding for item in accounts)
        if (notes := self.context.get(Notes)) is not None:
            elsewhere += notes.publisher.held()[token]
        wallets = enumerate(clearing.insurance.wallets.genesis)
        return FundsView(
            token,
            clearing.insurance.address,
            clearing.insured,
            {other: wallet.free for other, wallet in wallets if wallet.free and other != token},
            sum(margin.value() for margin in clearing.margins.values()),
            clearing.pots(),
            self.context.supply[token] - elsewhere,
            self.context.supply[token],
            losses.insured,
            losses.shared,
        )

    def _margin(self, account: Account) -> Margin:
        return self.clearing.margins.get(account) or Margin(account)

    def _likely_price(self, contract: Contract, order: Place) -> int:
        """The mean of what the book offers, and for the rest of the order's own or the mark."""
        book, left, total = contract.book, order.size, 0
        against = book.asks if order.side is Side.BUY else book.bids
        for other, lots in islice(
            tradable_lots(self.clearing, contract, against), IMPACT_ORDERS_MAX
        ):
            if not left or book.is_calling or other.level.key < limit_key(order, against):
                break
            total += min(left, lots) * other.level.price
            left -= min(left, lots)
        total += left * (order.price or contract.mark)
        return (2 * total + order.size) // (2 * order.size)

    def _view(self, margin: Margin, open_lots: dict[Contract, int] | None = None) -> MarginView:
        contracts, funds = self.clearing.contracts.values(), self._funds
        (equity, needed), value = margin.health(), margin.value()
        required = initial(margin, exposures(margin, contracts), open_lots or {})
        offers = [
            item for item in margin.account.waiting_orders() if isinstance(item, BackstopOffer)
        ]
        posted = [
            PostedView(
                collateral.token,
                margin.posted[contract] * collateral.lot_units,
                contract.backing(margin.posted[contract] * contract.lot_worth),
                funds.withdrawable(margin, collateral.token),
            )
            for contract in contracts
            if contract in margin.posted and (collateral := contract.terms.collateral) is not None
        ]
        return MarginView(
            margin.account.address,
            None if margin.isolated is None else margin.isolated.number,
            value - margin.profit(),
            value,
            equity,
            required,
            needed,
            margin.realisable() + margin.backing() - required,
            funds.withdrawable(margin, self.clearing.token),
            _health(margin),
            tuple(_position(margin, contract) for contract in margin.contracts()),
            tuple(posted),
            tuple(
                BackstopView(one.request.source, one.number, one.order, one.left) for one in offers
            ),
            {contract.number: _leverage(margin, contract) for contract in contracts},
        )


def check_leverage(contract: Contract, leverage: int) -> None:
    """Raise `LeverageTooHigh` above the market's maximum."""
    most = contract.terms.leverage_max
    if leverage > most:
        raise LeverageTooHigh(f"{contract.book.symbol} allows a leverage of {most}; choose no more")


def liquidation_price(margin: Margin, contract: Contract) -> int | None:
    """The first mark against a position at which its account would lack maintenance margin, if all
    other marks stayed; None if there is none."""
    size, posted = margin.size(contract), margin.posted.get(contract, 0)

    def own(mark: int) -> int:
        worth = mark * contract.tick_units
        return (
            size * worth
            + contract.backing(posted * worth)
            - contract.maintenance(abs(size) * worth)
        )

    equity, needed = margin.health()
    others = equity - needed - own(contract.mark)
    marks = range(MARK_TICKS_MAX, 0, -1) if size > 0 else range(1, MARK_TICKS_MAX + 1)
    place = bisect_left(marks, True, key=lambda mark: others + own(mark) < 0)
    return marks[place] if place < len(marks) else None


def _position(margin: Margin, contract: Contract) -> PositionView:
    held = margin.positions[contract]
    worth = held.size * contract.lot_worth
    return PositionView(
        contract.number,
        held.size,
        held.cost,
        contract.mark,
        worth - held.cost,
        held.realised,
        held.received - held.due(contract.funding),
        _leverage(margin, contract),
        contract.maintenance(abs(worth)),
        liquidation_price(margin, contract),
    )


def _leverage(margin: Margin, contract: Contract) -> int:
    terms = contract.terms
    return min(margin.leverage.get(contract) or terms.leverage_default, terms.leverage_max)


def _health(margin: Margin) -> str:
    equity, needed = margin.health()
    if equity < needed:
        return "waiting" if next_step(margin) is None else "liquidating"
    return "warning" if 100 * equity < WARNING_PERCENT * needed else "healthy"
