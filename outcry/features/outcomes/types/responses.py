"""The API's responses about outcome markets.

Prices are hundredths of the margin token, sizes are contracts, and units are the margin token's.
"""

from typing import Annotated, Literal

import msgspec

from outcry.answers.texts import Hex20, Number, Side, one_of
from outcry.features.credentials.types.requirements import ClaimRequirementView
from outcry.features.feeds.types.responses import FeedView
from outcry.features.outcomes.types.actions import OutcomeAnswer

OutcomeState = Literal["open", "closed", "decided", "paying", "paid"]
OutcomeResult = Literal["yes", "no", "void"]
OutcomeEntryKind = Literal["buy", "sell", "pairs", "result", "void"]


class OutcomeTermsView(msgspec.Struct, frozen=True):
    """The terms of all outcome markets. A contract pays `contract_units` of the `token`.

    Takers pay `taker_ppm` of that for each contract. Indexes are averaged in windows that end at
    multiples of `window_ms`, and a result pays out after `delay_ms`.
    """

    token: str
    contract_units: Number
    bond_units: Number
    opening_fee_units: Number
    taker_ppm: Number
    window_ms: Number
    delay_ms: Number
    is_on: bool
    requirement: ClaimRequirementView | None


class OutcomeView(msgspec.Struct, frozen=True):
    """An outcome market, with the prices of Yes and its `room` in the chat.

    `shared_interest` is the open interest of all markets on its feed or index, up to the `cap`.
    If an open market refuses orders, `halt` says why.
    """

    outcome: Number
    question: str
    feed: FeedView
    target: int
    opener: Hex20
    state: Annotated[str, one_of(OutcomeState)]
    result: Annotated[str, one_of(OutcomeResult)] | None
    bid: Number | None
    ask: Number | None
    last: Number | None
    volume: Number
    interest: Number
    shared_interest: Number
    cap: Number
    room: str
    halt: str | None


class OutcomeList(msgspec.Struct, frozen=True):
    """A page of outcome markets, newest first. For the next, give the last number as `before`."""

    outcomes: list[OutcomeView]


class OutcomeBookView(msgspec.Struct, frozen=True):
    """Each price of Yes with its size, the best first. An ask at 60 is also a bid for No at 40."""

    bids: list[tuple[Number, Number]]
    asks: list[tuple[Number, Number]]


class OutcomeTradeView(msgspec.Struct, frozen=True):
    """A trade, with its `price` and its taker's `side` in terms of Yes."""

    position: Number
    time_ms: Number
    side: Side
    price: Number
    size: Number


class OutcomeTrades(msgspec.Struct, frozen=True):
    """A page of trades, newest first. For the next page, give the last `position` as `before`."""

    trades: list[OutcomeTradeView]


class OutcomePositionView(msgspec.Struct, frozen=True):
    """An account's contracts in a market, and those of them that its orders have `offered`."""

    market: OutcomeView
    yes: Number
    no: Number
    yes_offered: Number
    no_offered: Number


class OutcomeOrderView(msgspec.Struct, frozen=True):
    """A resting order, with the `price` of its answer."""

    order: Number
    outcome: Number
    side: Side
    answer: Annotated[str, one_of(OutcomeAnswer)]
    price: Number
    size: Number
    remaining: Number


class OutcomeAccountView(msgspec.Struct, frozen=True):
    """All positions and orders of an account, and its bonds for the markets that it has opened."""

    positions: list[OutcomePositionView]
    orders: list[OutcomeOrderView]
    bond_units: Number


class OutcomeEntryView(msgspec.Struct, frozen=True):
    """A fill or payout: so many contracts on `yes` and `no` for `units`, besides the `fee`."""

    position: Number
    time_ms: Number
    outcome: Number
    kind: Annotated[str, one_of(OutcomeEntryKind)]
    yes: Number
    no: Number
    units: Number
    fee: Number


class OutcomeHistory(msgspec.Struct, frozen=True):
    """A page of entries, newest first. For the next page, give the last `position` as `before`."""

    entries: list[OutcomeEntryView]
