"""An emergency command is sent once more before it gives up."""

from contextlib import asynccontextmanager

import pytest

from outcry.cli import connect
from outcry.cli.option_groups import OwnerSendOptions
from outcry.client.faults import RefusedByNode


@pytest.fixture
def tries(monkeypatch):
    """What was tried: the first time it is refused."""
    made = []

    @asynccontextmanager
    async def open_trader(*_arguments, **_options):
        yield made

    async def finish(_trader, sent, *, wait):
        assert wait
        if sent == 1:
            raise RefusedByNode("E104", "its nonce was used")
        return {"state": "executed", "envelope": "0x02"}

    monkeypatch.setattr(connect, "open_trader", open_trader)
    monkeypatch.setattr(connect, "open_wallet", lambda _file: None)
    monkeypatch.setattr(connect, "finish", finish)
    return made


async def work(made):
    made.append(len(made) + 1)
    return made[-1]


def test_what_is_urgent_is_sent_once_more(tries, capsys):
    connect.send(work, "done", OwnerSendOptions(), is_urgent=True)
    assert tries == [1, 2]
    assert "executed: done" in capsys.readouterr().out


def test_anything_else_is_refused_at_once(tries):
    with pytest.raises(RefusedByNode, match="nonce"):
        connect.send(work, "done", OwnerSendOptions())
    assert tries == [1]
