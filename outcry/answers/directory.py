"""Responses that orient a client: other nodes, the EVM chain, the vault, and all error codes."""

from typing import Any

import msgspec

from outcry.answers.texts import Hex20, Number


class CurrencyView(msgspec.Struct, frozen=True):
    """The coin that pays for gas on the EVM chain."""

    name: str
    symbol: str
    decimals: Number


class ChainView(msgspec.Struct, frozen=True):
    """The EVM chain, as a wallet needs it to add the chain. `endpoints` are public JSON-RPC
    addresses, and `explorer` is that of a block explorer."""

    id: Number
    name: str
    currency: CurrencyView
    endpoints: list[str]
    explorer: str | None


class DirectoryView(msgspec.Struct, frozen=True):
    """The public addresses that this node's operator lists. `nodes` are APIs of this network, and
    may include this one. A `faucet` gives test tokens on the chain."""

    nodes: list[str]
    chain: ChainView
    faucet: str | None


class Meaning(msgspec.Struct, frozen=True):
    """The meaning of an error code, and what to do next. "…" stands for something that only the
    refusal itself can name."""

    message: str
    next: str


class Errors(msgspec.Struct, frozen=True):
    """All refusals, by code."""

    errors: dict[str, Meaning]


class VaultView(msgspec.Struct, frozen=True):
    """The contract that holds the money, its ABI, and that of its `guard()` if it has one."""

    address: Hex20
    chain_id: Number
    abi: list[dict[str, Any]]
    guard_abi: list[dict[str, Any]] | None = None
