"""The genesis document: everything that all nodes and traders must agree on beforehand.

    genesis.network_id()    # 32 bytes that every signature of this network contains

The id is a hash over the canonical bytes, so two documents that differ anywhere are two
networks. Addresses of peers are not part of it: they may change.
"""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Annotated

import msgspec

from outcry.exchange.types.faults import InvalidGenesis
from outcry.exchange.types.genesis import VALIDATORS_ITEMS_MAX, ExchangeGenesis
from outcry.primitives import codec, later_fields
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.faults import RemoteFault
from outcry.primitives.hashing import digest
from outcry.primitives.validator_set import Member, ValidatorSet, genesis_seed

if TYPE_CHECKING:  # a program that only reads a genesis neither seals nor signs
    from outcry.primitives.evm.eip712 import Domain
    from outcry.primitives.sealing import Group

EPOCH_MS_MIN = 10_000  # shorter epochs: the genesis is refused
EPOCH_MS_MAX = 7 * 24 * 3_600_000  # longer ones too
_FOUNDED_WITHOUT_PERPETUALS = (1, 2)  # values of `version` in a genesis
NODE_RECORD_BYTES_MAX = 512  # a longer record cannot be registered: E221
PEER_ID_CHARS_MAX = 128  # longer ones are refused with E101
ADDRESS_CHARS_MAX = 256  # longer ones too
FIRST_EPOCH = 1
_DOMAIN = "outcry/genesis/1"

# "$" would let a line feed at the end pass, and a second validator with the same name to the eye.
Name = Annotated[
    str,
    msgspec.Meta(
        pattern=r"^[a-z0-9][a-z0-9-]{0,31}\Z",
        description="1 to 32 lower-case letters, digits and dashes",
    ),
]
PeerId = Annotated[str, msgspec.Meta(max_length=PEER_ID_CHARS_MAX, pattern=r"^[0-9A-Za-z._-]+\Z")]
Address = Annotated[str, msgspec.Meta(max_length=ADDRESS_CHARS_MAX, pattern=r"^[\x21-\x7e]*\Z")]
AnchorPublic = Annotated[bytes, msgspec.Meta(min_length=48, max_length=48)]
AnchorProof = Annotated[bytes, msgspec.Meta(min_length=96, max_length=96)]


class NodeRecord(Record):
    """A validator's public details besides its consensus key and power.

    `address` is a multiaddr that others can dial, or empty. The rest is as in `ValidatorGenesis`.
    """

    name: Name
    peer_id: PeerId
    address: Address
    sealing: Bytes32
    anchor: AnchorPublic
    evm: Bytes20


class ValidatorGenesis(Record):
    """One validator: its public keys and its power.

    consensus     Ed25519, signs votes and reports
    peer_id       libp2p id of its network key; only this peer may open its stream
    sealing       X25519
    anchor        BLS12-381 with its proof of possession
    evm           address that signs rollup blocks and sends them
    """

    name: Name
    consensus: Bytes32
    peer_id: str
    sealing: Bytes32
    anchor: AnchorPublic
    anchor_proof: AnchorProof
    evm: Bytes20
    power: Annotated[int, msgspec.Meta(ge=1, le=2**32)]

    def node_record(self) -> NodeRecord:
        """What a registration would say of it; the genesis knows no addresses."""
        return NodeRecord(self.name, self.peer_id, "", self.sealing, self.anchor, self.evm)


def decode_node_record(wire: bytes) -> NodeRecord:
    """What a member of a set, or a registration, says of its node. Errors: `Malformed`,
    `Oversized`."""
    return codec.decode(NodeRecord, wire, bytes_max=NODE_RECORD_BYTES_MAX)


def check_founders(validators: Sequence[ValidatorGenesis], operators: int) -> None:
    """Whether this many operators can run the first validators. Errors: `InvalidGenesis`."""
    if len(validators) != operators:
        raise InvalidGenesis(
            f"the genesis has {len(validators)} validators and {operators} operators; it needs one "
            "operator for each"
        )
    for validator in validators:
        try:
            decode_node_record(codec.encode(validator.node_record()))
        except RemoteFault as fault:
            raise InvalidGenesis(f"{validator.name} cannot be registered: {fault}") from None


def group_of(found: ValidatorSet) -> "Group":
    """The members of a set as those to whom a trader seals; takes milliseconds."""
    from outcry.primitives.sealing import Group, allocate

    keys = [b""] * len(found.powers())
    for member in found.members:
        keys[member.place] = decode_node_record(member.node).sealing
    return Group(found.epoch, tuple(keys), allocate(found.powers()))


class TokenContract(Record):
    """A token's contract on the EVM chain; one exchange unit is `scale` of its smallest."""

    address: Bytes20
    scale: Annotated[int, msgspec.Meta(ge=1, le=10**18)]


class NetworkGenesis(Record):
    """The genesis document of a network.

    `epoch_ms` is how long an epoch lasts in block time: the validators' set may change only
    between epochs. `vault_block` is the EVM block that holds the vault's creation: no deposit is
    older.
    `contracts` go with `exchange.tokens` by position. `version` is that of the protocol by which
    the first block is executed; later ones come by upgrades.
    """

    later = 1

    name: Name
    time_ms: Unsigned
    exchange: ExchangeGenesis
    validators: Annotated[
        list[ValidatorGenesis], msgspec.Meta(min_length=1, max_length=VALIDATORS_ITEMS_MAX)
    ]
    vault: Bytes20
    vault_block: Unsigned
    contracts: list[TokenContract]
    epoch_ms: Annotated[int, msgspec.Meta(ge=EPOCH_MS_MIN, le=EPOCH_MS_MAX)]
    version: Annotated[int, msgspec.Meta(ge=1, le=codec.AMOUNT_MAX)] = 1

    @property
    def has_founding_perpetuals(self) -> bool:
        """Whether the first perpetual markets were opened at the founding, behind the spot markets
        of the genesis. Otherwise an upgrade has opened them, behind all markets of its time."""
        return self.version not in _FOUNDED_WITHOUT_PERPETUALS

    def network_id(self) -> bytes:
        """32 bytes that name this network in every hash and signature."""
        return digest(_DOMAIN, bytes(32), later_fields.encode(self))

    def block(self) -> bytes:
        """The genesis as a DAG-CBOR block: the first block's parent."""
        from outcry.primitives.ipfs import dagcbor

        return dagcbor.encode([_DOMAIN, later_fields.encode(self)])

    def first_set(self) -> ValidatorSet | None:
        """The validators that it names, None where nobody has a stake and so the set never
        changes."""
        staking = self.exchange.staking
        if staking is None:
            return None
        return ValidatorSet(
            FIRST_EPOCH,
            [
                Member(
                    operator=operator.account,
                    place=place,
                    consensus=item.consensus,
                    power=item.power,
                    since=0,
                    node=codec.encode(item.node_record()),
                )
                for place, (item, operator) in enumerate(
                    zip(self.validators, staking.operators, strict=True)
                )
            ],
            genesis_seed(self.version),
        )

    def domain(self) -> "Domain":
        """The EIP-712 domain of the owners' authorizations."""
        from outcry.primitives.evm.eip712 import Domain

        return Domain(self.exchange.chain_id, self.network_id())
