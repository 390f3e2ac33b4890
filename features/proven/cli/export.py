"""The rows of `outcry export` for all that is final in the proven ledger."""

from collections.abc import AsyncIterator, Iterator
from dataclasses import replace
from http import HTTPStatus

from outcry.cli.export.ledger import Entry, History, Owner
from outcry.cli.extensions import export_histories
from outcry.cli.output import instant, say
from outcry.client import RefusedByNode, Viewer
from outcry.features.proven.cli.texts import money
from outcry.features.proven.client.viewer import find_grid, whole_history
from outcry.features.proven.types.errors import NoProvenState
from outcry.features.proven.types.responses import (
    ProvenFillView,
    ProvenMovementView,
    ProvenStateView,
)

_ACCOUNT = "proven"
_KINDS = {
    "forced_withdrawal": "withdrawal",
    "sent": "payment sent",
    "received": "payment received",
    "fence": "cancellation fee",
}


@export_histories.add
def proven_history(owner: Owner) -> Iterator[History]:
    """The history of the owner, whose main account comes first."""
    for address in list(owner.accounts)[:1]:
        yield History(_entries(owner.viewer, address))


async def _entries(viewer: Viewer, address: bytes) -> AsyncIterator[Entry]:
    try:
        state = await viewer.proven.status()
    except NoProvenState:
        return
    except RefusedByNode as fault:
        if fault.status != HTTPStatus.NOT_FOUND:  # as from a node of an earlier release
            raise
        return
    has_warned = False
    async for one in whole_history(viewer.proven, address):
        if one.state == "final":
            yield _trade(state, one) if isinstance(one, ProvenFillView) else _movement(state, one)
        elif one.state != "void" and not has_warned:
            has_warned = True
            say(f"proven entries that are not final are left out, up to {instant(one.time_ms)}")


def _trade(state: ProvenStateView, fill: ProvenFillView) -> Entry:
    terms = fill.market, fill.side, find_grid(state, fill.market).price_text(fill.price)
    received, sent = (
        money(state, fill.buys, fill.got + fill.fee),
        money(state, fill.sells, fill.sold),
    )
    fee, reference = money(state, fill.buys, fill.fee), f"proven trade {fill.trade}"
    return Entry(fill.time_ms, "trade", _ACCOUNT, *terms, *received, *sent, *fee, reference)


def _movement(state: ProvenStateView, one: ProvenMovementView) -> Entry:
    other = f" with account {one.other}" if one.movement in ("sent", "received") else ""
    kind, reference = _KINDS.get(one.movement, one.movement), f"proven block {one.block}{other}"
    entry = Entry(one.time_ms, kind, _ACCOUNT, reference=reference)
    amount, token = money(state, one.token, one.units + one.fee)
    if one.movement in ("deposit", "received"):
        return replace(entry, received=amount, received_token=token)
    if one.fee:
        entry = replace(entry, fee=money(state, one.token, one.fee)[0], fee_token=token)
    return replace(entry, sent=amount, sent_token=token)
