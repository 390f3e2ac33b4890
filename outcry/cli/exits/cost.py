"""Estimates the cost of an emergency exit before anything is sent.

The chain cannot estimate most calls in advance: they need a stopped vault, or a proof. So this adds
up what each kind of call takes with an ordinary token.
"""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from outcry.primitives.amounts import COIN_DECIMALS, format_units

if TYPE_CHECKING:
    from outcry.settlement import Chain

# The table in docs/internals/vault.md, rounded up. "unlock" includes the approval of a debt.
VAULT_GAS = {
    "announce": 90_000,
    "stop": 70_000,
    "claim": 100_000,
    "exit": 110_000,
    "refund": 100_000,
    "open": 200_000,  # deploying or registering a fund
    "notes": 480_000,
    "unlock": 540_000,
    "collect": 100_000,
}
LOSS_GAS = 150_000  # more for each payment, after rollup blocks were dropped
POOL_OPENING_GAS = 560_000
POOL_TOKEN_GAS = 2_600  # more for each token id up to the highest, which may be a fund's


class Cost(NamedTuple):
    """`gas` at the prices of Prague, and the `fees_wei` that contracts take."""

    gas: int
    fees_wei: int = 0


class Estimate(NamedTuple):
    """The `gas` of a run on its chain, its price with all fees, and what the wallet has."""

    gas: int
    wei: int
    held_wei: int

    @property
    def can_pay(self) -> bool:
        return self.held_wei >= self.wei

    def for_programs(self) -> dict[str, Any]:
        coins = {"coins": _coins(self.wei), "wallet_coins": _coins(self.held_wei)}
        return {"gas": self.gas, **coins, "can_pay": self.can_pay}

    def for_people(self, address: str) -> str:
        cost = f"this costs about {self.gas:,} gas, or {_coins(self.wei)} of the chain's coin"
        if self.can_pay:
            return f"{cost}. The wallet can pay that: it has {_coins(self.held_wei)}"
        missing = _coins(self.wei - self.held_wei)
        return f"{cost}. The wallet cannot pay all of that: send at least {missing} to {address}"


async def estimate(costs: Sequence[Cost], chain: "Chain") -> Estimate:
    """Add up costs at the chain's present prices of gas and of new state. Errors: `ChainFault`."""
    from outcry.primitives.evm.gas import state_factor

    gas = sum(cost.gas for cost in costs) * state_factor(await chain.probe_gas())
    wei = gas * await chain.gas_price() + sum(cost.fees_wei for cost in costs)
    return Estimate(gas, wei, await chain.gas_balance(chain.address))


def _coins(wei: int) -> str:
    return format_units(wei, COIN_DECIMALS)
