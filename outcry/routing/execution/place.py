"""The interface of a place where parts of swaps trade: the chain, a Safe, or Outcry."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Protocol

from outcry.routing.execution.swap import Swap, SwapFill, SwapPart


@dataclass(frozen=True)
class PartContext:
    """A part with its swap. `check` raises unless it may sign now; `notify` hears why it waits."""

    swap: Swap
    part: SwapPart
    check: Callable[[], None]
    notify: Callable[[str], None]


class PartExecutor(Protocol):
    """Trades each part at most once, however often it is asked, and by whichever process."""

    def has_signed(self, part: SwapPart) -> bool:
        """Whether something that can trade was stored for it."""

    async def trade(self, context: PartContext) -> SwapFill:
        """Trade a part, or find out how it has traded.

        Errors: `TradeFailed` if it never will. After any other, it stays open if `has_signed`.
        """
