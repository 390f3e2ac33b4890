"""Reads, checks and writes `chains.toml`, and opens its chains.

base = find_chain(load_chains("chains.toml"), "base")
async with aclosing(open_chain(base, wallet)) as chain:
    units = await chain.balance(chain.address, find_asset(base, "USDC").address)
"""

import re
from collections.abc import Sequence
from pathlib import Path
from typing import Annotated, Any, TypeVar

import httpx
import msgspec
import tomlkit
from msgspec import Meta

from outcry.client.faults import InvalidKey
from outcry.client.wallet import Wallet, parse_address
from outcry.features.crosschain.client.chains.base import ChainAsset, ChainSettings, OtherChain
from outcry.features.crosschain.client.chains.faults import ChainNotListed, InvalidChainSettings
from outcry.features.crosschain.client.chains.presets import PRESETS
from outcry.features.crosschain.client.chains.solana_faults import require_solders
from outcry.features.crosschain.lib.locations import chains_path
from outcry.primitives.evm.endpoints import shown
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.text.mismatch import mismatch
from outcry.primitives.text.text_files import parse_toml, read_text
from outcry.primitives.text.wording import listed, quoted, suggestion

SETTINGS_BYTES_MAX = 1 << 16  # a larger file is refused
ENDPOINTS_ITEMS_MAX = 8  # of one chain; more are refused, because each gets every request
ASSETS_ITEMS_MAX = 32  # of one chain; more are refused

_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]{0,31}")
_ID = re.compile(r"eip155:[1-9][0-9]{0,17}|solana:[-_a-zA-Z0-9]{1,32}")
_MINT = re.compile(r"[1-9A-HJ-NP-Za-km-z]{32,44}")
_LOOPBACK = ("127.0.0.1", "localhost", "::1")
_COINS = {"eip155": ChainAsset("ETH", "", 18, "ETH"), "solana": ChainAsset("SOL", "", 9, "SOL")}

T = TypeVar("T")


class _AssetTable(msgspec.Struct, forbid_unknown_fields=True):
    """An asset in `chains.toml`. For the coin or a built-in token, give only what you change.

    `token` is its symbol in the exchange, if that differs. The chain must confirm its `decimals`.
    """

    address: str
    decimals: Annotated[int, Meta(ge=0, le=30)]
    token: str = ""


class _ChainTable(msgspec.Struct, forbid_unknown_fields=True):
    """A chain in `chains.toml`.

    endpoints      URLs on different hosts. Two must answer, and the lowest balance counts
    id             an EVM chain's number, or a CAIP-2 id; a built-in one brings its settings
    coin           the symbol of the coin; by default ETH or SOL
    finality_s     the usual time until a payment is final; an estimate that makes none count
    confirmations  an EVM block is final when so many have followed; by default when `finalized`
    """

    endpoints: list[str] | str
    id: str | int | None = None
    coin: str = ""
    finality_s: Annotated[float, Meta(ge=0, le=21_600)] | None = None
    confirmations: Annotated[int, Meta(ge=0, le=100_000)] | None = None
    assets: dict[str, dict[str, Any]] = {}


def load_chains(path: Path | str | None = None, wallet: Path | None = None) -> list[ChainSettings]:
    """The chains in a file, by default in that of `chains_path(wallet)`; none without a file.

    Errors: `InvalidChainSettings`.
    """
    if not (path := path or chains_path(wallet)):
        return []
    try:
        text = read_text(Path(path).expanduser(), bytes_max=SETTINGS_BYTES_MAX, fallback="cp1252")
        tables = parse_toml(text)
    except OSError as error:
        raise InvalidChainSettings(f"{path}: {error.strerror}") from None
    except (ValueError, RuntimeError) as error:  # the latter for an unknown user
        raise InvalidChainSettings(f"{path}: {error}") from None
    chains: list[ChainSettings] = []
    for name, table in tables.items():
        try:
            chain = _chain(name.lower(), table)
            if any(one.id == chain.id or one.name == chain.name for one in chains):
                raise ValueError("an earlier chain has the same name or id; remove one of them")
        except ValueError as error:
            raise InvalidChainSettings(f"{path}: {quoted(name)}: {error}") from None
        chains.append(chain)
    return chains


def write_chains(path: Path, chains: Sequence[ChainSettings]) -> None:
    """Write a file for `load_chains`, which only its owner can read. Errors: OSError."""
    tables = {}
    for chain in msgspec.to_builtins(chains):
        name, assets = chain.pop("name"), {one.pop("symbol"): one for one in chain.pop("assets")}
        given = {key: one for key, one in chain.items() if one is not None}
        tables[name] = given | {"coin": next(iter(assets)), "assets": assets}
    replace_file(path, tomlkit.dumps(tables).encode(), mode=0o600)


def find_chain(chains: Sequence[ChainSettings], name: str) -> ChainSettings:
    """The chain with this name or CAIP-2 id. Errors: `ChainNotListed`."""
    for chain in chains:
        if name.lower() == chain.name.lower() or name == chain.id:
            return chain
    others = f"only {listed([chain.name for chain in chains])}" if chains else "nor any other"
    raise ChainNotListed(f"your settings have no chain {quoted(name)}, {others}")


