"""What validators send to each other, by kind, as their metrics count it.

before = count_sent(cluster.state)
...                                                     # a load
rows = message_rows("100 orders/s", count_sent(cluster.state) - before, validator_seconds)
"""

from collections import Counter

import httpx
from prometheus_client.parser import text_string_to_metric_families

from benchmarks.rows import Row
from outcry.devnet.layout import ClusterState

REQUEST_TIMEOUT_S = 30.0
FRAMES = "frames"  # one of them carries all messages that leave for a validator together
SHOWN = ("proposal", "vote", "link", "envelopes", "shares", "checkpoint", "certificate")
OTHER = "other kinds"


def read_sent(metrics: str) -> Counter[str]:
    """Messages by kind, and frames, in the text of one validator's metrics."""
    sent = Counter[str]()
    for family in text_string_to_metric_families(metrics):
        for sample in family.samples:
            if sample.name == "outcry_p2p_sent_total":
                kind = sample.labels["kind"]
                sent[kind if kind in SHOWN else OTHER] += int(sample.value)
            elif sample.name == "outcry_p2p_frames_out_total":
                sent[FRAMES] += int(sample.value)
    return sent


def count_sent(state: ClusterState) -> Counter[str]:
    """What all nodes have sent since they started."""
    with httpx.Client(timeout=REQUEST_TIMEOUT_S, trust_env=False) as http:
        texts = [http.get(f"{node.api}/metrics").raise_for_status().text for node in state.nodes]
    return sum(map(read_sent, texts), Counter[str]())


def message_rows(load: str, sent: Counter[str], validator_seconds: float) -> list[Row]:
    """How many of each kind one validator has sent a second; each receiver counts."""
    rates = {kind: round(sent[kind] / validator_seconds, 1) for kind in (*SHOWN, OTHER, FRAMES)}
    return [
        Row(f"messages at {load}: {kind}", rate, "", None, None, "1/s", [rate])
        for kind, rate in rates.items()
    ]
