"""A market that grows is measured at every size, and drawn."""

import pytest

from benchmarks.__main__ import COMPILED, PURE, gains
from benchmarks.growth import OWN, SHARED, draw, measure
from benchmarks.rows import Row
from benchmarks.support.workload import FLOWS

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def rows():
    return measure((1_000, 2_000))


def test_each_size_stands_beside_the_smallest(rows):
    for spread in (SHARED, OWN):
        first, last = (row for row in rows if row.name.endswith(spread))
        assert (first.name, last.name) == tuple(
            f"one order, {size} open, {spread}" for size in ("1,000", "2,000")
        )
        assert first.ratio == 1
        assert last.ratio == pytest.approx(last.ours / first.ours)


def test_whatever_else_is_measured_is_measured_on_the_largest(rows):
    others = [row.name for row in rows if not row.name.startswith("one order")]
    assert others == [
        "block of 500 orders, 2,000 open",
        "public view of the book, 2,000 open",
        "audit, 2,000 open",
        "taking a snapshot, 2,000 open",
        "restoring a snapshot, 2,000 open",
    ]


def test_the_curves_are_a_picture(rows, tmp_path):
    draw(rows, tmp_path / "growth.png")
    assert (tmp_path / "growth.png").read_bytes().startswith(b"\x89PNG")


def test_what_compiling_gains_is_told_for_every_flow():
    def rows(how, rate):
        return [Row(f"engine, {flow} ({how})", rate, "", None, None, "", []) for flow in FLOWS]

    found = gains(rows(PURE, 200.0), rows(COMPILED, 500.0))
    assert [(row.peer, row.peer_value, row.ratio) for row in found] == [(PURE, 200.0, 2.5)] * 3
