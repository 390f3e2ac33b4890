"""The address book: the newest record of each validator, kept across restarts.

Only validators get an entry, so no number of identities can fill it. Records do not expire: a
network whose nodes were all stopped for a month finds together again.
"""

import time
from collections.abc import Collection
from pathlib import Path
from typing import Annotated, Final, Literal

import structlog
from msgspec import Meta

from outcry.p2p.addresses import peer_id_of_seed
from outcry.p2p.configuration import NetworkConfig
from outcry.p2p.discovery.records import (
    LAST_NUMBER,
    RECORD_BYTES_MAX,
    AddressRecord,
    RelayAddress,
    SignedRecord,
    sign_record,
    verify_record,
)
from outcry.p2p.validators import VALIDATORS_MAX
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.primitives.rates import RateTable

FORMAT: Final = "outcry/address-book/1"
# Released nodes refuse a larger book.
ENTRIES_MAX: Final = VALIDATORS_MAX  # with more, the oldest of a former validator is dropped
BOOK_BYTES_MAX: Final = (ENTRIES_MAX + 2) * RECORD_BYTES_MAX
UPDATE_INTERVAL_S: Final = 10  # a validator's records are ignored while they come more often
UPDATES_AT_ONCE: Final = 8  # so many are taken without that interval

Records = Annotated[list[SignedRecord], Meta(max_length=ENTRIES_MAX + 1)]

log = structlog.get_logger(__name__)


class _StoredBook(codec.Record, frozen=True):
    format: Literal["outcry/address-book/1"]
    records: Records


class AddressBook:
    """This node's own record, and the newest known record of each other validator."""

    def __init__(self, config: NetworkConfig) -> None:
        self._config = config
        self._validators: Collection[str] = config.validators
        self._entries: dict[str, SignedRecord] = {}
        self._updates = RateTable(1 / (UPDATE_INTERVAL_S * UPDATES_AT_ONCE), ENTRIES_MAX)
        first = AddressRecord(peer_id_of_seed(config.seed), 0, (), ())
        self._own = sign_record(first, config.seed, config.network)
        if config.address_book is not None:
            self._load(config.address_book)

    @property
    def own(self) -> AddressRecord:
        """What this node announces."""
        return self._own.record

    def others(self) -> list[AddressRecord]:
        """The records of all other nodes in the book."""
        return [signed.record for signed in self._entries.values()]

    def signed(self) -> list[SignedRecord]:
        """All records with their signatures, beginning with this node's own."""
        return [self._own, *self._entries.values()]

    def announce(self, transports: tuple[str, ...], relays: tuple[RelayAddress, ...]) -> None:
        """Sign a new record for this node, unless the present one says the same."""
        if (transports, relays) != (self.own.transports, self.own.relays):
            self._sign(transports, relays, above=self.own.number)
            log.info("address_announced", addresses=list(transports), relays=len(relays))

    def add(self, signed: SignedRecord, now_s: float) -> bool:
        """Take a record if it is a validator's newest, and return whether the book has changed.

        Errors: `AddressRecordInvalid`.
        """
        record = signed.record
        is_own = record.peer == self.own.peer
        known = self._own if is_own else self._entries.get(record.peer)
        is_stale = known is not None and record.number <= known.record.number
        if is_stale or record.peer not in self._validators:
            return False
        verify_record(signed, self._config.network)
        if not self._updates.take(record.peer, now_s, 1 / UPDATES_AT_ONCE):
            return False
        if is_own:  # signed before this node lost its book, or while its clock was ahead
            self._sign(self.own.transports, self.own.relays, above=record.number)
            return True
        self._entries[record.peer] = signed
        if len(self._entries) > ENTRIES_MAX:
            del self._entries[self._former()[0]]
        return True

    def set_validators(self, validators: Collection[str]) -> None:
        """Accept the records of these peers from now on.

        Former validators are forgotten only if all present ones have a record. Until then their
        addresses may be the only way back into the network, as after a key rotation.
        """
        self._validators = validators
        if all(peer in self._entries or peer == self.own.peer for peer in validators):
            for peer in self._former():
                del self._entries[peer]

    def encode(self) -> bytes:
        """The content of the book's file."""
        return codec.encode(_StoredBook(FORMAT, self.signed()))

    def _former(self) -> list[str]:
        return [peer for peer in self._entries if peer not in self._validators]

    def _sign(
        self, transports: tuple[str, ...], relays: tuple[RelayAddress, ...], *, above: int
    ) -> None:
        number = min(max(above + 1, time.time_ns() // 1_000_000), LAST_NUMBER)
        record = AddressRecord(self.own.peer, number, transports, relays)
        self._own = sign_record(record, self._config.seed, self._config.network)

    def _load(self, path: Path) -> None:
        """Read the book's file. A damaged one is ignored, because peers have all records too."""
        try:
            with path.open("rb") as file:
                data = file.read(BOOK_BYTES_MAX + 1)
            records = codec.decode(_StoredBook, data, bytes_max=BOOK_BYTES_MAX).records
            for signed in records:
                verify_record(signed, self._config.network)
        except FileNotFoundError:
            return
        except (OSError, RemoteFault) as error:
            log.warning(
                "address_book_unreadable",
                path=str(path),
                reason=error.strerror if isinstance(error, OSError) else "it is damaged",
                next="no action is needed: the node asks its peers for the addresses again",
            )
            return
        if records and records[0].record.peer == self.own.peer:  # not so after a key rotation
            self._own = records[0]
        others = (signed for signed in records[1:] if signed.record.peer != self.own.peer)
        self._entries = {signed.record.peer: signed for signed in others}
