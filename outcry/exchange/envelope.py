"""Signed requests: what travels from a trader to the place where it is executed.

    wire = sign_envelope(key, network, account, nonce, last_valid, [Place(...)])
    wire = seal_envelope(key, network, account, nonce, last_valid, [Place(...)], group, sealer)

An account is an EVM address. Its owner authorises Ed25519 keys by EIP-712 signatures, each with an
expiry and a scope; such a key signs envelopes, and one envelope may carry many actions. A sealed
one hides its actions until its place in the sequence is fixed. The owner can also sign a withdrawal
directly, which needs no such key. `exchange.admission` says whether bytes are one of these.
"""

from functools import lru_cache
from typing import Annotated, final

import msgspec

from outcry.exchange.types.actions import Action
from outcry.exchange.types.genesis import Symbol
from outcry.exchange.types.scopes import NOBODY as NOBODY
from outcry.exchange.types.scopes import SCOPE_ALL
from outcry.exchange.types.scopes import Scope as Scope
from outcry.exchange.types.subaccounts import AccountNumber, subaccount_address
from outcry.primitives import codec, ed25519, secp256k1
from outcry.primitives.codec import Bytes20, Bytes32, Bytes64, Bytes65, Record, Unsigned
from outcry.primitives.evm.eip712 import Domain, TypedMessage
from outcry.primitives.hashing import digest
from outcry.primitives.sealing import Group, Sealed, Sealer, seal

ENVELOPE_BYTES_MAX = 16_384  # larger: refused with E106

_CONTEXTS_ITEMS_MAX = 4_096  # of the newest sealed envelopes; older ones are computed again
_SIGNED = "outcry/envelope/1"
_SIGNED_SEALED = "outcry/sealed-envelope/1"
_CONTEXT = "outcry/seal-context/1"
_ID = "outcry/envelope-id/1"

DecimalText = Annotated[str, msgspec.Meta(pattern=r"^(0|[1-9][0-9]{0,18})(\.[0-9]{1,9})?\Z")]


class Envelope(Record, tag=1):
    """Actions signed by an authorised key. Valid up to and including height `last_valid`."""

    network: Bytes32
    account: Bytes20
    key: Bytes32
    nonce: Unsigned
    last_valid: Unsigned
    payload: bytes
    signature: Bytes64

    @property
    def signed(self) -> bytes:
        """32 bytes that the key has signed."""
        fields = self.account, self.key, self.nonce, self.last_valid, self.payload
        return digest(_SIGNED, self.network, codec.encode(fields))


class SealedEnvelope(Record, tag=3):
    """Actions that only the validators of `epoch` together can read; otherwise an `Envelope`."""

    network: Bytes32
    account: Bytes20
    key: Bytes32
    nonce: Unsigned
    last_valid: Unsigned
    epoch: Unsigned
    sealed: Sealed
    signature: Bytes64

    @property
    def context(self) -> bytes:
        """What the seal is bound to, 32 bytes: under another sender no box opens."""
        return _context(
            self.network, self.epoch, self.account, self.key, self.nonce, self.last_valid
        )

    @property
    def signed(self) -> bytes:
        """32 bytes that the key has signed."""
        return _signed_seal(self.network, self.context, self.sealed)


@final
class Authorization(Record, tag=2):
    """An owner's permit for `key` to act for `account` with `scope` until block time `expires_ms`.

    It may act for all accounts of the owner, or for one `subaccount` alone. A key of somebody else
    names that broker: it can trade and chat at most. Both stay as they were for as long as
    the exchange remembers the key. Scope 0 revokes it, whatever they say. `sequence` must exceed
    that of the owner's last authorization, so that an old one cannot bring a revoked key back.
    """

    network: Bytes32
    account: Bytes20
    subaccount: AccountNumber
    key: Bytes32
    broker: Bytes20
    scope: Annotated[int, msgspec.Meta(ge=0, le=SCOPE_ALL)]
    expires_ms: Unsigned
    sequence: Unsigned
    signature: Bytes65


@final
class SignedWithdrawal(Record, tag=4):
    """A withdrawal that `owner` signed: `amount` from one of its accounts to `receiver`, and `fee`.

    A wallet shows the fields as they are, so `token` is a symbol, and `amount` and `fee` are whole
    tokens in decimal. It is valid up to block time `expires_ms` and height `last_valid`, and at
    most one with the owner's `nonce` is executed: see `exchange.money.signed_withdrawals`.
    """

    network: Bytes32
    owner: Bytes20
    subaccount: AccountNumber
    token: Symbol
    amount: DecimalText
    receiver: Bytes20
    fee: DecimalText
    nonce: Unsigned
    expires_ms: Unsigned
    last_valid: Unsigned
    signature: Bytes65

    @property
    def account(self) -> bytes:
        """The address of the account that pays."""
        return subaccount_address(self.network, self.owner, self.subaccount)

    @property
    def key(self) -> bytes:
        """Empty: no trading key signs it, so no revocation concerns it."""
        return b""

    @property
    def terms(self) -> tuple[int | bytes | str, ...]:
        """What the owner has signed: the values of `WITHDRAW`."""
        return msgspec.structs.astuple(self)[1:-1]


