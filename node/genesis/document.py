"""Reading, checking and writing the genesis document.

genesis = load_genesis(Path("genesis.json"))
replica = Replica(agreement(genesis), identity, at_hand)
"""

from pathlib import Path

import msgspec

from outcry.consensus import Committee, Genesis, Validator
from outcry.exchange.types.network import FIRST_EPOCH, NetworkGenesis
from outcry.node.faults import GenesisInvalid
from outcry.primitives import bls
from outcry.primitives.codec import Malformed
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.ipfs.peer_id import public_key_in
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.text import document
from outcry.primitives.text.text_files import TextUnreadable, parse_json, read_text
from outcry.primitives.validator_set import genesis_seed
from outcry.settlement import Deployment, TokenDeployment

GENESIS_BYTES_MAX = 1 << 20  # larger files are refused with E431


def agreement(genesis: NetworkGenesis) -> Genesis:
    """What consensus starts from."""
    network, set_ = genesis.network_id(), genesis.first_set()
    if set_ is not None:
        committee = Committee.of(network, set_)
    else:
        members = [Validator(item.consensus, item.power) for item in genesis.validators]
        committee = Committee(network, FIRST_EPOCH, members, mark=genesis_seed(genesis.version))
    return Genesis(cid_of(genesis.block()), genesis.time_ms, committee, genesis.epoch_ms)


def check_genesis(genesis: NetworkGenesis) -> None:
    """What the shape alone does not say. Errors: `GenesisInvalid`."""
    _check_version(genesis.version)
    validators = genesis.validators
    for field in ("name", "consensus", "peer_id", "sealing", "anchor", "evm"):
        if len({getattr(item, field) for item in validators}) < len(validators):
            raise GenesisInvalid(f"two validators have the same {field}")
    for item in validators:
        if public_key_in(item.peer_id) is None:
            raise GenesisInvalid(f"the peer id of {item.name} is not derived from an Ed25519 key")
        if not bls.verify_possession(item.anchor, item.anchor_proof):
            raise GenesisInvalid(f"{item.name} does not prove that it holds its anchor key")
    if [item.power for item in validators] != genesis.exchange.powers:
        raise GenesisInvalid("the powers under `exchange` do not match those of the validators")
    staking = genesis.exchange.staking
    if staking is not None and len(staking.operators) != len(validators):
        raise GenesisInvalid("every validator needs exactly one operator with its stake")
    if len(genesis.contracts) != len(genesis.exchange.tokens):
        raise GenesisInvalid("every token needs exactly one contract")
    tokens = len(genesis.exchange.tokens)
    for market in genesis.exchange.markets:
        if not (market.base < tokens and market.quote < tokens and market.base != market.quote):
            raise GenesisInvalid(
                f"market {market.symbol} needs two different tokens of this network"
            )
    symbols = [market.symbol for market in genesis.exchange.markets]
    if len(set(symbols)) < len(symbols):
        raise GenesisInvalid("two markets have the same symbol")


def _check_version(version: int) -> None:
    """Raise `GenesisInvalid` if this release does not support the protocol version."""
    if version > PROTOCOL_VERSION:
        raise GenesisInvalid(
            f"the network begins with version {version} of the protocol, and this release knows "
            f"versions up to {PROTOCOL_VERSION}; install a release that knows version {version}"
        )


def deployment_of(genesis: NetworkGenesis) -> Deployment:
    """The contracts of a network."""
    tokens = [
        TokenDeployment(
            item.symbol, checksum_address(contract.address), item.decimals, contract.scale
        )
        for item, contract in zip(genesis.exchange.tokens, genesis.contracts, strict=True)
    ]
    return Deployment(
        genesis.exchange.chain_id, checksum_address(genesis.vault), tokens, genesis.vault_block
    )


def load_genesis(path: Path) -> NetworkGenesis:
    """The checked genesis in the JSON file at `path`. Errors: `GenesisInvalid`."""
    try:
        text = read_text(path, bytes_max=GENESIS_BYTES_MAX)
        genesis = document.parse(NetworkGenesis, parse_json(text))
    except OSError as error:
        raise GenesisInvalid(f"cannot read {path}: {error.strerror}") from None
    except (TextUnreadable, Malformed) as error:
        raise GenesisInvalid(
            f"{path} is not a genesis that this release of Outcry can read: {error}; "
            "get it again from a node of the network, or install the newest Outcry"
        ) from None
    check_genesis(genesis)
    return genesis


def save_genesis(path: Path, genesis: NetworkGenesis) -> None:
    """Write the document that `load_genesis` reads."""
    text = msgspec.json.format(msgspec.json.encode(document.render(genesis)), indent=2)
    replace_file(path, text + b"\n")
