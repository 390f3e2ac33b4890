"""A feed's terms and state, as the exchange keeps them and as proofs show them."""

from typing import Annotated, Final, Literal

import msgspec

from outcry.exchange.types.actions import MarketId
from outcry.primitives import codec
from outcry.primitives.amounts import format_units
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.hashing import digest

# Anything beyond these bounds is refused with E101.
TITLE_CHARS_MAX: Final = 120
CHOICES_ITEMS_MAX: Final = 16
CHOICE_CHARS_MAX: Final = 40
UNIT_CHARS_MAX: Final = 16
ARGUMENTS_ITEMS_MAX: Final = 8
ARGUMENT_CHARS_MAX: Final = 120
DECIMALS_MAX: Final = 9
VALUE_UNITS_MAX: Final = 2**53 - 1  # so that JavaScript's numbers hold each value
TIME_MS_MAX: Final = 2**47  # so that each time has a date

FEEDS_ROOT: Final = "feeds"
"""The name under which the state root's counters have the root of the feeds' tree."""

_LEAF: Final = "outcry/feed/1"

FeedValue = Annotated[int, msgspec.Meta(ge=-VALUE_UNITS_MAX, le=VALUE_UNITS_MAX)]
"""A number in units of its last decimal, the position of a choice, or an index in ticks."""

FeedState = Literal["pending", "decided", "final", "void"]
FeedTime = Annotated[int, msgspec.Meta(ge=0, le=TIME_MS_MAX)]

_Name = Annotated[str, msgspec.Meta(pattern=r"^[a-z][a-z0-9_-]{0,31}\Z")]
_Argument = Annotated[str, msgspec.Meta(max_length=ARGUMENT_CHARS_MAX, pattern=r"^[ -~]*\Z")]
_Choice = Annotated[str, msgspec.Meta(min_length=1, max_length=CHOICE_CHARS_MAX)]


class FeedTerms(Record, tag="reported"):
    """A feed that voters read from a source. It is a number unless it has `choices`.

    kind           the kind of source, for which each operator's settings have an address
    closes_ms      markets on it close: before anybody can know the result
    at_ms          the time that the value is about; voters report from then on
    deadline_ms    the reports are counted. Until then, voters follow the source's corrections
    extension_ms   by which the deadline moves each time that there is no quorum
    contracts_max  the cap on the open interest of all markets on it
    """

    title: Annotated[str, msgspec.Meta(min_length=1, max_length=TITLE_CHARS_MAX)]
    kind: _Name
    arguments: Annotated[
        tuple[tuple[_Name, _Argument], ...], msgspec.Meta(max_length=ARGUMENTS_ITEMS_MAX)
    ]
    choices: Annotated[tuple[_Choice, ...], msgspec.Meta(max_length=CHOICES_ITEMS_MAX)]
    decimals: Annotated[int, msgspec.Meta(ge=0, le=DECIMALS_MAX)]
    unit: Annotated[str, msgspec.Meta(max_length=UNIT_CHARS_MAX)]
    closes_ms: FeedTime
    at_ms: FeedTime
    deadline_ms: FeedTime
    extension_ms: FeedTime
    contracts_max: Unsigned

    def allows(self, value: int) -> bool:
        """Whether the feed can have this value."""
        return not self.choices or 0 <= value < len(self.choices)

    def text(self, value: int) -> str:
        """A value for people, such as "draw" or "1.5 mm"."""
        if self.choices:
            return self.choices[value]
        return f"{format_units(value, self.decimals)} {self.unit}".rstrip()


class AverageTerms(Record, tag="average"):
    """A feed that is the average of a perpetual market's `index` from `closes_ms` to `at_ms`."""

    index: MarketId
    closes_ms: FeedTime
    at_ms: FeedTime

    def allows(self, value: int) -> bool:
        """Whether the feed can have this value."""
        return value > 0


class Feed(Record):
    """A feed. It has a `value` once it is decided, and loses it if it becomes void.

    next_ms  its deadline while it is pending; the end of the delay while it is decided; and
             afterwards the time at which it leaves the state
    reason   why it is void: "cancelled" by its source, "no quorum", or "resolution"
    """

    number: Unsigned
    terms: FeedTerms | AverageTerms
    next_ms: Unsigned
    state: FeedState = "pending"
    value: FeedValue | None = None
    extensions: Unsigned = 0
    reason: str = ""

    @property
    def has_ended(self) -> bool:
        """Whether nothing can change its result any more."""
        return self.state in ("final", "void")

    def leaf(self, network: bytes) -> bytes:
        """Its hash in the feeds' tree."""
        return digest(_LEAF, network, codec.encode(self))
