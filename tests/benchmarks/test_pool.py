"""The benchmark of private payments executes what it counts."""

from benchmarks.pool import one_node


async def test_one_node_executes_a_block_of_payments_and_hands_out_its_log(tmp_path):
    executing, fetching = await one_node(tmp_path, blocks=1, entries=3_000)
    assert (executing.unit, fetching.unit) == ("payments/s", "s")
    assert executing.ours > 0
