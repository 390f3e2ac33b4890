"""Watches what has to hold during all steps, and collects the network's records of votes."""

import time
from collections.abc import Iterable, Sequence
from typing import Any

from tests.rehearsal.checks import require
from tests.rehearsal.nodes import Node

PAUSE_S_MAX = 45  # without a block; an idle network makes one every 20 s

Score = dict[str, Any]  # an answer of GET /v1/validators/{who}/score


class Monitor:
    """Fails the rehearsal if a node ends by itself, blocks stop, or a validator is punished."""

    def __init__(self, nodes: Sequence[Node]) -> None:
        self._nodes = nodes
        self._looks = 0
        self._grown_at = 0.0
        self._members: dict[int, list[str]] = {}  # of the epochs whose scores are still missing
        self.height = 0
        self.epoch = 0
        self.longest_pause_s = 0.0
        self.scores: dict[int, list[Score]] = {}

    def look(self) -> None:
        """Check all processes, and ask the next running node about the network."""
        running = [(node, process) for node in self._nodes if (process := node.process)]
        for node, process in running:
            code = process.poll()
            require(code is None or node.process is not process, f"{node.name} ended with {code}")
        if not running:
            return
        self._looks += 1
        node, _ = running[self._looks % len(running)]
        listing = node.try_get("/v1/validators")
        pause_s = time.monotonic() - self._grown_at if self.height else 0.0
        self.longest_pause_s = max(self.longest_pause_s, pause_s)
        require(pause_s < PAUSE_S_MAX, f"no block has followed {self.height} for {PAUSE_S_MAX} s")
        if listing and listing["height"] > self.height:
            self.height, self.epoch = listing["height"], listing["epoch"]
            self._grown_at = time.monotonic()
            self._members[self.epoch] = [item["name"] for item in listing["in_force"]]
            for item in listing["in_force"] + listing["others"]:
                require(not item["jailed_until"], f"{item['name']} is jailed: {item['reason']}")
            self._collect_scores(node)

    def has_scores_until(self, epoch: int) -> bool:
        return min(list(self._members)) > epoch

    def _collect_scores(self, node: Node) -> None:
        """Fetch scores as epochs end, because a node computes only a few of them in a minute."""
        epoch = min(self._members)
        if epoch == self.epoch:
            return
        routes = [f"/v1/validators/{name}/score?epoch={epoch}" for name in self._members[epoch]]
        scores = [node.try_get(route) for route in routes]
        if all(score and not score["note"] for score in scores):
            for score in scores:
                require(not score["verdict"], f"{score['name']} is punished: {score['verdict']}")
            self.scores[epoch] = scores
            del self._members[epoch]


def count_votes(scores: Iterable[Score], outages: Iterable[range]) -> tuple[int, int]:
    """Return the votes that a validator cast, and those that were due while it ran."""
    stopped = {height for outage in outages for height in outage}
    cast = due = 0
    for score in scores:
        for duty in (duty for duty in score["duties"] if duty["name"] == "vote"):
            listed = [miss["height"] for miss in duty["missed"]]
            excused = len(stopped.intersection(listed))
            # A score lists only its first misses. The others are at later heights.
            later = range(max(listed, default=score["first"]) + 1, score["last"])
            unlisted = duty["chances"] - duty["hits"] - len(listed)
            excused += min(unlisted, len(stopped.intersection(later)))
            cast += duty["hits"]
            due += duty["chances"] - excused
    return cast, due
