"""Arrival times of orders at validators: many small worlds at once, drawn from one seed.

    scene = draw_scene(rng, trials=1_000, validators=5, colluders=1)
    scene.victim[trial, validator]       # ms since the victim sent its order

Validators and traders sit at random places of a square; a message takes as long as it is far, and
a little more by chance. An order enters at an honest node beside its trader, which pushes it to
every validator, and the honest push to each other what is new to them. Colluders keep it to
themselves. Times are milliseconds. The first axis is always the trial; the colluders are the last
validators.
"""

from dataclasses import dataclass

import numpy as np
from numpy.random import Generator
from numpy.typing import NDArray

from outcry.consensus.sequencer import HELD_MS_MAX

Times = NDArray[np.float64]

SQUARE_MS = 16.0  # along a side; two places are 8.3 ms apart on average
HOP_MS = 1.0  # every message takes at least this
JITTER_MS = 1.0  # and on average so much more, exponential
SPEED_TIMES_MAX = 3.0  # the links of colluders are up to so many times faster
REPORT_INTERVAL_MS = 20.0
BLOCK_INTERVAL_MS_MIN, BLOCK_INTERVAL_MS_MAX = 25.0, 50.0
BLOCKS = 14  # from shortly before the victim's order until long after everybody has it
STARTED_MS = 50.0  # the blocks begin so long before the victim's order
CROWD_ITEMS = 3  # honest orders around the victim's
CROWD_MS = 25.0  # before and after it
FOLLOWER_MS = 50.0  # one more honest order comes so much later


@dataclass(frozen=True)
class Scene:
    """Simulated trials without an attack; nothing in them depends on what the attacker does.

    speed     how many times faster the colluders' links are
    places    trial, validator, coordinate; one more at last: the attacker's gateway
    victim    trial, validator (and gateway): when the victim's order arrives
    honest    trial, validator, item: the same of the follower's order, then the crowd's
    phase     trial, validator: when the first report link is made
    blocks    trial, block: when it is proposed
    late      the same for blocks after the longest that an order is held back; until then, with all
              reports at hand, nothing changes
    leaders   trial, block: its leader
    lag       trial, validator, block: what a report link takes to the leader
    """

    validators: int
    colluders: int
    speed: float
    places: Times
    victim: Times
    honest: Times
    phase: Times
    blocks: Times
    late: Times
    leaders: NDArray[np.int64]
    lag: Times

    @property
    def trials(self) -> int:
        """How many worlds there are."""
        return len(self.victim)

    @property
    def loyal(self) -> int:
        """How many validators are honest; they are the first."""
        return self.validators - self.colluders

    @property
    def posts(self) -> slice:
        """Where the attacker listens: at its validators; without any, at a gateway."""
        return slice(self.loyal, self.validators if self.colluders else self.validators + 1)


def draw_scene(
    rng: Generator,
    *,
    trials: int,
    validators: int,
    colluders: int,
    speed: float = SPEED_TIMES_MAX,
) -> Scene:
    """Draw `trials` worlds."""
    loyal = validators - colluders
    places = rng.uniform(0, SQUARE_MS, (trials, validators + 1, 2))

    def order(sent: Times | float) -> Times:
        trader = rng.uniform(0, SQUARE_MS, (trials, 1, 2))
        direct = sent + travel(rng, trader, places)[:, 0]
        return relayed(rng, places, direct, loyal)

    victim = order(0.0)
    crowd = [order(rng.uniform(-CROWD_MS, CROWD_MS, (trials, 1))) for _ in range(CROWD_ITEMS)]
    honest = np.stack([order(FOLLOWER_MS), *crowd], axis=2)[:, :validators]
    steps = rng.uniform(BLOCK_INTERVAL_MS_MIN, BLOCK_INTERVAL_MS_MAX, (2, trials, BLOCKS))
    blocks, late = steps.cumsum(axis=2) - STARTED_MS
    turns = rng.permuted(np.tile(np.arange(validators), (trials, 1)), axis=1)
    leaders = np.take(turns, np.arange(BLOCKS) % validators, axis=1)
    seats = np.take_along_axis(places, leaders[:, :, None], axis=1)
    lag = travel(rng, places[:, :validators], seats)
    lag[:, loyal:] /= speed
    lag[leaders[:, None, :] == np.arange(validators)[None, :, None]] = 0.0
    return Scene(
        validators,
        colluders,
        speed,
        places,
        victim,
        honest,
        rng.uniform(0, REPORT_INTERVAL_MS, (trials, validators)),
        blocks,
        late + HELD_MS_MAX,
        leaders,
        lag,
    )


def travel(rng: Generator, sources: Times, targets: Times) -> Times:
    """Trial, source, target: what a message takes over ordinary links, in ms."""
    apart = np.linalg.norm(sources[:, :, None] - targets[:, None], axis=3)
    taken: Times = HOP_MS + apart + rng.exponential(JITTER_MS, apart.shape)
    return taken


def relayed(rng: Generator, places: Times, direct: Times, loyal: int) -> Times:
    """`direct` arrivals by trial and place, or earlier ones: the honest pass on what is new."""
    over = travel(rng, places[:, :loyal], places[:, : direct.shape[1]])
    arrivals: Times = np.minimum(direct, (direct[:, :loyal, None] + over).min(axis=1))
    return arrivals


def answered(rng: Generator, scene: Scene, learned: Times, later_ms: float = 0.0) -> Times:
    """Trial, validator: when an order arrives with which the attacker answers what it learned.

    `learned` is by trial and post, in ms. All posts hold the account's key, so each sends the very
    same order, `later_ms` after it has learned, over its fast links.
    """
    everybody = scene.places[:, : scene.validators]
    fast = travel(rng, scene.places[:, scene.posts], everybody) / scene.speed
    sent = learned + later_ms
    direct = (sent[:, :, None] + fast).min(axis=1)
    if scene.colluders:
        direct[:, scene.loyal :] = np.minimum(direct[:, scene.loyal :], sent)
    return relayed(rng, scene.places, direct, scene.loyal)
