"""Fetches, receives and sends the sealed messages of private rooms."""

import time
from collections.abc import Awaitable, Callable, Iterable
from typing import TYPE_CHECKING, Final

import msgspec
import trio

from outcry.answers.chat import SealedMessages, SealedView
from outcry.chat.private import Outgoing
from outcry.client.faults import ClientFault, NodeUnreachable, StreamBroken, Unanswered
from outcry.client.logs import get_logger
from outcry.client.stream import PAUSE_S_MAX, PAUSE_S_MIN, Lost, read_frame, refuse
from outcry.client.talk import AllSaid
from outcry.client.transport.http import Nodes

if TYPE_CHECKING:
    from outcry.client.transport.websocket import Socket

log = get_logger(__name__)

REFUSALS_MAX: Final = 1_200  # an hour of connections that a node refuses: `StreamBroken`
PAGE_MESSAGES: Final = 1_000  # as many as a node shows at once
FOLLOWED_ITEMS_MAX: Final = 64  # more rooms are looked into once a minute


class Traffic:
    """A device's transport of sealed messages via the nodes, which see only rooms and bytes."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._socket: Socket | None = None
        self._followed: set[bytes] = set()

    async def read(self, room: bytes, since_ms: int) -> list[SealedView]:
        """The messages of a room that nodes keep since then, by time.

        Errors: `RefusedByNode`, `NodeUnreachable`, `NodeMisbehaved`.
        """
        found: dict[str, SealedView] = {}
        while True:
            path, known = f"/v1/private/0x{room.hex()}", len(found)
            page = await self._nodes.get(
                path, SealedMessages, since_ms=since_ms, limit=PAGE_MESSAGES
            )
            found |= {one.cid: one for one in page.messages}
            if len(page.messages) < PAGE_MESSAGES or len(found) == known:
                return list(found.values())
            since_ms = page.messages[-1].time_ms

    async def send(self, outgoing: Outgoing, now_ms: int) -> None:
        """Stamp a message of now, and give it to a node.

        Errors: `RefusedByNode`, `Unanswered`, `NodeUnreachable`, `NodeMisbehaved`.
        """
        wire = await trio.to_thread.run_sync(
            outgoing.sign, now_ms, trio.from_thread.check_cancelled
        )
        answer = await self._nodes.post("/v1/chat", {"messages": ["0x" + wire.hex()]})
        answer.read(AllSaid).cid()

    async def follow(self, rooms: Iterable[bytes]) -> None:
        """Hear of new messages in these rooms, too, while there is a connection."""
        from outcry.client.transport.websocket import SocketEnded

        for room in rooms:
            if self._socket is None or len(self._followed) >= FOLLOWED_ITEMS_MAX:
                return
            if room not in self._followed:
                self._followed.add(room)
                request = {"op": "subscribe", "channel": "private", "room": f"0x{room.hex()}"}
                try:
                    await self._socket.send(request)
                except SocketEnded:
                    return  # the task that reads from it notices, too
                except trio.Cancelled:
                    self._followed.discard(room)
                    raise

    def is_followed(self, room: bytes) -> bool:
        """Whether new messages of a room come by themselves."""
        return self._socket is not None and room in self._followed

    async def listen(
        self,
        begin: Callable[[], Awaitable[None]],
        catch_up: Callable[[list[bytes]], Awaitable[None]],
        take: Callable[[list[SealedView]], Awaitable[None]],
    ) -> ClientFault:
        """Hand on what comes in the rooms that are followed; why that cannot go on.

        Each connection starts with `begin`, which follows them and reads what was missed. That
        reading can overtake a subscription, so `catch_up` gets each room once the node has it.
        """
        from outcry.client.transport.websocket import SocketEnded, open_socket

        pause, refusals = PAUSE_S_MIN, 0
        while True:
            try:
                async with open_socket(self._nodes) as socket:
                    self._socket, self._followed = socket, set()
                    await begin()
                    pause, refusals = PAUSE_S_MIN, 0
                    while True:
                        frame = read_frame(await socket.receive())
                        if frame.type == "error":
                            refuse(frame.error)
                        if frame.type == "snapshot":
                            await catch_up(
                                [one for one in self._followed if f"0x{one.hex()}" == frame.room]
                            )
                        if frame.type == "update":
                            await take(msgspec.convert(frame.data, SealedMessages).messages)
            except (SocketEnded, Lost, msgspec.ValidationError) as lost:
                reason = str(lost)
            except ClientFault as fault:
                reason = fault.sentence
                refusals += not isinstance(fault, NodeUnreachable | Unanswered)
            finally:
                self._socket = None
            if refusals >= REFUSALS_MAX:
                return StreamBroken("private", refusals, reason)
            log.info("private_stream_lost", reason=reason)
            self._nodes.demote(self._nodes.endpoints[0])
            await trio.sleep(pause)
            pause = min(pause * 2, PAUSE_S_MAX)


def now_ms() -> int:
    """This machine's clock."""
    return time.time_ns() // 1_000_000
