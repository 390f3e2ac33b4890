"""One WebSocket to a bot: JSON messages, and pings that tell what the bot has received."""

from collections.abc import Callable
from itertools import count

import msgspec
import trio
from wsproto import ConnectionType, WSConnection, events
from wsproto.connection import ConnectionState
from wsproto.frame_protocol import CloseReason
from wsproto.utilities import RemoteProtocolError

from outcry.connector.account.signal import Signal
from outcry.connector.errors import ApiError, Code

MESSAGE_BYTES_MAX = 65_536  # a longer message closes the socket
UNSENT_BYTES_MAX = 1 << 20  # then senders wait
SEND_S_MAX = 60.0  # a bot that reads nothing for so long is disconnected
PINGS_ITEMS_MAX = 1_024  # without an answer; older ones are forgotten


class WebSocket:
    """The server's end of a WebSocket. Nothing is sent, not even the handshake, until `write` runs.

    One task writes for all senders, so a sender that is cancelled cuts no message in two.
    """

    def __init__(
        self, stream: trio.SocketStream, headers: list[tuple[bytes, bytes]], unread: bytes
    ) -> None:
        """Accept the upgrade that a request's headers ask for. Errors: `ApiError`."""
        self._stream = stream
        self._protocol = WSConnection(ConnectionType.SERVER)
        try:
            self._protocol.initiate_upgrade_connection(headers, "/")
        except (RemoteProtocolError, UnicodeError) as error:
            raise ApiError(Code.ILLEGAL_CHARACTERS, f"Invalid handshake: {error}") from None
        self._unsent = bytearray(self._protocol.send(events.AcceptConnection()))
        self._protocol.receive_data(unread)
        self._queued, self._written = Signal(), Signal()
        self._pings: dict[bytes, Callable[[], None]] = {}
        self._ping_numbers = count()
        self._is_closing = False

    async def write(self) -> None:
        """Send what is queued, until the socket is closed.

        Errors: `trio.BrokenResourceError`, `trio.TooSlowError`.
        """
        while self._unsent:
            data, self._unsent = bytes(self._unsent), bytearray()
            with trio.fail_after(SEND_S_MAX):
                await self._stream.send_all(data)
            self._written.notify()
            await self._queued.until(lambda: self._unsent or self._is_closing)

    async def send(self, message: object) -> None:
        await self._wait_for_room()
        self._queue(events.TextMessage(msgspec.json.encode(message).decode()))

    def ping(self, on_pong: Callable[[], None]) -> None:
        """Have `on_pong` called once the bot has received all that was sent so far."""
        payload = b"%d" % next(self._ping_numbers)
        self._pings[payload] = on_pong
        if len(self._pings) > PINGS_ITEMS_MAX:
            del self._pings[next(iter(self._pings))]
        self._queue(events.Ping(payload))

    def close(self, code: int = CloseReason.NORMAL_CLOSURE, reason: str = "") -> None:
        self._queue(events.CloseConnection(code, reason))
        self._is_closing = True
        self._queued.notify()

    async def receive(self) -> bytes | None:
        """Return the next message, or None once the socket is closed."""
        message = bytearray()
        while not self._is_closing:
            match event := next(self._protocol.events(), None):
                case None:
                    await self._wait_for_room()
                    self._protocol.receive_data(await self._stream.receive_some() or None)
                case events.Message(data=data):
                    message += data.encode() if isinstance(data, str) else data
                    if len(message) > MESSAGE_BYTES_MAX:
                        self.close(CloseReason.MESSAGE_TOO_BIG)
                    elif event.message_finished:
                        return bytes(message)
                case events.Ping():
                    self._queue(event.response())
                case events.Pong() if on_pong := self._pings.pop(bytes(event.payload), None):
                    on_pong()
                case events.CloseConnection():
                    self.close(event.code)
        return None

    async def _wait_for_room(self) -> None:
        await self._written.until(lambda: len(self._unsent) < UNSENT_BYTES_MAX)

    def _queue(self, event: events.Event) -> None:
        if not self._is_closing and self._protocol.state is not ConnectionState.CLOSED:
            self._unsent += self._protocol.send(event)
            self._queued.notify()
