"""The query for a day's volume and fees. Amounts are whole tokens, as decimal numbers."""

from typing import Annotated, Literal

import msgspec

from outcry.answers.parameters import GivenTime
from outcry.answers.queries import Query
from outcry.answers.texts import Hex20, Number, one_of

MarketKind = Literal["spot", "perpetual"]


class DailyQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects a `day` by any time in it; by default, that of the newest block.

    A node refuses a day that began before it joined, or while it ran release 0.3 or older (E014).
    """

    day: GivenTime | None = None


class DailyVolume(msgspec.Struct, frozen=True):
    """A market's trades in one day. Each counts once, not once for each side."""

    market: str
    kind: Annotated[str, one_of(MarketKind)]
    base: str
    quote: str
    base_volume: str
    quote_volume: str
    trades: Number


class DailyFees(msgspec.Struct, frozen=True):
    """A day's fees in one token, and the shares that add up to them.

    `collected` leaves out what liquidity providers earn in pools, and `traders` is rebates and
    referral shares. The fees of a day's first block count towards the day of the block before it.
    """

    token: str
    contract: Hex20
    collected: str
    traders: str
    validators: str
    fund: str
    company: str


class DailyStatistics(msgspec.Struct, frozen=True):
    """The volumes and fees of the day from `start_ms`, which is `complete` once it has ended.

    Markets without trades and tokens without fees are left out.
    """

    start_ms: Number
    complete: bool
    volumes: list[DailyVolume]
    fees: list[DailyFees]


DAILY = Query(
    "/v1/statistics/daily", "The volume and the fees of one day", DailyStatistics, DailyQuery
)
