"""Routes about perpetual markets: their terms and prices, funding, liquidations, the insurance."""

from decimal import Decimal
from functools import partial

from outcry.answers.queries import Nothing
from outcry.exchange import Exchange
from outcry.exchange.types.genesis import DOLLARS, PPM
from outcry.features.perpetuals.rules.feature import Perpetuals as Feature
from outcry.features.perpetuals.rules.risk_limits import GAP_PPM
from outcry.features.perpetuals.rules.views import PerpetualView as Perpetual
from outcry.features.perpetuals.service.price_notes import price_note
from outcry.features.perpetuals.service.service import PerpetualsService
from outcry.features.perpetuals.service.tables import (
    INSTALMENTS_OF_MARKET,
    LIQUIDATIONS_OF_MARKET,
    LiquidationRow,
)
from outcry.features.perpetuals.types import queries, responses
from outcry.features.perpetuals.types.errors import NotPerpetual
from outcry.features.perpetuals.types.queries import PerpetualHistoryQuery, PerpetualQuery
from outcry.node.api.route import Call, Route
from outcry.node.api.routes.markets import market_id, side_text
from outcry.node.api.texts import hexed


def perpetuals_of(exchange: Exchange) -> Feature:
    """Return the exchange's perpetual futures, or raise `NotPerpetual` if it has none."""
    if exchange.perpetuals is None:
        raise NotPerpetual(
            f"this network has no perpetual markets, because it has none of {', '.join(DOLLARS)} "
            "as their margin; trade in the spot markets of /v1/markets"
        )
    return exchange.perpetuals


def perpetual_id(exchange: Exchange, symbol: str) -> int:
    """The id of the perpetual market that is called so. Errors: `NotPerpetual`, `UnknownMarket`."""
    perpetuals_of(exchange)
    number = market_id(exchange, symbol)
    if not exchange.markets[number].is_perpetual:
        raise NotPerpetual(f"{symbol} is a spot market; choose one of /v1/perpetuals")
    return number


def named_perpetual(exchange: Exchange, symbol: str) -> responses.PerpetualView:
    """The market after the newest block. Errors: `NotPerpetual`, `UnknownMarket`."""
    return _view(exchange, perpetuals_of(exchange).market(perpetual_id(exchange, symbol)))


def _view(exchange: Exchange, found: Perpetual) -> responses.PerpetualView:
    terms, tokens = found.terms, exchange.genesis.tokens
    market, collateral = terms.market, None
    if terms.collateral is not None:
        token, lot_units, haircut_ppm = terms.collateral
        symbol = tokens[token].symbol
        collateral = responses.CollateralView(token, symbol, lot_units, haircut_ppm, found.posted)
    limits = None
    if found.limits is not None:
        leverage = min(PPM // GAP_PPM, terms.leverage_max)
        limits = responses.RiskLimitsView(found.limits.threshold, leverage, found.limits.cap)
    return responses.PerpetualView(
        id=found.market,
        symbol=market.symbol,
        asset=terms.asset,
        quote=tokens[market.quote].symbol,
        quote_token=market.quote,
        lot=f"{Decimal(terms.lot.numerator) / terms.lot.denominator:f}",
        tick_units=market.tick_units,
        maker_ppm=market.maker_ppm,
        taker_ppm=market.taker_ppm,
        leverage_max=terms.leverage_max,
        tiers=[responses.MarginTierView(*tier) for tier in terms.tiers],
        collateral=collateral,
        state=found.state,
        note=price_note(found),
        mark=found.mark or None,
        index=found.index or None,
        reporting_ppm=found.reporting_ppm,
        rate_ppm=found.rate_ppm,
        rate_until_ms=found.rate_until_ms,
        next_rate_ppm=found.next_rate_ppm,
        open_interest=found.open_lots,
        waiting_liquidations=found.waiting,
        limits=limits,
        is_slow=terms.is_slow,
    )


def liquidation_view(row: LiquidationRow) -> responses.LiquidationView:
    return responses.LiquidationView(
        number=row.position,
        time_ms=row.time_ms,
        height=row.height,
        account=hexed(row.account),
        side=side_text(row.side),
        size=row.size,
        price=row.price,
        deleveraged=bool(row.deleveraged),
    )


def _insurance(exchange: Exchange) -> responses.InsuranceView:
    """Counts all accounts. Errors: `NotPerpetual`."""
    funds, tokens = perpetuals_of(exchange).funds(), exchange.genesis.tokens
    return responses.InsuranceView(
        height=exchange.height,
        token=funds.token,
        address=hexed(funds.insurance_address),
        units=funds.insurance,
        bought={tokens[token].symbol: units for token, units in funds.bought.items()},
        paid=funds.insurance_paid,
        shared=funds.shared,
        margins=funds.margins,
        pots=funds.pots,
        held=funds.held,
        supply=funds.supply,
    )


async def list_perpetuals(call: Call[Nothing, Nothing]) -> responses.Perpetuals:
    """A network without any has none; that is no error.

    In a network without perpetual markets, this list, that of `GET /v1/oracle` and the margin's
    history are empty. The other routes refuse with E219, as they do for a spot market's symbol.
    """
    exchange = call.node.exchange
    found = [] if exchange.perpetuals is None else exchange.perpetuals.markets()
    return responses.Perpetuals(
        exchange.height, exchange.time_ms, [_view(exchange, item) for item in found]
    )


async def read_perpetual(call: Call[PerpetualQuery, Nothing]) -> responses.PerpetualView:
    """One perpetual market, by its symbol. Errors: `NotPerpetual`, `UnknownMarket`."""
    return named_perpetual(call.node.exchange, call.parameters.symbol)


async def list_instalments(call: Call[PerpetualHistoryQuery, Nothing]) -> responses.Instalments:
    """A page of a market's funding payments. Errors: `NotPerpetual`, `UnknownMarket`."""
    query, node = call.parameters, call.node
    market = perpetual_id(node.exchange, query.symbol)
    rows = await call.read_page(node.index.page, INSTALMENTS_OF_MARKET, (market,))
    return responses.Instalments(
        query.symbol,
        [
            responses.InstalmentView(row.position, row.time_ms, row.height, row.rate_ppm, row.mark)
            for row in rows
        ],
    )


async def list_liquidations(call: Call[PerpetualHistoryQuery, Nothing]) -> responses.Liquidations:
    """A page of a market's liquidations. Errors: `NotPerpetual`, `UnknownMarket`."""
    query, node = call.parameters, call.node
    market = perpetual_id(node.exchange, query.symbol)
    rows = await call.read_page(node.index.page, LIQUIDATIONS_OF_MARKET, (market,))
    return responses.Liquidations(query.symbol, [liquidation_view(row) for row in rows])


async def read_insurance(call: Call[Nothing, Nothing]) -> responses.InsuranceView:
    """As of a recent block, whose height it tells. Errors: `NotPerpetual`.

    The count takes long, so a node gives everybody the same answer for at least a second. The
    insurance fund's share of each fee has no event of its own.
    """
    exchange = call.node.exchange
    recent = call.node.service(PerpetualsService).insurance
    return recent.get(exchange.height, partial(_insurance, exchange))


ROUTES = [
    Route.of(queries.PERPETUALS, list_perpetuals),
    Route.of(queries.PERPETUAL, read_perpetual),
    Route.of(queries.INSTALMENTS, list_instalments, history=["fills"]),
    Route.of(queries.LIQUIDATIONS, list_liquidations, history=["fills"]),
    Route.of(queries.INSURANCE, read_insurance),
]
