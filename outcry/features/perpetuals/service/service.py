"""The service for perpetual futures: a validator's price reports, and metrics of the markets."""

from collections.abc import Iterator, Sequence
from typing import Final, get_args

from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.feature import Perpetuals
from outcry.features.perpetuals.rules.views import PerpetualView
from outcry.features.perpetuals.service.oracle.reporting import PriceReporter
from outcry.features.perpetuals.types.responses import (
    InsuranceView,
    OracleView,
    PriceState,
    SourceView,
)
from outcry.node.api.recent import Recent
from outcry.node.node import Node
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics

ORACLE_SHOWN: Final = Shown(frozenset({"reports"}), {"sources": "market", "source_up": "source"})


class PerpetualsService(Service):
    """One node's price reporter, which a gateway lacks, and its cached views.

    Errors: `ConfigInvalid`.
    """

    def __init__(self, node: Node) -> None:
        super().__init__(node)
        self.insurance = Recent[InsuranceView]()
        self.reports = Recent[OracleView]()
        self._reporter: PriceReporter | None = None
        if node.role == "validator":
            self._reporter = PriceReporter(
                node.config,
                node.genesis,
                node.exchange,
                lambda: node.is_behind,
                node.clock.now_ms,
                lambda: node.ledger.due_ms,
            )

    async def run(self) -> None:
        if self._reporter is not None:
            await self._reporter.run(self._node.post)

    def tick(self, now_ms: int) -> None:
        if self._reporter is not None:
            self._node.post(self._reporter.report(now_ms))

    def price_sources(self) -> list[SourceView]:
        """Where this node gets the prices that it reports."""
        return [] if self._reporter is None else self._reporter.sources()

    def metrics(self) -> Iterator[Metric]:
        if self._reporter is not None:
            yield from from_statistics("outcry_oracle", self._reporter.statistics(), ORACLE_SHOWN)
        perpetuals = self._node.exchange.context.get(Perpetuals)
        if perpetuals is not None and self._node.closed() is None:
            yield from market_metrics(perpetuals.markets())


def market_metrics(markets: Sequence[PerpetualView]) -> Iterator[Metric]:
    """How the perpetual markets stand, by symbol."""
    for view in markets:
        labels = {"market": view.terms.market.symbol}
        for state in get_args(PriceState):
            text = "1 for the state that the price of this perpetual market is in, else 0."
            is_in = view.state == state
            yield Metric("outcry_perpetual_state", text, is_in, {**labels, "state": state})
        if view.state != "ended":
            text = "1 while this perpetual market has a good price, and so can liquidate."
            yield Metric("outcry_perpetual_price_good", text, view.state == "good", labels)
        text = "The part of the power whose prices of this market count, from 0 to 1."
        yield Metric("outcry_perpetual_reporting_ratio", text, view.reporting_ppm / PPM, labels)
        text = "Accounts with a position in this market that lack maintenance margin."
        yield Metric("outcry_perpetual_waiting_liquidations", text, view.waiting, labels)
