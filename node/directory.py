"""The addresses that a node publishes: `directory.toml`, beside node.toml.

nodes = ["https://a.example.org", "https://b.example.org"]
archives = ["https://archive.example.org"]  # nodes that keep all history
faucet = "https://faucet.example.org"       # only on a network with test tokens

[chain]
name = "Base"
endpoints = ["https://mainnet.base.org"]
explorer = "https://basescan.org"
currency = { name = "Ether", symbol = "ETH", decimals = 18 }

It is a file of its own, and nothing in it comes from node.toml: the endpoints there hold keys. A
refusal never repeats an address, since it may hold one, too.
"""

import re
from pathlib import Path
from typing import Annotated, Final

import msgspec

from outcry.node.faults import DirectoryInvalid
from outcry.primitives.text.mismatch import mismatch
from outcry.primitives.text.text_files import TextUnreadable, parse_toml, read_text

DIRECTORY_NAME: Final = "directory.toml"
DIRECTORY_BYTES_MAX: Final = 65_536  # a larger file is refused
ADDRESSES_MAX: Final = 64  # a file with a longer list is refused
ADDRESS_CHARS_MAX: Final = 200  # so is one with a longer address
NAME_CHARS_MAX: Final = 64  # or with a longer name of a chain or a coin
SYMBOL_CHARS_MAX: Final = 12  # or with a longer symbol
DECIMALS_MAX: Final = 36  # or with a coin that has more
FINALITY_S_MAX: Final = 21_600  # or with a chain that takes longer
KEY_CHARS_MIN: Final = 20  # a word of a path that is so long, and has a digit, counts as a key

_ADDRESS: Final = re.compile(
    r"https?://(?:[0-9A-Za-z.-]+|\[[0-9A-Fa-f:.]+\])(?::[0-9]{1,5})?(?P<path>/[0-9A-Za-z._~/-]*)?"
)
_KEY: Final = re.compile(rf"(?=[\w-]*\d)[\w-]{{{KEY_CHARS_MIN},}}")

Address = Annotated[str, msgspec.Meta(max_length=ADDRESS_CHARS_MAX)]
Addresses = Annotated[list[Address], msgspec.Meta(max_length=ADDRESSES_MAX)]
Name = Annotated[str, msgspec.Meta(max_length=NAME_CHARS_MAX)]


class Currency(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    name: Name
    """The coin's name."""
    symbol: Annotated[str, msgspec.Meta(min_length=1, max_length=SYMBOL_CHARS_MAX)]
    """Its symbol. MetaMask takes up to 6 characters."""
    decimals: Annotated[int, msgspec.Meta(ge=0, le=DECIMALS_MAX)] = 18
    """Its decimals. MetaMask takes only 18."""


class ChainSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    name: Name = ""
    """The EVM chain's name in wallets. If empty, it is "Chain" and its id."""
    endpoints: Addresses = []
    """Up to 64 public JSON-RPC endpoints."""
    explorer: Address = ""
    """A block explorer."""
    currency: Currency = Currency("Ether", "ETH")
    """The coin that pays for gas; by default Ether."""


class ListedAsset(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A token, or with the `address` "" the coin, which is swapped for the exchange's `token`."""

    symbol: Name
    """Its symbol on that chain."""
    address: Annotated[str, msgspec.Meta(pattern=r"^(0x[0-9a-fA-F]{40})?$(?!\n)")]
    """Its contract. Visitors accept it as payment, so copy the address from its issuer."""
    decimals: Annotated[int, msgspec.Meta(ge=0, le=DECIMALS_MAX)]
    """Its decimals on that chain."""
    token: Name
    """The exchange's token for which it is swapped."""


class ListedChain(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """An EVM chain that the trading page swaps with, through solvers."""

    name: Name
    """The chain's name."""
    id: Annotated[int, msgspec.Meta(ge=1, lt=2**53)]
    """Its chain id."""
    endpoints: Annotated[Addresses, msgspec.Meta(min_length=1)]
    """Public JSON-RPC endpoints that allow other origins (CORS), and hold no key."""
    assets: list[ListedAsset]
    """The tokens and the coin that can be swapped."""
    finality_s: Annotated[float, msgspec.Meta(ge=0, le=FINALITY_S_MAX)]
    """How long its blocks take to become final. See docs/trading/chains.md."""
    confirmations: Annotated[int, msgspec.Meta(ge=0)] | None = None
    """A block is final when so many have followed; without it, when the chain says so."""
    currency: Currency = Currency("Ether", "ETH")
    """The coin that pays for gas; by default Ether."""
    faucet: Address = ""
    """Where a `POST` of `{"address": "0x…"}` gives test tokens."""


class Directory(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The addresses that a node publishes. Without the file, all lists are empty."""

    nodes: Addresses = []
    """Up to 64 APIs of this network. Prefer HTTPS. See docs/trading/page.md."""
    faucet: Address = ""
    """Where a `POST` of `{"address": "0x…"}` gives test tokens."""
    chain: ChainSection = msgspec.field(default_factory=ChainSection)
    """The EVM chain of the vault, as a wallet needs it."""
    other_chains: list[ListedChain] = []
    """Chains from which the trading page offers deposits, each as `[[other_chains]]`."""
    archives: Addresses = []
    """APIs of nodes that keep all history. Exports go there for what this node lacks. Clients need
    a public name with HTTPS. See docs/programming/api.md."""


EMPTY: Final = Directory()


def load_directory(path: Path) -> Directory:
    """What the file at `path` lists; nothing if there is none. Errors: `DirectoryInvalid`."""
    try:
        text = read_text(path, bytes_max=DIRECTORY_BYTES_MAX)
        directory = msgspec.convert(parse_toml(text), Directory)
    except FileNotFoundError:
        return EMPTY
    except OSError as error:
        raise DirectoryInvalid(f"cannot read {path}: {error.strerror}") from None
    except msgspec.ValidationError as error:
        found = mismatch(error, Directory)
        raise DirectoryInvalid(f"{path}: {found.at(text)}{found.sentence}") from None
    except TextUnreadable as error:
        raise DirectoryInvalid(f"{path}: {error}") from None
    for place, address in _addresses(directory).items():
        if trouble := _trouble(address):
            raise DirectoryInvalid(f"{path}: {place} {trouble}")
    return directory


def is_public(address: str) -> bool:
    """Whether a text is a web address that seems to hold no password or key."""
    return not _trouble(address)


def _addresses(directory: Directory) -> dict[str, str]:
    """All addresses, by where they stand."""
    lists = {
        "nodes": directory.nodes,
        "archives": directory.archives,
        "endpoints": directory.chain.endpoints,
    }
    single = {"faucet": directory.faucet, "explorer": directory.chain.explorer}
    for number, chain in enumerate(directory.other_chains, 1):
        lists[f"other chain {number}"] = chain.endpoints
        single[f"the faucet of other chain {number}"] = chain.faucet
    return {
        f"address {number} of {name}": address
        for name, addresses in lists.items()
        for number, address in enumerate(addresses, 1)
    } | {name: address for name, address in single.items() if address}


def _trouble(address: str) -> str:
    """Why an address is not for the public; empty if it is."""
    found = _ADDRESS.fullmatch(address)
    if "@" in address or "?" in address or (found and _KEY.search(found["path"] or "")):
        return (
            "seems to hold a password or a key, and everybody can read this list; use an address "
            "without user, query or key"
        )
    return "" if found else 'is no web address; write it as "https://node.example.org"'
