"""Loans in the SDK: `viewer.loans`, `trader.loans`, and a shielded wallet's lending and
borrowing."""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.loans.client.trader import LoansTrader as LoansTrader
    from outcry.features.loans.client.viewer import LoansViewer as LoansViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
