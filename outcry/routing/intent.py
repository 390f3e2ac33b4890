"""A requested swap: an `Intent` in decimals and symbols, and its `SwapTerms` in units."""

from dataclasses import KW_ONLY, dataclass
from fractions import Fraction
from math import ceil, floor
from typing import Literal, get_args

import msgspec

from outcry.client.amounts import Amount, ppm_or_zero
from outcry.primitives.liquidity.arithmetic import PPM
from outcry.primitives.secp256k1 import ADDRESS_BYTES
from outcry.routing.faults import InvalidIntent
from outcry.routing.gas import Urgency
from outcry.routing.tokens import ChainToken, TokenList

SLIPPAGE_PPM_MAX = 500_000
WITHIN_S_MIN = 5  # of a swap's duration; a shorter one is refused
WITHIN_S_MAX = 7 * 86_400  # of a swap's duration; a longer one is refused
SLICES_ITEMS_MAX = 1_000  # and one for each second

Strategy = Literal["immediate", "twap", "vwap", "adaptive"]
Protection = Literal["none", "basic", "enhanced", "maximum"]


class SwapOrder(msgspec.Struct, frozen=True):
    """An order to sell `amount` for at least `bound`.

    If `is_exact_output` is true, it is an order to buy `amount` for at most `bound`.
    """

    sell: ChainToken
    buy: ChainToken
    amount: int
    bound: int
    is_exact_output: bool = False

    @property
    def sold_max(self) -> int:
        """The maximum amount to sell."""
        return self.bound if self.is_exact_output else self.amount

    @property
    def bought_min(self) -> int:
        """The minimum amount to buy."""
        return self.amount if self.is_exact_output else self.bound

    def admits(self, sold: int, bought: int) -> bool:
        """Return whether a trade satisfies both `sold_max` and `bought_min`."""
        return sold <= self.sold_max and bought >= self.bought_min


class SwapTerms(msgspec.Struct, frozen=True):
    """A checked `Intent`. `limit` is the bound that its limit price sets for the whole amount."""

    sell: ChainToken
    buy: ChainToken
    amount: int
    is_exact_output: bool
    slippage_ppm: int
    limit: int | None
    within_s: int
    strategy: Strategy
    slices: int
    protection: Protection
    urgency: Urgency
    venues: tuple[str, ...]
    receiver: bytes | None
    label: str

    def sides(self, sold: int, bought: int) -> tuple[int, int]:
        """A trade's amount on the exact side, and that on the bounded side."""
        return (bought, sold) if self.is_exact_output else (sold, bought)

    def bounds(self, exact: int, quoted: int) -> list[Fraction]:
        """The worst that the slippage and the limit price allow on a trade's bounded side."""
        sign = 1 if self.is_exact_output else -1
        limits = [] if self.limit is None else [Fraction(self.limit * exact, self.amount)]
        return [Fraction(quoted * (PPM + sign * self.slippage_ppm), PPM), *limits]

    def sellable(self, funds: int) -> int:
        """The most that a route may sell. For an exact output, the funds also pay the slippage."""
        return funds * PPM // (PPM + self.slippage_ppm) if self.is_exact_output else funds

    def order(self, amount: int, *bounds: Fraction | int) -> SwapOrder:
        """An order with the strictest of these bounds, rounded in the trader's favour."""
        bound = floor(min(bounds)) if self.is_exact_output else ceil(max(bounds))
        return SwapOrder(self.sell, self.buy, amount, bound, self.is_exact_output)


@dataclass(frozen=True)
class Intent:
    """A request to swap `amount` of the token `sell` for the token `buy`.

    If `exact_output` is true, `amount` is the amount to buy instead. Slippage is measured from the
    first quote. `limit_price` is the minimum amount of `buy` to receive for one `sell`. If `venues`
    is empty, all venues are used. Swaps with the same `label` share an address if wallets rotate by
    strategy.
    """

    amount: Amount
    sell: str
    buy: str
    _: KW_ONLY
    exact_output: bool = False
    slippage_percent: Amount = "0.5"
    limit_price: Amount | None = None
    within_s: int = 600
    strategy: Strategy = "immediate"
    slices: int = 10
    protection: Protection = "none"
    urgency: Urgency = "normal"
    venues: tuple[str, ...] = ()
    receiver: bytes | None = None
    label: str = ""

    def terms(self, tokens: TokenList) -> SwapTerms:
        """Check the intent, and convert its symbols and amounts.

        Errors: `InvalidIntent`, `AmountOffGrid`, `TokenNotListed`.
        """
        self._check()
        sell, buy = tokens.find(self.sell), tokens.find(self.buy)
        if tokens.pooled(sell) == tokens.pooled(buy):
            raise InvalidIntent(f"{sell.symbol} and {buy.symbol} are one token; name two")
        amount = (buy if self.exact_output else sell).units(self.amount)
        return SwapTerms(
            sell=sell,
            buy=buy,
            amount=amount,
            is_exact_output=self.exact_output,
            slippage_ppm=ppm_or_zero(self.slippage_percent, SLIPPAGE_PPM_MAX),
            limit=self._limit(sell, buy, amount),
            within_s=self.within_s,
            strategy=self.strategy,
            slices=1 if self.strategy == "immediate" else self.slices,
            protection=self.protection,
            urgency=self.urgency,
            venues=tuple(name.lower() for name in self.venues),
            receiver=self.receiver,
            label=self.label or self.strategy,
        )

    def _limit(self, sell: ChainToken, buy: ChainToken, amount: int) -> int | None:
        if self.limit_price is None:
            return None
        finer = msgspec.structs.replace(buy, decimals=buy.decimals + 18)
        rate = Fraction(finer.units(self.limit_price), 10 ** (sell.decimals + 18))
        return floor(amount / rate) if self.exact_output else ceil(amount * rate)

    def _check(self) -> None:
        for name, kind in ("strategy", Strategy), ("protection", Protection), ("urgency", Urgency):
            if getattr(self, name) not in get_args(kind):
                raise InvalidIntent(f"no such {name}; choose among {', '.join(get_args(kind))}")
        if type(self.within_s) is not int or not WITHIN_S_MIN <= self.within_s <= WITHIN_S_MAX:
            raise InvalidIntent(
                f"no swap takes that long; give {WITHIN_S_MIN} to {WITHIN_S_MAX} whole seconds"
            )
        most = min(SLICES_ITEMS_MAX, self.within_s)
        is_possible = type(self.slices) is int and 1 <= self.slices <= most
        if self.strategy != "immediate" and not is_possible:
            raise InvalidIntent(f"that number of slices does not fit; give 1 to {most}")
        if type(self.exact_output) is not bool:
            raise InvalidIntent("exact_output is not a boolean; give True or False")
        if not (isinstance(self.label, str) and self.label.isprintable()):
            raise InvalidIntent("the label is not text; use printable characters")
        to = self.receiver
        if to is not None and not (isinstance(to, bytes) and len(to) == ADDRESS_BYTES and any(to)):
            raise InvalidIntent("the receiver is not an address; give its 20 bytes, not all zero")
