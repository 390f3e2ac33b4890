"""A server of tables or snapshots cannot hold up an exit."""

from itertools import count
from types import SimpleNamespace

import httpx
import pytest

from outcry.settlement.tables import fetching


def test_a_download_at_the_lowest_speed_does_not_go_on_for_an_hour(monkeypatch):
    pieces = (bytes(fetching.DOWNLOAD_BYTES_PER_S_MIN) for _ in range(3_600))
    answer = httpx.Response(200, content=pieces)
    monkeypatch.setattr(httpx.HTTPTransport, "handle_request", lambda *_: answer)
    monkeypatch.setattr(fetching, "time", SimpleNamespace(monotonic=count().__next__))
    with pytest.raises(fetching.FetchFailed, match="too slowly"):
        fetching.download("http://operator.invalid/v1/snapshot")
