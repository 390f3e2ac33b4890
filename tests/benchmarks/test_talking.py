"""Those who talk in the benchmark sign everything beforehand, and keep their beat."""

from itertools import pairwise

import pytest

from benchmarks.support.talking import BEAT_MS, READ_AFTER_MS, REQUEST_ITEMS_MAX, TalkPlan, _beats
from outcry.chat import admit_message
from tests.genesis import make_genesis

GENESIS = make_genesis()


def said(plan):
    beats = _beats(GENESIS, plan, 1_000_000)
    admitted = [
        (due_ms, admit_message(bytes.fromhex(wire[2:]), GENESIS.network_id()))
        for due_ms, wires in beats
        for wire in wires
    ]
    return beats, admitted


def test_each_message_is_signed_with_the_time_at_which_it_is_due():
    beats, admitted = said(TalkPlan(130, 2, ("XOM-USD", "#pit"), range(3, 10)))
    assert len(admitted) == len({item.cid for _, item in admitted}) == 260
    assert all(item.message.time_ms == due_ms for due_ms, item in admitted)
    assert len({item.message.account for _, item in admitted}) == 7
    assert all(after - before >= BEAT_MS for (before, _), (after, _) in pairwise(beats))


@pytest.mark.long
def test_no_request_has_more_messages_than_a_node_takes():
    beats, _ = said(TalkPlan(40 * 50, 1, ("XOM-USD",), range(2)))
    assert max(len(wires) for _, wires in beats) == REQUEST_ITEMS_MAX


def test_who_has_had_the_time_to_read_a_message_follows_it():
    _, admitted = said(TalkPlan(20, 3, ("XOM-USD",), range(2)))
    times = {item.cid: due_ms for due_ms, item in admitted}
    followed = {head for _, item in admitted for head in item.message.heads}
    for due_ms, item in admitted:
        assert all(times[head] <= due_ms - READ_AFTER_MS for head in item.message.heads)
        assert item.message.heads or due_ms < 1_000_000 + READ_AFTER_MS
    assert {cid for cid, due_ms in times.items() if due_ms < 1_002_000} <= followed
