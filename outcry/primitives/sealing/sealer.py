"""Seals many envelopes under one ephemeral key, which saves X25519 on both sides.

A box is encrypted with a pad that depends on the ephemeral key and the context alone. If both were
used twice, opening one envelope would open the other. So a key never exists apart from the set of
contexts that it has sealed: it is random, is never stored or copied, and is void after a fork.
"""

import os
from threading import Lock

from outcry.primitives.sealing.sealed import Group, Sealed, new_ephemeral, seal_under

CONTEXTS_ITEMS_MAX = 1_024  # sealed under one ephemeral key; then the next one is made

_forks = 0  # that led to this process: its id alone may be that of an ancestor that has ended


def _count_fork() -> None:
    global _forks
    _forks += 1


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_count_fork)


class _Session:
    """An ephemeral key, the `scope` in which it may be used, and the contexts that it sealed."""

    def __init__(self, scope: object, group: Group) -> None:
        self.scope = scope
        self.ephemeral = new_ephemeral(group)
        self._contexts: set[bytes] = set()
        self._lock = Lock()

    def claim(self, context: bytes) -> bool:
        """Whether the caller may seal `context` under this key: true at most once for each."""
        with self._lock:
            if context in self._contexts or len(self._contexts) >= CONTEXTS_ITEMS_MAX:
                return False
            self._contexts.add(context)
            return True


class Sealer:
    """Seals one sender's payloads, and takes a new ephemeral key whenever it has to.

    Threads may share it. A copy, a pickle and a forked process begin without a key.
    """

    __slots__ = ("_session",)

    def __init__(self) -> None:
        self._session: _Session | None = None

    def __reduce__(self) -> tuple[type["Sealer"], tuple[()]]:
        return Sealer, ()

    def seal(self, plain: bytes, context: bytes, group: Group, sender: bytes) -> Sealed:
        """`plain` for `group` to open together. Errors: `TooLongToSeal`.

        `sender` is what the envelope shows of its origin. Two senders never share an ephemeral
        key, which would link them.
        """
        scope, session = (os.getpid(), _forks, sender, group), self._session
        while session is None or session.scope != scope or not session.claim(context):
            session = _Session(scope, group)
        self._session = session
        return seal_under(session.ephemeral, plain, context, group)
