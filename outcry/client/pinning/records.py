"""The records of a wallet's network and of the names that it has used, in the store `networks`."""

from typing import Annotated, Final

import msgspec

from outcry.client.faults import RecordUnusable
from outcry.client.logs import get_logger
from outcry.client.pinning.faults import OtherNetwork
from outcry.client.wallet import Wallet
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives.codec import Bytes20

log = get_logger(__name__)

_PIN: Final = "pinned"


class _Pin(msgspec.Struct, frozen=True):
    """The id of a wallet's network in hex, followed by those of its proven successors."""

    networks: Annotated[list[str], msgspec.Meta(min_length=1)]
    is_development: bool


class _Name(msgspec.Struct, frozen=True):
    account: Bytes20


def is_pinned(wallet: Wallet, network: bytes) -> bool:
    """Whether this is the wallet's network; false if it has none yet.

    Errors: `OtherNetwork` if it has another one; `RecordUnusable`.
    """
    pinned = _read_pin(wallet)
    if pinned is not None and network.hex() not in pinned.networks:
        raise OtherNetwork(network, f"this wallet's network {pinned.networks[-1]}")
    return pinned is not None


def pin(wallet: Wallet, network: bytes, *, is_development: bool, successor: bytes = b"") -> None:
    """Make this the wallet's network, in place of an earlier one, and add its proven `successor`.

    A development network never replaces a real one.
    """
    try:
        before = _read_pin(wallet)
    except RecordUnusable:
        before = None
    if before is not None and is_development and not before.is_development:
        return
    networks = before.networks if before and network.hex() in before.networks else [network.hex()]
    if successor and successor.hex() not in networks:
        networks = [*networks, successor.hex()]
    if (after := _Pin(networks, is_development)) != before:
        _keep(wallet, _PIN, after)


def claims_development(genesis: NetworkGenesis) -> bool:
    """Whether a genesis names a development chain. That is worth as much as its source."""
    return genesis.exchange.chain_id in DEVELOPMENT_CHAINS


def note_development(wallet: Wallet, network: bytes) -> None:
    """Remember that a network runs on a development chain, which no node's word can tell."""
    _keep(wallet, _development_key(network), record=True)


def is_noted_development(wallet: Wallet, network: bytes) -> bool:
    """Whether `note_development` was called for this network."""
    return wallet.store("networks").has(_development_key(network))


def pin_development(wallet: Wallet, network: bytes) -> None:
    """Pin a development network for a new wallet. This is for the program that runs its chain."""
    note_development(wallet, network)
    pin(wallet, network, is_development=True)


def pinned_name(wallet: Wallet, network: bytes, name: str) -> bytes | None:
    """The account for which the wallet has last used a name. Errors: `RecordUnusable`."""
    found = wallet.store("networks").get(_name_key(network, name), _Name)
    return None if found is None else found.account


def pin_name(wallet: Wallet, network: bytes, name: str, account: bytes) -> None:
    """Remember whose name this is."""
    _keep(wallet, _name_key(network, name), _Name(account))


def _keep(wallet: Wallet, key: str, record: object) -> None:
    """Store a record if that is possible, so that a wallet in a read-only folder still works."""
    try:
        wallet.store("networks").put(key, record)
    except RecordUnusable as fault:
        log.warning("record_ignored", fault=fault.sentence)


def _development_key(network: bytes) -> str:
    return f"{network.hex()}/development"


def _name_key(network: bytes, name: str) -> str:
    return f"{network.hex()}/names/@{name}"  # Windows has no files called con or nul


def _read_pin(wallet: Wallet) -> _Pin | None:
    return wallet.store("networks").raising(_pin_unusable).get(_PIN, _Pin)


def _pin_unusable(sentence: str) -> RecordUnusable:
    return RecordUnusable(f"{sentence}; name the network with OUTCRY_NETWORK, or network=")
