"""The errors of other chains and their settings."""

from outcry.client.faults import ClientFault


class InvalidChainSettings(ClientFault, code="E040"):
    """The settings of other chains are unreadable or wrong."""

    advice = "correct chains.toml as docs/trading/chains.md shows"


class ChainNotListed(ClientFault, code="E041"):
    """Your settings have no such chain."""

    advice = "add it to chains.toml as docs/trading/chains.md shows"


class AssetNotListed(ClientFault, code="E042"):
    """Your settings have no such asset on this chain."""

    advice = "choose a listed asset, or add this one to chains.toml"


class TooFewEndpoints(ClientFault, code="E043"):
    """Fewer than two endpoints of another chain have answered."""

    advice = "try again, or correct the endpoints in chains.toml"


class EndpointsDisagree(ClientFault, code="E044"):
    """The endpoints of another chain report different states, so nothing more was signed."""

    advice = "try again, or replace the endpoint that is behind in chains.toml"


class ChainFundsShort(ClientFault, code="E045"):
    """An address on another chain lacks the asset for a payment, or the coin for its gas."""

    advice = "send the rest to that address, then try again"


class SweepPending(ClientFault, code="E046"):
    """A transaction that the sweep depends on is not in a block yet."""

    advice = "continue later with outcry crosschain resume"


class ReceiverUnusable(ClientFault, code="E047"):
    """A withdrawal's receiver refuses the coin, or the token has frozen it."""

    advice = "withdraw to another address, or choose another asset"
