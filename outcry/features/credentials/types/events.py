"""The events of credentials."""

from outcry.exchange.types.events.account_event import AccountEvent
from outcry.primitives.codec import Bytes20, Unsigned


class IssuerAdmitted(AccountEvent, tag=204):
    """The account's vote has completed the resolution that admits an issuer."""

    issuer: Unsigned


class IssuerRemoved(AccountEvent, tag=201):
    """The account's vote has completed the resolution that removes an issuer."""

    issuer: Unsigned


class CredentialShown(AccountEvent, tag=202):
    """A showing of the account's owner waits for validators."""

    showing: Unsigned


class ShowingChecked(AccountEvent, tag=203):
    """The validator of `operator` has reported on a showing, which is in this `state` now."""

    showing: Unsigned
    operator: Bytes20
    verdict: str
    state: str
