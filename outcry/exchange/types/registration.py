"""The keys of a validator in a registration, and the proofs that go with them.

    keys = prove_keys(consensus_key, peer_key, network, account, record, anchor_proof)
    check_keys(keys, account, network)

The consensus key and the libp2p key sign all the rest together with the account. So nobody
registers one without holding it, which would keep its owner out, and nobody can copy the
registration of another.
"""

from dataclasses import dataclass

from outcry.exchange.types.faults import BadKeys
from outcry.exchange.types.network import (
    NODE_RECORD_BYTES_MAX,
    Address,
    AnchorProof,
    AnchorPublic,
    Name,
    NodeRecord,
    PeerId,
)
from outcry.primitives import bls, codec, ed25519
from outcry.primitives.codec import Bytes20, Bytes32, Bytes64, Record
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.peer_id import public_key_in
from outcry.primitives.signer import Signer

REGISTRATION_DOMAIN = "outcry/registration/1"


class ValidatorKeys(Record):
    """All keys of one validator; for the fields see `exchange.types.network`.

    `anchor_proof` shows possession of the anchor key. `peer_proof` and `proof` are the signatures
    of the libp2p key and of the consensus key over everything else and the account.
    """

    name: Name
    consensus: Bytes32
    peer_id: PeerId
    address: Address
    sealing: Bytes32
    anchor: AnchorPublic
    anchor_proof: AnchorProof
    evm: Bytes20
    peer_proof: Bytes64
    proof: Bytes64

    def node_record(self) -> NodeRecord:
        """What other validators need to know of it."""
        return NodeRecord(
            self.name, self.peer_id, self.address, self.sealing, self.anchor, self.evm
        )


@dataclass(frozen=True, slots=True)
class Registration:
    """A registration as an election looks at it; `node` holds a canonical `NodeRecord`.

    `consensus` and `node` are in force with the next set. `unjail` asks to be released from jail.
    Its `score`, and its `backing` as a part of the weight of all ballots, are in parts of 10**9.
    """

    operator: bytes
    consensus: bytes
    stake: int
    leaving: bool
    unjail: bool
    node: bytes
    awaits_admission: bool = False
    backing: int = 0
    score: int = 0


@dataclass(frozen=True, slots=True)
class RegistrationView:
    """A registration as it is shown to people.

    `unbonding` are (units, the epoch at whose beginning they become free). `unbacked` are units
    of a genesis stake that deposits have not brought yet. `last_epoch` is the last in whose set
    the validator was, None before the first. Unbonding also lasts until block time `release_ms`.
    """

    operator: bytes
    name: str
    stake: int
    unbonding: tuple[tuple[int, int], ...]
    unbacked: int
    leaving: bool
    jailed: bool
    unjail: bool
    last_epoch: int | None
    consensus: bytes
    node: NodeRecord
    delegated: int = 0
    release_ms: int = 0


def prove_keys(
    consensus: Signer,
    peer: Signer,
    network: bytes,
    account: bytes,
    node: NodeRecord,
    anchor_proof: bytes,
) -> ValidatorKeys:
    """The keys in `node` and the `consensus` key, bound to `account`; `peer` is the key of the
    libp2p id."""
    given = (
        node.name,
        consensus.public,
        node.peer_id,
        node.address,
        node.sealing,
        node.anchor,
        anchor_proof,
        node.evm,
    )
    body = codec.encode((account, *given))
    proofs = (key.sign_as(REGISTRATION_DOMAIN, network, body) for key in (peer, consensus))
    return ValidatorKeys(*given, *proofs)


def check_keys(keys: ValidatorKeys, account: bytes, network: bytes) -> None:
    """What can be said of a registration's keys without any state; takes milliseconds.

    Errors: `BadKeys`.
    """
    size = len(codec.encode(keys.node_record()))
    if size > NODE_RECORD_BYTES_MAX:
        raise BadKeys(
            f"name, address and keys take {size} bytes, at most {NODE_RECORD_BYTES_MAX} are "
            "accepted; choose a shorter address"
        )
    given = tuple(getattr(keys, field) for field in keys.__struct_fields__[:-2])
    signed = _signed(network, account, given)
    if not ed25519.verify(keys.consensus, signed, keys.proof):
        raise BadKeys(
            f"the consensus key {keys.consensus.hex()[:16]} did not sign this registration of "
            f"account 0x{account.hex()}; sign it with the key that is to be registered"
        )
    peer = public_key_in(keys.peer_id)
    if peer is None:
        raise BadKeys(
            f"{keys.peer_id!r} is not the libp2p id of an Ed25519 key; use the id of the node's "
            "network key"
        )
    if not ed25519.verify(peer, signed, keys.peer_proof):
        raise BadKeys(
            f"the key of {keys.peer_id} did not sign this registration; sign it with the network "
            "key of the node that is to be registered"
        )
    if not bls.verify_possession(keys.anchor, keys.anchor_proof):
        raise BadKeys("the anchor key's proof of possession is wrong; make it with its secret")


def _signed(network: bytes, account: bytes, given: tuple[str | bytes, ...]) -> bytes:
    return digest(REGISTRATION_DOMAIN, network, codec.encode((account, *given)))
