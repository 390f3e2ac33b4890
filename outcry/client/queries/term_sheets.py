"""Term sheets: what a number in a signature stands for, in figures that a person can compare.

A subject is the symbol of a market or token, or `KIND:KEY`. A feature adds kinds with the
`sheet_readers` of its declaration.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterator
from typing import TYPE_CHECKING, Any, Final

import msgspec

from outcry.client import amounts
from outcry.client.faults import NodeMisbehaved, UnknownSymbol
from outcry.primitives.amounts import to_tokens
from outcry.primitives.hashing import digest
from outcry.primitives.secp256k1 import checksum_address

if TYPE_CHECKING:
    from outcry.client.markets.known_tokens import KnownTokens
    from outcry.exchange.types.genesis import Market

FINGERPRINT_BYTES: Final = 16  # a thief chooses both the true terms and the false ones
SHOWN_ITEMS_MAX: Final = 4_096  # of one connection; beyond it the oldest sheets are forgotten
KEY_DIGITS_MAX: Final = 18  # a longer number in a subject: E461

PAYOUT_FEE: Final = "payout-fee"

SheetReader = Callable[[Any, str], Awaitable["TermSheet | None"]]
"""Asks a node for the sheet of a subject, given a `Viewer` and the subject's key."""


class TermSheet(msgspec.Struct, frozen=True):
    """The terms of a `subject` as a node tells them, in plain `figures`.

    `number` is what signatures name instead of the subject, such as "market 5". `parts` are further
    sheets that the figures rest on, such as those of a market's tokens. Unless the figures
    `can_change`, a node that later tells others is refused.
    """

    subject: str
    figures: dict[str, str]
    number: str = ""
    can_change: bool = False
    parts: tuple[TermSheet, ...] = ()

    @property
    def fingerprint(self) -> str:
        """A hash of the sheet in hex, which is the same at every honest node."""
        content = msgspec.json.encode(self, order="sorted")
        return digest("outcry/term-sheet/1", bytes(32), content)[:FINGERPRINT_BYTES].hex()

    @property
    def line(self) -> str:
        """The subject with its own figures."""
        title = f"{self.subject} is {self.number}" if self.number else self.subject
        return f"{title}: {', '.join(f'{name} {value}' for name, value in self.figures.items())}"

    @property
    def alone(self) -> TermSheet:
        """The sheet without its parts."""
        return msgspec.structs.replace(self, parts=())

    def flattened(self) -> Iterator[TermSheet]:
        """Yield this sheet and all its parts, each without parts of its own."""
        yield self.alone
        for part in self.parts:
            yield from part.flattened()

    def __str__(self) -> str:
        return "\n".join(one.line for one in self.flattened())


class ShownSheets(dict[str, TermSheet]):
    """The sheets behind the answers that a connection has returned, by subject."""

    def note(self, sheet: TermSheet, endpoint: str) -> None:
        """Remember a sheet. Errors: `NodeMisbehaved` if it differs from an earlier one."""
        if self.setdefault(sheet.subject, sheet) != sheet:
            raise NodeMisbehaved(endpoint, f"other terms of {sheet.subject} than before")
        if len(self) > SHOWN_ITEMS_MAX:
            del self[next(iter(self))]


def spot_sheet(tokens: KnownTokens, number: int, market: Market) -> TermSheet:
    """The sheet of a later spot market."""
    base, quote = tokens[market.base], tokens[market.quote]
    lot, tick = (
        to_tokens(market.lot_units, base.decimals),
        to_tokens(market.tick_units, quote.decimals),
    )
    figures = {
        "kind": "spot",
        "size step": f"{amounts.plain(lot)} {base.symbol}",
        "price step": f"{amounts.plain(amounts.price_step(tick, lot))} {quote.symbol}",
    }
    parts = filter(None, (token_sheet(tokens, market.base), token_sheet(tokens, market.quote)))
    return TermSheet(market.symbol, figures, f"market {number}", parts=tuple(parts))


def token_sheet(tokens: KnownTokens, number: int) -> TermSheet | None:
    """The sheet of a later token; None for any other."""
    if (fee := payout_fee_sheet(tokens, number)) is None:
        return None
    token, contract = tokens[number], tokens.contracts[number]
    figures = {
        "contract": checksum_address(contract.address),
        "decimals": str(token.decimals),
        "scale": str(contract.scale),
    }
    return TermSheet(token.symbol, figures, f"token {number}", parts=(fee,))


def payout_fee_sheet(tokens: KnownTokens, number: int) -> TermSheet | None:
    """The sheet of a later token's payout fee. Those of other tokens are in the signed counters."""
    if number not in tokens.later:
        return None
    token = tokens[number]
    fee = f"{amounts.text(token.payout_fee_units or 0, token)} {token.symbol}"
    return TermSheet(f"{PAYOUT_FEE}:{token.symbol}", {"each withdrawal pays": fee}, can_change=True)


def number_in(kind: str, key: str) -> int:
    """The key of a subject such as "outcome:7". Errors: `UnknownSymbol`."""
    if not (key.isascii() and key.isdigit() and len(key) <= KEY_DIGITS_MAX):
        raise UnknownSymbol(kind, key, [])
    return int(key)
