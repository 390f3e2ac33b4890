"""Two venues with pools of the devnet's tokens, and the settings with which swaps find them.

All addresses follow from the code. So a second run adds only what an interrupted one left out.
"""

import json
import re
from collections import Counter
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import msgspec
import tomlkit
from eth_abi.abi import encode

from outcry.devnet.creation import PLANS
from outcry.devnet.outside.chain import DevChain
from outcry.features.perpetuals.service.oracle.walk import FIRST_PRICES
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.chain import ContractCall, to_hex
from outcry.routing.contracts.artifacts import bytecode
from outcry.routing.contracts.deployment import create2_address
from outcry.routing.settings import RoutingSettings, VenueSettings

COIN, WRAPPED = "GAS", "WGAS"  # ETH is one of the test tokens
DECIMALS = {plan.symbol: plan.decimals for plan in PLANS} | {WRAPPED: 18}
PRICES_USD = {**FIRST_PRICES, "USD": 1, WRAPPED: FIRST_PRICES["ETH"]}
FEES_BPS = {"alpha": 30, "beta": 25}
POOLS = (  # the venue, the tokens, and the dollars on each side
    ("alpha", "ETH", "USD", 3_000_000),
    ("alpha", "BTC", "USD", 3_000_000),
    ("alpha", "XOM", "USD", 600_000),
    ("alpha", WRAPPED, "USD", 3_000_000),
    ("beta", "ETH", "USD", 1_500_000),
    ("beta", "BTC", "ETH", 1_500_000),
    ("beta", "XOM", "USD", 300_000),
)
TOKEN_LIST = "tokens.json"

_ENDPOINT = re.compile(rb'(?<=endpoints = \[")http://127\.0\.0\.1:\d+')


def open_pools(chain: DevChain, tokens: Mapping[str, bytes], file: Path) -> None:
    """Deploy what is missing. Write the settings into `file`, and a token list beside it.

    A file that exists may have a trader's limits, so only the chain's port is renewed there.
    Errors: `OutsidePoolsFailed`.
    """
    names = "TestWrappedCoin", "TestAnnouncer", "TestPair", "Aggregator", "LimitOrders"
    wrapped, announcer, pair, *_ = (chain.create(bytecode(name).creation) for name in names)
    factory = bytecode("TestFactory")
    factories = {
        name: chain.create(factory.creation + encode(["address", "uint256"], [pair, fee]))
        for name, fee in FEES_BPS.items()
    }
    tokens = {**tokens, WRAPPED: wrapped}
    _add_liquidity(chain, tokens, factories)
    code_hash = to_hex(keccak(factory.runtime))
    settings = RoutingSettings(
        chain_id=chain.chain_id,
        endpoints=(chain.url,),
        private_endpoints=(chain.url,),
        confirmations=1,
        coin=COIN,
        wrapped_coin=checksum_address(wrapped),
        announcer=checksum_address(announcer),
        token_lists=(TOKEN_LIST,),
        via=tuple(symbol for symbol in ("USD", "ETH", "BTC") if symbol in tokens),
        venues=tuple(
            VenueSettings(name, "uniswap-v2", checksum_address(at), code_hash, FEES_BPS[name] * 100)
            for name, at in factories.items()
        ),
    )
    replace_file(file.with_name(TOKEN_LIST), _token_list(chain.chain_id, tokens).encode())
    text = file.read_bytes() if file.exists() else _toml(settings).encode()
    replace_file(file, _ENDPOINT.sub(chain.url.encode(), text))


def _add_liquidity(
    chain: DevChain, tokens: Mapping[str, bytes], factories: Mapping[str, bytes]
) -> None:
    pools, needed = [], Counter[str]()
    for venue, base, quote, dollars in POOLS:
        if base not in tokens or quote not in tokens:  # the first release had no ETH and BTC
            continue
        amounts = {one: dollars * 10 ** DECIMALS[one] // PRICES_USD[one] for one in (base, quote)}
        pools.append((factories[venue], [tokens[base], tokens[quote]], list(amounts.values())))
        needed.update(amounts)
    arguments = encode(["address", "(address,address[2],uint256[2])[]"], [tokens[WRAPPED], pools])
    creation = bytecode("TestLiquidity").creation + arguments
    if chain.has_code(provider := create2_address(creation)):
        return
    coins = needed.pop(WRAPPED)
    for symbol, amount in needed.items():
        mint = calldata("mint(address,uint256)", provider, amount)
        chain.transact(ContractCall(tokens[symbol], mint))
    chain.create(creation, coins)


def _token_list(chain_id: int, tokens: Mapping[str, bytes]) -> str:
    listed = [
        {
            "chainId": chain_id,
            "address": checksum_address(tokens[symbol]),
            "name": f"Test {symbol}",
            "symbol": symbol,
            "decimals": decimals,
        }
        for symbol, decimals in DECIMALS.items()
        if symbol in tokens
    ]
    version = {"major": 1, "minor": 0, "patch": 0}
    about = {"name": "Outcry devnet", "timestamp": "2026-01-01T00:00:00Z", "version": version}
    return json.dumps(about | {"tokens": listed}, indent=2)


def _toml(settings: RoutingSettings) -> str:
    """The settings without empty values, and without the tables that a trader may add."""

    def filled(table: dict[str, Any]) -> dict[str, Any]:
        return {key: one for key, one in table.items() if one and not isinstance(one, dict)}

    top = filled(msgspec.to_builtins(settings))
    return tomlkit.dumps(top | {"venues": [filled(venue) for venue in top["venues"]]})
