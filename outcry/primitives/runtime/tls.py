"""The certificate authorities that an HTTP client loads."""

import ssl
from collections.abc import Callable, Iterable


def trust_for(
    urls: Iterable[str], load: Callable[[], ssl.SSLContext | bool] = lambda: True
) -> ssl.SSLContext | bool:
    """httpx's `verify` for these addresses: what `load` gives, by default the public authorities.

    Loading takes some 40 ms. If no address uses TLS, the result is a context that trusts nobody.
    """
    if any(url.lower().startswith("https:") for url in urls):
        return load()
    return ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
