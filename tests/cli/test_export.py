"""What an owner did is one table that spreadsheets and tax programs read, however long it is."""

import csv
import io
import json
from collections.abc import Callable
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs

import pytest
from msgspec.structs import replace

from outcry import features
from outcry.answers.history import Horizons, HorizonView
from outcry.cli.export.ledger import PAGE_ROWS, Entry, newest_first
from outcry.primitives.ipfs.cid import cid_of, to_text
from tests.client.conftest import make_genesis
from tests.still_node import still_node

Outcry = Callable[..., Any]
OWNER = "0x71C7656EC7ab88b098defB751B7401B5f6d8976F"
SECOND = "0x" + 40 * "2"
START_MS = 1_767_225_600_000  # 2026-01-01 in UTC
STEP_MS = 3_600_000


def account(address: str, number: int) -> dict[str, Any]:
    fees = {"volume": 0, "tier": 0, "next_volume": None, "referrer": None}
    told = {"address": address, "owner": OWNER, "subaccount": number, "index": number, "height": 7}
    told |= {"balances": [], "keys": [], "authorization_sequence": 0, "fees": fees, "name": ""}
    told |= dict.fromkeys(("open_orders", "waiting_withdrawals", "bonded", "unbonding"), 0)
    return told | {"cancel_at_ms": 0, "resting_names": []}


def trades(count: int, first: int = 1) -> Callable[[str], Any]:
    """Trades number `first` to `count`, one an hour, a page at a time as a node gives them."""

    def answer(query: str) -> Any:
        if "BTC-CALL" in query:
            return {"market": "BTC-CALL", "trades": []}
        asked = {name: int(value[0]) for name, value in parse_qs(query).items() if name != "market"}
        newest = min(count, asked.get("before", count + 1) - 1)
        numbers = range(newest, max(first - 1, newest - asked["limit"]), -1)
        return {"market": "BTC-USD", "trades": [trade(number) for number in numbers]}

    return answer


def trade(number: int) -> dict[str, Any]:
    told = {"number": number, "time_ms": START_MS + number * STEP_MS, "height": number}
    told |= {"price": 30_000, "size": 5, "side": "buy", "role": "taker", "order": 9, "fee": 1}
    return told | {"maker_order": 1, "taker_order": 2}


def answers(count: int, first: int = 1) -> dict[str, Any]:
    nothing = {"market": "BTC-CALL", "trades": []}
    return {
        f"/v1/owners/{OWNER}/accounts": {"accounts": [account(OWNER, 0), account(SECOND, 2)]},
        f"/v1/accounts/{OWNER}/trades": trades(count, first),
        f"/v1/accounts/{SECOND}/trades": nothing,
        f"/v1/accounts/{OWNER}/private-trades": {"trades": []},
        f"/v1/accounts/{SECOND}/private-trades": {"trades": []},
        "/v1/markets/BTC-USD/trades": trades(count, first),
        "/v1/markets/BTC-CALL/trades": nothing,
    }


def exported(outcry: Outcry, served: dict[str, Any], *options: str) -> tuple[Any, list[str]]:
    """What the command left, and what it has asked."""
    with still_node(served) as node:
        done = outcry("export", OWNER, *options, "--node", node.url)
    return done, [path for path in node.asked if "/trades" in path and "BTC-USD" in path]


def test_a_history_of_many_pages_is_written_whole_and_newest_first(outcry: Outcry) -> None:
    count = 2 * PAGE_ROWS + 5
    done, asked = exported(outcry, answers(count))
    rows = list(csv.DictReader(io.StringIO(done.out)))
    assert [row["reference"] for row in rows] == [f"trade {i}" for i in range(count, 0, -1)]
    assert rows[-1] == {
        "time": "2026-01-01 01:00:00",
        "zone": "UTC+00:00",
        "type": "trade",
        "account": "0",
        "market": "BTC-USD",
        "side": "buy",
        "price": "30000",
        "received": "0.0005",
        "received token": "BTC",
        "sent": "15",
        "sent token": "USD",
        "fee": "0.000001",
        "fee token": "BTC",
        "reference": "trade 1",
    }
    assert all(f"limit={PAGE_ROWS}" in path for path in asked if OWNER in path)


def test_what_is_older_than_was_asked_for_is_not_read(outcry: Outcry) -> None:
    count = 5 * PAGE_ROWS
    done, asked = exported(outcry, answers(count), "--from", "2026-02-11T12:00", "--json")
    assert len(done.out.splitlines()) == count - (41 * 24 + 12) + 1
    assert len([path for path in asked if OWNER in path]) == 1


