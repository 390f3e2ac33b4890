"""Proven markets in the SDK: `viewer.proven` and `trader.proven`.

viewer    reading
trader    orders
money     deposits, payments, and moves between the ledgers
session   what is checked before anything is signed
chain     the owner's calls of the contracts; only this loads web3
files     what a wallet keeps
steps     the record of a deposit, payment or move that is under way
"""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:
    from outcry.features.proven.client.trader import ProvenSubmission as ProvenSubmission
    from outcry.features.proven.client.trader import ProvenTrader as ProvenTrader
    from outcry.features.proven.client.viewer import ProvenViewer as ProvenViewer
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
