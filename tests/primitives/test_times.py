from contextlib import suppress
from datetime import UTC, datetime, timedelta, timezone
from decimal import Decimal

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.text.times import read_time

MOMENT_MS = 1_767_607_200_000  # 2026-01-05, 10:00 in UTC


@pytest.mark.parametrize(
    "written",
    [
        1_767_607_200,
        1_767_607_200.0,
        "1767607200",
        " 1767607200000 ",
        "1767607200,0",
        Decimal("1767607200.0004"),
        1_767_607_200_000,
        1_767_607_200_000_000,
        1_767_607_200_000_000_999,
        "2026-01-05T10:00:00Z",
        "2026-01-05t10:00:00z",
        "2026-01-05 10:00",
        "2026-01-05T11:00:00+01:00",
        "2026-01-05T10:00:00.000999999Z",
        datetime(2026, 1, 5, 12, tzinfo=timezone(timedelta(hours=2))),
    ],
)
def test_one_moment_is_read_in_every_form(written):
    assert read_time(written) == MOMENT_MS


def test_a_date_is_its_first_moment_in_utc():
    assert read_time("2026-01-05") == MOMENT_MS - 10 * 3_600_000


def test_the_beginning_of_all_is_zero():
    assert read_time(0) == read_time("0") == read_time("1970-01-01") == 0


@pytest.mark.parametrize(
    ("written", "reason"),
    [
        (86_400, "not a time since 2001 in any unit"),
        (17_676_072_000, "not a time since 2001 in any unit"),
        ("0001767607200", "not a time since 2001 in any unit"),
        ("20260105", "not a time since 2001 in any unit"),
        (-5, "is not a valid time"),
        ("1.76761E+12", "is not a valid time"),
        ("05/01/2026", "is not a valid time"),
        ("yesterday", "is not a valid time"),
        ("", "is not a valid time"),
        (True, "is not a valid time"),
        (float("nan"), "is not a valid time"),
        ("1969-12-31", "before 1970"),
        (datetime(2026, 1, 5), "no time zone"),
    ],
)
def test_a_refusal_says_why_and_what_to_write(written, reason):
    with pytest.raises(ValueError, match=reason) as refused:
        read_time(written)
    assert "; write " in str(refused.value)


@given(st.integers(10**12, 10**13 - 1))
def test_a_moment_is_the_same_in_every_unit(time_ms):
    seconds = Decimal(time_ms) / 1_000
    forms = [time_ms, seconds, str(seconds), time_ms * 1_000, time_ms * 1_000_000]
    if time_ms < 253_402_300_800_000:  # the last year of a datetime
        forms.append(datetime.fromtimestamp(0, UTC) + timedelta(milliseconds=time_ms))
        forms.append(forms[-1].isoformat())
    assert {read_time(form) for form in forms} == {time_ms}


@given(st.text())
def test_any_text_is_read_or_refused(text):
    with suppress(ValueError):
        assert read_time(text) >= 0