def test_a_year_is_that_of_the_time_zone(outcry: Outcry) -> None:
    options = "--year", "2025", "--zone", "America/New_York", "--json"  # five hours behind UTC
    done, _ = exported(outcry, answers(9), *options)
    lines = [json.loads(line) for line in done.out.splitlines()]
    assert [line["reference"] for line in lines] == ["trade 4", "trade 3", "trade 2", "trade 1"]
    assert (lines[0]["time"], lines[0]["zone"]) == ("2025-12-31 23:00:00", "UTC-05:00")


def test_a_file_for_decimal_commas_has_semicolons_between_columns(
    outcry: Outcry, tmp_path: Path
) -> None:
    target = tmp_path / "all.csv"
    exported(outcry, answers(1), "--decimal-comma", "--output", str(target))
    head, row = target.read_text().splitlines()
    assert head.startswith("time;zone;type;")
    assert ";30000;0,0005;BTC;15;USD;0,000001;BTC;" in row


def pruned(*archives: str) -> dict[str, Any]:
    """A node that has trades 30 to 40."""
    horizon = HorizonView(30, START_MS + 30 * STEP_MS)
    return answers(40, first=30) | {"/v1/history": Horizons(7, *4 * [horizon], list(archives))}


@pytest.mark.long
def test_a_short_export_needs_consent(outcry: Outcry) -> None:
    done, _ = exported(outcry, pruned())
    assert (done.code, done.out, "E634" in done.err) == (1, "", True)
    partial, _ = exported(outcry, pruned(), "--partial", "--json")
    assert "warning: rows before 2026-01-02T06:00:00" in partial.err
    assert len(partial.out.splitlines()) == 11
    recent, _ = exported(outcry, pruned(), "--from", "2026-01-02T06:00", "--json")
    assert (recent.out, "warning" in recent.err) == (partial.out, False)


@pytest.mark.long
def test_an_export_goes_to_the_archive_that_the_node_lists(outcry: Outcry) -> None:
    with (
        still_node(answers(40)) as archive,
        still_node(pruned(archive.url), archive.genesis) as node,
    ):
        done = outcry("export", OWNER, "--json", "--node", node.url)
    assert len(done.out.splitlines()) == 40
    assert archive.url in done.err


@pytest.mark.long
def test_no_file_appears_if_the_node_prunes_meanwhile(outcry: Outcry, tmp_path: Path) -> None:
    horizons = [pruned()["/v1/history"], Horizons(7, *4 * [HorizonView(0, 0)], [])]
    served = answers(3) | {"/v1/history": lambda _: horizons.pop()}
    done, _ = exported(outcry, served, "--output", str(tmp_path / "all.csv"))
    assert "E634" in done.err
    assert not (tmp_path / "all.csv").exists()


@pytest.mark.long
@pytest.mark.parametrize(("oldest", "is_short"), [(1, False), (5, True)])
def test_an_older_release_has_the_history_of_its_blocks(
    outcry: Outcry, oldest: int, is_short: bool
) -> None:
    cid = to_text(cid_of(b""))
    block = {
        "height": oldest,
        "cid": cid,
        "batch": cid,
        "time_ms": START_MS,
        "root": "0x" + 64 * "0",
    }
    done, _ = exported(
        outcry, answers(1) | {"/v1/history": None, "/v1/blocks": {"blocks": [block]}}
    )
    assert (done.code, "E634" in done.err) == (int(is_short), is_short)


async def test_streams_are_merged_without_reading_ahead() -> None:
    read: list[int] = []

    async def stream(*times: int):  # type: ignore[no-untyped-def]
        for time_ms in times:
            read.append(time_ms)
            yield Entry(time_ms, "trade", "0")

    merged = newest_first([stream(9, 5, 1), stream(), stream(8, 7, 5)])
    assert [(await anext(merged)).time_ms for _ in range(3)] == [9, 8, 7]
    assert 1 not in read
    assert [entry.time_ms async for entry in merged] == [5, 5, 1]


@pytest.mark.long
def test_money_that_came_and_left_is_in_the_table(
    trade: Outcry, make_wallet: Callable[[str], str]
) -> None:
    exporter = "--wallet", make_wallet("exporter")
    trade("wallet", "deposit", "USD", "1000", *exporter)
    trade("withdraw", "USD", "5", "--receive", *exporter)
    rows = list(csv.DictReader(io.StringIO(trade("export", *exporter).out)))
    told = [(row["type"], row["received"], row["sent"], row["fee"]) for row in rows]
    assert told == [("withdrawal", "", "5", "1"), ("deposit", "1000", "", "")]


