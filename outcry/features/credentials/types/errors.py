"""The errors of credentials."""

from outcry.exchange.types.faults.orders import ActionFault
from outcry.primitives.faults import LocalFault
from outcry.primitives.runtime.installing import install_advice


class ClaimMissing(ActionFault, code="E323"):
    """The listing, room or market requires a claim that the owner does not have."""

    advice = "get one with outcry credential show"


class UnknownIssuer(ActionFault, code="E324"):
    """Operators have not admitted this issuer, or have removed it."""

    advice = "choose one of outcry issuer list"


class ShowingRefused(ActionFault, code="E325"):
    """The showing is for a different day or jurisdiction, or validators have not accepted its
    proof.
    """

    advice = "see outcry credential claims, and show the credential again"


class ShowingsFull(ActionFault, code="E326"):
    """Too many credential showings are waiting to be verified."""

    advice = "try again in a few minutes"


class RoomExists(ActionFault, code="E328"):
    """Only a new room can require a claim."""

    advice = "open a room with another name"


class NoCredentials(ActionFault, code="E329"):
    """Credentials need a network with staking."""

    advice = "use another network"


class AnonCredsMissing(LocalFault, code="E330"):
    """The package anoncreds is not installed."""

    advice = install_advice("credentials")


class CredentialUnusable(LocalFault, code="E331"):
    """A file or a value does not fit this step of issuing or showing a credential."""

    advice = "compare your steps with docs/trading/credentials.md"