Transaction = Envelope | SealedEnvelope | Authorization | SignedWithdrawal

AUTHORIZE = TypedMessage(
    "Authorize",
    (
        ("address", "account"),
        ("uint8", "subaccount"),
        ("bytes32", "key"),
        ("address", "broker"),
        ("uint8", "scope"),
        ("uint64", "expiresMs"),
        ("uint64", "sequence"),
    ),
)
WITHDRAW = TypedMessage(
    "Withdraw",
    (
        ("address", "owner"),
        ("uint8", "subaccount"),
        ("string", "token"),
        ("string", "amount"),
        ("address", "receiver"),
        ("string", "fee"),
        ("uint64", "nonce"),
        ("uint64", "expiresMs"),
        ("uint64", "lastValid"),
    ),
)


class Admitted(msgspec.Struct, frozen=True, gc=False):
    """A transaction whose bytes and signature are right.

    `actions` is empty for an authorization, for a sealed envelope until it is opened, and for a
    signed withdrawal until its turn.
    """

    id: bytes
    transaction: Transaction
    actions: tuple[Action, ...] = ()


class Refused(msgspec.Struct, frozen=True, gc=False):
    """Bytes that came into a batch but are not a valid transaction, and the fault's code."""

    id: bytes
    code: str


class Void(Refused, frozen=True):
    """A sealed envelope that has its place, and nothing to execute: its nonce is used up.

    With E112 its sender is at fault, and loses a bond. With E020 it was sealed to validators whose
    epoch was over when it got its place.
    """

    admitted: Admitted


def envelope_id(wire: bytes, network: bytes) -> bytes:
    """The 32 bytes by which reports, receipts and events name a transaction."""
    return digest(_ID, network, wire)


def sign_envelope(
    key: ed25519.SigningKey,
    network: bytes,
    account: bytes,
    nonce: int,
    last_valid: int,
    actions: list[Action],
) -> bytes:
    """The wire bytes of an envelope that carries `actions`."""
    fields = network, account, key.public, nonce, last_valid, codec.encode(actions)
    unsigned = Envelope(*fields, bytes(64))
    return codec.encode(Envelope(*fields, key.sign(unsigned.signed)))


def seal_envelope(
    key: ed25519.SigningKey,
    network: bytes,
    account: bytes,
    nonce: int,
    last_valid: int,
    actions: list[Action],
    group: Group,
    sealer: Sealer | None = None,
) -> bytes:
    """The wire bytes of an envelope that carries `actions` unseen. Errors: `TooLongToSeal`.

    With the same `sealer` for all envelopes of an account, they cost sender and validators less.
    """
    context = _context(network, group.epoch, account, key.public, nonce, last_valid)
    plain, sender = codec.encode(actions), network + account + key.public
    sealed = sealer.seal(plain, context, group, sender) if sealer else seal(plain, context, group)
    signature = key.sign(_signed_seal(network, context, sealed))
    return codec.encode(
        SealedEnvelope(
            network, account, key.public, nonce, last_valid, group.epoch, sealed, signature
        )
    )


@lru_cache(_CONTEXTS_ITEMS_MAX)  # a node needs it for the signature, its box, and the opening
def _context(
    network: bytes, epoch: int, account: bytes, key: bytes, nonce: int, last_valid: int
) -> bytes:
    return digest(_CONTEXT, network, codec.encode([epoch, account, key, nonce, last_valid]))


def _signed_seal(network: bytes, context: bytes, sealed: Sealed) -> bytes:
    return digest(_SIGNED_SEALED, network, context, codec.encode(sealed))


def sign_authorization(
    owner: secp256k1.EvmKey,
    domain: Domain,
    key: bytes,
    scope: Scope,
    expires_ms: int,
    sequence: int,
    *,
    subaccount: int = 0,
    broker: bytes = NOBODY,
) -> bytes:
    """The wire bytes of an authorization of the trading key `key` by its account's owner."""
    fields = owner.address, subaccount, key, broker, int(scope), expires_ms, sequence
    signature = owner.sign(AUTHORIZE.digest(domain, *fields))
    return codec.encode(Authorization(domain.network, *fields, signature))


def sign_withdrawal(
    owner: secp256k1.EvmKey,
    domain: Domain,
    token: str,
    amount: str,
    receiver: bytes,
    fee: str,
    *,
    nonce: int,
    expires_ms: int,
    last_valid: int,
    subaccount: int = 0,
) -> bytes:
    """The wire bytes of a `SignedWithdrawal`."""
    terms = owner.address, subaccount, token, amount, receiver, fee, nonce, expires_ms, last_valid
    signature = owner.sign(WITHDRAW.digest(domain, *terms))
    return codec.encode(SignedWithdrawal(domain.network, *terms, signature))
