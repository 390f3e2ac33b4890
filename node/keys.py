"""A node's keys: made once, kept in one keystore (docs/operations/keys.md).

keys = create_keys()
save_keys(path, keys, passphrase)
keys = load_keys(path, passphrase)

The consensus key and the EVM key may be elsewhere: `split_keys` takes them out of a keystore, and
`node.signing.opening` says who signs then (docs/operations/remote-signer.md).
"""

import secrets
from collections.abc import Iterable
from dataclasses import dataclass, replace
from pathlib import Path
from typing import TYPE_CHECKING

from msgspec import structs
from nacl.public import PrivateKey

from outcry.exchange.types.network import ValidatorGenesis
from outcry.exchange.types.registration import ValidatorKeys, prove_keys
from outcry.node.faults import KeysMismatch
from outcry.primitives import keystore
from outcry.primitives.bls import AnchorKey
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs.peer_id import peer_id_of
from outcry.primitives.runtime.durable import replace_file, sync_directory
from outcry.primitives.secp256k1 import EvmKey
from outcry.primitives.signer import Signer, SignerAway

if TYPE_CHECKING:  # making keys needs no consensus
    from outcry.consensus import Marks

_NAMES = ("consensus", "network", "sealing", "anchor", "evm")
_CONSENSUS_PUBLIC = "consensus_public"  # stands in a keystore in place of the secret
_EVM_MISSING = (
    "the keystore has no EVM key; set signer and address under [evm] in node.toml, as "
    "docs/operations/remote-signer.md describes"
)
_SECRET_BYTES = 32
SCRYPT_N = 1 << 17  # cost of a passphrase: a second or so
_NAMED_BYTES = 4  # of the old consensus key, in the name of its keystore
_UNUSED_TEXT = b"The keys beside this note have signed nothing yet. Never copy or restore it.\n"


@dataclass(frozen=True)
class NodeKeys:
    """A node's five 32-byte keys. A gateway uses only `network`, and `consensus` for receipts.

    `consensus` and `evm` are empty if others keep them. Then `signer` has the consensus key, and
    `evm_account` is the address of the EVM key.
    """

    consensus: bytes
    network: bytes
    sealing: bytes
    anchor: bytes
    evm: bytes
    signer: "KeptElsewhere | None" = None
    evm_account: bytes = b""

    def signing(self) -> Signer:
        """The consensus key, or who signs with it."""
        return self.signer or SigningKey(self.consensus)

    def evm_key(self) -> EvmKey:
        """Return the EVM key, or raise `KeysMismatch` if it is kept elsewhere."""
        if not self.evm:
            raise KeysMismatch(_EVM_MISSING)
        return EvmKey(self.evm)

    def evm_address(self) -> bytes:
        """The address of the EVM key, wherever that is. Errors: `KeysMismatch`."""
        return self.evm_account or self.evm_key().address

    def peer_id(self) -> str:
        """The libp2p id that Noise will authenticate."""
        return peer_id_of(SigningKey(self.network).public)

    def public(self, name: str, power: int) -> ValidatorGenesis:
        """What the genesis says about the validator with these keys."""
        anchor = AnchorKey(self.anchor)
        return ValidatorGenesis(
            name=name,
            consensus=self.signing().public,
            peer_id=self.peer_id(),
            sealing=bytes(PrivateKey(self.sealing).public_key),
            anchor=anchor.public,
            anchor_proof=anchor.prove_possession(),
            evm=self.evm_address(),
            power=power,
        )

    def prove(self, network: bytes, account: bytes, name: str, address: str) -> ValidatorKeys:
        """These keys as a registration of `account`, for a node that is dialled at `address`."""
        public = self.public(name, 1)
        return prove_keys(
            self.signing(),
            SigningKey(self.network),
            network,
            account,
            structs.replace(public.node_record(), address=address),
            public.anchor_proof,
        )


class KeptElsewhere:
    """A consensus key of which the keystore has only the public half, and nobody to sign with it.

    `node.signing.remote.RemoteSigner` has.
    """

    is_there = False
    """Whether somebody signs."""
    trouble = "node.toml names no signer"
    """Why the agreement goes without signatures of this key; empty if it does not."""

    def __init__(self, public: bytes) -> None:
        self.public = public

    def recall(self, epoch: int, heard: "Iterable[Marks]") -> None:
        """Have the signer know what others heard it sign."""

    def sign_as(self, _domain: str, _network: bytes, _body: bytes, _whole: bytes = b"") -> bytes:
        """Raise `SignerAway`, because the key is not on this machine."""
        raise SignerAway("[signer] address", self.trouble)


def create_keys() -> NodeKeys:
    """Fresh keys from the operating system's randomness."""
    consensus, network, sealing, anchor, evm = (secrets.token_bytes(_SECRET_BYTES) for _ in _NAMES)
    return NodeKeys(consensus, network, sealing, anchor, evm)


