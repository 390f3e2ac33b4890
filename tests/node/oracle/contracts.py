"""Feeds and pools on a test's chain, as a validator's configuration names them."""

from contextlib import closing

from eth_abi.abi import encode

from outcry.features.perpetuals.service.oracle.chain.sources import ChainPrices
from outcry.node.config import load_config
from outcry.routing.chain import ContractCall, from_hex
from tests.routing.world import compiled


def new_feed(chain, price, decimals=8):
    arguments = encode(["uint8", "int256"], [decimals, round(price * 10**decimals)])
    receipt = chain.transact(ContractCall(b"", compiled("PriceFeed") + arguments))
    return from_hex(receipt["contractAddress"])


def time_s(chain):
    return int(chain.rpc("eth_getBlockByNumber", "latest", False)["timestamp"], 16)


def entry(name, **keys):
    texts = {key: f"0x{it.hex()}" if isinstance(it, bytes) else it for key, it in keys.items()}
    return f"{name} = {{ {', '.join(f'{key} = {it!r}' for key, it in texts.items())} }}"


def feed(asset, address, **keys):
    return entry(f"chainlink.{asset}", address=address, **{"heartbeat_s": 3_600} | keys)


def config_of(folder, urls, *lines):
    head = f'[node]\nname = "v0"\n[evm]\nendpoints = {urls!r}\n[oracle]\nsource = []\n'
    (folder / "node.toml").write_text(head + "\n".join(lines))
    return load_config(folder / "node.toml")


def opened(chain, folder, *lines, coin="", now_ms=None, chain_id=None):
    """The prices of a validator whose clock is that of the chain."""
    config, now_ms = (
        config_of(folder, [chain.url], *lines),
        now_ms or (lambda: 1_000 * time_s(chain)),
    )
    return closing(ChainPrices(config, chain_id or chain.chain_id, coin, now_ms))


def polled(*arguments, **options):
    """The last source after one poll."""
    with opened(*arguments, **options) as prices:
        prices.poll()
        return prices.sources[-1]
