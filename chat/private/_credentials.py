"""The signed credentials that devices exchange: tickets, cards and invitations.

Which chat keys an account has is said by the chain, never by a node: the caller looks it up. Who
belongs to a group is said by its owner: the account that the group's id begins with.
"""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Final

import msgspec

from outcry.chat.faults import BadSignature, KeyNotAuthorized, MalformedMessage, NotPermitted
from outcry.chat.private._rooms import CONTENT_BYTES_MAX
from outcry.chat.private.shapes import NAME_BYTES_MAX, Advance, Card, Invitation, Ticket, check_name
from outcry.primitives import codec, ed25519
from outcry.primitives.codec import Malformed, Record
from outcry.primitives.hashing import digest

Authorize = Callable[[bytes, bytes, int], bool | None]
"""Whether a key might chat for an account at a time (Unix, ms), as of `chat.ChatService`.

None where that was not looked up yet: then nobody new is believed, and nobody loses anything. Say
no to the keys of brokers: they may speak for an account in public, not decide who reads with it.
"""
_ACCOUNT_BYTES: Final = 20
_TICKET: Final = "outcry/group-ticket/1"
_CARD: Final = "outcry/group-card/1"
_DOMAINS: Final = {
    Invitation: "outcry/group-invitation/1",
    Advance: "outcry/group-advance/1",
}


def owner_of(group: bytes) -> bytes:
    """The account that created a group."""
    return group[:_ACCOUNT_BYTES]


@dataclass(frozen=True, slots=True)
class Credentials:
    """A device's identity, with which it signs its own credentials and checks those of others."""

    network: bytes
    account: bytes
    key: ed25519.SigningKey
    authorize: Authorize

    def sign_ticket(self, group: bytes, account: bytes, count: int) -> Ticket:
        """An owner's word that `account` belongs to its group."""
        signature = self.key.sign(self._ticket(group, account, count))
        return Ticket(count, self.key.public, signature)

    def check_ticket(self, group: bytes, account: bytes, ticket: Ticket, time_ms: int) -> None:
        """Verify the owner's signature on a ticket. Errors: `KeyNotAuthorized`, `BadSignature`."""
        self.check_key(owner_of(group), ticket.key, time_ms)
        signed = self._ticket(group, account, ticket.count)
        if not ed25519.verify(ticket.key, signed, ticket.signature):
            raise BadSignature("the owner did not sign this ticket")

    def sign_card(self, group: bytes, card: Card) -> Card:
        """A card of this device, signed."""
        signature = self.key.sign(self._signed(_CARD, group, card))
        return msgspec.structs.replace(card, signature=signature)

    def check_card(self, group: bytes, card: Card, time_ms: int) -> None:
        """Whether it is the card of a device of its account; the ticket is another question.

        Errors: `KeyNotAuthorized`, `BadSignature`.
        """
        self.check_device(card.account, card.key, time_ms)
        if not ed25519.verify(card.key, self._signed(_CARD, group, card), card.signature):
            raise BadSignature("the key named in the card did not sign it")

    def seal(self, letter: Invitation | Advance, invited: bytes) -> bytes:
        """An invitation or keys, signed, for the holder of the chat key `invited` alone."""
        signature = self.key.sign(self._signed(_DOMAINS[type(letter)], invited, letter))
        signed = msgspec.structs.replace(letter, signature=signature)
        return ed25519.seal_to(invited, codec.encode(signed))

    def unseal(self, box: bytes, time_ms: int) -> Invitation | Advance | None:
        """What was sealed to this device; None if it was to another one.

        Errors: `MalformedMessage`, `KeyNotAuthorized`, `BadSignature`, `NotPermitted`, and those of
        names.
        """
        plain = self.key.unseal(box)
        if plain is None:
            return None
        letter = _read(plain)
        signed = self._signed(_DOMAINS[type(letter)], self.key.public, letter)
        self.check_key(letter.account, letter.key, time_ms)
        if not ed25519.verify(letter.key, signed, letter.signature):
            raise BadSignature("the key named in the invitation did not sign it")
        if letter.account not in (owner_of(letter.group), self.account):
            raise NotPermitted("only a group's owner invites other accounts")
        if isinstance(letter, Invitation) and letter.name:
            check_name(letter.name, NAME_BYTES_MAX)
        return letter

    def check_key(self, account: bytes, key: bytes, time_ms: int) -> None:
        """Raise `KeyNotAuthorized` unless the key could chat for the account at that time."""
        if not self.authorize(account, key, time_ms):
            raise KeyNotAuthorized(
                "the account's owner had not allowed this key to chat at that time"
            )

    def check_device(self, account: bytes, key: bytes, time_ms: int) -> None:
        """Whether a key is the account's, and can be invited as well.

        There are keys under which some signatures are valid, but to which nothing can be sealed.
        Errors: `KeyNotAuthorized`, `BadSignature`.
        """
        self.check_key(account, key, time_ms)
        try:
            ed25519.box_key(key)
        except ValueError:
            raise BadSignature(
                "messages cannot be encrypted to this key; make another one: outcry wallet new-key"
            ) from None

    def _ticket(self, group: bytes, account: bytes, count: int) -> bytes:
        return digest(_TICKET, self.network, group, account, codec.encode(count))

    def _signed(self, domain: str, bound: bytes, record: Card | Invitation | Advance) -> bytes:
        """What is signed of a record: all but the signature, and what it is bound to."""
        unsigned: Record = msgspec.structs.replace(record, signature=bytes(64))
        return digest(domain, self.network, bound, codec.encode(unsigned))


def _read(plain: bytes) -> Invitation | Advance:
    """Decode decrypted content as an `Invitation` or an `Advance`.

    Errors: `MalformedMessage`.
    """
    try:
        return codec.decode(Invitation, plain, bytes_max=CONTENT_BYTES_MAX)
    except Malformed as fault:
        with suppress(Malformed):
            return codec.decode(Advance, plain, bytes_max=CONTENT_BYTES_MAX)
        raise MalformedMessage(fault.sentence) from None
