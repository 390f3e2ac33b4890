"""`trader.crosschain`: deposits from other chains, and withdrawals to them."""

from outcry.client.namespace import TraderNamespace
from outcry.features.crosschain.client.viewer import CrosschainViewer


class CrosschainTrader(CrosschainViewer, TraderNamespace):
    """Deposits from other chains, and withdrawals to them."""
