"""Stateless validation of a transaction's bytes.

    admitted = admit(wire, domain)                    # or a RemoteFault
    admitted = unsealed(admitted, plain)              # after the validators have opened it
    verdict = judge(wire, domain)                     # of bytes that are in a batch already

These are pure functions: every validator gets the same answer, so it may be cached, and a batch
that holds a bad envelope executes the same everywhere.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Annotated, Any, Final, Union

import msgspec

from outcry.exchange.action_lists import scope_needed as scope_needed
from outcry.exchange.envelope import (
    AUTHORIZE,
    ENVELOPE_BYTES_MAX,
    WITHDRAW,
    Admitted,
    Authorization,
    Envelope,
    Refused,
    SealedEnvelope,
    SignedWithdrawal,
    Transaction,
    Void,
    envelope_id,
)
from outcry.exchange.protocol import FEATURE_OF
from outcry.exchange.types.actions import (
    ACTIONS_ITEMS_MAX,
    Action,
    CancelAfter,
    CloseAccount,
    Place,
)
from outcry.exchange.types.faults import (
    BadKeys,
    BadSignature,
    MalformedEnvelope,
    OversizedEnvelope,
    SealedWrongly,
    WrongNetwork,
)
from outcry.primitives import codec, ed25519, secp256k1
from outcry.primitives.codec import Malformed, Oversized
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.faults import RemoteFault
from outcry.primitives.text.mismatch import record_mismatch

REGISTRATIONS_PER_ENVELOPE_MAX: Final = 1  # their proofs cost milliseconds; more: E101

_EXITS: Final = frozenset(
    {CancelAfter}.union(*(one.exits + one.coupled for one in FEATURE_OF.values())) - {Place}
)
_SLOW: Final = frozenset(kind for kind in FEATURE_OF if kind.is_slow)

ACTIONS: Final[Any] = Annotated[
    list[Union[tuple(FEATURE_OF)]],  # type: ignore[misc]  # noqa: UP007  # made of the features
    msgspec.Meta(min_length=1, max_length=ACTIONS_ITEMS_MAX),
]
"""The actions of one envelope."""


@dataclass(frozen=True, slots=True)
class Unproved:
    """A transaction whose signature is right, and which registers keys: their proofs cost as much
    as forty signatures, so the sender should be known first."""

    admitted: Admitted

    def prove(self) -> Admitted:
        """Look at the proofs; takes milliseconds. Errors: `BadKeys`."""
        transaction = self.admitted.transaction
        for action in self.admitted.actions:
            if action.is_slow:
                action.prove(transaction.account, transaction.network)
        return self.admitted


def are_exits(actions: Sequence[Action]) -> bool:
    """Whether all of these cancel orders, get money out, or keep their owner from losing any."""
    return all(
        (type(action) in _EXITS and not action.adds_risk()) or action.only_releases()
        for action in actions
    )


def admit(wire: bytes, domain: Domain) -> Admitted:
    """Decode a transaction and check all that does not depend on the exchange's state.

    A registration's proofs take milliseconds: call this in a thread.
    Errors: those of `screen`; `BadKeys`.
    """
    found = screen(wire, domain)
    return found.prove() if isinstance(found, Unproved) else found


def claimed(wire: bytes, domain: Domain) -> Admitted:
    """What a transaction asks for, regardless of its signer: enough to see whether it has a chance.

    Errors: `OversizedEnvelope`, `MalformedEnvelope`, `WrongNetwork`.
    """
    transaction = _decode(wire)
    if transaction.network != domain.network:
        raise WrongNetwork(transaction.network, domain.network)
    name = envelope_id(wire, domain.network)
    if not isinstance(transaction, Envelope):
        return Admitted(name, transaction)
    return Admitted(name, transaction, tuple(decode_actions(transaction.payload)))


def screen(wire: bytes, domain: Domain) -> Admitted | Unproved:
    """`admit`, but for the proofs of a registration.

    Errors: `OversizedEnvelope`, `MalformedEnvelope`, `WrongNetwork`, `BadSignature`.
    """
    claim = claimed(wire, domain)
    signed = _signed_by_key(claim)
    return _authenticate(claim, domain, signed is not None and ed25519.verify(*signed))


def screen_many(
    wires: Collection[bytes], domain: Domain
) -> dict[bytes, Admitted | Unproved | RemoteFault]:
    """`screen` or its fault for each; the signatures of trading keys are verified in one batch."""
    found: dict[bytes, Admitted | Unproved | RemoteFault] = {}
    claims = {}
    for wire in wires:
        try:
            claims[wire] = claimed(wire, domain)
        except RemoteFault as fault:
            found[wire] = fault
    signed = {wire: item for wire, claim in claims.items() if (item := _signed_by_key(claim))}
    valid = dict(zip(signed, ed25519.verify_many(list(signed.values())), strict=True))
    for wire, claim in claims.items():
        try:
            found[wire] = _authenticate(claim, domain, valid.get(wire, False))
        except RemoteFault as fault:
            found[wire] = fault
    return found


def judge(wire: bytes, domain: Domain) -> Admitted | Refused:
    """`admit` for bytes that are already in a batch: a fault becomes part of the result."""
    try:
        return admit(wire, domain)
    except (OversizedEnvelope, MalformedEnvelope, WrongNetwork, BadSignature, BadKeys) as fault:
        return Refused(envelope_id(wire, domain.network), fault.code)


def unsigned(name: bytes, network: bytes, account: bytes, payload: bytes) -> Admitted:
    """What an owner asks for through the vault, which vouches for the address, as an envelope
    `name`.

    A registration's proofs take milliseconds. Errors: `MalformedEnvelope`, `BadKeys`.
    """
    actions = decode_actions(payload)
    _check_together(actions)
    envelope = Envelope(network, account, bytes(32), 0, 0, payload, bytes(64))
    return Unproved(Admitted(name, envelope, tuple(actions))).prove()


def unsealed(admitted: Admitted, plain: bytes | None) -> Admitted | Void:
    """The verdict on a sealed envelope that was opened; `plain` is None for a void one.

    Registrations are refused in there: their proofs are checked before a place is given.
    """
    try:
        actions = decode_actions(plain or b"")
        check_kinds(kinds := list(map(type, actions)))
    except MalformedEnvelope:
        return Void(admitted.id, SealedWrongly.code, admitted)
    if not _SLOW.isdisjoint(kinds):
        return Void(admitted.id, SealedWrongly.code, admitted)
    return Admitted(admitted.id, admitted.transaction, tuple(actions))


def check_actions(actions: Sequence[Action]) -> None:
    """Whether an envelope can carry these: sealed, anything else would be void, and cost a bond.

    Errors: `MalformedEnvelope`.
    """
    try:
        codec.decode(ACTIONS, codec.encode(actions), bytes_max=ENVELOPE_BYTES_MAX)
    except Oversized as fault:
        raise MalformedEnvelope(f"no envelope can carry this: {fault}; {fault.advice}") from None
    except (Malformed, OverflowError, UnicodeEncodeError):
        why = record_mismatch(actions) or f"it needs 1 to {ACTIONS_ITEMS_MAX} actions"
        raise MalformedEnvelope(f"no envelope can carry this: {why}; correct that") from None


def _decode(wire: bytes) -> Transaction:
    """Decode a transaction, enforcing the size limit.

    Errors: `OversizedEnvelope`, `MalformedEnvelope`.
    """
    if len(wire) > ENVELOPE_BYTES_MAX:
        raise OversizedEnvelope(len(wire), ENVELOPE_BYTES_MAX)
    try:
        transaction: Transaction = codec.decode(
            Transaction,  # type: ignore[arg-type]  # a union is a form, not a class
            wire,
            bytes_max=ENVELOPE_BYTES_MAX,
        )
    except Malformed as fault:
        raise MalformedEnvelope(fault.sentence) from None
    return transaction


def decode_actions(payload: bytes) -> list[Action]:
    """The actions in an envelope's payload. Errors: `MalformedEnvelope`."""
    try:
        actions: list[Action] = codec.decode(ACTIONS, payload, bytes_max=ENVELOPE_BYTES_MAX)
    except (Malformed, Oversized) as fault:
        raise MalformedEnvelope(fault.sentence) from None
    return actions


