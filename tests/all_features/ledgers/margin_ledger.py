"""The ledger's rules for margins, positions, funding and losses."""

from outcry.features.perpetuals.rules.margin import SCALE
from outcry.features.perpetuals.types.events import (
    CollateralSold,
    DebtCancelled,
    Funded,
    FundingSettled,
    InsurancePaid,
    Liquidating,
    LossShared,
    MarginMoved,
    PositionChanged,
)
from outcry.primitives.codec import AMOUNT_MAX
from tests.all_features.findings import require
from tests.all_features.ledger import MARGIN, POSITION, WALLET, Ledger, Order, rule

DISCOUNT_PERCENT_MAX = 5  # below the mark, if collateral is sold


@rule(MarginMoved)
def _margin_moved(ledger: Ledger, event: MarginMoved) -> None:
    """Rule: margin may return to the wallet of its own account at any time."""
    if event.units > 0:
        ledger.mandates.use(event.source, event.account, event.units, ("margin", event.token))
    ledger.add(event.account, WALLET, event.token, -event.units)
    ledger.add(event.account, MARGIN, event.token, event.units)


@rule(Liquidating)
def _liquidating(ledger: Ledger, event: Liquidating) -> None:
    """Rule: the exchange gives an order for an account that lacks its maintenance margin."""
    value = _as_told(ledger.margin_value(event.account))
    require(value <= event.equity < event.maintenance, f"a margin of {value} is enough")
    terms = event.market, event.side, event.price, event.size
    ledger.orders[event.order] = Order(None, event.account, *terms)


@rule(PositionChanged)
def _position_changed(ledger: Ledger, event: PositionChanged) -> None:
    """Rule: without a trade a position only shrinks, at the mark or for the account's gain; or,
    if the account is deleveraged, within the discount of a liquidation."""
    account, market, lots = event.account, event.market, event.lots
    held = ledger.balances[account, POSITION, market]
    cost = lots * event.price * ledger.exchange.markets[market].tick_units
    if event.cause != "trade":
        require(held * lots < 0 and abs(lots) <= abs(held), f"{event.cause} opens a position")
    if event.cause in ("trade", "liquidation"):
        ledger.unbooked[account, market, event.price] -= lots
    else:
        loss = cost - lots * ledger.lot_worth(market)
        percent = DISCOUNT_PERCENT_MAX if event.cause == "deleveraging" else 0
        most = abs(lots) * ledger.lot_worth(market) * percent // 100
        require(loss <= most, f"{event.cause} costs {loss} units beyond the mark")
    ledger.unbooked[account] -= event.fee
    ledger.add(account, MARGIN, ledger.dollars, -cost - event.fee)
    ledger.add(account, POSITION, market, lots)
    if not held + lots:
        del ledger.funding[account, market]


@rule(Funded)
def _funded(ledger: Ledger, event: Funded) -> None:
    """Rule: positions owe funding on their value at the mark."""
    per_lot = event.rate_ppm * ledger.lot_worth(event.market)
    for (account, kind, market), size in ledger.balances.items():
        if kind == POSITION and market == event.market:
            ledger.funding[account, market] += size * per_lot


@rule(FundingSettled)
def _funding_settled(ledger: Ledger, event: FundingSettled) -> None:
    units = -ledger.funding[event.account, event.market] // SCALE
    require(event.units == _as_told(units), f"the position owes {-units} units")
    ledger.funding[event.account, event.market] += units * SCALE
    ledger.add(event.account, MARGIN, ledger.dollars, units)


@rule(CollateralSold)
def _collateral_sold(ledger: Ledger, event: CollateralSold) -> None:
    """Rule: the insurance buys the collateral of a margin that is worth less than nothing."""
    require(ledger.margin_value(event.account) < 0, "the margin has no debt")
    ledger.add(event.account, MARGIN, event.token, -event.units)
    ledger.add(event.account, MARGIN, ledger.dollars, event.proceeds)
    ledger.add(ledger.insurance, WALLET, event.token, event.units)
    ledger.add(ledger.insurance, WALLET, ledger.dollars, -event.proceeds)
    ledger.losses += event.proceeds


@rule(DebtCancelled)
def _debt_cancelled(ledger: Ledger, event: DebtCancelled) -> None:
    debt = -ledger.margin_value(event.account)
    require(event.units == _as_told(debt), "that is not the margin's debt")
    ledger.add(event.account, MARGIN, ledger.dollars, debt)
    ledger.losses += debt


@rule(InsurancePaid, LossShared)
def _loss_paid(ledger: Ledger, event: InsurancePaid | LossShared) -> None:
    """Rule: the insurance and then margins, never wallets, pay the debts of this block."""
    ledger.losses -= event.units
    require(event.units >= 0 and ledger.losses >= 0, "it is more than was lost")
    kind = WALLET if isinstance(event, InsurancePaid) else MARGIN
    ledger.add(event.account, kind, ledger.dollars, -event.units)
    if event.units == AMOUNT_MAX:
        ledger.understated.add((event.account, kind, ledger.dollars))


def _as_told(units: int) -> int:
    """An event has the largest amount in the place of a sum beyond it."""
    return max(-AMOUNT_MAX, min(units, AMOUNT_MAX))
