"""The errors of the aggregator and of signed limit orders."""

from outcry.client.faults import ClientFault


class ContractMissing(ClientFault, code="E590"):
    """A contract that swaps need has not been deployed on this chain yet."""

    advice = "run outcry swap deploy, once for all users of the chain"


class ContractDiffers(ClientFault, code="E591"):
    """The settings name an address that does not have this release's contract."""

    advice = "remove that address from routing.toml, then run outcry swap deploy"


class AggregatorOutdated(ClientFault, code="E048"):
    """A venue needs a newer aggregator than the one that your swaps use."""

    advice = "run outcry swap deploy, once for all users of the chain"


class NotASwap(ClientFault, code="E592"):
    """A transaction's data is not a call of the aggregator."""

    advice = "do not sign it, and ask its author what it does"


class InvalidLimitOrder(ClientFault, code="E593"):
    """A signed limit order cannot be made, filled or cancelled as asked."""

    advice = "correct it as docs/internals/routing/contracts.md shows"
