"""Reads an owner's ledger page by page, adds what the device knows, and checks the sum."""

from __future__ import annotations

from contextlib import aclosing, asynccontextmanager
from functools import reduce
from importlib import import_module
from operator import attrgetter
from typing import TYPE_CHECKING, Final, NamedTuple, Self

from outcry.answers.ledger import LEDGER, LedgerEntry, LedgerPage
from outcry.client.faults import NOT_FOUND, NodeMisbehaved, NoLedger, RefusedByNode
from outcry.client.ledger.chain import VaultHistory
from outcry.client.ledger.formats import moment_of
from outcry.client.ledger.parts import Device, LedgerOwner, LedgerPart, Remainder
from outcry.exchange.due import NEVER
from outcry.primitives.text.times import Time, read_time

if TYPE_CHECKING:
    from collections.abc import AsyncGenerator, AsyncIterator, Sequence
    from contextlib import AbstractAsyncContextManager

    from outcry.client.base_viewer import BaseViewer

PAGE_ROWS: Final = 1_000
_TIME: Final = attrgetter("time_ms")


class LedgerRequest(NamedTuple):
    """The period of a ledger, and the endpoints of the chain."""

    start: Time | None
    end: Time | None
    evm: str | Sequence[str]


class OwnerLedger:
    """An iterator over an owner's `LedgerEntry` objects, newest first. Made by `viewer.ledger`.

    `node` is the URL from which they come. After the last entry, `warnings` has a sentence for
    each reason why entries may be missing.
    """

    node: str
    warnings: list[str]

    def __init__(
        self, node: str, entries: AsyncIterator[LedgerEntry], period: range, warnings: list[str]
    ) -> None:
        self.node, self.warnings = node, warnings
        self._entries, self._period = entries, period

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> LedgerEntry:
        while (entry := await anext(self._entries)).time_ms >= self._period.start:
            if entry.time_ms in self._period:
                if entry.category == "unrecorded":
                    item = entry.reference or entry.received_token or entry.sent_token
                    self.warnings.append(f"the node lacks the rows for the {entry.type} of {item}")
                return entry
        raise StopAsyncIteration


@asynccontextmanager
async def open_ledger(
    history: AbstractAsyncContextManager[BaseViewer],
    address: bytes,
    device: Device | None,
    request: LedgerRequest,
) -> AsyncIterator[OwnerLedger]:
    """Read a ledger from the node that `history` connects to, with the parts of a `device`.

    Errors: see `Viewer.ledger`.
    """
    start, end, evm = request
    period = range(
        0 if start is None else read_time(start), NEVER if end is None else read_time(end)
    )
    async with history as viewer:
        first = await _page(viewer, address, None)
        known = await viewer.accounts_of(address)
        accounts = {bytes.fromhex(one.address[2:]): str(one.subaccount) for one in known}
        owner = LedgerOwner({address: "0"} | accounts, None if device is None else device.wallet)
        parts = await _parts(viewer, owner)
        if device is not None and first.time_ms in period:
            parts.insert(0, await device.unrealised(parts, first.time_ms))
        endpoints = [evm] if isinstance(evm, str) else evm
        vault = await VaultHistory.read(viewer, owner, endpoints, period.start)
        warnings = [warning for part in parts for warning in part.warnings]
        earlier: list[LedgerEntry] = []
        if first.complete_from_ms > period.start:
            earlier = await _earlier_entries(viewer, owner, first.complete_from_ms)
            since = f"{moment_of(first.complete_from_ms):%Y-%m-%dT%H:%M:%SZ}"
            warnings.append(f"rows before {since} may be missing; ask a node with all history")
        async with (
            aclosing(_listed(viewer, address, first)) as listed,
            aclosing(_with_parts(listed, [LedgerPart(earlier)])) as public,
            aclosing(_balanced(public, first, vault)) as balanced,
            aclosing(_with_parts(balanced, [*parts, LedgerPart(vault.unlisted)])) as entries,
        ):
            yield OwnerLedger(viewer.endpoints[0], entries, period, warnings)


async def _parts(viewer: BaseViewer, owner: LedgerOwner) -> list[LedgerPart]:
    parts = [part for one in viewer._namespaces() if (part := await one._ledger_part(owner))]
    if owner.wallet and (folder := owner.wallet.store("swaps").folder) and folder.is_dir():
        routing = import_module("outcry.routing.ledger")  # which stands above `client`
        parts.append(routing.outside_swaps(folder, owner.wallet.address))
    return parts


async def _earlier_entries(
    viewer: BaseViewer, owner: LedgerOwner, end_ms: int
) -> list[LedgerEntry]:
    found = [entry for one in viewer._namespaces() for entry in await one._earlier_entries(owner)]
    return [entry for entry in found if entry.time_ms < end_ms]


async def _page(viewer: BaseViewer, address: bytes, cursor: str | None) -> LedgerPage:
    try:
        owner = f"0x{address.hex()}"
        return await viewer.query(LEDGER, address=owner, limit=PAGE_ROWS, cursor=cursor)
    except RefusedByNode as fault:
        if fault.code == NOT_FOUND:
            raise NoLedger from None
        raise


async def _listed(
    viewer: BaseViewer, address: bytes, page: LedgerPage
) -> AsyncGenerator[LedgerEntry, None]:
    """The entries of this page and of all that follow."""
    cursors = set[str]()
    while True:
        for entry in *page.unrealised, *page.entries:
            yield entry
        if page.next is None:
            return
        if page.next in cursors or not page.entries:
            raise NodeMisbehaved(viewer.endpoints[0], "a list that does not end")
        cursors.add(page.next)
        page = await _page(viewer, address, page.next)


async def _balanced(
    listed: AsyncIterator[LedgerEntry], first: LedgerPage, vault: VaultHistory
) -> AsyncGenerator[LedgerEntry, None]:
    """The node's entries, the vault's from before its history, and last what they leave open."""
    left, oldest_ms = Remainder((one.token, one.amount) for one in first.totals), first.time_ms
    async with aclosing(_with_vault(listed, vault, first.complete_from_ms)) as entries:
        async for entry in entries:
            left.subtract(entry)
            oldest_ms = entry.time_ms
            yield entry
    time_ms = max(0, min(oldest_ms, first.complete_from_ms or oldest_ms) - 1)
    for amount, symbol in left.amounts():
        entry = LedgerEntry(time_ms, "opening balance", "unrecorded", "0")
        yield entry.with_change(amount, symbol)


async def _with_vault(
    listed: AsyncIterator[LedgerEntry], vault: VaultHistory, complete_from_ms: int
) -> AsyncGenerator[LedgerEntry, None]:
    while (entry := await anext(listed, None)) and entry.time_ms >= complete_from_ms:
        yield vault.amend(entry)
    earlier = LedgerPart([*([entry] if entry else []), *vault.unmatched(complete_from_ms)])
    async with aclosing(_with_parts(listed, [earlier])) as entries:
        async for entry in entries:
            yield entry


async def _with_parts(
    entries: AsyncIterator[LedgerEntry], parts: Sequence[LedgerPart]
) -> AsyncGenerator[LedgerEntry, None]:
    """Amend the entries, and merge those of the parts into them."""
    further = sorted((one for part in parts for one in part.entries), key=_TIME, reverse=True)
    further.reverse()  # so entries of one time are taken from the end in their given order
    async for entry in entries:
        while further and further[-1].time_ms >= entry.time_ms:
            yield further.pop()
        yield reduce(lambda amended, part: part.amend(amended), parts, entry)
    for entry in reversed(further):
        yield entry
