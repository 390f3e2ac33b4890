"""The pauses that can follow a failed block, and their events. See `exchange.pauses`."""

from typing import Final, Literal

from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.faults import ActionFault, EnvelopeFault
from outcry.primitives.codec import Bytes20, Record, Unsigned

REQUEST: Final = "Request"  # in place of an action's name: an owner's requests through the vault


class Pause(Record):
    """One part of the exchange that does not run.

    kind    what is paused
    name    of the action or kind of transaction, the market's symbol, or the feature's name
    market  the number of a paused market
    owner   if an action is paused for one owner only, the address of the main account
    """

    kind: Literal["action", "market", "feature"]
    name: str
    market: Unsigned | None = None
    owner: Bytes20 | None = None

    def __str__(self) -> str:
        whose = "" if self.owner is None else f" of 0x{self.owner.hex()}"
        return f"{self.kind} {self.name}{whose}"


EPOCHS: Final = Pause("feature", "epochs")
"""The last resort for what even a paused inbox and paused convictions do: follow the validators."""
FILLS: Final = Pause("feature", "fills")
"""The last resort for what even paused triggers do: tell waiting orders what has traded."""
RELEASES: Final = Pause("feature", "releases")
"""The last resort for what even a paused action does: free reserved money."""


class Paused(AccountEvent, tag=140):
    """A pause has begun with this block. `account` is its owner, or zeros if it has none."""

    kind: str
    name: str


class Resumed(Paused, tag=141):
    """A pause has ended with this block."""


_ADVICE: Final = "outcry status shows the pause, and how it ends"


class TransactionPaused(EnvelopeFault, code="E166"):
    """Transactions of this kind are paused, because one has made a block fail."""

    advice = _ADVICE


class ActionPaused(ActionFault, code="E277"):
    """The action, its market or its feature is paused, after a failed block or by a resolution."""

    advice = _ADVICE
