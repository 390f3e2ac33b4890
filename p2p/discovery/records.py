"""Address records: a node's signed statement of where it can be reached."""

from typing import Annotated, Final

from msgspec import Meta

from outcry.p2p.addresses import (
    ADDRESS_CHARACTERS_MAX,
    parse_peer_id,
    parse_transport,
    public_key_of,
)
from outcry.p2p.faults import AddressMalformed, AddressRecordInvalid
from outcry.primitives import codec, ed25519
from outcry.primitives.hashing import digest

DOMAIN: Final = "outcry/addresses/1"
ADDRESSES_MAX: Final = 3  # in one record; a record with more is refused with E544
RELAYS_MAX: Final = 3  # in one record; a record with more is refused with E544
RECORD_BYTES_MAX: Final = 2_048  # follows from the limits of the fields
PEER_ID_CHARACTERS_MAX: Final = 64  # that of an Ed25519 key has 52
LAST_NUMBER: Final = 2**63 - 1

Transport = Annotated[str, Meta(max_length=ADDRESS_CHARACTERS_MAX, pattern=r"\A[!-~]*\Z")]
PeerId = Annotated[str, Meta(max_length=PEER_ID_CHARACTERS_MAX, pattern=r"\A[0-9A-Za-z]+\Z")]


class RelayAddress(codec.Record, frozen=True):
    """A gateway that relays for a validator. `transport` is empty if it has no known address."""

    peer: PeerId
    transport: Transport


class AddressRecord(codec.Record, frozen=True):
    """The addresses of a node, and the gateways that it stays connected to.

    A record replaces those of the same peer that have a lower `number`.
    """

    peer: PeerId
    number: Annotated[int, Meta(ge=0, le=LAST_NUMBER)]
    transports: Annotated[tuple[Transport, ...], Meta(max_length=ADDRESSES_MAX)]
    relays: Annotated[tuple[RelayAddress, ...], Meta(max_length=RELAYS_MAX)]


class SignedRecord(codec.Record, frozen=True):
    """An address record with the signature of its peer's network key."""

    record: AddressRecord
    signature: Annotated[bytes, Meta(max_length=ed25519.SIGNATURE_BYTES)]


def sign_record(record: AddressRecord, seed: bytes, network: bytes) -> SignedRecord:
    """Sign a record for one network with the network key that has this seed."""
    signature = ed25519.SigningKey(seed).sign_as(DOMAIN, network, codec.encode(record))
    return SignedRecord(record, signature)


def verify_record(signed: SignedRecord, network: bytes) -> None:
    """Check a record's signature and the form of its addresses. Errors: `AddressRecordInvalid`."""
    record = signed.record
    message = digest(DOMAIN, network, codec.encode(record))
    try:
        if not ed25519.verify(public_key_of(record.peer), message, signed.signature):
            raise AddressRecordInvalid("its signature is wrong")
        for transport in record.transports:
            parse_transport(transport)
        for relay in record.relays:
            parse_peer_id(relay.peer)
            if relay.transport:
                parse_transport(relay.transport)
    except (ValueError, AddressMalformed) as error:
        raise AddressRecordInvalid("it has a malformed address or peer id") from error
