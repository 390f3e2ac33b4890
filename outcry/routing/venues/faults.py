"""The errors of tokens and venues."""

from outcry.client.faults import ClientFault


class TokenNotListed(ClientFault, code="E580"):
    """No token list of your settings has this token, or several tokens have its symbol."""

    advice = "add a list that has it to token_lists in routing.toml"


class InvalidTokenList(ClientFault, code="E581"):
    """A token list is unreadable, or contradicts another list or a token's contract."""

    advice = "correct the list, or remove it from token_lists in routing.toml"


class UnexpectedFactory(ClientFault, code="E582"):
    """A venue's factory code does not match the settings, so the venue is not used."""

    advice = "check the venue's factory and code_hash in routing.toml"


class DiscoveryUnfinished(ClientFault, code="E583"):
    """The search for a venue's pools has not reached the newest block yet."""

    advice = "ask again, which continues the search"
