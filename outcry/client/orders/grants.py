"""A wallet's own record of the authorizations that it has signed.

A node can hold an authorization back, or deny one that was executed. With this record a later one
still overrides it, and no key gets a right back that its owner has taken away.
"""

from contextlib import suppress
from typing import Final

import msgspec

from outcry.client.faults import RecordUnusable
from outcry.client.wallet import Wallet
from outcry.exchange.types.scopes import Scope

GRANTS_ITEMS_MAX: Final = 1_024  # keys; the one that was authorized longest ago is forgotten


class _Record(msgspec.Struct):
    sequence: int = -1
    scopes: dict[str, int] = {}


class Grants:
    """The authorizations that a wallet has signed for one network.

    Nothing fails for want of the record, least of all a revocation. Proofs then have to do.
    """

    def __init__(self, wallet: Wallet, network: bytes) -> None:
        self._wallet = wallet
        self._key = f"{network.hex()}/{wallet.account.hex()}.grants"

    @property
    def sequence(self) -> int:
        """The highest sequence that was signed; -1 before the first."""
        return self._read().sequence

    def scope_of(self, key: bytes) -> Scope | None:
        """The scope that was last signed for a key, which is empty after a revocation."""
        scope = self._read().scopes.get(key.hex())
        return None if scope is None else Scope(scope)

    def note(self, sequence: int, key: bytes, scope: Scope) -> None:
        """Record an authorization before it is sent."""
        record = self._read()
        record.scopes.pop(key.hex(), None)
        scopes = [*record.scopes.items(), (key.hex(), int(scope))][-GRANTS_ITEMS_MAX:]
        with suppress(RecordUnusable):
            changed = _Record(max(sequence, record.sequence), dict(scopes))
            self._wallet.store("networks").put(self._key, changed)

    def _read(self) -> _Record:
        with suppress(RecordUnusable):
            return self._wallet.store("networks").get(self._key, _Record) or _Record()
        return _Record()
