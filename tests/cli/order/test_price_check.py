"""A price that can only be a slip is asked about, where there is somebody to ask."""

import sys
from typing import Any

import pytest
import trio
import typer

from outcry.cli.order.price_check import check_price
from outcry.client import Viewer
from tests.still_node import still_node

BID, ASK = 30_000, 30_100
EMPTY: dict[str, Any] = {"market": "BTC-USD", "height": 7, "sequence": 1, "checksum": 0}
EMPTY |= {"bids": [], "asks": []}
BOOK = EMPTY | {"bids": [[BID, 5]], "asks": [[ASK, 5]]}
NO_TRADES: dict[str, Any] = {"market": "BTC-USD", "trades": []}


def checked(side: str, price: str | None, book: Any = BOOK, *, yes: bool = False) -> None:
    async def check(url: str) -> None:
        async with Viewer.connect(url) as viewer:
            await check_price(viewer, "BTC-USD", side, price, yes=yes)  # type: ignore[arg-type]

    served = {"/v1/markets/BTC-USD/book": book, "/v1/markets/BTC-USD/trades": NO_TRADES}
    with still_node(served) as node:
        trio.run(check, node.url)


@pytest.fixture
def asked(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Questions to somebody at a terminal who says no."""
    heard: list[str] = []

    def confirm(question: str, **_: Any) -> None:
        heard.append(question)
        raise typer.Abort

    monkeypatch.setattr(sys.stdin, "isatty", lambda: True, raising=False)
    monkeypatch.setattr(typer, "confirm", confirm)
    return heard


@pytest.mark.parametrize(
    ("side", "price", "told"),
    [
        ("buy", "301000", "301000 is 900% above the market price of 30100. Continue?"),
        ("sell", "3000", "3000 is 90% below the market price of 30000. Continue?"),
    ],
)
def test_a_digit_too_many_or_too_few_is_asked_about(
    asked: list[str], side: str, price: str, told: str
) -> None:
    with pytest.raises(typer.Abort):
        checked(side, price)
    assert asked == [told]


@pytest.mark.parametrize(
    ("side", "price"), [("buy", "33000"), ("buy", "3"), ("sell", "300000"), ("buy", None)]
)
def test_a_usual_price_or_one_that_only_waits_is_not(
    asked: list[str], side: str, price: str | None
) -> None:
    checked(side, price)
    assert asked == []


def test_nobody_is_asked_who_said_yes_or_where_no_price_is_known(asked: list[str]) -> None:
    checked("buy", "301000", yes=True)
    checked("buy", "301000", EMPTY)
    assert asked == []


def test_an_empty_side_is_measured_by_the_other(asked: list[str]) -> None:
    with pytest.raises(typer.Abort):
        checked("buy", "301000", EMPTY | {"bids": [[BID, 5]]})
    assert len(asked) == 1


def test_a_script_is_told_and_goes_on(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(sys.stdin, "isatty", lambda: False, raising=False)
    checked("buy", "301000")
    assert "warning: 301000 is 900% above the market" in capsys.readouterr().err
