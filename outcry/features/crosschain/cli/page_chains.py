"""The chains of a user's settings, as `outcry page` gives them to the browser."""

from collections.abc import Sequence
from pathlib import Path

from outcry.cli.output import say
from outcry.features.crosschain.client.chains.base import ChainSettings
from outcry.features.crosschain.client.chains.settings import load_chains
from outcry.node.directory import Currency, ListedAsset, ListedChain, is_public

_EVM = "eip155:"


def load_page_chains(wallet: Path, chains: Path | None) -> list[ListedChain]:
    """The `page_chains` of the user's file. Errors: `InvalidChainSettings`."""
    return page_chains(load_chains(chains, wallet))


def page_chains(chains: Sequence[ChainSettings]) -> list[ListedChain]:
    """The EVM chains, without endpoints that hold a key: any local program can read the list."""
    listed = [_listed(chain) for chain in chains if chain.id.startswith(_EVM)]
    for chain in listed:
        if not chain.endpoints:
            say(f"the page does not offer {chain.name}; list an endpoint without a key for it")
    return [chain for chain in listed if chain.endpoints]


def _listed(chain: ChainSettings) -> ListedChain:
    coin = chain.assets[0]
    return ListedChain(
        chain.name,
        int(chain.id.removeprefix(_EVM)),
        list(filter(is_public, chain.endpoints)),
        [ListedAsset(one.symbol, one.address, one.decimals, one.token) for one in chain.assets],
        chain.finality_s,
        chain.confirmations,
        Currency(coin.symbol, coin.symbol, coin.decimals),
    )
