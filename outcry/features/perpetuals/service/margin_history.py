"""Builds the history rows of margins and perpetual markets.

The entries of an account in the margin's token, less their fees, add up to its cash, but for
funding that no event has settled yet.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Final

from outcry.exchange import Event, Exchange
from outcry.exchange.types.actions import Side
from outcry.features.perpetuals.rules.backstops import BackstopOffer
from outcry.features.perpetuals.service.tables import InstalmentRow, LiquidationRow, MarginEntryRow
from outcry.features.perpetuals.types.events import (
    BackstopPlaced,
    CollateralSold,
    DebtCancelled,
    Funded,
    FundingSettled,
    LossShared,
    MarginMoved,
    PositionChanged,
)
from outcry.node.execution.history import Events, waiting_row
from outcry.node.execution.recorder import Recorder
from outcry.storage import MARGIN_TOKEN, ChainRecord

ENTERED: Final = frozenset(
    {MarginMoved, PositionChanged, FundingSettled, CollateralSold, DebtCancelled, LossShared}
)
"""The kinds of events that change a margin."""

_DELEVERAGED: Final = {"liquidation": False, "deleveraging": True}  # by the cause of a change

_Change = tuple[bytes, str, int | None, int, int]
"""The account, kind, market, token and units of an entry without a trade."""


def entry_rows(events: Iterable[Event], height: int, time_ms: int) -> list[MarginEntryRow]:
    """What a block has changed in margins, in order."""
    rows: list[MarginEntryRow] = []
    for event in events:
        if isinstance(event, PositionChanged):
            what = event.account, event.cause, event.market, MARGIN_TOKEN, event.realised
            rows.append(MarginEntryRow(height, time_ms, *what, event.lots, event.price, event.fee))
        elif type(event) in ENTERED:
            rows += [MarginEntryRow(height, time_ms, *item) for item in _changes(event) if item[-1]]
    return rows


def _changes(event: Event) -> list[_Change]:
    match event:
        case MarginMoved():
            return [(event.account, "margin", None, event.token, event.units)]
        case FundingSettled():
            return [(event.account, "funding", event.market, MARGIN_TOKEN, event.units)]
        case CollateralSold():
            return [
                (event.account, "collateral", None, event.token, -event.units),
                (event.account, "collateral", None, MARGIN_TOKEN, event.proceeds),
            ]
        case DebtCancelled():
            return [(event.account, "debt", event.market, MARGIN_TOKEN, event.units)]
        case LossShared():
            kind = "profit share" if event.reason == "profit" else "socialised"
            return [(event.account, kind, event.market, MARGIN_TOKEN, -event.units)]
    return []


def instalment_rows(events: Iterable[Funded], height: int, time_ms: int) -> list[InstalmentRow]:
    """The funding of a block."""
    return [
        InstalmentRow(height, time_ms, event.market, event.rate_ppm, event.mark) for event in events
    ]


def liquidation_rows(events: Iterable[Event], height: int, time_ms: int) -> list[LiquidationRow]:
    """The lots that accounts have lost in a block for lack of margin, in order."""
    return [
        LiquidationRow(
            height=height,
            time_ms=time_ms,
            market=event.market,
            account=event.account,
            side=int(Side.BUY if event.lots > 0 else Side.SELL),
            size=abs(event.lots),
            price=event.price,
            deleveraged=int(_DELEVERAGED[event.cause]),
        )
        for event in events
        if isinstance(event, PositionChanged) and event.cause in _DELEVERAGED
    ]


class MarginRecorder(Recorder):
    """The recorder of margin entries, funding and liquidations."""

    def add_block(
        self, record: ChainRecord, events: Sequence[Event], by_type: Events
    ) -> ChainRecord:
        if not by_type[Funded] and not any(by_type[kind] for kind in ENTERED):
            return record
        height, time_ms = record.block.height, record.block.time_ms
        entries = entry_rows(events, height, time_ms)
        instalments = instalment_rows(by_type[Funded], height, time_ms)
        liquidations = liquidation_rows(by_type[PositionChanged], height, time_ms)
        return record.with_rows([*entries, *instalments, *liquidations])


class BackstopRecorder(Recorder):
    """The recorder of backstop offers in the order history."""

    def add_block(
        self, record: ChainRecord, _events: Sequence[Event], by_type: Events
    ) -> ChainRecord:
        if not by_type[BackstopPlaced]:
            return record
        height = record.block.height
        offers = [
            waiting_row(event.order, event.account, event.action, "backstop", event.source, height)
            for event in by_type[BackstopPlaced]
        ]
        return replace(record, orders=sorted([*record.orders, *offers], key=lambda row: row.order))

    def add_snapshot(self, record: ChainRecord, exchange: Exchange) -> ChainRecord:
        """The core has a row for every waiting order, but lacks the kind and fills of these."""
        orders = list(record.orders)
        for place, row in enumerate(orders):
            offer = exchange.accounts.known(row.account).waiting.get(row.order)
            if isinstance(offer, BackstopOffer):
                orders[place] = row._replace(kind="backstop", filled=row.size - offer.left)
        return replace(record, orders=orders)
