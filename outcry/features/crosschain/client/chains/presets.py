"""The settings of built-in chains.

The times are the upper ends of Circle's averages, and the addresses are from two providers' lists:

    https://developers.circle.com/cctp/v1/required-block-confirmations
    https://docs.gelato.cloud/1Balance/USDC-Addresess
    https://docs.coinflow.cash/guides/payouts/usdc-token-addresses
"""

from typing import Any, Final

from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS

DEVELOPMENT_IDS: Final = frozenset(
    {*(f"eip155:{one}" for one in DEVELOPMENT_CHAINS), "solana:FVPTJSqbjFNehHHzuMe67cbNtipjXkCu"}
)
"""The chains whose assets are worthless; the last is the Solana of `outcry devnet`."""

_ETHEREUM_FINALITY_S: Final = 19 * 60  # rollups are final with their batch on Ethereum


def _preset(chain: str, usdc: str, **others: Any) -> dict[str, Any]:
    assets = {"USDC": {"address": usdc, "decimals": 6, "token": "USD"}}
    return {"id": chain, "finality_s": _ETHEREUM_FINALITY_S, "assets": assets} | others


PRESETS: Final = {
    "arbitrum": _preset("eip155:42161", "0xaf88d065e77c8cC2239327C5EDb3A432268e5831"),
    "base": _preset("eip155:8453", "0x833589fCD6eDb6E08f4c7C32D4f71b54bdA02913"),
    "ethereum": _preset("eip155:1", "0xA0b86991c6218b36c1d19D4a2e9Eb0cE3606eB48"),
    "optimism": _preset("eip155:10", "0x0b2C639c533813f4Aa9D7837CAf62653d097Ff85"),
    "solana": _preset(
        "solana:5eykt4UsFv8P8NJdTREpY1vzqKqZKvdp",
        "EPjFWdd5AufqSSqeM2qN1xzybapC8G4wEGGkZwyTDt1v",
        finality_s=25,
    ),
}
