"""Lets requests wait for news of something that has a name, such as an envelope or a lock."""

from weakref import WeakValueDictionary

import trio


class News:
    """An event for each name that somebody waits for; it is kept only as long as they hold it."""

    def __init__(self) -> None:
        self._events: WeakValueDictionary[bytes, trio.Event] = WeakValueDictionary()

    def of(self, name: bytes) -> trio.Event:
        """Return the event that the next `announce` of this name sets."""
        return self._events.setdefault(name, trio.Event())

    def announce(self, *names: bytes) -> None:
        """Wake all who wait for one of these names."""
        if not self._events:
            return
        for name in names:
            if (event := self._events.pop(name, None)) is not None:
                event.set()
