"""The errors of a solver's program.

ClientFault
  InvalidSolverFile     E081
  PairUnpriced          E082
LocalFault
  SolverLedgerUnusable  E083
  SolverRunning         E084
"""

from outcry.client.faults import ClientFault
from outcry.primitives.faults import LocalFault


class InvalidSolverFile(ClientFault, code="E081"):
    """A solver's settings cannot be read, or one of them is wrong."""

    advice = "correct the file as docs/operations/solver.md shows"


class PairUnpriced(ClientFault, code="E082"):
    """A solver has no price for an asset, so it does not quote the asset."""

    advice = "wait for orders in its market, or set a price under [prices] in the solver's file"


class SolverLedgerUnusable(LocalFault, code="E083"):
    """The file with a solver's answers cannot be read or written."""

    advice = "check the disk, or move a damaged file away: open swaps continue without it"


class SolverRunning(LocalFault, code="E084"):
    """Another solver runs with this wallet."""

    advice = "stop it first, or use another wallet"
