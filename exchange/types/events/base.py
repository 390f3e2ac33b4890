"""The base of all events, which are the exchange's only output besides its state root."""

from typing import NamedTuple

from outcry.primitives.codec import Record

Posting = tuple[bytes, int, int]
"""An account, a token, and the units that the account gets or, below zero, gives."""


class PostingContext(NamedTuple):
    """The tokens and the account that events refer to without naming them."""

    stake_token: int
    margin_token: int
    insurance: bytes


class Event(Record):
    """Something that happened in a block. Its tag is unique among all events."""

    def closed_position(self) -> tuple[bytes, int] | None:
        """The account and market of a position that it ends, with its reduce-only orders."""
        return None

    def postings(self, _context: PostingContext, /) -> list[Posting]:
        """What it moves into or out of balances that is nobody's profit or loss.

        Trades, fees and lost bonds have no postings.
        """
        return []
