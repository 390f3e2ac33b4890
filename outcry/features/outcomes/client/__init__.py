"""Outcome markets in the SDK: `viewer.outcomes` and `trader.outcomes`."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.outcomes.client.execution import OutcomeExecution as OutcomeExecution
    from outcry.features.outcomes.client.tickets import OutcomeTicket as OutcomeTicket
    from outcry.features.outcomes.client.trader import OutcomesTrader as OutcomesTrader
    from outcry.features.outcomes.client.viewer import OutcomesViewer as OutcomesViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
