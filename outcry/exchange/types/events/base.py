"""The base of all events, which are the exchange's only output besides its state root."""

from typing import Final, NamedTuple, Self

from outcry.exchange.money.system_accounts import insurance_address
from outcry.exchange.types.genesis import ExchangeGenesis, margin_token
from outcry.primitives.codec import Record

NO_SOURCE: Final = bytes(32)
"""The `source` of an event that no transaction has caused."""

Posting = tuple[bytes, int, int]
"""An account, a token, and the units that the account gets or, below zero, gives."""


class PostingContext(NamedTuple):
    """The tokens and the account that events refer to without naming them."""

    stake_token: int
    margin_token: int
    insurance: bytes

    @classmethod
    def of(cls, genesis: ExchangeGenesis, network: bytes) -> Self:
        """The context in one network. If it lacks such a token, no event refers to it."""
        stake_token = 0 if genesis.staking is None else genesis.staking.token
        return cls(stake_token, margin_token(genesis) or 0, insurance_address(network))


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
