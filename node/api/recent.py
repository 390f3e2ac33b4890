"""A cache for a response that is costly to compute, shared by all clients."""

from collections.abc import Callable
from typing import Final, Generic, TypeVar

import trio

KEPT_S_MIN: Final = 1.0  # an answer is made again no sooner, however many blocks have come
PAUSE_TIMES_MIN: Final = 10  # nor before so many times as long as it took to make

T = TypeVar("T")


class Recent(Generic[T]):
    """A cached value, made at most once per height and in a bounded share of the node's time."""

    def __init__(self) -> None:
        self._kept: tuple[int, float, T] | None = None

    def get(self, height: int, make: Callable[[], T]) -> T:
        """The kept answer, or what `make` says after the block at `height`."""
        begun_s = trio.current_time()
        if self._kept is not None:
            kept_height, until_s, kept = self._kept
            if kept_height == height or begun_s < until_s:
                return kept
        made = make()
        now_s = trio.current_time()
        self._kept = height, now_s + max(KEPT_S_MIN, PAUSE_TIMES_MIN * (now_s - begun_s)), made
        return made
