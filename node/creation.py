"""Writes the keystore and the configuration of a new node, for operators and devnets alike.

    keys = create_keystore(directory, passphrase, light=False)
    write_config(directory / CONFIG_NAME, {"node.name": "ann", "evm.endpoints": [url]})

`node.config` reads the configuration, and has the defaults of all settings that are left out.
"""

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Final

import tomlkit

from outcry.primitives.runtime.durable import replace_file

if TYPE_CHECKING:
    from outcry.node.keys import NodeKeys

CONFIG_NAME = "node.toml"
CONFIG_MODE = 0o600  # URLs of endpoints often contain API keys
KEYSTORE_NAME = "keys.json"
GENESIS_NAME = "genesis.json"
P2P_DEFAULT = "0.0.0.0:4001"
API_DEFAULT = "127.0.0.1:8001"
EVM_DEFAULT = "http://127.0.0.1:8545"
IPFS_DEFAULT = "embedded"
LIGHT_SCRYPT_N = 1 << 12  # for keys that protect nothing of value

Setting = str | int | Sequence[str]
Settings = Mapping[str, Setting]  # by section and key, such as "p2p.listen"

INITIAL_SETTINGS: Final[Settings] = {
    "node.name": "",
    "node.role": "validator",
    "node.genesis": GENESIS_NAME,
    "node.keystore": KEYSTORE_NAME,
    "node.data": "data",
    "p2p.listen": P2P_DEFAULT,
    "p2p.bootstrap": [],
    "api.listen": API_DEFAULT,
    "evm.endpoints": [EVM_DEFAULT],
    "evm.confirmations": "finalized",
    "storage.keep": "auto",
    "storage.ipfs": IPFS_DEFAULT,
}
"""The settings that every new configuration shows, in the order of the file."""

_HEADING = "A node of an Outcry network. Paths are relative to this file."
_COMMENTS = {
    "p2p.bootstrap": 'Addresses of other nodes: "/ip4/203.0.113.7/tcp/4001/p2p/12D3KooW..."',
    "evm.confirmations": 'When a deposit counts: "finalized", or 0 on a development chain.',
    "storage.keep": 'How much history to keep: "auto" (what fits), "100 GB", "30 days" or "all".',
    "storage.ipfs": '"embedded", or the RPC address of an IPFS daemon that copies all blocks.',
}


def create_keystore(directory: Path, passphrase: str, *, light: bool) -> "NodeKeys":
    """Make new keys, and save them in `directory`. A `light` keystore is faster, but less safe."""
    from outcry.node.keys import SCRYPT_N, create_keys, save_keys  # slow to import

    directory.mkdir(parents=True, exist_ok=True)
    keys, cost = create_keys(), LIGHT_SCRYPT_N if light else SCRYPT_N
    save_keys(directory / KEYSTORE_NAME, keys, passphrase, scrypt_n=cost)
    return keys


def write_config(path: Path, settings: Settings) -> None:
    """Write a configuration in which `settings` replace and extend the `INITIAL_SETTINGS`."""
    document = tomlkit.document().add(tomlkit.comment(_HEADING))
    for name, value in {**INITIAL_SETTINGS, **settings}.items():
        title, _, key = name.partition(".")
        section = document.setdefault(title, {})
        if name in _COMMENTS:
            section.add(tomlkit.comment(_COMMENTS[name]))
        section[key] = value
    replace_file(path, document.as_string().encode(), mode=CONFIG_MODE)
