"""The mark of a fix in the 32 bytes that name a version of the protocol.

A fix starts after one epoch of notice. The mark is part of the name that validators announce, so a
node finds the first epoch of a fix even if its program does not know the rules, and stops in time.
"""

from typing import Final

_MARK: Final = b"fix!"


def marked_as_fix(name: bytes) -> bytes:
    """The name of the same rules as a fix: it has the mark in place of its first bytes."""
    return _MARK + name[len(_MARK) :]


def is_fix(name: bytes) -> bool:
    """Whether this is the name of a fix."""
    return name.startswith(_MARK)
