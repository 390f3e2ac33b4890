"""The trading page: the files that the build has made, served as they are.

    page = installed_page()
    Starlette(routes=page.routes(Start()))      # a node; `outcry page` names the nodes to ask
    page.digest()                               # the same wherever this release is installed

An installation without these files says so at `/`. Nothing else of a node depends on them.
"""

import gzip
import hashlib
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Final

import msgspec
import trio
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from outcry.node.directory import ListedChain

FOLDER: Final = Path(__file__).resolve().parent.parent / "page"
INDEX: Final = "index.html"
SERVICE_WORKER: Final = "serviceworker.js"  # browsers look for its updates under one name
GZIP_BYTES_MIN: Final = 1_024  # shorter files are sent as they are
MISSING: Final = (
    "This node was installed without its trading page. Its API is at /v1/openapi.json.\n"
    "next: its operator installs it again, where the npm registry can be reached\n"
)
# The page asks other nodes and the EVM chain, so it may connect anywhere. No foreign code runs.
POLICY: Final = (
    "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; worker-src 'self'; "
    "style-src 'self'; img-src 'self' data:; connect-src http: https: ws: wss:; "
    "manifest-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
)
_HEADERS: Final = {
    "content-security-policy": POLICY,
    "referrer-policy": "no-referrer",
    "x-content-type-options": "nosniff",
    "vary": "accept-encoding",
}
_KINDS: Final = {
    ".html": "text/html",
    ".js": "text/javascript",
    ".css": "text/css",
    ".json": "application/json",
    ".png": "image/png",
    ".txt": "text/plain",
    ".wasm": "application/wasm",
    ".webmanifest": "application/manifest+json",
}
_NAMED_BY_HASH: Final = frozenset({".js", ".css", ".wasm"})  # so browsers may keep them for good


class Start(msgspec.Struct, frozen=True):
    """The page's startup settings: nodes to ask instead of its server, the id of the network if
    the trader has named it, and chains."""

    nodes: Sequence[str] = ()
    network: str | None = None
    other_chains: Sequence[ListedChain] = ()


class Page:
    """The files of one build, by name."""

    def __init__(self, files: Mapping[str, bytes]) -> None:
        self.files = files

    @classmethod
    def read(cls, folder: Path) -> "Page":
        """The page in a folder; one without files if there is none."""
        found = sorted(folder.glob("[!.]*")) if (folder / INDEX).exists() else []
        return cls({path.name: path.read_bytes() for path in found})

    def digest(self) -> str:
        """What `LC_ALL=C sha256sum * | sha256sum` prints in the page's folder."""
        lines = (f"{_sha256(self.files[name])}  {name}\n" for name in sorted(self.files))
        return _sha256("".join(lines).encode())

    def routes(self, start: Start) -> list[Route]:
        """A route for each file; `/` is the page's beginning."""
        if not self.files:
            return [Route("/", _File("missing.txt", MISSING.encode(), status=404).serve)]
        files = {**self.files, "start.json": msgspec.json.encode(start)}
        served = {name: _File(name, data).serve for name, data in files.items()}
        return [Route("/", served[INDEX]), *(Route(f"/{name}", served[name]) for name in served)]


@cache
def installed_page() -> Page:
    """The page of this installation, as it was when it was first asked for."""
    return Page.read(FOLDER)


class _File:
    """One file. It is packed when the first browser asks, so that a node starts no later."""

    def __init__(self, name: str, data: bytes, status: int = 200) -> None:
        suffix = Path(name).suffix
        is_constant = suffix in _NAMED_BY_HASH and name != SERVICE_WORKER
        kept = "public, max-age=31536000, immutable" if is_constant else "no-cache"
        self._headers = _HEADERS | {"cache-control": kept}
        self._kind = _KINDS.get(suffix, "application/octet-stream")
        self._status = status
        self._data = data
        self._packed: bytes | None = None
        self._packing = trio.Lock()

    async def serve(self, request: Request) -> Response:
        takes_gzip = "gzip" in request.headers.get("accept-encoding", "")
        if len(self._data) < GZIP_BYTES_MIN or not takes_gzip:
            return Response(self._data, self._status, self._headers, self._kind)
        async with self._packing:
            if self._packed is None:
                self._packed = await trio.to_thread.run_sync(gzip.compress, self._data)
        headers = self._headers | {"content-encoding": "gzip"}
        return Response(self._packed, self._status, headers, self._kind)


def _sha256(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()
