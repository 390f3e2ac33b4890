"""A record of the state is written and read whatever its sums have come to."""

import msgspec
import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from outcry.primitives import codec
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form, Section, Unreadable


class Day(Record, tag=7):
    account: Bytes20
    count: Unsigned
    sums: list[tuple[bool, int]]


class Days(Record):
    days: list[Day]
    last: Day | None


DAYS = Form("days", 1, Days)


def days(*sums, count=1):
    return Days([Day(b"a" * 20, count, [(True, units) for units in sums])], None)


@given(st.lists(st.integers(-(2**200), 2**200)))
@example([2**63, 2**64 - 1, 2**64, 2**71, -(2**63), -(2**63) - 1, -(2**71)])
def test_any_integer_comes_back(sums):
    assert DAYS.unpack({"days": DAYS.pack(days(*sums))}) == days(*sums)


def test_a_record_without_large_integers_has_its_plain_bytes():
    record = days(2**64 - 1, -(2**63))
    assert DAYS.pack(record).data == codec.encode(record)


def test_a_large_integer_does_not_lift_the_bound_of_a_field():
    with pytest.raises(Unreadable, match="days is damaged"):
        DAYS.unpack({"days": DAYS.pack(days(2**64, count=2**64))})


def test_another_extension_is_damage():
    data = codec.encode(days(msgspec.msgpack.Ext(2, b"\x01")))
    with pytest.raises(Unreadable, match="no extension of type 2"):
        DAYS.unpack({"days": Section("days", 1, data)})
