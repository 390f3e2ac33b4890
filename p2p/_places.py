"""Capacity that unknown peers share by address, so that none can take it all from the others."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass


@dataclass(eq=False, slots=True)
class _Holding:
    units: int
    cut: Callable[[], None]


class Places:
    """A fixed number of units; when none is left, the fullest address loses its oldest holding.

    with places.hold(host, scope.cancel, units=len(answer)):
        ...
    """

    def __init__(self, units_max: int) -> None:
        self._units_max = units_max
        self._by_host: dict[str, dict[_Holding, None]] = {}
        self.taken = 0
        self.cut = 0  # holdings that ended early

    @contextmanager
    def hold(self, host: str, cut: Callable[[], None], units: int = 1) -> Iterator[None]:
        """Keep `units` for the body; `cut()` has to end it, and may be called before it begins."""
        holding = _Holding(units, cut)
        self._by_host.setdefault(host, {})[holding] = None
        self.taken += units
        while self.taken > self._units_max:
            fullest = max(self._by_host, key=self._held_by)
            self._end_oldest(fullest)
        try:
            yield
        finally:
            self._release(host, holding)

    def _held_by(self, host: str) -> int:
        return sum(holding.units for holding in self._by_host[host])

    def _end_oldest(self, host: str) -> None:
        oldest = next(iter(self._by_host[host]))
        self._release(host, oldest)
        self.cut += 1
        oldest.cut()

    def _release(self, host: str, holding: _Holding) -> None:
        here = self._by_host.get(host, {})
        if holding in here:
            del here[holding]
            self.taken -= holding.units
            if not here:
                del self._by_host[host]
