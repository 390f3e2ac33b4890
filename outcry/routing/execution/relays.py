"""Private endpoints (relays), which keep a transaction out of the public mempool."""

from urllib.parse import parse_qs, urlsplit

from outcry.client.faults import ChainRefused, ChainUnreachable
from outcry.primitives.secp256k1 import ADDRESS_BYTES
from outcry.routing.chain import ChainReader, to_hex


def with_fewest_hints(url: str) -> str:
    """Ask Flashbots Protect to share only a transaction's hash, unless the URL chooses hints.

    By default, Flashbots also tells MEV searchers which pools a pending swap uses.
    """
    try:
        parts = urlsplit(url)
    except ValueError:  # the first request reports a malformed URL
        return url
    if not (parts.hostname or "").endswith(".flashbots.net") or "hint" in parse_qs(parts.query):
        return url
    return parts._replace(query=f"{parts.query}&hint=hash".lstrip("&")).geturl()


async def check_simulation(endpoints: ChainReader) -> None:
    """Check that endpoints can simulate, with a call that reveals nothing about a swap.

    Errors: `ChainRefused`, `ChainUnreachable`.
    """
    try:
        await endpoints.rpc.call("eth_call", {"to": to_hex(bytes(ADDRESS_BYTES))}, "latest")
    except (ChainRefused, ChainUnreachable) as fault:
        fault.advice = (
            "if your private endpoint only accepts transactions, set simulation_endpoints in "
            "routing.toml to a full node that you trust"
        )
        raise
