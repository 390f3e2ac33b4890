"""All trials of a run, counted.

counts = Trials(validators=5, seed=1).run(100_000)
counts.share("front-run", "links", "leader")       # 0 to 1
"""

from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

import numpy as np

from outcry.devnet.lab.attacks.envelopes import Vault
from outcry.devnet.lab.attacks.goals import GOALS, against_most, front_run
from outcry.devnet.lab.attacks.pairs import PairCount, count_pairs
from outcry.devnet.lab.attacks.plays import Play, bad_boxes, front_runs, races, readings
from outcry.devnet.lab.attacks.scene import SPEED_TIMES_MAX, Scene, draw_scene

CHUNK_TRIALS = 500  # drawn at once
RACES_PART = 20  # so many readers to one race by an attacker that does not read
RACES_TRIALS_MIN = 200  # fewer would say nothing about the attacker
BOXES_PART = 50  # to one with bad boxes: each takes a second of blocks
SPEEDS_PART = 50  # to one race at each of the speeds below
ENVELOPE_TRIALS_MAX = 200  # with real cryptography
SPEEDS = (1.0, 1.5, 2.0, 2.5, SPEED_TIMES_MAX)  # of the attacker's links

Key = tuple[str, str, str]
"""Goal, play, and by what the rule orders (see `devnet.lab.attacks.plays`)."""


@dataclass
class Counts:
    """The counts of trials, and of those in which the attacker reached its goal, for each goal."""

    won: Counter[Key] = field(default_factory=Counter)
    tried: Counter[Key] = field(default_factory=Counter)
    pairs: dict[str, PairCount] = field(default_factory=dict)

    def add(self, goal: str, play: str, by: str, won: int, tried: int) -> None:
        """Count `won` of `tried`."""
        self.won[goal, play, by] += won
        self.tried[goal, play, by] += tried

    def share(self, goal: str, play: str, by: str) -> float | None:
        """The part of the trials that reached the goal; None where there were none."""
        tried = self.tried[goal, play, by]
        return self.won[goal, play, by] / tried if tried else None


def speed_play(speed: float) -> str:
    """The name under which races at one speed are counted."""
    return f"speed {speed:g}"


class Trials:
    """The attack trials for a number of validators, with up to just under a quarter colluding."""

    def __init__(
        self, *, validators: int, seed: int, progress: Callable[[int], None] | None = None
    ) -> None:
        self._validators = validators
        self._colluders = (validators - 1) // 4
        self._rng = np.random.default_rng(seed)
        self._vault = Vault(validators, self._rng)
        self._progress = progress
        self._done = 0
        self.counts = Counts()

    def run(self, readers: int) -> Counts:
        """`readers` attackers that want to answer what an order says, and parts of them others."""
        for scene in self._scenes(max(readers // RACES_PART, RACES_TRIALS_MIN)):
            for play in races(self._rng, scene):
                self._count(scene, play)
        for scene in self._scenes(readers // BOXES_PART):
            for play in bad_boxes(self._rng, scene):
                self._count(scene, play)
        for speed in SPEEDS:
            for scene in self._scenes(readers // SPEEDS_PART, speed=speed):
                for play in front_runs(self._rng, scene):
                    won = int(front_run(play.order, play.order).sum())
                    self.counts.add("front-run", speed_play(speed), play.by, won, scene.trials)
        for colluders in range(self._colluders + 1):
            share = readers // (self._colluders + 1) + (colluders < readers % (self._colluders + 1))
            early = self._vault.reads(colluders)
            for scene in self._scenes(share, colluders=colluders):
                for play in readings(self._rng, scene, early=early):
                    self._count(scene, play)
        self._try_envelopes(min(readers, ENVELOPE_TRIALS_MAX))
        return self.counts

    def _scenes(
        self, trials: int, *, speed: float = SPEED_TIMES_MAX, colluders: int | None = None
    ) -> Iterator[Scene]:
        """Worlds for `trials` trials, at least one, a chunk at a time."""
        left = max(trials, 1)
        while left:
            size = min(left, CHUNK_TRIALS)
            yield draw_scene(
                self._rng,
                trials=size,
                validators=self._validators,
                colluders=self._colluders if colluders is None else colluders,
                speed=speed,
            )
            left -= size
            self._done += size
            if self._progress is not None:
                self._progress(self._done)

    def _count(self, scene: Scene, play: Play) -> None:
        counts = self.counts
        for goal, reached in GOALS.items():
            won = int(reached(play.order, play.undisturbed).sum())
            counts.add(goal, play.name, play.by, won, scene.trials)
        won = int(against_most(scene, play.seen, play.order).sum())
        counts.add("against most", play.name, play.by, won, scene.trials)
        if play.said is not None:
            before = counts.pairs.get(play.name, PairCount())
            counts.pairs[play.name] = before + count_pairs(scene, play.said, play.order)

    def _try_envelopes(self, trials: int) -> None:
        """Real envelopes, by turns against every number of colluders."""
        for number in range(trials):
            colluders = number % (self._colluders + 1)
            payload = self._rng.bytes(100)
            for goal, won in (
                ("open early", self._vault.opened_early(payload, colluders)),
                ("copy", self._vault.copied(payload, colluders)),
                ("withhold shares", self._vault.withheld(payload, colluders)),
            ):
                self.counts.add(goal, "read", "seals", int(won), 1)


def steps(readers: int) -> int:
    """How many trials a run has in all, for a progress bar."""
    races_of = max(readers // RACES_PART, RACES_TRIALS_MIN)
    parts = [readers // BOXES_PART, *[readers // SPEEDS_PART] * len(SPEEDS)]
    return readers + races_of + sum(max(part, 1) for part in parts)
