"""Reads term sheets from a node.

sheet = await read_sheet(viewer, "XOM-USD2")      # None if the genesis has the terms
print(sheet, sheet.fingerprint)
"""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING

from outcry.client.faults import UnknownSymbol
from outcry.client.queries.term_sheets import (
    PAYOUT_FEE,
    SheetReader,
    TermSheet,
    number_in,
    payout_fee_sheet,
    spot_sheet,
    token_sheet,
)
from outcry.exchange.types.faults import UnknownOffer
from outcry.features.parts.client import ClientPart

if TYPE_CHECKING:
    from outcry.answers.orders import OfferView
    from outcry.client.base_viewer import BaseViewer


async def read_sheet(viewer: BaseViewer, subject: str) -> TermSheet | None:
    """The sheet of a subject; None if the genesis has its terms. Errors: `UnknownSymbol`."""
    kind, has_key, key = subject.strip().partition(":")
    if has_key:
        if kind.lower() not in _readers():
            raise UnknownSymbol("kind of terms", kind, list(_readers()))
        return await _readers()[kind.lower()](viewer, key)
    await viewer.markets()
    if kind.upper() in viewer.known_tokens.symbols():
        return token_sheet(viewer.known_tokens, viewer.known_tokens.find(kind)[0])
    return market_sheet(viewer, viewer._known.find(kind)[0])


def market_sheet(viewer: BaseViewer, number: int) -> TermSheet | None:
    """The sheet of a known market; None if the genesis has its terms and its number."""
    if number not in viewer._known.later:
        return None
    market, perpetual = viewer._known[number], viewer._known.terms(number)
    if perpetual is None:
        return spot_sheet(viewer.known_tokens, number, market)
    grid = viewer.grid(market.symbol)
    figures = {
        "kind": "perpetual",
        "size step": f"{grid.size_text(1)} {grid.base.symbol}",
        "price step": f"{grid.price_text(1)} {grid.quote.symbol}",
    }
    return TermSheet(market.symbol, figures, f"market {number}")


def offer_sheet(viewer: BaseViewer, offer: OfferView) -> TermSheet:
    """The sheet of a private offer. Its acceptance names neither a side nor a price."""
    grid = viewer.grid(offer.market)
    figures = {
        "from": offer.owner,
        "in": grid.symbol,
        "you sell at" if offer.side == "buy" else "you buy at": grid.price_text(offer.price),
    }
    parts = tuple(filter(None, [market_sheet(viewer, grid.market)]))
    return TermSheet(f"offer:{offer.to.lower()}:{offer.offer}", figures, parts=parts)


async def _read_payout_fee(viewer: BaseViewer, symbol: str) -> TermSheet | None:
    await viewer.markets()
    return payout_fee_sheet(viewer.known_tokens, viewer.known_tokens.find(symbol)[0])


async def _read_offer(viewer: BaseViewer, key: str) -> TermSheet:
    from outcry.client.wallet import parse_address

    account, _, number = key.partition(":")
    await viewer.markets()
    for offer in await viewer.account_offers(parse_address(account)):
        if offer.offer == number_in("offer", number):
            return offer_sheet(viewer, offer)
    raise UnknownOffer(f"this account has no offer {number}; see: outcry offer list")


@cache
def _readers() -> dict[str, SheetReader]:
    readers: dict[str, SheetReader] = {PAYOUT_FEE: _read_payout_fee, "offer": _read_offer}
    return readers | dict(ClientPart.gather(lambda part: part.sheet_readers))
