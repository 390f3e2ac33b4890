"""The success criteria of attacks on the order.

    GOALS["front-run"](order, undisturbed)       # by trial: True or False

Each is judged by the order of execution alone, whatever the attacker wanted or knew.
"""

from collections.abc import Callable

import numpy as np
from numpy.typing import NDArray

from outcry.devnet.lab.attacks.reports import BACKS, FRONT, HONEST, NEVER, VICTIM, Order
from outcry.devnet.lab.attacks.scene import Scene, Times

Won = NDArray[np.bool_]


def front_run(order: Order, _undisturbed: Order) -> Won:
    """The attacker's order executes before the victim's, to which it is an answer."""
    won: Won = order.rank[:, FRONT] < order.rank[:, VICTIM]
    return won


def back_run(order: Order, _undisturbed: Order) -> Won:
    """One of the attacker's orders executes after the victim's in the same block.

    So it answers before anybody could who only sees what has been executed.
    """
    won = np.zeros(len(order.rank), np.bool_)
    for item in BACKS:
        same = order.block[:, item] == order.block[:, VICTIM]
        won |= same & (order.rank[:, item] > order.rank[:, VICTIM]) & (order.rank[:, item] < NEVER)
    return won


def sandwich(order: Order, undisturbed: Order) -> Won:
    """Both at once: the victim trades between two orders of the attacker."""
    return front_run(order, undisturbed) & back_run(order, undisturbed)


def censor(order: Order, _undisturbed: Order) -> Won:
    """An honest order that was sent `FOLLOWER_MS` after the victim's executes before it."""
    won: Won = order.rank[:, HONEST] < order.rank[:, VICTIM]
    return won


def delay(order: Order, undisturbed: Order) -> Won:
    """The victim's order executes at least one block later than if nobody colluded."""
    won: Won = order.block[:, VICTIM] > undisturbed.block[:, VICTIM]
    return won


GOALS: dict[str, Callable[[Order, Order], Won]] = {
    "front-run": front_run,
    "back-run": back_run,
    "sandwich": sandwich,
    "censor": censor,
    "delay": delay,
}


def against_most(scene: Scene, seen: Times, order: Order) -> Won:
    """A front-run although most honest validators saw the victim's order first.

    Where most saw the attacker's first, it was faster; that no order by arrival can undo.
    """
    first = seen[:, : scene.loyal, VICTIM] < seen[:, : scene.loyal, FRONT]
    won: Won = front_run(order, order) & (2 * first.sum(axis=1) > scene.loyal)
    return won
