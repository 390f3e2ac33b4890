"""Checks that MetaMask can add the chain of `directory.toml`, as the trading page asks it to.

The rules are those of `ethereum-chain-utils.js` in MetaMask's extension and in its mobile app.
"""

from collections.abc import Iterator

import httpx

from outcry.cli.doctor.checks import RPC_TIMEOUT_S, call_rpc
from outcry.cli.doctor.findings import Finding, ok, warn
from outcry.node.directory import DIRECTORY_NAME, EMPTY, ChainSection

HIGHEST_CHAIN_ID = 4_503_599_627_370_476
SYMBOL_CHARS_MAX = 6  # in UTF-16, as JavaScript counts
DECIMALS = 18
_LOCAL_HOSTS = ("localhost", "127.0.0.1")  # the extension takes these without HTTPS


def check_directory(chain: ChainSection, chain_id: int) -> list[Finding]:
    """Each reason for which MetaMask refuses the chain; nothing if the file describes none."""
    if chain == EMPTY.chain:
        return []
    found = [
        warn("directory", f"MetaMask refuses to add the chain of {DIRECTORY_NAME}: {why}", advice)
        for why, advice in _refusals(chain, chain_id)
    ]
    return found or [ok("directory", "MetaMask can add the chain")]


def _refusals(chain: ChainSection, chain_id: int) -> Iterator[tuple[str, str]]:
    """Reasons, each with its advice."""
    if chain_id > HIGHEST_CHAIN_ID:
        yield f"its id is above {HIGHEST_CHAIN_ID}", "tell traders to use another wallet"
    if chain.currency.decimals != DECIMALS:
        why = f"its coin has {chain.currency.decimals} decimals"
        yield why, f"set decimals = {DECIMALS} in chain.currency"
    if len(chain.currency.symbol.encode("utf-16-le")) > 2 * SYMBOL_CHARS_MAX:
        why = f"the symbol of its coin has more than {SYMBOL_CHARS_MAX} characters"
        yield why, "shorten symbol in chain.currency"
    if chain.explorer and not _is_accepted(chain.explorer):
        yield "on phones the explorer needs HTTPS", "give chain.explorer an https:// address"
    endpoint = next(filter(_is_accepted, chain.endpoints), None)
    if endpoint is None:
        yield "no endpoint has HTTPS", "add an https:// address to chain.endpoints"
    elif (served := _chain_at(endpoint)) != chain_id:
        why = "does not answer" if served is None else f"serves chain {served}"
        yield f"{endpoint} {why}", f"put an endpoint of chain {chain_id} first in chain.endpoints"


def _is_accepted(address: str) -> bool:
    scheme, _, authority, *_ = address.lower().split("/")
    return scheme == "https:" or authority.partition(":")[0] in _LOCAL_HOSTS


def _chain_at(endpoint: str) -> int | None:
    with httpx.Client(timeout=RPC_TIMEOUT_S, trust_env=False) as http:
        try:
            return int(call_rpc(http, endpoint, "eth_chainId"), 16)
        except (httpx.HTTPError, httpx.InvalidURL, ValueError, KeyError, TypeError):
            return None
