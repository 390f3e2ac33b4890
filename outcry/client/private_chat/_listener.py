"""Delivers the events of private rooms."""

from typing import Final, Generic, TypeVar

import trio

from outcry.client.faults import ClientFault, StreamBroken

WAITING_ITEMS_MAX: Final = 4_096  # more that nobody reads: StreamBroken

T = TypeVar("T")


class Listener(Generic[T]):
    """An asynchronous iterator over the events of private rooms."""

    def __init__(self) -> None:
        self._sender, self._receiver = trio.open_memory_channel[T](WAITING_ITEMS_MAX)
        self._fault: ClientFault | None = None

    def tell(self, happened: T) -> None:
        """Have it heard, unless nobody keeps up with it."""
        if self._fault is not None:
            return
        try:
            self._sender.send_nowait(happened)
        except trio.WouldBlock:
            self.end(StreamBroken("private", 1, f"{WAITING_ITEMS_MAX} messages were left unread"))

    def end(self, fault: ClientFault) -> None:
        """Raise `fault` after the events that are already queued."""
        self._fault = self._fault or fault
        self._sender.close()

    def __aiter__(self) -> "Listener[T]":
        return self

    async def __anext__(self) -> T:
        """Wait for the next event and return it.

        Errors: `StreamBroken`, `RefusedByNode`.
        """
        try:
            return await self._receiver.receive()
        except trio.EndOfChannel:
            assert self._fault is not None, "only a fault ends it"
            raise self._fault from None
