"""Olm and Megolm on plain data: the only module that knows vodozemac.

What a ratchet remembers is a string, which a function takes and returns anew: so a caller that
refuses a message has changed nothing, and a device is nothing but data. These strings hold secrets
in the clear; `chat.private.device` encrypts all that it remembers.
"""

from base64 import b64decode, b64encode
from typing import Final

import vodozemac as olm

_PICKLE_KEY: Final = bytes(32)  # vodozemac wants one


# ---- Olm: from one device to another ----------------------------------------------------------


def new_identity() -> str:
    """Fresh Olm keys of a device."""
    return renew_fallback(olm.Account().pickle(_PICKLE_KEY))


def renew_fallback(identity: str) -> str:
    """The same with another fallback key: the last one still opens letters, older ones do not."""
    account = olm.Account.from_pickle(identity, _PICKLE_KEY)
    account.generate_fallback_key()  # type: ignore[attr-defined]  # missing in its stub
    return account.pickle(_PICKLE_KEY)


def public_keys(identity: str) -> tuple[bytes, bytes]:
    """The identity key and the fallback key, for others."""
    account = olm.Account.from_pickle(identity, _PICKLE_KEY)
    (fallback,) = account.fallback_key.values()  # type: ignore[attr-defined]  # likewise
    return account.curve25519_key.to_bytes(), fallback.to_bytes()


def begin_session(identity: str, their_identity: bytes, their_fallback: bytes) -> str:
    """A session to write to the device with these public keys.

    Errors: ValueError for keys that would keep nothing secret.
    """
    account = olm.Account.from_pickle(identity, _PICKLE_KEY)
    session = account.create_outbound_session(
        olm.Curve25519PublicKey.from_bytes(their_identity),
        olm.Curve25519PublicKey.from_bytes(their_fallback),
    )
    return session.pickle(_PICKLE_KEY)


def write(session: str, plain: bytes) -> tuple[str, int, bytes]:
    """The session afterwards, and the kind and the bytes of a message with `plain`."""
    ratchet = olm.Session.from_pickle(session, _PICKLE_KEY)
    kind, message = ratchet.encrypt(plain).to_parts()
    return ratchet.pickle(_PICKLE_KEY), kind, message


def read(session: str, kind: int, message: bytes) -> tuple[str, bytes] | None:
    """The session afterwards and what the message says; None if it is of another, or was read."""
    ratchet = olm.Session.from_pickle(session, _PICKLE_KEY)
    try:
        plain = ratchet.decrypt(olm.AnyOlmMessage.from_parts(kind, message))
    except ValueError:
        return None
    return ratchet.pickle(_PICKLE_KEY), plain


def accept_session(
    identity: str, their_identity: bytes, kind: int, message: bytes
) -> tuple[str, bytes] | None:
    """The session that a message begins, and what it says; None if it does not begin one here."""
    account = olm.Account.from_pickle(identity, _PICKLE_KEY)
    sender = olm.Curve25519PublicKey.from_bytes(their_identity)
    try:
        first = olm.AnyOlmMessage.from_parts(kind, message).to_pre_key()
        if first is None:
            return None
        ratchet, plain = account.create_inbound_session(sender, first)
    except ValueError:
        return None
    return ratchet.pickle(_PICKLE_KEY), plain


def is_of(session: str, kind: int, message: bytes) -> bool:
    """Whether a message that begins a session begins this one."""
    ratchet = olm.Session.from_pickle(session, _PICKLE_KEY)
    try:
        first = olm.AnyOlmMessage.from_parts(kind, message).to_pre_key()
    except ValueError:
        return False
    return first is not None and ratchet.session_matches(first)


# ---- Megolm: from one device to all -----------------------------------------------------------


def new_voice() -> tuple[str, bytes]:
    """A session to speak in, and its start: with that, others understand all that is said in it."""
    voice = olm.GroupSession()
    start = olm.InboundGroupSession(voice.session_key).export_at(0)
    assert start is not None, "a session that was not used is at its start"
    return voice.pickle(_PICKLE_KEY), _from_text(start.to_base64())


def speak(voice: str, plain: bytes) -> tuple[str, bytes]:
    """The session afterwards, and a message with `plain`."""
    ratchet = olm.GroupSession.from_pickle(voice, _PICKLE_KEY)
    message = ratchet.encrypt(plain).to_bytes()
    return ratchet.pickle(_PICKLE_KEY), message


def voice_of(start: bytes) -> bytes | None:
    """The public key that signs what is said in the session; None if this is no start of one."""
    try:
        return _from_text(_listen(start).session_id)
    except ValueError:
        return None


def understand(start: bytes, message: bytes) -> bytes | None:
    """What a message says; None if it was not said in the session with this start."""
    try:
        return _listen(start).decrypt(olm.MegolmMessage.from_bytes(message)).plaintext
    except ValueError:
        return None


def _listen(start: bytes) -> olm.InboundGroupSession:
    text = b64encode(start).decode().rstrip("=")
    return olm.InboundGroupSession.import_session(olm.ExportedSessionKey(text))


def _from_text(text: str) -> bytes:
    return b64decode(text + "=" * (-len(text) % 4))
