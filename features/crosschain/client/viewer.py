"""`viewer.crosschain`: solvers, their quotes, and locks."""

from outcry.client.namespace import Namespace


class CrosschainViewer(Namespace):
    """Solvers, their quotes, and locks."""
