"""The route about the prices that validators report, and about this node's own sources."""

from collections.abc import Mapping
from typing import Final

from outcry.answers.queries import Nothing
from outcry.exchange import Exchange
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.views import PerpetualView as Perpetual
from outcry.features.perpetuals.service.market_routes import perpetuals_of
from outcry.features.perpetuals.service.price_notes import price_note
from outcry.features.perpetuals.service.service import PerpetualsService
from outcry.features.perpetuals.types import queries
from outcry.features.perpetuals.types.responses import OracleMarketView, OracleView, PriceReportView
from outcry.features.staking.service.directory import Validators
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.route import Call, Route

UNCACHED_REPORTS_ITEMS_MAX: Final = 256  # clients share a larger answer for a second or more


async def read_oracle(call: Call[Nothing, Nothing]) -> OracleView:
    """A network without perpetual markets has no reports; that is no error."""
    node, exchange = call.node, call.node.exchange
    service, perpetuals = node.service(PerpetualsService), exchange.perpetuals
    if perpetuals is None:
        return OracleView(exchange.height, exchange.time_ms, [], service.price_sources())
    names = await _names(node)  # from here on nothing waits: all of it is of one block

    def make() -> OracleView:
        markets = [_market(exchange, item, names) for item in perpetuals.markets()]
        return OracleView(exchange.height, exchange.time_ms, markets, service.price_sources())

    if len(perpetuals.clearing.contracts) * len(names) <= UNCACHED_REPORTS_ITEMS_MAX:
        return make()
    return service.reports.get(exchange.height, make)


async def _names(node: NodeInterface) -> dict[int, str]:
    """Those of the validators in force, by place."""
    if node.exchange.staking is None:
        return {place: item.name for place, item in enumerate(node.genesis.validators)}
    in_force = (await node.service(Validators).listing()).in_force
    return {item.place: item.name for item in in_force if item.place is not None}


def _market(exchange: Exchange, found: Perpetual, names: Mapping[int, str]) -> OracleMarketView:
    return OracleMarketView(
        market=found.terms.market.symbol,
        state=found.state,
        note=price_note(found),
        mark=found.mark or None,
        index=found.index or None,
        reporting_ppm=found.reporting_ppm,
        reports=_reports(exchange, found.market, names),
    )


def _reports(exchange: Exchange, market: int, names: Mapping[int, str]) -> list[PriceReportView]:
    """One for each validator that has power, also if it has reported nothing."""
    powers = exchange.inbox.powers
    total = sum(powers)
    reported = {report.place: report for report in perpetuals_of(exchange).price_reports(market)}
    found = []
    for place, power in enumerate(powers):
        if not power:
            continue
        who, report = (
            (names.get(place, f"place {place}"), power * PPM // total),
            reported.get(place),
        )
        if report is None:
            found.append(PriceReportView(*who, None, None, None, None, "none"))
            continue
        age_ms = max(0, exchange.time_ms - report.time_ms)  # its clock may be ahead
        fields = report.ticks, report.spread_ppm, report.sources
        found.append(PriceReportView(*who, *fields, age_ms, report.verdict))
    return found


ROUTES = [Route.of(queries.ORACLE, read_oracle)]
