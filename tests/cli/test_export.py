"""What an owner did is one table that spreadsheets and tax programs read, however long it is."""

import csv
import io
import json
from collections.abc import Callable
from decimal import Decimal
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs

import pytest
from msgspec.structs import replace

from outcry.answers.history import Horizons, HorizonView
from outcry.answers.ledger import LedgerEntry, LedgerPage, TokenTotal
from tests.still_node import still_node

Outcry = Callable[..., Any]
OWNER = "0x71C7656EC7ab88b098defB751B7401B5f6d8976F"
PATH = f"/v1/owners/{OWNER.lower()}/ledger"
PAGE_ROWS = 200
START_MS = 1_767_225_600_000  # 2026-01-01 in UTC
STEP_MS = 3_600_000


def trade(number: int) -> LedgerEntry:
    head = START_MS + number * STEP_MS, "trade", "trade", "0", "BTC-USD", "buy", "30000"
    return LedgerEntry(*head, "0.0005", "BTC", "15", "USD", "0.000001", "BTC", f"trade {number}")


def answers(count: int, first: int = 1) -> dict[str, Any]:
    """Trades number `first` to `count`, one an hour, a page at a time as a node gives them."""
    totals = [
        TokenTotal("BTC", str(Decimal("0.000499") * count)),
        TokenTotal("USD", f"-{15 * count}"),
    ]
    times = trade(count).time_ms, trade(first).time_ms if first > 1 else 0

    def page(query: str) -> LedgerPage:
        newest = int(parse_qs(query).get("cursor", [f"0-{count}-0"])[0].split("-")[1])
        rest = max(first - 1, newest - PAGE_ROWS)
        cursor = f"{count}-{rest}-0" if rest >= first else None
        return LedgerPage(count, *times, totals, [], [*map(trade, range(newest, rest, -1))], cursor)

    return {f"/v1/owners/{OWNER}/accounts": {"accounts": []}, PATH: page}


def exported(outcry: Outcry, served: dict[str, Any], *options: str) -> tuple[Any, list[str]]:
    """What the command left, and what it has asked."""
    with still_node(served) as node:
        done = outcry("export", OWNER, *options, "--node", node.url)
    return done, [path for path in node.asked if path.startswith(PATH)]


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
        "category": "trade",
    }
    assert (len(asked), done.err) == (3, "")


def test_what_is_older_than_was_asked_for_is_not_read(outcry: Outcry) -> None:
    count = 5 * PAGE_ROWS
    done, asked = exported(outcry, answers(count), "--from", "2026-02-11T12:00", "--json")
    assert len(done.out.splitlines()) == count - (41 * 24 + 12) + 1
    assert len(asked) == 1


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
    assert len(partial.out.splitlines()) == 11 + 2  # with the opening balances
    recent, _ = exported(outcry, pruned(), "--from", "2026-01-02T06:00", "--json")
    assert (recent.out.splitlines(), recent.err) == (partial.out.splitlines()[:11], "")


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


def test_what_an_earlier_release_has_not_recorded_is_an_opening_balance(outcry: Outcry) -> None:
    done, _ = exported(outcry, answers(3, first=3), "--json")
    last = json.loads(done.out.splitlines()[-1])
    assert (done.code, last["type"], last["sent"]) == (0, "opening balance", "30")
    assert "warning: the node lacks the rows for the opening balance of USD" in done.err


@pytest.mark.parametrize(
    ("page", "code"),
    [
        (None, "E025"),
        (LedgerPage(1, 0, 0, [], [], [trade(1)], "1-1-0"), "E443"),
        (LedgerPage(1, 0, 0, [], [], [replace(trade(1), fee="=A1")], None), "E443"),
    ],
    ids=["older release", "endless", "no number"],
)
def test_no_file_appears_without_a_usable_ledger(outcry: Outcry, page: Any, code: str) -> None:
    done, _ = exported(outcry, answers(1) | {PATH: page}, "--output", "all.csv")
    assert (code in done.err, Path("all.csv").exists()) == (True, False)


def test_tax_programs_get_unrealised_amounts_only_on_request(outcry: Outcry) -> None:
    profit = LedgerEntry(5, "unrealised", "unrealised", "margin").with_change("2", "USD")
    served = answers(1) | {PATH: LedgerPage(1, 5, 0, [TokenTotal("USD", "2")], [profit], [], None)}
    for more, count in ((), 0), (("--unrealised",), 1):
        done, _ = exported(outcry, served, "--format", "bittytax", *more)
        assert (done.code, done.out.count("Deposit,2,USD")) == (0, count)


@pytest.mark.long
def test_money_that_came_and_left_is_in_the_table(
    trade: Outcry, make_wallet: Callable[[str], str]
) -> None:
    exporter = "--wallet", make_wallet("exporter")
    trade("wallet", "deposit", "1000", "USD", *exporter)
    trade("withdraw", "5", "USD", "--receive", *exporter)
    rows = list(csv.DictReader(io.StringIO(trade("export", *exporter).out)))
    rows = [row for row in rows if row["category"] != "unrealised"]  # a node sees payouts late
    told = [(row["type"], row["received"], row["sent"], row["fee"]) for row in rows]
    assert all(row["reference"].startswith("0x") for row in rows)
    assert told == [("withdrawal", "", "5", "1"), ("deposit", "1000", "", "")]


@pytest.mark.parametrize(
    "words",
    [
        ["--zone", "Mars/X"],
        ["--from", "soon"],
        ["--year", "2026", "--to", "2026-02-01"],
        ["me!"],
        ["--format", "koinly", "--decimal-comma"],
    ],
)
def test_what_cannot_be_meant_is_wrong_use(outcry: Outcry, words: list[str]) -> None:
    assert outcry("export", *words).code == 2
