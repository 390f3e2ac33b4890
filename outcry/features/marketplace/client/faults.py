"""The errors of the marketplace that a client finds by itself."""

from outcry.client.faults import ClientFault


class PurchaseRepeated(ClientFault, code="E376"):
    """You have just bought from this listing, or such a payment may still be executed."""

    advice = "see outcry shop purchases, and to buy again add --another, or another=True"


class NotShownYet(ClientFault, code="E377"):
    """A listing or a purchase was made, but the node does not show it."""

    advice = "do not repeat it, but look for it with outcry shop listings or outcry shop purchases"


class NotTheOwner(ClientFault, code="E378"):
    """Addresses and deliveries are sealed to the wallet of a main account."""

    advice = "use the owner's wallet, and no subaccount"


class DestinationRefused(ClientFault, code="E823"):
    """The address is not in a country that the shipping option serves, so nothing was paid."""

    advice = "name the address's country, and choose a shipping option that serves it"
