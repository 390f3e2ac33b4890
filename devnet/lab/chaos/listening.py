"""Listens to what nodes tell clients of blocks and orders, for the audit to hold them to it."""

from contextlib import aclosing, suppress
from typing import Final, NamedTuple

import msgspec
import trio

from outcry.answers.blocks import BlocksData
from outcry.client.transport.http import Nodes
from outcry.client.transport.websocket import SocketEnded, open_socket

RETRY_MS: Final = 200


class Told(NamedTuple):
    """A block as clients heard of it, with the id and the code of each of its envelopes."""

    height: int
    cid: str
    root: str
    results: tuple[tuple[str, str], ...]


class _Message(msgspec.Struct):
    data: BlocksData | None = None


async def listen(api: str, told: set[Told]) -> None:
    """Collect the blocks on a node's stream whenever it is up, until cancelled."""
    while True:
        with suppress(SocketEnded):
            async with aclosing(Nodes([api])) as nodes, open_socket(nodes) as socket:
                await socket.send({"op": "subscribe", "channel": "blocks"})
                while True:
                    data = msgspec.json.decode(await socket.receive(), type=_Message).data
                    for block in data.blocks if data else ():
                        results = tuple((item.id, item.code) for item in block.transactions or ())
                        told.add(Told(block.height, block.cid, block.root, results))
        await trio.sleep(RETRY_MS / 1_000)
