"""HTTP and WebSocket to a node, directly on h11 and wsproto: httpx takes ten times as long."""

from collections.abc import Callable
from typing import Any

import h11
import trio
import wsproto
from wsproto import events

RECEIVE_BYTES = 1 << 18
BROKEN = (OSError, trio.BrokenResourceError, h11.RemoteProtocolError)


class Api:
    """The connections to the node at `url`."""

    def __init__(self, url: str) -> None:
        self._address = url.removeprefix("http://")
        self._idle: list[tuple[trio.SocketStream, h11.Connection]] = []

    async def post_envelopes(self, body: bytes) -> bytes:
        """The body of the answer to a list of envelopes in msgpack. Errors: `BROKEN`."""
        stream, http = await self._connection()
        headers = [
            ("host", self._address),
            ("content-type", "application/msgpack"),
            ("content-length", str(len(body))),
        ]
        head = http.send(h11.Request(method="POST", target="/v1/envelopes", headers=headers))
        answer = b""
        try:
            await stream.send_all(head + http.send(h11.Data(body)) + http.send(h11.EndOfMessage()))
            while not isinstance(event := http.next_event(), h11.EndOfMessage):
                if event is h11.NEED_DATA:
                    http.receive_data(await stream.receive_some(RECEIVE_BYTES))
                elif isinstance(event, h11.Data):
                    answer += event.data
        finally:
            self._idle.append((stream, http))
        return answer

    async def follow_blocks(self, take: Callable[[str], None], task_status: Any) -> None:
        """Give `take` each message of the channel `blocks` until cancelled."""
        socket, text = wsproto.WSConnection(wsproto.ConnectionType.CLIENT), ""
        async with await self._connect() as stream:
            await stream.send_all(socket.send(events.Request(self._address, "/v1/stream")))
            while data := await stream.receive_some(RECEIVE_BYTES):
                socket.receive_data(data)
                for event in socket.events():
                    match event:
                        case events.AcceptConnection():
                            wish = events.TextMessage('{"op": "subscribe", "channel": "blocks"}')
                            await stream.send_all(socket.send(wish))
                        case events.Ping():
                            await stream.send_all(socket.send(event.response()))
                        case events.TextMessage(message_finished=False):
                            text += event.data
                        case events.TextMessage():
                            take(text + event.data)
                            task_status.started()
                            text, task_status = "", trio.TASK_STATUS_IGNORED
        raise ConnectionError(f"the node at {self._address} has closed its stream")

    def close(self) -> None:
        """Close the connections that wait for another request."""
        for stream, _ in self._idle:
            stream.socket.close()

    async def _connection(self) -> tuple[trio.SocketStream, h11.Connection]:
        while self._idle:
            stream, http = self._idle.pop()
            if http.their_state is h11.DONE and not stream.socket.is_readable():
                http.start_next_cycle()
                return stream, http
            stream.socket.close()
        return await self._connect(), h11.Connection(h11.CLIENT)

    async def _connect(self) -> trio.SocketStream:
        host, _, port = self._address.rpartition(":")
        return await trio.open_tcp_stream(host, int(port))
