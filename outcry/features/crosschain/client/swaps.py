"""The state of a cross-chain swap as programs get it: as progress, in lists, and as a result."""

from collections.abc import Callable
from dataclasses import dataclass
from decimal import Decimal
from typing import Literal, Self

from outcry.client.amounts import plain
from outcry.client.markets.known_tokens import KnownTokens
from outcry.exchange.types.genesis import Token
from outcry.features.crosschain.client.answers import SeenLock
from outcry.features.crosschain.client.chains.base import ChainAsset, ChainSettings
from outcry.features.crosschain.types.terms import LockTerms
from outcry.primitives.amounts import format_units
from outcry.primitives.faults import Fault

CrosschainState = Literal[
    "requested",  # the solver has not opened the lock yet
    "locked",  # the payment is awaited
    "paid",  # its finality and the owner's confirmation are awaited
    "confirmed",  # the payer's take is awaited
    "cancelling",
    "unswept",  # this side has the joint key, and has still to move the payment
    "completed",
    "cancelled",  # each side has its money again, or the wallet has another receiver's payment
    "unpaid",  # the payer has taken this side's lock, and the whole payment has not arrived
    "expired",  # no lock was opened
    "forgotten",  # it ended so long ago that no node knows how
]


@dataclass(frozen=True)
class CrosschainAmount:
    """An `amount` of whole tokens of an asset or a token. As text it reads "99.5 USD"."""

    amount: Decimal
    symbol: str

    @classmethod
    def of(cls, units: int, kind: ChainAsset | Token) -> Self:
        """The amount for so many units."""
        return cls(Decimal(format_units(units, kind.decimals)), kind.symbol)

    def __str__(self) -> str:
        return f"{plain(self.amount)} {self.symbol}"


@dataclass(frozen=True)
class CrosschainSwap:
    """One side's view of the swap with the lock `id`, in which it `gives` and `gets` by the terms.

    chain     the name in the user's list, or else the id
    seen      the lock and its turn, once it is open
    received  what has really come of `gets`; None if nothing has, or another program has swept it
    refunded  likewise what has come back of `gives`
    fault     what holds the swap up, while the program goes on trying
    """

    id: bytes
    terms: LockTerms
    state: CrosschainState
    chain: str
    gives: CrosschainAmount
    gets: CrosschainAmount
    seen: SeenLock | None = None
    received: CrosschainAmount | None = None
    refunded: CrosschainAmount | None = None
    fault: Fault | None = None

    def __str__(self) -> str:
        name = f"{self.terms.direction} 0x{self.id[:4].hex()} of {self.gives} for {self.gets}"
        return f"{name}: {self.state}" + (f" ({self.fault})" if self.fault else "")


OnSwapProgress = Callable[[CrosschainSwap], None]
"""Called when the state of a swap changes, or what holds it up."""


def kinds_of(
    terms: LockTerms, tokens: KnownTokens, chain: ChainSettings | None
) -> tuple[Token, ChainAsset]:
    """The token and the asset of a swap. One that is not listed counts in units."""
    listed = (one for one in (chain.assets if chain else ()) if one.address == terms.asset)
    unlisted = ChainAsset(f"units of {terms.asset or 'the coin'}", terms.asset, 0, "")
    token = tokens.get(terms.token) or Token(f"units of token {terms.token}", 0)
    return token, next(listed, unlisted)
