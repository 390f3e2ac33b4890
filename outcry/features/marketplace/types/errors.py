"""The errors of the marketplace's rules."""

from outcry.exchange.types.faults.orders import ActionFault


class UnknownListing(ActionFault, code="E361"):
    """No listing with this number is for sale, or it is another seller's."""

    advice = "find its number with outcry shop search, or yours with outcry shop listings"


class ListingRefused(ActionFault, code="E362"):
    """A listing or a file is beyond the limits of the marketplace."""

    advice = "change what the message names"


class ListingChanged(ActionFault, code="E363"):
    """The listing has changed since you read it."""

    advice = "read it again with outcry shop show, then repeat this"


class OutOfStock(ActionFault, code="E364"):
    """The requested quantity exceeds the remaining stock."""

    advice = "buy fewer, or another variant"


class PurchaseRefused(ActionFault, code="E365"):
    """The listing is your own, or does not offer this variant, shipping option or arbiter."""

    advice = "see what it offers with outcry shop show"


class UnknownPurchase(ActionFault, code="E366"):
    """There is no purchase with this number."""

    advice = "see yours with outcry shop purchases"


class StepRefused(ActionFault, code="E367"):
    """Your role cannot take this step in the present state of the purchase."""

    advice = "see what you can do with outcry shop status"


class ReviewRefused(ActionFault, code="E368"):
    """Each side reviews once, within 30 days of a purchase's end, and the seller answers once."""

    advice = "see what you can do with outcry shop status"


class ArbiterRefused(ActionFault, code="E369"):
    """The account is not an active arbiter, or its bond is too small."""

    advice = "see the arbiters and their bonds with outcry shop arbiters"


class MarketplaceFull(ActionFault, code="E370"):
    """The owner or the network has reached its limit of listings or purchases."""

    advice = "repeat this when one of them has ended"
