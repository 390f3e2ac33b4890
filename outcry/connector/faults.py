"""Why a connector does not start or cannot go on. What bots are told is in `errors`.

LocalFault
  ConnectorKeyInvalid       E061  the key is not authorized
  ConnectorKeyTooStrong     E062  the key can move money
  ConnectorPortTaken        E063  the port cannot be used
  ConnectorJournalUnusable  E064  the journal cannot be read or written
  ConnectorTooFarBehind     E076  too much has happened since the journal's last block
"""

from outcry.primitives.faults import LocalFault


class ConnectorKeyInvalid(LocalFault, code="E061"):
    """The connector's key has expired, was revoked, or may not trade for this account."""

    advice = "have the owner run outcry connector authorize, or renew the API key that you gave"


class ConnectorKeyTooStrong(LocalFault, code="E062"):
    """The connector was given a key that can move money out of the account."""

    advice = "give it a key that can only trade: outcry wallet api-key"


class ConnectorPortTaken(LocalFault, code="E063"):
    """The connector's port cannot be used."""

    advice = "stop the program that uses the port, or choose another one with --port"


class ConnectorJournalUnusable(LocalFault, code="E064"):
    """The connector's journal cannot be read or written."""

    advice = "make room on its disk. If it is damaged, stop your bots and delete it"


class ConnectorTooFarBehind(LocalFault, code="E076"):
    """The connector has missed too many orders or fills, or its nodes no longer have them."""

    advice = "stop your bots, and delete the journal to begin with the present state"
