"""The errors of credentials."""

from outcry.exchange.types.faults.orders import ActionFault


class ClaimMissing(ActionFault, code="E323"):
    """The listing, room or market requires a claim that the owner does not have."""

    advice = "get one with outcry credential show"


class UnknownIssuer(ActionFault, code="E324"):
    """Operators have not admitted this issuer, or have removed it."""

    advice = "choose one of outcry issuer list"


class ShowingRefused(ActionFault, code="E325"):
    """The showing is of another day or jurisdiction, or validators have not accepted its proof."""

    advice = "see outcry credential claims, and show the credential again"


class ShowingsFull(ActionFault, code="E326"):
    """Too many showings wait for validators."""

    advice = "repeat this in some minutes"
