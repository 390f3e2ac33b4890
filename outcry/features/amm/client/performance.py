"""What a position is worth, and how it compares with holding its deposit."""

from dataclasses import dataclass
from typing import Self

from outcry.features.amm.types.responses import LiquidityPositionView


@dataclass(frozen=True)
class Performance:
    """A position in units of `token`, one of its two, at the pool's price.

    value          its tokens, without earnings
    holding        its deposit, if the provider had kept that
    fees, rewards  all that it has earned in its two tokens, collected or not
    """

    token: int
    value: int
    holding: int
    fees: int
    rewards: int

    @classmethod
    def of(cls, position: LiquidityPositionView, token: int) -> Self:
        """Value a position in its base or quote token."""
        base, quote = (earning.token for earning in position.fees)
        weights = {base: int(position.root) ** 2, quote: 1 << 192}

        def worth(*amounts: tuple[int, int]) -> int:
            return sum(weights.get(held, 0) * units for held, units in amounts) // weights[token]

        return cls(
            token,
            worth((base, position.base), (quote, position.quote)),
            worth((base, position.deposited_base), (quote, position.deposited_quote)),
            worth(*((one.token, one.due + one.collected) for one in position.fees)),
            worth(*((one.token, one.due + one.collected) for one in position.rewards)),
        )

    @property
    def loss(self) -> int:
        """The impermanent loss: how much less it is worth than holding, before earnings."""
        return self.holding - self.value

    @property
    def gain(self) -> int:
        """Its earnings less that loss."""
        return self.fees + self.rewards - self.loss
