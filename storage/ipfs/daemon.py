"""An IPFS daemon in another process, asked over its RPC: that of Kubo, which js-ipfs has too.

    async with IpfsDaemon("http://127.0.0.1:5001", pin_name="outcry") as daemon:
        await daemon.identify()
        await daemon.keep([(cid, data), ...])    # there, and pinned
        await daemon.release([cid, ...])         # no longer pinned

Blocks are pinned one by one (`direct`): a block of the chain leads to all before it. What its
operator has pinned with all below it (`recursive`) stays as it is. All of this may be repeated.

Blocks travel in CAR files (`dag/import`), because `block/put` names codecs differently in Kubo and
js-ipfs. They are never removed here (`block/rm`): that would search all pins of the daemon for each
block, which its garbage collection does once for all.
"""

import io
from collections.abc import Sequence
from types import TracebackType
from typing import Annotated, Any, BinaryIO, Final, Self, TypeVar

import httpx
import msgspec
import trio

from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.ipfs.cid import to_text
from outcry.storage.archive import write_archive
from outcry.storage.faults import DaemonRefused, DaemonUnusable

PINS_ITEMS_MAX: Final = 64  # in one request: they travel in its first line, which has to be short
CONNECT_MS_MAX: Final = 3_000
PIN_S_MAX: Final = 30  # for all pins of a request: then the daemon refuses it
ANSWER_MS_MAX: Final = 60_000  # for a whole answer: a slower daemon is unusable
ANSWER_BYTES_MAX: Final = 1_048_576  # a daemon with a longer answer is unusable
NAME_CHARACTERS_MAX: Final = 256  # of its id and version: longer ones are none
# Kubo would announce each block to the world at once, instead of all of them when it is time.
_QUIETLY: Final = {"fast-provide-root": "false"}
_NOT_PINNED: Final = "is not pinned"  # how Kubo and js-ipfs refuse to list what has no pin
_ERROR_CHARACTERS_MAX: Final = 200  # of an answer, in a fault

_Name = Annotated[str, msgspec.Meta(max_length=NAME_CHARACTERS_MAX)]


class Identity(msgspec.Struct, frozen=True, rename="pascal"):
    """An IPFS daemon's identity: `id` stays the same as long as its repository does."""

    id: _Name = msgspec.field(name="ID")
    agent_version: _Name = ""


class _Refusal(msgspec.Struct, rename="pascal"):
    message: str


class _Pinned(msgspec.Struct, rename="pascal"):
    pins: list[str]


Answer = TypeVar("Answer")


class IpfsDaemon:
    """The RPC client of one IPFS daemon. Use it in an `async with`."""

    def __init__(self, url: str, pin_name: str) -> None:
        """`pin_name` is what its operator sees beside our pins, if the daemon has names."""
        self._url = url.rstrip("/")
        self._pin_name = pin_name
        self._http = httpx.AsyncClient(
            timeout=httpx.Timeout(ANSWER_MS_MAX / 1_000, connect=CONNECT_MS_MAX / 1_000),
            trust_env=False,
            follow_redirects=False,
        )

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        await self._http.aclose()

    async def identify(self) -> Identity:
        """Who answers. Errors: `DaemonUnusable`, `DaemonRefused`."""
        return _read("id", await self._call("id"), Identity)

    async def keep(self, blocks: Sequence[tuple[bytes, bytes]]) -> None:
        """Let the daemon have at most `PINS_ITEMS_MAX` blocks, and pin each.

        Errors: `DaemonUnusable`; `DaemonRefused`, then some of several may be pinned.
        """
        archive = io.BytesIO()
        write_archive(archive, blocks[0][0], blocks)
        archive.seek(0)
        # Without the second, Kubo refuses blocks that are too large for others to fetch from it.
        options = {"pin-roots": "false", "allow-big-block": "true"}
        await self._call("dag/import", options | _QUIETLY, archive)
        cids = [cid for cid, _ in blocks]
        try:
            await self._change_pins("pin/add", cids, {"name": self._pin_name} | _QUIETLY)
        except DaemonRefused:
            if len(cids) > 1 or not await self._is_pinned(cids[0], "recursive"):
                raise

    async def release(self, cids: Sequence[bytes]) -> None:
        """Take our pins off at most `PINS_ITEMS_MAX` blocks; the daemon removes them in its time.

        Errors: `DaemonUnusable`; `DaemonRefused`, then some of several may still be pinned.
        """
        try:
            await self._change_pins("pin/rm", cids, {})
        except DaemonRefused:
            if len(cids) > 1 or await self._is_pinned(cids[0], "direct"):
                raise

    async def _change_pins(
        self, command: str, cids: Sequence[bytes], options: dict[str, str]
    ) -> None:
        names = [to_text(cid) for cid in cids]
        # A daemon that lacks a block looks for it elsewhere, and would do so for ever.
        patience = {"recursive": "false", "timeout": f"{PIN_S_MAX}s"}
        answer = await self._call(command, {"arg": names, **patience, **options})
        if len(_read(command, answer, _Pinned).pins) != len(names):
            raise DaemonUnusable(f"it answers {command} with other blocks")

    async def _is_pinned(self, cid: bytes, how: str) -> bool:
        """Whether a block has a pin of this type. Errors: `DaemonUnusable`, `DaemonRefused`."""
        try:
            await self._call("pin/ls", {"arg": to_text(cid), "type": how})
        except DaemonRefused as fault:
            if _NOT_PINNED not in fault.message:
                raise
            return False
        return True

    async def _call(
        self, command: str, options: dict[str, Any] | None = None, file: BinaryIO | None = None
    ) -> bytes:
        """The answer to one command. Errors: `DaemonUnusable`, `DaemonRefused`."""
        url = f"{self._url}/api/v0/{command}"
        files = None if file is None else {"file": file}
        answer = bytearray()
        try:
            with trio.fail_after(ANSWER_MS_MAX / 1_000):
                async with self._http.stream("POST", url, params=options, files=files) as response:
                    async for data in response.aiter_bytes():
                        answer += data
                        if len(answer) > ANSWER_BYTES_MAX:
                            raise DaemonUnusable(f"its answer to {command} is too long")
        except trio.TooSlowError:
            raise DaemonUnusable(f"no answer to {command} in {ANSWER_MS_MAX} ms") from None
        except (httpx.HTTPError, httpx.InvalidURL) as error:
            raise DaemonUnusable(f"{type(error).__name__} at {command}: {error}") from None
        if response.status_code == httpx.codes.OK:
            return bytes(answer)
        try:
            message = msgspec.json.decode(answer, type=_Refusal).message
        except UNDECODABLE:
            raise DaemonUnusable(f"status {response.status_code} at {command}") from None
        raise DaemonRefused(command, message[:_ERROR_CHARACTERS_MAX])


def _read(command: str, answer: bytes, shape: type[Answer]) -> Answer:
    try:
        return msgspec.json.decode(answer, type=shape)
    except UNDECODABLE as error:
        raise DaemonUnusable(f"its answer to {command} is malformed: {error}") from None
