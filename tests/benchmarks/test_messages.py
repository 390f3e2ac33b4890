"""Messages are counted from the metrics that a node writes."""

from benchmarks.support.messages import FRAMES, OTHER, message_rows, read_sent

METRICS = """\
# TYPE outcry_p2p_sent_total counter
outcry_p2p_sent_total{kind="vote"} 80.0
outcry_p2p_sent_total{kind="handover"} 4.0
outcry_p2p_sent_total{kind="set_vote"} 6.0
# TYPE outcry_p2p_sent_bytes_total counter
outcry_p2p_sent_bytes_total{kind="vote"} 9000.0
# TYPE outcry_p2p_frames_out_total counter
outcry_p2p_frames_out_total 50.0
"""


def test_rare_kinds_are_counted_together_and_bytes_are_not_messages():
    assert read_sent(METRICS) == {"vote": 80, OTHER: 10, FRAMES: 50}


def test_rates_are_those_of_one_validator():
    rates = {row.name: row.ours for row in message_rows("rest", read_sent(METRICS), 20)}
    assert (rates["messages at rest: vote"], rates["messages at rest: link"]) == (4.0, 0.0)
