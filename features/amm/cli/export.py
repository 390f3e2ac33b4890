"""The rows of `outcry export` for providers and sponsors. Conversions are there as trades."""

from collections.abc import AsyncIterator, Iterator
from dataclasses import replace

from outcry.cli.export.ledger import PAGE_ROWS, Entry, History, Owner
from outcry.cli.extensions import export_histories
from outcry.client import Viewer
from outcry.features.amm.cli.previews import money

_KINDS = {  # the type of a line if money came, and if it went
    "principal": ("liquidity removed", "liquidity added"),
    "fees": ("liquidity fees",) * 2,
    "rewards": ("liquidity reward",) * 2,
    "cover": ("cover received",) * 2,
    "move": ("pool price move",) * 2,
    "reward_funding": ("reward returned", "reward funded"),
    "cover_funding": ("cover returned", "cover funded"),
    "shares": ("fund shares bought",) * 2,
    "ticket_fee": ("ticket fee",) * 2,
}


@export_histories.add
def liquidity_histories(owner: Owner) -> Iterator[History]:
    """Each account's payments to and from pools."""
    for address, account in owner.accounts.items():
        yield History(_entries(owner.viewer, address, account))


async def _entries(viewer: Viewer, address: bytes, account: str) -> AsyncIterator[Entry]:
    before = None
    while page := await viewer.liquidity.account_history(address, limit=PAGE_ROWS, before=before):
        for item in page:
            came, went = _KINDS.get(item.kind, (item.kind, item.kind))
            amount, token = money(viewer, item.token, abs(item.units)).values()
            reference = f"position {item.position} {item.ended}".strip() if item.position else ""
            entry = Entry(item.time_ms, came, account, item.market, reference=reference)
            if item.units > 0:
                yield replace(entry, received=amount, received_token=token)
            else:
                yield replace(entry, kind=went, sent=amount, sent_token=token)
        before = page[-1].number
