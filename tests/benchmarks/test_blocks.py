"""The benchmark of blocks runs, and compares with both peers."""

import pytest

from benchmarks.blocks import measure


@pytest.mark.process
def test_blocks_are_measured_beside_a_bare_stream_and_a_real_kubo() -> None:
    rows = measure(rounds=1, count=8)
    assert [row.peer for row in rows] == ["a bare libp2p stream", "Kubo"]
    assert all(row.ours > 0 and row.peer_value and row.ratio for row in rows)
