"""The attacker's means, each played against every rule that it can touch, in the same worlds.

    for play in races(rng, scene): play.name, play.by, play.order

race     answer the victim's order over fast links, and report truthfully
reports  and lie about the order in which things came
links    and let colluding leaders choose what their blocks hold
omit     as leaders, leave the victim's order out
traps    and send traps that close a circle
boxes    or send a bait with a bad box before
read     answer what the order says, as soon as that can be read
"""

from collections.abc import Iterator
from dataclasses import dataclass

import numpy as np
from numpy.random import Generator

from outcry.devnet.lab.attacks.reports import BACKS, FRONT, NEVER, VICTIM, Order, horizons, sequence
from outcry.devnet.lab.attacks.rules import leader_order, median_order
from outcry.devnet.lab.attacks.scene import BLOCKS, Scene, Times, answered
from outcry.devnet.lab.attacks.strategies import (
    baited,
    chosen_links,
    muddled,
    raid,
    silenced,
    trapped,
)

LEADER, MEDIAN, REPORTS = "leader", "median", "reports"
_ANSWERS = [FRONT, *BACKS]


@dataclass(frozen=True, slots=True)
class Play:
    """The outcome of one attack strategy against one ordering rule, and of the same worlds without.

    said  trial, validator, item: where reports have an item, in ms, where there are reports
    seen  the same for when it really came
    """

    name: str
    by: str
    order: Order
    undisturbed: Order
    seen: Times
    said: Times | None = None


def races(rng: Generator, scene: Scene) -> Iterator[Play]:
    """All means that do not need bad boxes."""
    seen = raid(rng, scene, scene.victim[:, scene.posts])
    quiet = _without_answers(seen)
    led = leader_order(scene, quiet, colluding=False)
    timed = median_order(scene, quiet, lying=False)
    reported = sequence(scene, quiet, horizons(scene))

    yield Play("race", LEADER, leader_order(scene, seen, colluding=False), led, seen)
    yield Play("links", LEADER, leader_order(scene, seen), led, seen)
    yield Play("omit", LEADER, leader_order(scene, seen, omit=True), led, seen)
    yield Play("race", MEDIAN, median_order(scene, seen, lying=False), timed, seen)
    yield Play("reports", MEDIAN, median_order(scene, seen), timed, seen)

    order = sequence(scene, seen, horizons(scene))
    yield Play("race", REPORTS, order, reported, seen, seen)
    claimed = silenced(scene, muddled(scene, seen))
    order = sequence(scene, claimed, horizons(scene))
    yield Play("reports", REPORTS, order, reported, seen, claimed)
    bounds = chosen_links(scene, claimed)
    order = sequence(scene, claimed, bounds)
    yield Play("links", REPORTS, order, reported, seen, claimed)
    claimed = trapped(rng, scene, claimed)
    order = sequence(scene, claimed, bounds)
    yield Play("traps", REPORTS, order, reported, seen, claimed)


def front_runs(rng: Generator, scene: Scene) -> Iterator[Play]:
    """Only the means that serve best to be first, without what they are compared with."""
    seen = raid(rng, scene, scene.victim[:, scene.posts])
    for by, order in (
        (LEADER, leader_order(scene, seen)),
        (MEDIAN, median_order(scene, seen)),
        (REPORTS, _links(scene, seen)),
    ):
        yield Play("links", by, order, order, seen)


def bad_boxes(rng: Generator, scene: Scene) -> Iterator[Play]:
    """An envelope that one honest validator cannot open may hold back what comes after it."""
    seen = raid(rng, scene, scene.victim[:, scene.posts])
    undisturbed = sequence(scene, _without_answers(seen), horizons(scene))
    reported = baited(scene, silenced(scene, seen))
    shut = (scene.loyal - 1, reported.shape[2] - 1)
    order = sequence(scene, reported, chosen_links(scene, reported), shut=shut)
    yield Play("boxes", REPORTS, order, undisturbed, seen, reported)


def readings(rng: Generator, scene: Scene, *, early: bool) -> Iterator[Play]:
    """Attackers of sealed orders that answer what these say.

    They can read when the block after the one that placed the order is made: no earlier is that
    one committed, and a share released. `early`: they can open it by themselves, at sight.
    """
    if early:
        seen = raid(rng, scene, scene.victim[:, scene.posts])
        for by, order in ((LEADER, leader_order(scene, seen)), (REPORTS, _links(scene, seen))):
            yield Play("read", by, order, order, seen)
        return
    at_once = np.zeros((scene.trials, scene.posts.stop - scene.posts.start))
    replies = np.stack([answered(rng, scene, at_once) for _ in _ANSWERS], axis=2)
    seen = _without_answers(raid(rng, scene, scene.victim[:, scene.posts]))
    led = leader_order(scene, seen, colluding=False)
    after = np.minimum(led.block[:, VICTIM] + 1, BLOCKS - 1).astype(np.int64)
    opened = np.take_along_axis(scene.blocks, after[:, None], axis=1)[:, :, None]
    answers = seen.copy()
    answers[:, :, _ANSWERS] = opened + replies
    order = leader_order(scene, answers, colluding=False)
    yield Play("read", LEADER, order, order, answers)
    reported = muddled(scene, seen)
    order = sequence(scene, reported, horizons(scene), replies=replies)
    yield Play("read", REPORTS, order, order, seen, reported)


def _links(scene: Scene, seen: Times) -> Order:
    reported = silenced(scene, muddled(scene, seen))
    return sequence(scene, reported, chosen_links(scene, reported))


def _without_answers(seen: Times) -> Times:
    """The same worlds without the attacker's orders."""
    quiet = seen.copy()
    quiet[:, :, _ANSWERS] = NEVER
    return quiet
