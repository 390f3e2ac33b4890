"""Files through the SDK: what comes back is what was put, or nothing at all."""

import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path

import pytest
import trio

from outcry import client
from outcry.client.files import no_progress
from outcry.client.transport.http import Nodes
from outcry.primitives.ipfs.cid import RAW, cid_of, to_text
from outcry.primitives.ipfs.unixfs import UNIXFS_V0, UNIXFS_V1, UNIXFS_V1_2025, Cutter, Profile
from tests.client.single_node import SingleNode, running_gateway

DEADLINE_S = 60.0
CONTENT = b"".join(b"%7d" % number for number in range(300_000))


def root_of(content: bytes, profile: Profile = UNIXFS_V1) -> str:
    cutter = Cutter(profile)
    return to_text([*cutter.add(content), *cutter.finish()][-1][0])


@pytest.mark.long
async def test_a_file_is_put_listed_got_and_removed(network: SingleNode, tmp_path: Path) -> None:
    wallet, told = client.Wallet.create(), []
    network.bank.fund(wallet, 10**10)
    path = tmp_path / "fu\u0308r Mai\u202f2026.txt"  # as a Mac writes names
    path.write_bytes(CONTENT)
    with trio.fail_after(DEADLINE_S):
        async with (
            client.Trader.connect(network.url, wallet, evm=network.bank.url) as trader,
            client.Viewer.connect(network.url) as viewer,
        ):
            await trader.wait_credited(await trader.deposit("USD", "1"))
            with pytest.raises(client.RefusedByNode) as refused:
                await trader.put_file(path)
            assert refused.value.code == "E109"
            await trader.wait_executed((await trader.authorize()).id)

            kept = await trader.put_file(
                path, progress=lambda done, total: told.append((done, total))
            )
            assert (kept.cid, kept.size) == (root_of(CONTENT), len(CONTENT))
            assert kept.name == "f\u00fcr Mai\u202f2026.txt"
            assert told[-1] == (len(CONTENT), len(CONTENT))
            found = await viewer.files_of(wallet.account)
            assert (found.files, found.bytes_max) == ([kept], 10**9)
            assert await viewer.get_file(kept.cid, tmp_path / "back") == len(CONTENT)
            assert (tmp_path / "back").read_bytes() == CONTENT

            await trader.subaccount(2).remove_file(kept.cid)  # files are the main account's
            assert (await trader.files()).files == []


@pytest.mark.process
async def test_a_file_comes_from_a_node_that_does_not_have_it(
    network: SingleNode, tmp_path: Path
) -> None:
    wallet = client.Wallet.create()
    network.bank.fund(wallet, 10**10)
    (tmp_path / "numbers.txt").write_bytes(CONTENT)
    with trio.fail_after(DEADLINE_S), running_gateway(network, tmp_path) as gateway:
        async with (
            client.Trader.connect(network.url, wallet, evm=network.bank.url) as trader,
            client.Viewer.connect(gateway) as viewer,
        ):
            await trader.wait_credited(await trader.deposit("USD", "1"))
            await trader.wait_executed((await trader.authorize()).id)
            kept = await trader.put_file(tmp_path / "numbers.txt")
            assert await viewer.get_file(kept.cid, tmp_path / "got") == len(CONTENT)
            assert (await viewer.files_of(wallet.account)).files == []


@pytest.mark.long
async def test_a_large_file_that_is_refused_says_why(network: SingleNode, tmp_path: Path) -> None:
    """The node answers while most of the file is still to be sent."""
    with (tmp_path / "large").open("wb") as file:
        file.truncate(100_000_000)
    with trio.fail_after(DEADLINE_S):
        async with client.Trader.connect(network.url, client.Wallet.create()) as trader:
            with pytest.raises(client.RefusedByNode) as refused:
                await trader.put_file(tmp_path / "large")
    assert refused.value.code == "E109"


@asynccontextmanager
async def answering(body: bytes, status: str = "200 OK") -> AsyncIterator[str]:
    """A server that gives the same answer to everybody."""
    head = f"HTTP/1.1 {status}\r\ncontent-length: {len(body)}\r\nconnection: close\r\n\r\n"

    async def serve(stream: trio.SocketStream) -> None:
        await stream.receive_some()
        await stream.send_all(head.encode() + body)

    async with trio.open_nursery() as nursery:
        (listener,) = await nursery.start(partial(trio.serve_tcp, serve, 0, host="127.0.0.1"))
        yield f"http://127.0.0.1:{listener.socket.getsockname()[1]}"
        nursery.cancel_scope.cancel()


@pytest.mark.parametrize(
    "cid",
    [
        *(root_of(CONTENT, profile) for profile in (UNIXFS_V1, UNIXFS_V0, UNIXFS_V1_2025)),
        to_text(cid_of(CONTENT, RAW)),
    ],
)
async def test_a_file_is_known_however_it_was_cut(tmp_path: Path, cid: str) -> None:
    async with answering(CONTENT) as url:
        assert await client.files.get(Nodes([url]), cid, tmp_path / "got", no_progress) == len(
            CONTENT
        )
    assert (tmp_path / "got").read_bytes() == CONTENT


async def test_a_node_that_sends_something_else_is_passed_over(tmp_path: Path) -> None:
    cid = root_of(CONTENT)
    async with (
        answering(CONTENT[:-1]) as liar,
        answering(b"", "404 Not Found") as ignorant,
        answering(CONTENT) as honest,
    ):
        await client.files.get(Nodes([liar, ignorant, honest]), cid, tmp_path / "got", no_progress)
        assert (tmp_path / "got").read_bytes() == CONTENT
        with pytest.raises(client.FileUnproven):
            await client.files.get(Nodes([ignorant, liar]), cid, tmp_path / "none", no_progress)
        with pytest.raises(client.NodeUnreachable):
            await client.files.get(
                Nodes(["http://127.0.0.1:1"]), cid, tmp_path / "none", no_progress
            )
    assert os.listdir(tmp_path) == ["got"]
