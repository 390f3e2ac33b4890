"""Snapshots: an exchange as bytes, from which it resumes as if it had executed every block.

    data = take(exchange)                            # between two blocks
    exchange = restore(data, genesis, network, validators, vault)

There is one record for each part that remembers anything, under a name and a version of its own
(`primitives.sections`): moving or splitting a class changes no byte. Exchanges that have executed
the same blocks give the same bytes.

The account tree is not in there. It is made anew from the accounts, and its root must be the one
that the state root binds. For the rest a snapshot is as good as the signatures under its hash.
"""

from collections.abc import Container, Mapping, Sequence
from io import BytesIO
from typing import Final, TypeAlias

from outcry.exchange.buffered_feature import BufferedFeature
from outcry.exchange.core_state import (
    ACCOUNTS,
    BOOKS,
    TIME,
    accounts_record,
    books_record,
    restore_books,
)
from outcry.exchange.exchange import Exchange
from outcry.exchange.feature import Feature
from outcry.exchange.types.faults import SnapshotUnreadable
from outcry.exchange.types.genesis import ExchangeGenesis
from outcry.exchange.types.network import ValidatorGenesis
from outcry.primitives import sections
from outcry.primitives.attachments import attach, detach
from outcry.primitives.runtime.buffers import Buffer, NewBuffer
from outcry.primitives.sections import Section, Unreadable

Buffers: TypeAlias = Mapping[str, Sequence[Buffer]]
"""The buffers of features, by the name of each one's `local_form`."""
NO_BUFFERS: Final[Buffers] = {}

DAMAGED: Final = (
    LookupError,
    TypeError,
    ValueError,
    AttributeError,
    ArithmeticError,
    AssertionError,
)
"""The errors of restoring well-formed records that do not fit each other."""


def take(exchange: Exchange) -> bytes:
    """Everything that an exchange knows after its last block."""
    return b"".join(attach(attachments_of(exchange), sections.write(sections_of(exchange))))


def restore(
    data: bytes,
    genesis: ExchangeGenesis,
    network: bytes,
    validators: Sequence[ValidatorGenesis] = (),
    vault: bytes = bytes(20),
    contracts: Sequence[bytes] = (),
) -> Exchange:
    """The exchange of which `data` was taken, in the network that began so.

    Errors: `SnapshotUnreadable` for anything else.
    """
    try:
        attachments, records = detach(BytesIO(data), bytearray)
        found = sections.read(records)
    except Unreadable as error:
        raise SnapshotUnreadable(str(error)) from None
    return restored(found, genesis, network, validators, vault, attachments, contracts=contracts)


def attachments_of(exchange: Exchange) -> dict[str, Buffer]:
    """What its parts remember beside their records: `primitives.attachments`."""
    return {name: data for one in _buffered(exchange) for name, data in one.attachments().items()}


def buffers_of(exchange: Exchange) -> Buffers:
    """The buffers that a local snapshot refers to, instead of copying them."""
    return {one.local_form.name: one.buffers() for one in _buffered(exchange)}


def _buffered(exchange: Exchange) -> list[BufferedFeature]:
    return [one for one in exchange.features if isinstance(one, BufferedFeature)]


def sections_of(exchange: Exchange, in_place: Container[str] = ()) -> list[Section]:
    """The records of its parts; local records of those whose buffers stay `in_place`."""
    context = exchange.context
    records = [
        (one.local_form, one.local_record())
        if isinstance(one, BufferedFeature) and one.local_form.name in in_place
        else (one.form, one.record())
        for one in exchange.features
        if one.form is not None
    ]
    return [
        TIME.pack(exchange.time_record()),
        ACCOUNTS.pack(accounts_record(context.accounts)),
        BOOKS.pack(books_record(context)),
        *(form.pack(record) for form, record in records if record is not None),
    ]


def restored(
    kept: Mapping[str, Section],
    genesis: ExchangeGenesis,
    network: bytes,
    validators: Sequence[ValidatorGenesis] = (),
    vault: bytes = bytes(20),
    attachments: dict[str, Buffer] | None = None,
    new_buffer: NewBuffer = bytearray,
    buffers: Buffers = NO_BUFFERS,
    contracts: Sequence[bytes] = (),
) -> Exchange:
    """The exchange whose records these are, in the network that began so.

    Errors: `SnapshotUnreadable` for anything else.
    """
    try:
        time, accounts = TIME.unpack(kept), ACCOUNTS.unpack(kept)
        books = BOOKS.unpack(kept)
        if time is None or accounts is None or books is None:
            raise Unreadable("it lacks the accounts, the books, or the time")
        exchange = Exchange(genesis, network, validators, vault, new_buffer, contracts, accounts)
        exchange.context.attachments = attachments or {}
        _restore_features([one for one in exchange.features if one.defines_markets], kept, buffers)
        exchange.begin_again(time)
        restore_books(exchange.context, books)
        _restore_features(
            [one for one in exchange.features if not one.defines_markets], kept, buffers
        )
        is_whole = exchange.complete()
    except Unreadable as error:
        raise SnapshotUnreadable(str(error)) from None
    except DAMAGED as error:
        raise SnapshotUnreadable(f"its parts do not fit each other: {error!r}"[:300]) from None
    if not is_whole:
        raise SnapshotUnreadable("the snapshot's accounts do not match its state root")
    return exchange


def _restore_features(
    features: Sequence[Feature], kept: Mapping[str, Section], buffers: Buffers
) -> None:
    for feature in features:
        if isinstance(feature, BufferedFeature) and (local := feature.local_form).name in buffers:
            feature.restore_local(local.unpack(kept), buffers[local.name])
        elif feature.form and (record := feature.form.unpack(kept)) is not None:
            feature.restore(record)
