"""EVM endpoints as providers serve them: each stands before a real chain, with manners of its own.

    with provider(chain.url, Busy("eth_getTransactionReceipt")) as url:
        ...

`Manners` hand every call on to the chain; a subclass changes what it is about.
"""

import json
import ssl
import threading
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import httpx

Call = dict[str, Any]
Chain = Callable[..., Any]  # (method, *params) -> result; an error object raises `Told`

SEND = "eth_sendRawTransaction"


@dataclass
class Told(Exception):
    """An error object, and how it comes."""

    code: int
    message: str
    status: int = 200
    headers: Mapping[str, str] = field(default_factory=dict)
    data: Any = None


class Silence(Exception):
    """The connection ends without an answer."""


class Manners:
    """An endpoint that does nothing of its own; `asked` counts the calls by method."""

    def __init__(self) -> None:
        self.asked: Counter[str] = Counter()
        self.over = threading.Event()  # the test has ended: whoever hangs may go

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        return chain(method, *params)


class Busy(Manners):
    """Refuses the first `times` calls of a method, for each thing that is asked about."""

    def __init__(
        self,
        method: str,
        *,
        times: int = 1,
        status: int = 200,
        retry_after: str | None = None,
        code: int = -32007,
        message: str = "request limit reached",
    ) -> None:
        super().__init__()
        self._method, self._times = method, times
        headers = {} if retry_after is None else {"Retry-After": retry_after}
        self._said = Told(code, message, status, headers)
        self._refused: Counter[str] = Counter()

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        about = json.dumps(params)
        if method == self._method and self._refused[about] < self._times:
            self._refused[about] += 1
            raise self._said
        return chain(method, *params)


class TakesAndDenies(Manners):
    """Takes each transaction, and then says something else, or nothing, the first `times`."""

    def __init__(self, said: Exception, times: int = 1) -> None:
        super().__init__()
        self._said, self._times = said, times

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        found = chain(method, *params)
        if method == SEND and self._times:
            self._times -= 1
            raise self._said
        return found


class Loses(Manners):
    """Says that it has taken the first `times` transactions, and has not."""

    def __init__(self, times: int = 1) -> None:
        super().__init__()
        self._times = times

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        if method == SEND and self._times:
            self._times -= 1
            return "0x" + 64 * "0"
        return chain(method, *params)


class Hangs(Manners):
    """Takes connections and answers nothing."""

    def answer(self, *_: Any) -> Any:
        self.over.wait()
        raise Silence


class Stands(Manners):
    """Has stopped following the chain, at the block that is the newest when it is first asked."""

    def __init__(self) -> None:
        super().__init__()
        self._head = ""

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        self._head = self._head or chain("eth_blockNumber")
        if method == "eth_blockNumber":
            return self._head
        params = [self._head if one in ("latest", "pending") else one for one in params]
        found = chain(method, *params)
        if method == "eth_getTransactionReceipt" and found is not None:
            return found if int(found["blockNumber"], 16) <= int(self._head, 16) else None
        return found


class FewLogs(Manners):
    """Gives the logs of at most so many blocks, and so many logs, at once."""

    def __init__(
        self, *, blocks: int = 1 << 60, logs: int = 1 << 60, status: int = 200, code: int = -32005
    ) -> None:
        super().__init__()
        self._blocks, self._logs = blocks, logs
        self._status, self._code = status, code

    def answer(self, chain: Chain, method: str, params: list[Any]) -> Any:
        if method != "eth_getLogs":
            return chain(method, *params)
        head = chain("eth_blockNumber")
        first, last = (params[0].get(edge, "latest") for edge in ("fromBlock", "toBlock"))
        first, last = (int(head if edge == "latest" else edge, 16) for edge in (first, last))
        if last - first >= self._blocks:
            what = f"eth_getLogs is limited to a range of {self._blocks} blocks"
            raise Told(self._code, what, self._status)
        found = chain(method, *params)
        if len(found) > self._logs:
            raise Told(self._code, f"query returned more than {self._logs} results", self._status)
        return found


class _Clients:
    """A client for each request under way: a shared one can close another thread's connection."""

    def __init__(self) -> None:
        self._idle: list[httpx.Client] = []
        self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # the default one is slow to load

    def post(self, url: str, json: Any) -> httpx.Response:
        try:
            client = self._idle.pop()
        except IndexError:
            client = httpx.Client(trust_env=False, timeout=60, verify=self._tls)
        try:
            return client.post(url, json=json)
        finally:
            self._idle.append(client)

    def close(self) -> None:
        while self._idle:
            self._idle.pop().close()


@contextmanager
def provider(chain: str, manners: Manners) -> Iterator[str]:
    """An endpoint with these manners before the endpoint `chain`; its address."""
    with closing(_Clients()) as forwards:

        def ask(method: str, *params: Any) -> Any:
            call = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
            found = forwards.post(chain, json=call).json()
            if "error" in found:
                error = found["error"]
                raise Told(error["code"], error["message"], data=error.get("data"))
            return found["result"]

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True  # otherwise each answer waits for 40 ms

            def do_POST(self) -> None:
                call = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                manners.asked[call["method"]] += 1
                said: dict[str, Any] = {"jsonrpc": "2.0", "id": call["id"]}
                status, headers = 200, {}
                try:
                    said["result"] = manners.answer(ask, call["method"], call.get("params", []))
                except Told as told:
                    status, headers = told.status, dict(told.headers)
                    said["error"] = {"code": told.code, "message": told.message, "data": told.data}
                except Silence:
                    self.close_connection = True
                    return
                body = json.dumps(said).encode()
                self.send_response(status)
                for name, value in {**headers, "Content-Length": str(len(body))}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_: object) -> None:
                pass

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        server.socket.listen(128)  # nginx opens a connection for each request
        thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.05})
        thread.start()
        try:
            yield f"http://127.0.0.1:{server.server_address[1]}"
        finally:
            manners.over.set()
            server.shutdown()
            server.server_close()
            thread.join()
