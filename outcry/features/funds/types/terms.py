"""The terms of funds and their queues, which validators enforce and clients plan with."""

from typing import Final, Literal, TypeAlias, get_args

from outcry.primitives.evm.anchors import keccak, word
from outcry.primitives.liquidity.arithmetic import POOL_TICKS_MAX, root_of, tick_at
from outcry.primitives.notes.cover import largest_standard

PrivacyLevel: TypeAlias = Literal[10, 50, 100]
"""The least number of owners in a ticket's batch."""

LEVELS: Final[tuple[PrivacyLevel, ...]] = get_args(PrivacyLevel)
FUNDS_MAX: Final = 64  # one more: E966
RANGE_DOUBLINGS_MAX: Final = 60  # from the price 1 to a range, either way; more: E101
ROOT_AGE_MS_MIN: Final = 60_000  # of a redemption's proof; a younger root: E970
REINVESTMENT_TICKS_MAX: Final = 99  # 1% from the reference price; more: earnings stay idle
TICKETS_MAX: Final = 10_000  # of a network; beyond it, a queue takes only one full batch
TICKET_MS: Final = 3_600_000
BATCH_DELAY_MS: Final = 2_000  # from enough tickets to their batch, and between two attempts
BATCH_TICKETS_MAX: Final = 100  # more wait for the next batch
ALLOCATION_MS: Final = 3_600_000
INTEREST_PPM: Final = 50_000  # a year, which an allocation pays for a ticket's wait

# The creation code of a minimal proxy (EIP-1167) as Vyper writes it, around its target's address.
_PROXY_HEAD: Final = bytes.fromhex("602d3d8160093d39f3363d3d373d3d3d363d73")
_PROXY_TAIL: Final = bytes.fromhex("5af43d82803e903d91602b57fd5bf3")


def is_standard(shares: int) -> bool:
    """Whether a positive number is 1, 2 or 5 times a power of ten."""
    return shares == largest_standard(shares, 1)


def standard_range(exponent: int | None, spacing: int) -> tuple[int, int]:
    """The bounds at or below 2**`exponent` and four times as many quote units for a base unit.

    For None they are the widest.
    """
    if exponent is None:
        widest = POOL_TICKS_MAX // spacing * spacing
        return -widest, widest
    quote, base = 1 << (RANGE_DOUBLINGS_MAX + exponent), 1 << RANGE_DOUBLINGS_MAX
    lower, upper = (tick_at(root_of(times * quote, base)) // spacing * spacing for times in (1, 4))
    return lower, upper


def fund_address(factory: bytes, fund: int) -> bytes:
    """The address of a fund's account, where the factory deploys its exit contract by CREATE2."""
    return keccak(b"\xff" + factory + word(fund) + keccak(_PROXY_HEAD + factory + _PROXY_TAIL))[12:]
