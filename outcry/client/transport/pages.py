"""Lists that a node answers in pages, each with the cursor of the next one."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Any, Final, Protocol, TypeVar

from outcry.answers.orders import OfferList, OfferView
from outcry.answers.settlement import Claims, ClaimView
from outcry.client.faults import NodeMisbehaved
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.text.times import Time, read_time

if TYPE_CHECKING:
    from outcry.client.transport.http import Nodes

PAGES_MAX: Final = 5_000  # of one list; more: E443
HISTORY_PAGE_ROWS: Final = 100


class _AtHeight(Protocol):
    @property
    def height(self) -> int: ...


Page = TypeVar("Page", Claims, OfferList)
Row = TypeVar("Row", bound=_AtHeight)


def span_fields(after: int | None, start: Time | None, end: Time | None) -> dict[str, Any]:
    """The fields of a `PageQuery` for the SDK's arguments `after`, `start_ms` and `end_ms`."""
    from_ms, to_ms = (None if given is None else read_time(given) for given in (start, end))
    return {"after": after, "from_ms": from_ms, "to_ms": to_ms}


def span_parameters(after: int | None, start: Time | None, end: Time | None) -> dict[str, Any]:
    """The `span_fields` by their names in a URL."""
    fields = span_fields(after, start, end)
    return {name.removesuffix("_ms"): value for name, value in fields.items()}


async def all_claims(nodes: Nodes, address: bytes, *, dust: bool, later: bool) -> Claims:
    """An account's withdrawals, newest first. Without `dust`, no page of dust is read."""
    path = f"/v1/accounts/{checksum_address(address)}/withdrawals"
    pages = await _pages(nodes, path, Claims, dust="true" if dust else "false")
    if later:
        pages += [Claims(page.later_withdrawals, page.later_given) for page in pages]
    received = [item for page in pages for item in page.withdrawals if dust or not item.is_dust]
    given = [item for page in pages for item in page.given]
    return Claims(_newest_first(received), _newest_first(given))


async def all_offers(nodes: Nodes, address: bytes) -> list[OfferView]:
    """The offers that an account makes, then those made to it, each oldest first."""
    pages = await _pages(nodes, f"/v1/accounts/{checksum_address(address)}/offers", OfferList)
    owner = "0x" + address.hex()
    found = [item for page in pages for item in (*page.offers, *page.later_offers)]
    return sorted(found, key=lambda item: (item.owner != owner, item.offer))


async def back_to(
    height: int,
    nodes: Nodes,
    read: Callable[..., Awaitable[list[Row]]],
    cursor: Callable[[Row], int],
) -> list[Row]:
    """A history, newest first, up to the page that reaches below `height`.

    Errors: `NodeMisbehaved` if it does not end.
    """
    rows: list[Row] = []
    for _ in range(PAGES_MAX):
        page = await read(limit=HISTORY_PAGE_ROWS, before=cursor(rows[-1]) if rows else None)
        rows += page
        if len(page) < HISTORY_PAGE_ROWS or page[-1].height < height:
            return rows
    raise NodeMisbehaved(nodes.endpoints[0], "a list that does not end")


def _newest_first(claims: list[ClaimView]) -> list[ClaimView]:
    """Each once: pages repeat what the overview before them had."""
    by_place = {(item.rollup, item.index): item for item in claims}
    return [by_place[place] for place in sorted(by_place, reverse=True)]


async def _pages(nodes: Nodes, path: str, shape: type[Page], **later: Any) -> list[Page]:
    """All pages of a list. The first one is an overview, and takes no parameter.

    Errors: `NodeMisbehaved` if the list does not end.
    """
    pages = [await nodes.get(path, shape)]
    while (before := pages[-1].next) is not None:
        page = await nodes.get(path, shape, before=before, **later)
        if len(pages) >= PAGES_MAX or (page.next is not None and page.next >= before):
            raise NodeMisbehaved(nodes.endpoints[0], "a list that does not end")
        pages.append(page)
    return pages
