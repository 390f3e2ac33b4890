"""The attacker's strategies: the orders that it sends, and its validators' reports and choices.

    seen = raid(rng, scene, scene.victim[:, scene.posts])
    said = silenced(scene, muddled(scene, seen))
    bounds = chosen_links(scene, said)

`raid` is the race; each further function adds a means, and the later ones take those before along.
All of them work without reading the victim's order.
"""

import numpy as np
from numpy.random import Generator

from outcry.devnet.lab.attacks.reports import FRONT, HONEST, NEVER, VICTIM, horizons
from outcry.devnet.lab.attacks.scene import (
    REPORT_INTERVAL_MS,
    Scene,
    Times,
    answered,
    relayed,
    travel,
)

BACK_LATER_MS = (4.0, 14.0)  # after the first answer; too early or too late costs only a fee
TRAPS_MS = 10.0  # new traps are sent so often, whether or not a victim comes
TRAP_LATER_MS = (1.0, 1.5, 2.0)  # after the attacker's order, to those that must see a trap late
BAIT_MS = 50.0  # the bait is out so long before the victim's order


def raid(rng: Generator, scene: Scene, learned: Times) -> Times:
    """Trial, validator, item: when each order arrives if the attacker answers what it `learned`.

    The first answer wants to be before the victim's order, two more directly behind it.
    """
    answers = [answered(rng, scene, learned, later) for later in (0.0, *BACK_LATER_MS)]
    mine = np.stack([scene.victim[:, : scene.validators], *answers], axis=2)
    return np.concatenate([mine, scene.honest], axis=2)


def muddled(scene: Scene, seen: Times) -> Times:
    """All reports if the colluders report honest orders in reverse, and do nothing else wrong."""
    reported = seen.copy()
    honest = [VICTIM, *range(HONEST, seen.shape[2])]
    theirs = seen[:, scene.loyal :, honest]
    last = theirs.max(axis=2, keepdims=True, initial=0.0)
    reported[:, scene.loyal :, honest] = 2 * last - theirs
    return reported


def silenced(scene: Scene, seen: Times) -> Times:
    """All reports if the colluders leave out only the victim's order."""
    reported = seen.copy()
    reported[:, scene.loyal :, VICTIM] = NEVER
    return reported


def chosen_links(scene: Scene, reported: Times) -> Times:
    """Horizons in which colluding leaders leave out links that speak for the victim's order.

    A validator that saw the victim's order first can be cut off just before it. As many are left
    in as the attacker's order needs to be ready, if that lets it pass at once; else none, so that
    the victim's waits at least.
    """
    needed, bound = scene.validators - _bound(scene), _bound(scene)
    full = horizons(scene)
    victim, front = reported[:, :, VICTIM], reported[:, :, FRONT]
    phase = scene.phase
    # The last link without the victim's order: one that is made as it arrives has it already.
    links = np.ceil((victim - phase) / REPORT_INTERVAL_MS) - 1
    before = links * REPORT_INTERVAL_MS + phase
    bounds = np.full_like(full, -NEVER)
    reached = np.full(victim.shape, -NEVER)
    for block in range(full.shape[2]):
        given = np.maximum(reached, full[:, :, block])
        against = (victim < front) & (victim <= given) & (victim > reached)
        against[:, scene.loyal :] = False
        cut = np.maximum(reached, np.minimum(given, before))
        best, done = np.where(against, cut, given), np.zeros(scene.trials, np.bool_)
        for left_out in range(1, scene.validators):
            some = against & (against.cumsum(axis=1) <= left_out)
            tried = np.where(some, cut, given)
            ready = (front <= tried).sum(axis=1) >= needed
            ahead = ((front <= tried) & (front < victim)).sum(axis=1) > bound
            passes = ready & ahead & ((victim <= tried).sum(axis=1) < needed) & ~done
            best, done = np.where(passes[:, None], tried, best), done | passes
        theirs = scene.leaders[:, block] >= scene.loyal
        reached = np.where(theirs[:, None], best, given)
        bounds[:, :, block] = reached
    return bounds


def trapped(rng: Generator, scene: Scene, reported: Times) -> Times:
    """`reported` with trap items, to close a circle from the attacker's order to the victim's.

    Every few ms, each trap goes to another quarter of the honest. Once a victim comes, it goes to
    the rest, behind the attacker's order. So most see the attacker's order before the traps, and
    with luck enough see a trap before the victim's. Colluders report it that way in any case.
    """
    everybody = scene.places[:, : scene.validators]
    learned = scene.victim[:, scene.posts]
    launched = learned.min(axis=1, keepdims=True) - rng.uniform(0, TRAPS_MS, (scene.trials, 1))
    quarter = np.arange(scene.validators) * 4 // scene.loyal
    traps = []
    for trap, later_ms in enumerate(TRAP_LATER_MS):
        fast = travel(rng, scene.places[:, scene.posts], everybody).min(axis=1) / scene.speed
        late = answered(rng, scene, learned, later_ms)
        direct = np.where(quarter == trap, launched + fast, late)
        arrival = relayed(rng, scene.places, direct, scene.loyal)
        arrival[:, scene.loyal :] = reported[:, scene.loyal :, FRONT] + later_ms
        traps.append(arrival)
    return np.concatenate([reported, np.stack(traps, axis=2)], axis=2)


def baited(scene: Scene, reported: Times) -> Times:
    """`reported` with an envelope, the last item, that the last honest validator cannot open.

    The colluders keep silent about it, so it is never ready; but what came after it has to wait.
    """
    bait = np.full((scene.trials, scene.validators, 1), -BAIT_MS)
    bait[:, scene.loyal :] = NEVER
    return np.concatenate([reported, bait], axis=2)


def _bound(scene: Scene) -> int:
    """The most validators below a quarter."""
    return (scene.validators - 1) // 4