def _check_together(actions: Sequence[Action]) -> bool:
    """Whether one envelope can carry all of these, and whether one is slow to check.

    Errors: `MalformedEnvelope`.
    """
    slow = sum(action.is_slow for action in actions)
    if slow > REGISTRATIONS_PER_ENVELOPE_MAX:
        raise MalformedEnvelope(
            "an envelope carries one Join or RotateKeys at most; send several envelopes"
        )
    check_kinds(list(map(type, actions)))
    return slow > 0


def check_kinds(kinds: Sequence[type[Action]]) -> None:
    """Check the combination of actions in any envelope. Errors: `MalformedEnvelope`."""
    if kinds.count(CloseAccount) > 1:  # each looks at all accounts
        raise MalformedEnvelope(
            "an envelope can close its account only once; leave out the other CloseAccount"
        )


def _signed_by_key(claim: Admitted) -> tuple[bytes, bytes, bytes] | None:
    """An envelope's trading key, digest and signature; None for what an owner signs."""
    transaction = claim.transaction
    if isinstance(transaction, (Envelope, SealedEnvelope)):
        return transaction.key, transaction.signed, transaction.signature
    return None


def _authenticate(claim: Admitted, domain: Domain, has_key_signed: bool) -> Admitted | Unproved:
    """The verdict of `screen` on a claim. Errors: `BadSignature`, `MalformedEnvelope`."""
    transaction = claim.transaction
    if isinstance(transaction, Authorization):
        return _admit_authorization(claim.id, transaction, domain)
    if isinstance(transaction, SignedWithdrawal):
        return _admit_withdrawal(claim.id, transaction, domain)
    if not has_key_signed:
        raise BadSignature("the trading key named in the envelope did not sign it")
    return Unproved(claim) if claim.actions and _check_together(claim.actions) else claim


def _admit_authorization(name: bytes, request: Authorization, domain: Domain) -> Admitted:
    signed = AUTHORIZE.digest(
        domain,
        request.account,
        request.subaccount,
        request.key,
        request.broker,
        request.scope,
        request.expires_ms,
        request.sequence,
    )
    if secp256k1.recover(signed, request.signature) != request.account:
        raise BadSignature("the account's owner did not sign this authorization")
    return Admitted(name, request)


def _admit_withdrawal(name: bytes, request: SignedWithdrawal, domain: Domain) -> Admitted:
    signed = WITHDRAW.digest(domain, *request.terms)
    if secp256k1.recover(signed, request.signature) != request.owner:
        raise BadSignature("the account's owner did not sign this withdrawal")
    return Admitted(name, request)
