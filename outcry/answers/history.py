"""Responses that say how far back a node's history goes."""

from typing import Literal

import msgspec

from outcry.answers.texts import Number

HistoryKind = Literal["blocks", "orders", "fills", "candles"]


class HorizonView(msgspec.Struct, frozen=True, order=True):
    """The height and the block time from which no row is missing. Both are 0 if none is."""

    height: Number
    time_ms: Number


class Horizons(msgspec.Struct, frozen=True):
    """How far back a node's history is complete, up to its newest block at `height`.

    `orders` also covers the outcomes of envelopes, `fills` all other records of money, and
    `candles` all that is never pruned. `archives` are APIs that are said to keep everything.
    """

    height: Number
    blocks: HorizonView
    orders: HorizonView
    fills: HorizonView
    candles: HorizonView
    archives: list[str]
