"""The levels of protection from front-running and from being copied."""

from dataclasses import dataclass
from typing import Literal

from outcry.routing.intent import Protection

AddressKind = Literal["main", "rotating", "stealth"]


@dataclass(frozen=True)
class ProtectionLevel:
    """What a level `hides`, `from_whom`, what it still `shows`, and at what `cost`."""

    addresses: AddressKind
    hides: str
    from_whom: str
    shows: str
    cost: str
    has_random_times: bool = False
    has_random_sizes: bool = False
    is_private: bool = False

    @property
    def is_stealth(self) -> bool:
        """Whether it trades from stealth addresses."""
        return self.addresses == "stealth"


LEVELS: dict[Protection, ProtectionLevel] = {
    "none": ProtectionLevel(
        "main",
        hides="nothing",
        from_whom="nobody",
        shows="your address, and each trade before its block",
        cost="a sandwich can take your whole slippage",
    ),
    "basic": ProtectionLevel(
        "rotating",
        hides="which address trades next, and when",
        from_whom="those who watch one address",
        shows="each trade before its block, and the source of the money",
        cost="gas to spread the money, an approval for each slice, a delay",
        has_random_times=True,
    ),
    "enhanced": ProtectionLevel(
        "rotating",
        hides="each trade until its block, and any pattern of addresses, times and sizes",
        from_whom="bots in the mempool, and those who watch one address",
        shows="the money's source, a trade's size by its approval, and all to the private endpoint",
        cost="gas to spread the money, an approval for each slice, slower inclusion",
        has_random_times=True,
        has_random_sizes=True,
        is_private=True,
    ),
    "maximum": ProtectionLevel(
        "stealth",
        hides="each trade until its block, and which user of the shielded pool trades",
        from_whom="bots in the mempool, and those who read the chain",
        shows="amounts and times at the pool, and your addresses to your endpoints and nodes",
        cost="for each slice two proofs, two payouts, an approval and a rollup block's wait",
        has_random_times=True,
        has_random_sizes=True,
        is_private=True,
    ),
}