def open_chain(settings: ChainSettings, wallet: Wallet) -> OtherChain:
    """The wallet on a chain; no endpoint is asked yet. Errors: `InvalidChainSettings`."""
    try:
        _check_endpoints(settings.endpoints)
    except ValueError as error:
        raise InvalidChainSettings(f"{settings.name}: {error}") from None
    if settings.id.startswith("solana:"):
        require_solders()
        from outcry.features.crosschain.client.chains.solana import SolanaChain

        return SolanaChain(settings, wallet)
    from outcry.features.crosschain.client.chains.evm import EvmChain

    return EvmChain(settings, wallet)


def _chain(name: str, table: Any) -> ChainSettings:
    """A table over the preset with its id, or if it has no id, with its name."""
    if not _NAME.fullmatch(name) or not isinstance(table, dict):
        raise ValueError(
            "this is not a valid chain; begin each chain with one word in brackets, as [base]"
        )
    given = _converted(table, _ChainTable)
    if given.id is None and name not in PRESETS:
        near = suggestion(name, PRESETS)
        raise ValueError(f"no such chain is built in{near}; give its id, such as id = 137")
    chain = str(PRESETS[name]["id"] if given.id is None else given.id)
    if not _ID.fullmatch(chain := f"eip155:{chain}" if chain.isdigit() else chain):
        raise ValueError('id names no chain; write it like 137, "eip155:137" or "solana:HASH"')
    preset = next((one for one in PRESETS.values() if one["id"] == chain), {})
    finality_s = preset.get("finality_s") if given.finality_s is None else given.finality_s
    if finality_s is None:
        raise ValueError("finality_s is missing; give the usual seconds until a payment is final")
    kind = chain.partition(":")[0]
    if kind == "solana" and given.confirmations is not None:
        raise ValueError("confirmations count only on EVM chains; remove them")
    urls = given.endpoints.split(",") if isinstance(given.endpoints, str) else given.endpoints
    _check_endpoints(endpoints := tuple(url.strip() for url in urls))
    assets = _assets(kind, given, preset.get("assets", {}))
    return ChainSettings(name, chain, endpoints, assets, finality_s, given.confirmations)


def _assets(kind: str, given: _ChainTable, preset: dict[str, Any]) -> tuple[ChainAsset, ...]:
    """The coin, the preset's tokens and the table's, whose fields replace those of the former."""
    coin = given.coin.upper() or _COINS[kind].symbol
    tables = {coin: {"address": "", "decimals": _COINS[kind].decimals}} | preset
    for symbol, table in given.assets.items():
        tables[symbol.upper()] = tables.get(symbol.upper(), {}) | table
    if len(tables) > ASSETS_ITEMS_MAX:
        raise ValueError(f"it has {len(tables)} assets; list at most {ASSETS_ITEMS_MAX}")
    assets: list[ChainAsset] = []
    for symbol, table in tables.items():
        try:
            one = _converted(table, _AssetTable)
            if not _NAME.fullmatch(symbol):
                raise ValueError("this is not a valid symbol; use up to 32 letters and digits")
            if symbol == coin and (one.address or one.decimals != _COINS[kind].decimals):
                raise ValueError("this is the chain's coin; remove its address and decimals")
            address = "" if symbol == coin else _token_address(kind, one.address)
            if any(other.address == address for other in assets):
                raise ValueError("another asset has this address; remove one of them")
        except (ValueError, InvalidKey) as error:
            raise ValueError(f"asset {quoted(symbol)}: {error}") from None
        assets.append(ChainAsset(symbol, address, one.decimals, one.token.upper() or symbol))
    return tuple(assets)


def _token_address(kind: str, text: str) -> str:
    if kind == "eip155":
        return checksum_address(parse_address(text))
    if not _MINT.fullmatch(text := text.strip()):
        raise ValueError("its address is not in base58; copy the address of the token's mint")
    return text


def _check_endpoints(endpoints: Sequence[str]) -> None:
    """Refuse two endpoints on one host, but for those that this machine serves."""
    if not 2 <= len(endpoints) <= ENDPOINTS_ITEMS_MAX:
        raise ValueError(
            f"it needs 2 to {ENDPOINTS_ITEMS_MAX} endpoints, and has {len(endpoints)}; "
            "list those of different providers"
        )
    providers = set()
    for number, text in enumerate(endpoints, 1):
        try:
            url = httpx.URL(text)
        except (httpx.InvalidURL, ValueError):
            url = httpx.URL()
        if url.scheme not in ("http", "https") or not url.host or (url.port or 0) >> 16:
            raise ValueError(
                f"endpoint {number} is not a URL; write it like https://example.org/KEY"
            )
        host = url.host.rstrip(".")
        provider = (url.port, url.path.rstrip("/")) if host in _LOOPBACK else host
        if provider in providers:
            raise ValueError(f"{shown(text)} is listed twice; name another provider's endpoint")
        providers.add(provider)


def _converted(table: dict[str, Any], shape: type[T]) -> T:
    try:
        return msgspec.convert(table, shape, strict=False)
    except msgspec.ValidationError as error:
        raise ValueError(mismatch(error, shape).sentence) from None
