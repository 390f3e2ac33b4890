"""Decides from which earlier states a validator sends exits, and repeats after a failure.

At the end a validator logs `proven_exits_ended`, and writes a file with the suffix `.exited` into
its data folder. To make it try again, delete that file and restart the node.
"""

from importlib import import_module
from typing import TYPE_CHECKING, Final

import trio

from outcry.exchange.money.conservation import DAY_MS
from outcry.features.proven.rules.succession import EarlierState
from outcry.features.proven.service.duties.files import state_file
from outcry.features.proven.service.duties.health import DutyHealth
from outcry.features.proven.service.views import earlier_states
from outcry.primitives.runtime.threads import in_thread

if TYPE_CHECKING:
    from outcry.node.node import Node

EXITS_DAYS_MAX: Final = 30  # after the successor's resolution; then owners send their own
RETRY_S: Final = 60
MEMBER_POLL_S: Final = 5


async def send_earlier_exits(node: "Node", health: DutyHealth) -> None:
    """Serve each earlier state, so that one which fails holds up no other."""
    async with trio.open_nursery() as nursery:
        for earlier in earlier_states(node.exchange):
            nursery.start_soon(_send_exits, node, earlier, health)


async def _send_exits(node: "Node", earlier: EarlierState, health: DutyHealth) -> None:
    location, exits = earlier.terms.location, None
    done = trio.Path(state_file(node, location, "exited"))
    while node.time_ms() < earlier.time_ms + EXITS_DAYS_MAX * DAY_MS:
        try:
            if await done.exists():
                break
            if node.reports.operator is None:
                await trio.sleep(MEMBER_POLL_S)
                continue
            module = await in_thread(import_module, f"{__package__}.exits")  # slow to import
            exits = exits or module.EarlierExits(node, earlier, health)
            await exits.run()
            await done.touch()
        except Exception as error:  # noqa: BLE001  # guard: the health logs and counts it
            health.fail(location, error)
            await trio.sleep(RETRY_S)
    health.clear(location)
