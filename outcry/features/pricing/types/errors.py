"""What can be wrong with paying for a service."""

from outcry.exchange.types.faults import ActionFault


class FeeAboveBound(ActionFault, code="E340"):
    """A service costs more of the stake token than the payer has signed for."""

    advice = "see the present prices with outcry fees services, then try again"


class NoPaidServices(ActionFault, code="E341"):
    """The network sells no services: that needs staking."""

    advice = "use another network"

    def __init__(self) -> None:
        super().__init__(f"paid services need a network with staking; {self.advice}")


class ServiceRefused(ActionFault, code="E342"):
    """The service is not sold here, or not for this duration."""

    advice = "see what you have with outcry fees subscriptions, and buy less"


class NoDownloadCredit(ActionFault, code="E344"):
    """A download beyond the free rate needs more credit than the owner has at this node."""

    advice = "try again later, or buy credit with outcry fees buy-downloads"
