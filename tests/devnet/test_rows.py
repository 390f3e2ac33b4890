"""Times in files with prices or order flow: all lines of a file have one kind."""

import pytest

from outcry.devnet.faults import LineUnreadable
from outcry.devnet.rows import read_rows


@pytest.fixture
def times(tmp_path):
    def read(*cells, head="time_ms"):
        lines = "".join(f'"{cell}",1\n' for cell in cells)
        (tmp_path / "prices.csv").write_text(f"{head},price\n{lines}")
        rows = read_rows(tmp_path / "prices.csv", ["price"], needed=["price"], numbers=["price"])
        return [row.time_ms for row in rows]

    return read


@pytest.mark.parametrize(
    "cells",
    [
        ["1767607200", "1767607260"],
        ["1767607200.0", "1767607260.0"],
        ["1767607200000", "1767607260000"],
        ["1767607200000000000", "1767607260000000000"],
        ["2026-01-05T10:00:00Z", "2026-01-05T10:01:00Z"],
        ["2026-01-05 10:00", "2026-01-05 10:01"],
        ["05.01.2026 10:00", "05.01.2026 10:01:00"],
        ["2026/01/05 10:00", "2026/01/05 10:01"],
        ["Jan 5, 2026 10:00 AM", "Jan 5, 2026 10:01 AM"],
    ],
)
def test_a_moment_is_the_same_in_each_form(times, cells):
    assert times(*cells) == [1_767_607_200_000, 1_767_607_260_000]


def test_milliseconds_may_count_from_anywhere(times):
    assert times("0", "1500", "2000.0", "1767607200") == [0, 1_500, 2_000, 1_767_607_200]


@pytest.mark.parametrize(
    ("cells", "why"),
    [
        (["0", "1.5"], "1.5 is not a whole number of milliseconds"),
        (["1767607200", "1767607260000"], "has a different unit than those above"),
        (["0", "2026-01-05"], "'2026-01-05' is not a number like those above"),
        (["2026-01-05", "5"], "5 has a different unit"),
        (["0", "1.7676E+12"], "was shortened by a spreadsheet"),
        (["05/01/2026", "06/01/2026"], "05/01/2026 could begin with the day or the month"),
    ],
)
def test_a_time_that_could_mislead_is_refused(times, cells, why):
    with pytest.raises(LineUnreadable) as caught:
        times(*cells)
    assert why in caught.value.sentence


def test_a_later_line_shows_which_number_is_the_month(times):
    wanted = times("2026-01-05", "2026-01-13")
    assert times("05/01/2026", "13/01/2026") == times("1/5/2026", "1/13/2026") == wanted


@pytest.mark.parametrize("cells", [["0", "60", "120"], ["0", "1.5"], ["46037", "46038"]])
def test_times_that_may_not_be_milliseconds_need_a_unit_in_the_head(times, cells):
    with pytest.raises(LineUnreadable, match="could be milliseconds, seconds or days"):
        times(*cells, head="time")