def save_keys(path: Path, keys: NodeKeys, passphrase: str, *, scrypt_n: int = SCRYPT_N) -> None:
    """Write the keystore of fresh keys, and beside it the note that they were never used.

    `scrypt_n` is lower only for development networks.
    """
    _write(path, keys, passphrase, scrypt_n)
    replace_file(_unused_note(path), _UNUSED_TEXT)


def _write(path: Path, keys: NodeKeys, passphrase: str, scrypt_n: int) -> None:
    named = {name: value for name in _NAMES if (value := getattr(keys, name))}
    if not keys.consensus:
        named[_CONSENSUS_PUBLIC] = keys.signing().public
    keystore.write(path, named, passphrase, scrypt_n=scrypt_n)


def next_keystore(path: Path) -> Path:
    """Where the keys wait that will replace those of the keystore at `path`."""
    return path.with_name(f"{path.stem}.next{path.suffix}")


def following_keys(
    path: Path, keys: NodeKeys, passphrase: str, *, scrypt_n: int = SCRYPT_N
) -> NodeKeys:
    """The keys that will replace `keys`, those of the keystore at `path`, when they are registered.

    Made and saved beside it the first time; the EVM key stays. Repeated, they are the same ones:
    they may be registered already, and others would be lost. Errors: as `load_keys`; `KeysMismatch`
    if a signer elsewhere has the consensus key.
    """
    waiting = next_keystore(path)
    if waiting.exists():
        return load_keys(waiting, passphrase)
    if keys.signer is not None:
        raise KeysMismatch(
            "a validator whose consensus key is on another machine cannot change it while it runs; "
            "docs/operations/remote-signer.md says what to do instead"
        )
    made = replace(create_keys(), evm=keys.evm)
    save_keys(waiting, made, passphrase, scrypt_n=scrypt_n)
    return made


def retired_keystore(path: Path, public: bytes) -> Path:
    """Where the keystore at `path` is kept once its consensus key `public` was replaced."""
    return path.with_name(f"{path.stem}.{public[:_NAMED_BYTES].hex()}{path.suffix}")


def has_unused_note(path: Path) -> bool:
    """Whether the keys of the keystore at `path` were never used."""
    return _unused_note(path).exists()


def take_unused_note(path: Path) -> bool:
    """Whether the keys of the keystore at `path` were never used; from now on they were.

    A copy of the keystore without its note, and any keystore after its first use, may have
    signed: then only its vote journal knows what.
    """
    note = _unused_note(path)
    if not note.exists():
        return False
    note.unlink()
    sync_directory(note.parent)
    return True


def _unused_note(path: Path) -> Path:
    return path.with_name(f"{path.name}.unused")


def load_keys(path: Path, passphrase: str) -> NodeKeys:
    """Decrypt a node's keystore.

    Errors: `KeystoreUnreadable`, `WrongPassphrase`, `KeysMismatch`.
    """
    named = keystore.read(path, passphrase)
    public = named.pop(_CONSENSUS_PUBLIC, None)
    wanted = set(_NAMES) - ({"consensus"} if public else set())
    sizes = {len(value) for value in (*named.values(), public or bytes(_SECRET_BYTES))}
    if wanted - {"evm"} != set(named) - {"evm"} or sizes != {_SECRET_BYTES}:
        raise KeysMismatch(
            f"{path} holds no keys of a node; name the right file, or create one with: outcry init"
        )
    signer = None if public is None else KeptElsewhere(public)
    return NodeKeys(**{"consensus": b"", "evm": b""} | named, signer=signer)


def split_keys(
    path: Path, passphrase: str, to: Path, *, evm: bool = False, scrypt_n: int = SCRYPT_N
) -> NodeKeys:
    """Move the consensus secret of the keystore at `path` into one of its own at `to`; the keys as
    they were.

    The note that they were never used moves along. With `evm` that secret is taken out, too, and
    the caller has to have it elsewhere by then. The node must not run, and after a crash the
    secret may be in both places. Errors: as `load_keys`; `KeysMismatch` if it was moved before.
    """
    keys = load_keys(path, passphrase)
    if not keys.consensus:
        raise KeysMismatch(
            f"{path} has no consensus secret; it is in the file that outcry signer split wrote"
        )
    keystore.write(to, {"consensus": keys.consensus}, passphrase, scrypt_n=scrypt_n)
    if has_unused_note(path):
        replace_file(_unused_note(to), _UNUSED_TEXT)
    public = KeptElsewhere(keys.signing().public)
    left = replace(keys, consensus=b"", signer=public, evm=b"" if evm else keys.evm)
    _write(path, left, passphrase, scrypt_n)
    return keys


def load_consensus_key(path: Path, passphrase: str) -> SigningKey:
    """The consensus key in a keystore that `split_keys` wrote, or in that of a node.

    Errors: as `load_keys`.
    """
    secret = keystore.read(path, passphrase).get("consensus", b"")
    if len(secret) != _SECRET_BYTES:
        raise KeysMismatch(
            f"{path} holds no consensus key; give the file that outcry signer split wrote"
        )
    return SigningKey(secret)
