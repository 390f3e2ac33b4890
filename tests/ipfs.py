"""IPFS daemons for tests: a Kubo in its own process, and one that answers as Kubo does, or fails.

with running_ipfs("kubo", directory) as url: ...
with RecordedDaemon() as daemon:
    daemon.failures = ["half"]       # what the next requests get instead of an answer
"""

import io
import json
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Event, Thread
from typing import Any
from urllib.parse import parse_qs, urlsplit

import httpx
import pytest

from outcry.devnet.processes import reserve_port
from outcry.primitives.ipfs.cid import from_text, to_text
from outcry.storage import ArchiveReader

ROOT = Path(__file__).resolve().parent.parent
START_S_MAX = 60
KUBO = ROOT / ".extras" / "kubo" / "bin" / "ipfs"
KINDS = ["recorded", pytest.param("kubo", marks=pytest.mark.extras("kubo"))]
NOT_PINNED = "path '{}' is not pinned"


@contextmanager
def running_ipfs(kind: str, directory: Path) -> Iterator[str]:
    """The address of a daemon of one of `KINDS`."""
    if kind == "kubo":
        with _kubo(directory) as url:
            yield url
    else:
        with RecordedDaemon() as daemon:
            yield daemon.url


@contextmanager
def _kubo(directory: Path) -> Iterator[str]:
    """One that keeps its repository in `directory`, and knows nobody."""
    port = reserve_port()
    url = f"http://127.0.0.1:{port}"
    environment = {"IPFS_PATH": str(directory / "repo"), "HOME": str(directory)}

    def ipfs(*arguments: str) -> None:
        subprocess.run([KUBO, *arguments], env=environment, check=True, capture_output=True)

    if not (directory / "repo").exists():
        ipfs("init", "--profile=test")
    ipfs("config", "Addresses.API", f"/ip4/127.0.0.1/tcp/{port}")
    log = directory / "kubo.log"
    with log.open("ab") as output:
        process = subprocess.Popen(
            [KUBO, "daemon", "--offline"], env=environment, stdout=output, stderr=subprocess.STDOUT
        )
    try:
        deadline = time.monotonic() + START_S_MAX
        while not _answers(url):
            assert process.poll() is None, log.read_text()
            assert time.monotonic() < deadline, log.read_text()
            time.sleep(0.1)
        yield url
    finally:
        process.kill()
        process.wait()


def _answers(url: str) -> bool:
    try:
        return ask(url, "id").status_code == httpx.codes.OK
    except httpx.HTTPError:
        return False


def ask(url: str, command: str, **options: str) -> httpx.Response:
    """What an operator would do by hand."""
    address = f"{url}/api/v0/{command}"
    return httpx.post(address, params=options, timeout=30, trust_env=False, verify=False)


def is_pinned(url: str, cid: bytes, how: str = "direct") -> bool:
    answer = ask(url, "pin/ls", arg=to_text(cid), type=how)
    return answer.status_code == httpx.codes.OK


