"""The interface through which a feature makes a liquidity pool the last maker at every price."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Protocol

if TYPE_CHECKING:
    from outcry.exchange.matching.auctions import Clearing
    from outcry.exchange.matching.book import BookSide
    from outcry.exchange.money.accounts import Account
    from outcry.primitives.liquidity.lots import Sweep

POOL_ORDER: Final = 0  # in place of the maker's order in a trade with a pool


class LiquidityPool(Protocol):
    """The pool of one book. It keeps `pool_key` of both sides up to date.

    Its money is in the wallets of `account`, which the engine debits and credits.
    """

    account: Account

    def sweep(self, side: BookSide) -> Sweep:
        """Begin to plan an order against its bids or asks."""

    def commit(self, sweep: Sweep, price: int = 0) -> None:
        """Carry out a sweep that is paid for, with a `price` in an auction."""

    def depth(self, side: BookSide, levels: int, step: int) -> list[tuple[int, int]]:
        """(key, lots) of its best levels, in multiples of `step` ticks."""

    def clearing(self) -> Clearing | None:
        """What an auction of book and pool would come to now."""

    def hold_auction(self) -> None:
        """Let book and pool meet at one price."""

    def republish(self) -> None:
        """Decide again which sides it quotes, after a change outside its curve."""

    def close(self) -> None:
        """Trade no more: the market is closed."""
