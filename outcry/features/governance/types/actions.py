"""The actions with which operators propose changes of parameters, and vote on them."""

from typing import Annotated, Final

from msgspec import Meta

from outcry.exchange.types.actions import Action
from outcry.exchange.types.resolutions import Motion
from outcry.exchange.types.scopes import Scope
from outcry.primitives.codec import Record, Unsigned

CHANGES_ITEMS_MAX: Final = 16  # a proposal with more is refused with E101
TEXT_CHARS_MAX: Final = 1_000  # likewise one with a longer text
NAME_CHARS_MAX: Final = 32  # or with a longer name of a parameter, token or market


class ParameterChange(Record):
    """A new `value` for a parameter; `subject` is the symbol of its token or market, or empty."""

    name: Annotated[str, Meta(max_length=NAME_CHARS_MAX)]
    subject: Annotated[str, Meta(max_length=NAME_CHARS_MAX)]
    value: Unsigned


class ProposeChanges(Action, tag=210):
    """Open a proposal for changes that apply together. Its `text` gives the reasons."""

    scope = Scope.STAKE
    weight = 80
    fits_seal = False

    text: Annotated[str, Meta(min_length=1, max_length=TEXT_CHARS_MAX)]
    changes: Annotated[list[ParameterChange], Meta(min_length=1, max_length=CHANGES_ITEMS_MAX)]


class WithdrawProposal(Action, tag=211):
    """End one's own proposal, unless it was accepted."""

    scope = Scope.STAKE
    weight = 5

    proposal: Unsigned


class AcceptProposal(Motion, tag=212):
    """Apply the proposal with this number after the notice."""

    kind = "proposal"
    weight = 10

    proposal: Unsigned

    def topic(self) -> str:
        return f"proposal {self.proposal}"

    def text(self) -> str:
        return f"accept proposal {self.proposal}"


class CancelProposal(Motion, tag=213):
    """End an accepted proposal during its notice."""

    kind = "proposal"
    weight = 10

    proposal: Unsigned

    def topic(self) -> str:
        return f"proposal {self.proposal}"

    def text(self) -> str:
        return f"cancel proposal {self.proposal}"


def parameter_label(name: str, subject: str) -> str:
    """A parameter as people write it: "seats", or "taker_fee:XOM-USD"."""
    return f"{name}:{subject}" if subject else name
