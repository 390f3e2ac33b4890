"""Play money for any wallet, in the exchange and on the other chains."""

from collections.abc import Sequence

import httpx

from outcry.client import Wallet, parse_address
from outcry.client.wallet import SolanaKey
from outcry.devnet import traders
from outcry.devnet.cluster import Cluster
from outcry.devnet.creation import DOLLAR_TOKEN
from outcry.devnet.faults import OtherChainsFailed, OutsidePoolsFailed
from outcry.devnet.outside.chain import WAIT_S_MAX, DevChain
from outcry.features.crosschain.client.chains.settings import load_chains
from outcry.node.genesis.document import load_genesis
from outcry.primitives.evm.calldata import calldata
from outcry.routing.chain import ContractCall

DOLLARS, COINS = 10_000, 1  # of one gift, in each place


def give(cluster: Cluster, wallets: Sequence[Wallet]) -> dict[str, str]:
    """Give each wallet money in all places; the gift by place. Errors: `OtherChainsFailed`."""
    gifts = give_on_chains(cluster, wallets) if "chains" in cluster.state.services else {}
    genesis = load_genesis(cluster.layout.genesis)
    dollar = genesis.exchange.tokens[DOLLAR_TOKEN]
    deposits = [(wallet.account, DOLLARS * 10**dollar.decimals) for wallet in wallets]
    traders.fund(cluster.state.evm, genesis, DOLLAR_TOKEN, deposits)
    return {"exchange": f"{DOLLARS} {dollar.symbol}"} | gifts


def give_on_chains(cluster: Cluster, wallets: Sequence[Wallet], times: int = 1) -> dict[str, str]:
    """Give USDC and the coin so many `times`; the gift by chain. Errors: `OtherChainsFailed`."""
    gifts, coins, dollars = {}, times * COINS, times * DOLLARS
    for chain in load_chains(cluster.layout.chains):
        (coin, usdc, *_), url = chain.assets, chain.endpoints[0]
        gas, units = coins * 10**coin.decimals, dollars * 10**usdc.decimals
        try:
            for wallet in wallets:
                if chain.id.startswith("solana:"):
                    _airdrop(url, SolanaKey(wallet.evm).address, gas, units)
                    continue
                with DevChain(url) as minter:
                    mint(minter, wallet.address, "", gas)
                    mint(minter, wallet.address, usdc.address, units)
        except (OutsidePoolsFailed, httpx.HTTPError) as error:
            raise OtherChainsFailed(f"{chain.name} has given no money ({error})") from None
        gifts[chain.name] = f"{dollars} {usdc.symbol} and {coins} {coin.symbol}"
    return gifts


def mint(chain: DevChain, address: str, asset: str, units: int) -> None:
    """Give an address on an EVM chain new units of a test token, or with "" of the coin."""
    if asset:
        call = ContractCall(parse_address(asset), calldata("mint(address,uint256)", address, units))
    else:
        call = ContractCall(parse_address(address), value=units)
    chain.transact(call)


def _airdrop(url: str, address: str, lamports: int, usdc: int) -> None:
    params = [address, lamports, {"usdc": usdc}]
    request = {"jsonrpc": "2.0", "id": 1, "method": "requestAirdrop", "params": params}
    answer = httpx.post(url, json=request, timeout=WAIT_S_MAX, trust_env=False).json()
    if "error" in answer:
        raise OtherChainsFailed(f"solana has given no money ({answer['error']['message']})")