class RecordedDaemon:
    """Answers of the shapes that Kubo 0.40.1 gives; use it in a `with`.

    failures    for the next requests, in turn: "refuse" is a refusal with a message, "hang" no
                answer, "half" one that ends early, "page" that of another kind of server,
                "endless" one without end, "other" JSON of another shape, "login" a denial of
                access, "ok" a proper answer
    refused     blocks that it never takes
    """

    def __init__(self, identity: str = "12D3KooWRecorded") -> None:
        self.identity = identity
        self.blocks: dict[bytes, bytes] = {}
        self.pins: dict[bytes, str] = {}
        self.refused: set[bytes] = set()
        self.failures: list[str] = []
        self.commands: list[str] = []
        self.closed = Event()
        daemon = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self) -> None:
                daemon._serve(self)

            def log_message(self, *_: object) -> None:
                pass

        self._server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self._server.daemon_threads = True
        self.url = f"http://127.0.0.1:{self._server.server_port}"

    def __enter__(self) -> "RecordedDaemon":
        Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.closed.set()
        self._server.shutdown()
        self._server.server_close()

    def _serve(self, request: BaseHTTPRequestHandler) -> None:
        body = _body(request)
        path = urlsplit(request.path)
        command = path.path.removeprefix("/api/v0/")
        self.commands.append(command)
        match self.failures.pop(0) if self.failures else "ok":
            case "ok":
                status, answer = self._answer(command, parse_qs(path.query), body)
            case "refuse":
                status, answer = 500, _refusal("no space left on device")
            case "other":
                status, answer = 200, b'{"Version":"0.1"}'
            case "login":
                status, answer = 403, b"Kubo RPC Access Denied"
            case "page":
                status, answer = 502, b"<html>Bad gateway</html>"
            case "hang":
                self.closed.wait()
                return
            case "half":
                request.send_response(200)
                request.send_header("Content-Length", "1000")
                request.end_headers()
                request.wfile.write(b'{"Pins":["b')
                request.close_connection = True
                return
            case "endless":
                request.send_response(200)
                request.end_headers()
                request.close_connection = True
                while not self.closed.is_set():
                    try:
                        request.wfile.write(bytes(65_536))
                    except OSError:
                        return
        request.send_response(status)
        request.send_header("Content-Type", "application/json; charset=utf-8")
        request.send_header("Content-Length", str(len(answer)))
        request.end_headers()
        request.wfile.write(answer)

    def _answer(self, command: str, options: Any, body: bytes) -> tuple[int, bytes]:
        cids = [from_text(text) for text in options.get("arg", [])]
        names = [to_text(cid) for cid in cids]
        how = "recursive" if options.get("recursive") != ["false"] else "direct"
        match command:
            case "id":
                told = {"ID": self.identity, "AgentVersion": "kubo/0.40.1", "Addresses": None}
                return 200, json.dumps(told).encode()
            case "dag/import":
                blocks = dict(ArchiveReader(io.BytesIO(_file(body))))
                if self.refused & blocks.keys():
                    return 500, _refusal("unexpected EOF")
                self.blocks |= blocks
                return 200, b""
            case "pin/add":
                for cid, name in zip(cids, names, strict=True):
                    if cid not in self.blocks:
                        return 500, _refusal(f"pin: ipld: could not find {name}")
                    if how == "direct" and self.pins.get(cid) == "recursive":
                        return 500, _refusal(f"pin: {name} already pinned recursively")
                    self.pins[cid] = how
            case "pin/rm":
                for cid, name in zip(cids, names, strict=True):
                    if self.pins.get(cid, how) != how:
                        return 500, _refusal(f"{name} is pinned recursively")
                    if self.pins.pop(cid, None) is None:
                        return 500, _refusal("not pinned or pinned indirectly")
            case "pin/ls":
                if self.pins.get(cids[0]) != options["type"][0]:
                    return 500, _refusal(NOT_PINNED.format(names[0]))
                return 200, json.dumps({"Keys": {names[0]: {"Type": self.pins[cids[0]]}}}).encode()
            case "block/get":
                return 200, self.blocks[cids[0]]
            case _:
                return 404, b"404 page not found\n"
        return 200, json.dumps({"Pins": names}).encode()


def _refusal(message: str) -> bytes:
    return json.dumps({"Message": message, "Code": 0, "Type": "error"}).encode()


def _body(request: BaseHTTPRequestHandler) -> bytes:
    """The whole body, with a length or in chunks."""
    if "Content-Length" in request.headers:
        return request.rfile.read(int(request.headers["Content-Length"]))
    body = b""
    while request.headers.get("Transfer-Encoding") == "chunked":
        size = int(request.rfile.readline(), 16)
        body += request.rfile.read(size)
        request.rfile.readline()
        if not size:
            break
    return body


def _file(body: bytes) -> bytes:
    """The one file in a multipart body."""
    boundary, _, rest = body.partition(b"\r\n")
    return rest.partition(b"\r\n\r\n")[2].rpartition(b"\r\n" + boundary)[0]
