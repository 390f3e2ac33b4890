"""Repeats a step through outages, and reports events."""

from collections.abc import Awaitable, Callable
from itertools import count
from typing import Protocol

import trio

from outcry.client.faults import ClientFault
from outcry.exchange.types.faults import KeyNotAuthorized, UnknownAccount
from outcry.routing.bots.faults import HedgeFailed, InvalidBotFile, LossLimitReached
from outcry.routing.faults import RecordUnusable

_FATAL = (
    HedgeFailed,
    InvalidBotFile,
    KeyNotAuthorized,
    LossLimitReached,
    RecordUnusable,
    UnknownAccount,
)


class EventSink(Protocol):
    """Hears what a bot does."""

    def __call__(self, event: str, **fields: object) -> None:
        """Take one event."""


async def repeat(
    step: Callable[[], Awaitable[None]], interval_s: float, rounds: int | None, report: EventSink
) -> None:
    """Run `step` for some rounds, or for ever. An error that may pass is reported once."""
    waiting = ""
    for number in count() if rounds is None else range(rounds):
        await trio.sleep(interval_s if number else 0)
        try:
            await step()
        except ClientFault as fault:
            if any(fault.code == kind.code for kind in _FATAL):
                raise
            if fault.code != waiting:
                report("waiting", code=fault.code, reason=str(fault))
            waiting = fault.code
        else:
            if waiting:
                report("resumed")
            waiting = ""
