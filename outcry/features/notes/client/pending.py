"""The step of a transfer whose outcome is open, even after the program was killed.

    with Begun(Step, wallet.payments, viewing, wanted) as begun:
        begun.step                    # what an earlier call for the same has left, or None
        begun.begin(step)             # before any proof of it is sent
        begun.settle()                # the log shows it; or `end`, if it shows something else

All attempts at one step spend the same notes, so the exchange executes one at most. A loan notes
its goal in the same way. The file lies with those of `client.pending`; it shows nothing to a
reader without the viewing key.
"""

import hmac
from typing import Generic, Self, TypeVar

from nacl.exceptions import CryptoError
from nacl.secret import Aead

from outcry.client.pending import PendingTransaction, PendingTransactions
from outcry.features.notes.lib.keys import ViewingKey
from outcry.primitives import codec

T = TypeVar("T", bound=codec.Record)


class Begun(Generic[T]):
    """The record on disk of a step whose outcome is open.

    `since_ms` says when an earlier call began the `step`; it is None for one of this call.
    """

    def __init__(
        self, kind: type[T], files: PendingTransactions, viewing: ViewingKey, wanted: bytes
    ) -> None:
        self._kind = kind
        self._files = files
        self._cipher = Aead(viewing.derive("steps under way"))
        self._wanted = hmac.digest(viewing.derive("names of steps"), wanted, "sha256").hex()
        self._note: PendingTransaction | None = None
        self.step: T | None = None
        self.since_ms: int | None = None

    def __enter__(self) -> Self:
        self._note = self._files.left(self._wanted)
        if self._note is not None:
            try:
                plain = self._cipher.decrypt(self._note.signed[-1])
            except (CryptoError, ValueError):  # not written with this key
                self._files.reject(self._note)
                self._note = None
            else:
                self.step = codec.decode(self._kind, plain, bytes_max=len(plain))
                self.since_ms = self._note.since_ms
        return self

    def __exit__(self, *_: object) -> None:
        if self._note is not None:
            self._files.release(self._note)

    @property
    def is_written(self) -> bool:
        """Whether the next program will find the step."""
        return self._note is None or self._files.is_written(self._note)

    def begin(self, step: T) -> None:
        """Write a step down, in place of the one that is there."""
        sealed = bytes(self._cipher.encrypt(codec.encode(step)))
        if self._note is None:
            self._note = self._files.begin(self._wanted, sealed)
        else:
            self._files.add(self._note, sealed)
        self.step = step

    def settle(self) -> None:
        """Forget the step of a call that has succeeded; a command keeps it until it can say so."""
        if self._note is not None:
            self._files.settle(self._note)
        self._note = self.step = self.since_ms = None

    def end(self) -> None:
        """Forget the step: it never can be executed, or was only a means to another."""
        if self._note is not None:
            self._files.end(self._note)
        self._note = self.step = self.since_ms = None