@pytest.mark.parametrize(
    "words",
    [["--zone", "Mars/X"], ["--from", "soon"], ["--year", "2026", "--to", "2026-02-01"], ["me!"]],
)
def test_what_cannot_be_meant_is_wrong_use(outcry: Outcry, words: list[str]) -> None:
    assert outcry("export", *words).code == 2


def test_futures_are_profits_funding_and_fees_and_only_collateral_is_sold(outcry: Outcry) -> None:
    made = [  # kind, lots, token, units; newest first
        ("socialised", 0, 0, -10_000),
        ("collateral", 0, 0, 480_000),
        ("collateral", 0, 1, -1_000),
        ("end", -5, 0, 0),
        ("liquidation", -5, 0, -30_000),
        ("funding", 0, 0, 2_000),
        ("trade", 5, 0, 0),
        ("margin", 0, 0, 50_000),
    ]
    entries = [
        {"number": 9 - place, "time_ms": START_MS, "height": 1, "kind": kind, "market": "BTC-PERP"}
        | {"size": lots, "price": 600_000, "token": token, "units": units}
        | {"fee": 4_500 * (kind == "trade")}
        for place, (kind, lots, token, units) in enumerate(made)
    ]
    served = answers(0) | {
        f"/v1/accounts/{OWNER}/margin/history": lambda query: {
            "entries": [] if "before" in query else entries
        },
        f"/v1/accounts/{SECOND}/margin/history": {"entries": []},
        **{f"/v1/markets/{asset}-PERP/trades": trades(0) for asset in ("BTC", "ETH", "XOM")},
    }
    with still_node(served, replace(make_genesis(), version=3)) as node:
        done = outcry("export", OWNER, "--node", node.url)
    shown = ("type", "side", "received", "received token", "sent", "sent token", "fee")
    assert [[row[name] for name in shown] for row in csv.DictReader(io.StringIO(done.out))] == [
        ["shared loss", "", "", "", "1", "USD", ""],
        ["collateral sale", "", "48", "USD", "0.001", "BTC", ""],
        ["realised profit", "", "0", "USD", "", "", ""],
        ["realised loss", "", "", "", "3", "USD", ""],
        ["funding received", "", "0.2", "USD", "", "", ""],
        ["futures fee", "", "", "", "0.45", "USD", "0.45"],
    ]


SWAPS = f"""
from outcry.cli.export.ledger import History, posted_entries
from outcry.cli.extensions import export_histories

class PoolSwapped:  # no subclass of Event, which other tests would find among all events
    def postings(self, _context):
        main, second, other = bytes.fromhex("{OWNER[2:]}"), bytes.fromhex("{SECOND[2:]}"), bytes(20)
        swap = [(main, 0, -480_000), (main, 1, 1_000), (other, 0, 480_000)]
        return [*swap, (second, 0, 0), (second, 0, 20_000), (second, 1, 3)]

@export_histories.add
def swaps(owner):
    async def entries():
        for row in posted_entries(owner, PoolSwapped(), {START_MS + STEP_MS + 1}, "swap 1"):
            yield row

    yield History(entries())
"""


def test_the_postings_of_a_new_features_event_are_rows(
    outcry: Outcry, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "swaps" / "cli").mkdir(parents=True)
    (tmp_path / "swaps" / "cli" / "export.py").write_text(SWAPS)
    monkeypatch.setattr(features, "__path__", [*features.__path__, str(tmp_path)])
    monkeypatch.setattr(features, "NAMES", (*features.NAMES, "swaps"))
    done, _ = exported(outcry, answers(2))
    assert [line.split(",", 2)[2] for line in done.out.splitlines()[1:]] == [
        "trade,0,BTC-USD,buy,30000,0.0005,BTC,15,USD,0.000001,BTC,trade 2",
        "pool swapped,0,,,,0.001,BTC,48,USD,,,swap 1",
        "pool swapped,2,,,,2,USD,,,,,swap 1",
        "pool swapped,2,,,,0.000003,BTC,,,,,swap 1",
        "trade,0,BTC-USD,buy,30000,0.0005,BTC,15,USD,0.000001,BTC,trade 1",
    ]
