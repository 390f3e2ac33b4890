"""A local server for feeds' sources, with answers in the forms of Bright Sky and OpenLigaDB."""

import json
import threading
from contextlib import contextmanager, suppress
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import NamedTuple

from msgspec.structs import replace

from outcry.features.feeds.types.records import FeedTerms

HOUR = 3_600_000
AT = 1_800_000_000_000  # 2027-01-15 08:00 UTC
CLOSES = AT - 3 * HOUR
CURRENT, HISTORICAL, FORECAST, ELSEWHERE = 1, 2, 3, 4


def changed(terms, **arguments):
    """Terms with other arguments; None removes one."""
    merged = dict(terms.arguments) | arguments
    return replace(terms, arguments=tuple(sorted(it for it in merged.items() if it[1] is not None)))


BARE = FeedTerms("A feed", "rivers", (), (), 1, "°C", CLOSES, AT, AT + 6 * HOUR, HOUR, 1_000)
RIVER = changed(BARE, pointer="/level")
TEMPERATURE = changed(replace(BARE, kind="weather"), station="00433", element="temperature")
WINNER = replace(BARE, kind="sports", choices=("home", "draw", "away"), decimals=0, unit="")
WINNER = changed(WINNER, league="bl1", season="2026", matchday="16", match="7")


def iso(time_ms):
    return datetime.fromtimestamp(time_ms // 1_000, UTC).isoformat()


def hour(time_ms=AT, source=CURRENT, **fields):
    return {"timestamp": iso(time_ms), "source_id": source, "condition": "dry", **fields}


def weather(*hours):
    kinds = ["current", "historical", "forecast", "current"]
    sources = [
        {"id": at, "observation_type": kind, "dwd_station_id": f"0043{3 + (at == ELSEWHERE)}"}
        for at, kind in enumerate(kinds, CURRENT)
    ]
    return {"weather": list(hours), "sources": sources}


def score(stage, home, away, **fields):
    return {"resultTypeID": stage, "pointsTeam1": home, "pointsTeam2": away, **fields}


def match(*scores, number=7, begins_ms=CLOSES, is_finished=True):
    return {
        "matchID": number,
        "matchDateTimeUTC": iso(begins_ms).replace("+00:00", "Z"),
        "team1": {"teamId": 1, "teamName": "Home"},
        "team2": {"teamId": 2, "teamName": "Away"},
        "matchIsFinished": is_finished,
        "matchResults": list(scores),
    }


class Raw(NamedTuple):
    """An answer other than JSON with status 200. If it `hangs`, its body never ends."""

    status: int = 200
    body: bytes = b'{"level": 1}'
    headers: tuple = ()
    hangs: bool = False


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.asked.append((self.path, self.headers["User-Agent"]))
        answer = self.server.answers.get(self.path.partition("?")[0], Raw(503))
        if not isinstance(answer, Raw):
            answer = Raw(body=json.dumps(answer).encode())
        with suppress(OSError):
            self.send_response(answer.status)
            for header in answer.headers:
                self.send_header(*header)
            self.end_headers()
            self.wfile.write(answer.body)
            if answer.hangs:
                self.rfile.read(1)

    def log_message(self, *_):
        pass


@contextmanager
def source_server():
    """A server at `url` with `answers` by path. It is down for other paths."""
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.answers, server.asked = {}, []
        server.url = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
