"""Lets tasks wait until a condition on some state holds."""

from collections.abc import Callable
from typing import TypeVar

import trio

T = TypeVar("T")


class Signal:
    """Wakes all waiting tasks whenever its owner's state has changed."""

    def __init__(self) -> None:
        self._waiting = trio.lowlevel.ParkingLot()

    def notify(self) -> None:
        self._waiting.unpark_all()

    async def until(self, find: Callable[[], T | None]) -> T:
        """Return the first true result of `find`, before any other task can change the state."""
        while not (found := find()):
            await self._waiting.park()
        return found
