"""Views of perpetual markets and of margin: copies that later blocks do not change.

Prices are in ticks, sizes in lots, and amounts in units of the margin's token.
"""

from dataclasses import dataclass

from outcry.exchange.types.actions import Place
from outcry.features.perpetuals.rules.risk_limits import RiskLimits
from outcry.features.perpetuals.rules.terms import Terms


@dataclass(frozen=True, slots=True)
class PerpetualView:
    """A perpetual market, the number `market` among all.

    state           good, unsure, stale, halted or ended; `reason` is that of a halt, else empty
    mark, index     0 before there is one
    reporting_ppm   the part of the power whose reports counted with the last price update
    rate_ppm        funding for eight hours, paid each minute up to block time `rate_until_ms`
    next_rate_ppm   what it will be then, if the premium stays as it was so far in this hour
    open_lots       of all long positions together
    waiting         accounts with a position here that lack maintenance margin
    posted          lots of its collateral in all margins
    limits          on the open interest; None before the first mark
    """

    market: int
    terms: Terms
    state: str
    reason: str
    mark: int
    index: int
    reporting_ppm: int
    rate_ppm: int
    rate_until_ms: int
    next_rate_ppm: int
    open_lots: int
    waiting: int
    posted: int
    limits: RiskLimits | None = None


@dataclass(frozen=True, slots=True)
class ReportView:
    """The newest price that the validator at `place` has reported for a market, at `time_ms`.

    `verdict` is "counts", or why it does not: old, no price, few sources, wide spread.
    """

    market: int
    place: int
    power: int
    ticks: int
    spread_ppm: int
    sources: int
    time_ms: int
    verdict: str


@dataclass(frozen=True, slots=True)
class PositionView:
    """A position of `size` lots, short below 0, which have `cost`, with the same sign.

    profit             open, at the `mark`
    realised, funding  since it was opened: profit without fees, and what it has received
    liquidation_price  the mark at which the account would be liquidated if nothing else changed;
                       None if there is none
    """

    market: int
    size: int
    cost: int
    mark: int
    profit: int
    realised: int
    funding: int
    leverage: int
    maintenance: int
    liquidation_price: int | None


@dataclass(frozen=True, slots=True)
class PostedView:
    """Posted collateral: `units` of a token, counted as `worth`; `withdrawable` ones may leave."""

    token: int
    units: int
    worth: int
    withdrawable: int


@dataclass(frozen=True, slots=True)
class BackstopView:
    """A backstop offer: number `order`, which envelope `source` asked for, with `left` lots."""

    source: bytes
    order: int
    request: Place
    left: int


@dataclass(frozen=True, slots=True)
class MarginView:
    """The margin of an account; `margin` and `requirements` have the formulas.

    isolated  the one market of an isolated subaccount, else None
    health    healthy, warning (near its liquidation), liquidating, or waiting (for a good price,
              to be liquidated)
    leverage  by market, for all perpetual markets
    """

    address: bytes
    isolated: int | None
    cash: int
    value: int
    equity: int
    initial: int
    maintenance: int
    free: int
    withdrawable: int
    health: str
    positions: tuple[PositionView, ...]
    posted: tuple[PostedView, ...]
    backstops: tuple[BackstopView, ...]
    leverage: dict[int, int]


@dataclass(frozen=True, slots=True)
class PreviewView:
    """An account's margin `after` an order was filled whole at `price`, for a taker's `fee`.

    `needed` is how much more initial margin that takes, 0 if it takes less. `refusal` is the fault
    with which the order would be refused now, as (code, sentence), or None. `note` says why the
    account needs the gap margin, if it does.
    """

    price: int
    fee: int
    needed: int
    after: MarginView
    refusal: tuple[str, str] | None
    note: str = ""


@dataclass(frozen=True, slots=True)
class FundsView:
    """All money of perpetual futures in the margin's `token`, counted account by account.

    `margins` (the values of all accounts) and `pots` (funding under way) add up to what is `held`:
    the `supply` of the token in the exchange, less what is in wallets, stakes and the pool. The
    `insurance` is a wallet, and has `bought` units of other tokens. `insurance_paid` and `shared`
    are all debts so far that it has paid, and that traders have.
    """

    token: int
    insurance_address: bytes
    insurance: int
    bought: dict[int, int]
    margins: int
    pots: int
    held: int
    supply: int
    insurance_paid: int
    shared: int
