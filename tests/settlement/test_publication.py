"""What a rollup block publishes: comes back as it went in, and nothing else is read."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.evm.anchors import PART_BYTES_MAX
from outcry.settlement import publication
from outcry.settlement.faults import PublicationInvalid
from outcry.settlement.publication import PublishedWithdrawal

withdrawals = st.lists(
    st.builds(
        PublishedWithdrawal,
        st.binary(min_size=20, max_size=20),
        st.integers(0, 15),
        st.integers(1, AMOUNT_MAX),
    ),
    max_size=5,
)


@given(withdrawals, st.binary(max_size=100))
def test_what_is_published_can_be_read(paid, changes):
    found = publication.read(publication.parts(paid, changes))
    assert (found.withdrawals, found.changes) == (paid, changes)


def test_nothing_is_one_part():
    assert publication.parts([], b"") == [b"\x00"]


def test_much_is_cut_into_parts():
    parts = publication.parts([], bytes(2 * PART_BYTES_MAX))
    assert [len(part) for part in parts] == [PART_BYTES_MAX, PART_BYTES_MAX, 1]


@pytest.mark.parametrize(
    "data",
    [b"", b"\x80", b"\x80\x00", b"\x01", b"\x01" + bytes(20), b"\x01" + bytes(21), b"\x81\x02"],
    ids=["empty", "no end", "long form", "no account", "no token", "no units", "too many"],
)
def test_other_bytes_are_refused(data):
    with pytest.raises(PublicationInvalid):
        publication.read([data])
