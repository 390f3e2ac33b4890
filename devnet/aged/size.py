"""The size of an aged network."""

from dataclasses import astuple, dataclass

from outcry.consensus import SEQUENCED_HEIGHTS_MAX
from outcry.devnet.faults import AgedNetworkFailed

ACCOUNTS_MIN = 2  # a trade has two sides


@dataclass(frozen=True)
class AgedSize:
    """What an aged network has, besides the accounts of any development network.

    accounts       funded accounts with a trading key each; the first are those of a load
    orders         open orders in the first spot market
    holders        accounts with a perpetual position, half of them long
    trades         past trades in the first spot market
    idle_blocks    blocks after all of that; with fewer than the default, nodes prune less of it

    Errors: `AgedNetworkFailed`.
    """

    accounts: int = 50_000
    orders: int = 100_000
    holders: int = 5_000
    trades: int = 25_000
    idle_blocks: int = SEQUENCED_HEIGHTS_MAX

    def __post_init__(self) -> None:
        if min(astuple(self)) < 0 or self.accounts < ACCOUNTS_MIN:
            raise AgedNetworkFailed(
                f"{self} is too small; give {ACCOUNTS_MIN} or more accounts, and no negative number"
            )
        if self.holders % 2 or self.holders > self.accounts:
            raise AgedNetworkFailed(
                f"there cannot be {self.holders} holders of positions; give an even number up to "
                f"{self.accounts}"
            )
