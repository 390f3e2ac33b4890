"""Envelope ids, as bytes or as the text that commands and answers show."""

import re

from outcry.client.faults import InvalidEnvelopeId
from outcry.primitives.text.human_text import harmless


def envelope_id(given: object) -> bytes:
    """An envelope's id as bytes. Errors: `InvalidEnvelopeId`."""
    if isinstance(given, bytes):
        return given
    written = harmless(str(given)).strip()
    found = re.fullmatch(r"(?:envelope )?(?:0x)?([0-9a-f]{64})", written.lower())
    if found is None:
        raise InvalidEnvelopeId(f"{written[:80]!r} is not an envelope id: 0x and 64 hex digits")
    return bytes.fromhex(found[1])
