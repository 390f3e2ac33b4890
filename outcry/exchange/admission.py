"""Stateless validation of a transaction's bytes.

    admitted = admit(wire, domain)                    # or a RemoteFault
    admitted = unsealed(admitted, plain)              # after the validators have opened it
    verdict = judge(wire, domain)                     # of bytes that are in a batch already

These are pure functions: every validator gets the same answer, so it may be cached, and a batch
that holds a bad envelope executes the same everywhere. An answer also names the version of the
protocol that knows such a transaction: networks on an older one take it for malformed.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Annotated, Any, Final, Union

import msgspec

from outcry.exchange.action_lists import scope_needed as scope_needed
from outcry.exchange.envelope import (
    AUTHORIZE,
    ENVELOPE_BYTES_MAX,
    SIGNED_WITHDRAWALS_VERSION,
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
from outcry.exchange.protocol import FEATURE_OF, NEWEST, VERSIONS
from outcry.exchange.types.actions import (
    ACTIONS_ITEMS_MAX,
    Action,
    CancelAfter,
    CloseAccount,
    Place,
    TokenId,
    needs_wide_markets,
)
from outcry.exchange.types.faults import (
    BadKeys,
    BadSignature,
    MalformedEnvelope,
    OversizedEnvelope,
    SealedWrongly,
    WrongNetwork,
)
from outcry.exchange.types.genesis import TOKENS_ITEMS_MAX
from outcry.primitives import codec, ed25519, secp256k1
from outcry.primitives.codec import Malformed, Oversized
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.faults import RemoteFault
from outcry.primitives.text.mismatch import record_mismatch

REGISTRATIONS_PER_ENVELOPE_MAX: Final = 1  # their proofs cost milliseconds; more: E101
WIDE_MARKETS_VERSION: Final = 2  # before it no action can name a market beyond the first 64
WIDE_TOKENS_VERSION: Final = 7  # nor, before this one, a token beyond the first 16
SEALED_CHECKS_VERSION: Final = 8  # before it, a sealed envelope could close its account 64 times

SINCE: Final[Mapping[type[Action], int]] = {
    action: rules.number
    for rules in VERSIONS
    for feature in rules.features
    for action in feature.actions
}
"""All actions, each with the first version of the protocol that knows it."""

_TOKEN_FIELDS: Final = {
    action: [name for name, kind in action.__annotations__.items() if kind == TokenId]
    for action in SINCE
}
_BY_VALUES: Final = codec.AMOUNT_MAX  # for a version that depends on the values in an action
_VERSIONS: Final = {
    kind: _BY_VALUES
    if _TOKEN_FIELDS[kind] or kind.version_needed is not Action.version_needed
    else SINCE[kind]
    for kind in SINCE
}

_EXITS: Final = frozenset(
    {CancelAfter}.union(*(one.exits + one.coupled for one in FEATURE_OF.values())) - {Place}
)

ACTIONS: Final[Any] = Annotated[
    list[Union[tuple(SINCE)]],  # type: ignore[misc]  # noqa: UP007  # made of the features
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
        return Admitted(name, transaction, version=_version_of_kind(transaction))
    actions = decode_actions(transaction.payload)
    return Admitted(name, transaction, tuple(actions), version_of(actions))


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
    except (OversizedEnvelope, MalformedEnvelope) as fault:
        return Refused(envelope_id(wire, domain.network), fault.code)
    except WrongNetwork as fault:
        version = _version_of_kind(_decode(wire))
        return Refused(envelope_id(wire, domain.network), fault.code, version=version)
    except (BadSignature, BadKeys) as fault:
        return Refused(envelope_id(wire, domain.network), fault.code, version=_version_in(wire))


def unsigned(
    name: bytes, network: bytes, account: bytes, payload: bytes, known: int = NEWEST
) -> Admitted:
    """What an owner asks for through the vault, which vouches for the address, as an envelope
    `name`. The network is on version `known` of the protocol.

    A registration's proofs take milliseconds. Errors: `MalformedEnvelope`, `BadKeys`.
    """
    actions = decode_actions(payload)
    version = version_of(actions)
    if version > known:  # before all else, as a program that knows no more would say
        raise MalformedEnvelope(f"this needs version {version} of the protocol")
    _check_together(actions)
    envelope = Envelope(network, account, bytes(32), 0, 0, payload, bytes(64))
    return Unproved(Admitted(name, envelope, tuple(actions), version)).prove()


def unsealed(admitted: Admitted, plain: bytes | None) -> Admitted | Void:
    """The verdict on a sealed envelope that was opened; `plain` is None for a void one.

    Registrations are refused in there: their proofs are checked before a place is given.
    """
    try:
        actions = decode_actions(plain or b"")
    except MalformedEnvelope:
        return Void(admitted.id, SealedWrongly.code, admitted)
    kinds = [type(action) for action in actions]
    if any(kind.is_slow for kind in set(kinds)):
        return Void(admitted.id, SealedWrongly.code, admitted)
    opened = Admitted(admitted.id, admitted.transaction, tuple(actions), version_of(actions))
    try:
        check_kinds(kinds)
    except MalformedEnvelope:
        return Void(
            admitted.id, SealedWrongly.code, admitted, opened, version=SEALED_CHECKS_VERSION
        )
    return opened


def by_rules_of(version: int, item: Admitted | Refused) -> Admitted | Refused:
    """What a verdict is in a network on this version of the protocol: as if the program had never
    heard of a later one."""
    if item.version <= version:
        return item
    if isinstance(item, Void) and item.opened is not None:
        return by_rules_of(version, item.opened)
    if isinstance(item, Admitted) and isinstance(item.transaction, SealedEnvelope):
        return Void(item.id, SealedWrongly.code, Admitted(item.id, item.transaction))
    return Refused(item.id, MalformedEnvelope.code)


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


def version_of(actions: Sequence[Action]) -> int:
    """The first version of the protocol that knows all of these."""
    version = max([_VERSIONS[type(action)] for action in actions], default=1)
    if version == _BY_VALUES:
        version = max(map(_version_by_values, actions))
    if version < WIDE_MARKETS_VERSION and any(map(needs_wide_markets, actions)):
        return WIDE_MARKETS_VERSION
    return version


def _version_by_values(action: Action) -> int:
    """The first version of the protocol that knows such an action, and allows its values."""
    kind = type(action)
    is_wide = any(getattr(action, name) >= TOKENS_ITEMS_MAX for name in _TOKEN_FIELDS[kind])
    return max(SINCE[kind], action.version_needed(), WIDE_TOKENS_VERSION if is_wide else 1)


def _version_of_kind(transaction: Transaction) -> int:
    """The first version of the protocol that can decode such a transaction, whatever is in it."""
    return SIGNED_WITHDRAWALS_VERSION if isinstance(transaction, SignedWithdrawal) else 1


def _version_in(wire: bytes) -> int:
    """That of what is in a transaction whose signature or keys are wrong."""
    try:
        transaction = _decode(wire)
        if isinstance(transaction, Envelope):
            return version_of(decode_actions(transaction.payload))
    except (OversizedEnvelope, MalformedEnvelope):
        return 1  # it is so by the rules of all versions
    return _version_of_kind(transaction)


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
    return Admitted(name, request, version=SIGNED_WITHDRAWALS_VERSION)
