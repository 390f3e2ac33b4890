"""A node whose answers are written down: what reads can be tried without a network.

with still_node({"/v1/markets": b'{"markets":[]}'}) as node:
    outcry("market", "list", "--node", node.url)
    node.asked     # the paths so far, with their parameters
"""

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from typing import Any

import msgspec

from outcry.answers.history import Horizons, HorizonView
from outcry.client import Status
from outcry.client.views import EvmView
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.notes.types.responses import PoolView
from outcry.primitives.text import document
from tests.client.conftest import make_genesis

Answers = Mapping[str, Any | Callable[[str], Any]]
NO_MARKETS: dict[str, Any] = {"markets": []}
CLOSED_POOL = PoolView(False, 7, 0, 0, 0, "0x" + 64 * "0", [], None, None)


@dataclass
class StillNode:
    url: str
    genesis: NetworkGenesis
    asked: list[str] = field(default_factory=list)


@contextmanager
def still_node(answers: Answers, genesis: NetworkGenesis | None = None) -> Iterator[StillNode]:
    """Serve `answers` by path, each a value or made of the query; all else is refused."""
    known = genesis or make_genesis()
    served: Answers = {
        "/v1/genesis": document.render(known),
        "/v1/status": _status(known),
        "/v1/markets": NO_MARKETS,
        "/v1/pool": CLOSED_POOL,
        "/v1/history": Horizons(7, *4 * [HorizonView(0, 0)], []),
        **answers,
    }
    node = StillNode("", known)

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self) -> None:
            node.asked.append(self.path)
            path, _, query = self.path.partition("?")
            found = served.get(path)
            if found is None:
                error = {"code": "E404", "message": "nothing here", "next": "look elsewhere"}
                self._answer(404, {"error": error})
            else:
                self._answer(200, found(query) if callable(found) else found)

        def _answer(self, status: int, value: Any) -> None:
            body = value if isinstance(value, bytes) else msgspec.json.encode(value)
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: Any) -> None:
            pass

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    server.daemon_threads = True
    node.url = f"http://127.0.0.1:{server.server_address[1]}"
    thread = Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
    thread.start()
    try:
        yield node
    finally:
        server.shutdown()
        thread.join()
        server.server_close()


def _status(genesis: NetworkGenesis) -> Status:
    return Status(
        name="alice",
        role="validator",
        version="0.2.0",
        network=genesis.network_id().hex(),
        pid=1,
        rss_mb=1.0,
        ready=True,
        signing=True,
        height=7,
        epoch=1,
        round=7,
        time_ms=1_700_000_000_000,
        root=64 * "0",
        checkpoint=None,
        validators=1,
        agreement_faults_max=0,
        fairness_faults_max=0,
        passed_over=[],
        accused=[],
        peers_connected=0,
        peers=[],
        evm=EvmView(reachable=True, number=1, entries_seen=0, entries_consumed=0, stopped=False),
        rollup=0,
        mempool=0,
    )
