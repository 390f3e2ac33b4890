"""The step that frees the bonds of an owner's community rooms."""

from outcry.client.trader import Trader
from outcry.client.unwinding.draft import Draft, Planner, Stage
from outcry.features.rooms.types import CloseRoom


async def _plan(draft: Draft[Trader]) -> None:
    holders = draft.holders("bond")
    rooms = await draft.trader.rooms() if holders else []
    for number, trader in holders:
        own = f"0x{trader.address.hex()}"
        if names := [room.name.removeprefix("#") for room in rooms if room.owner == own]:
            draft.release(
                number,
                "bond",
                "close " + ", ".join(f"#{name}" for name in names),
                draft.take(number, "bond", "chat rooms"),
                *map(CloseRoom, names),
                warning="your chat rooms end for all their members",
            )


PLANNERS = [Planner(Stage.RELEASE, ("bond",), _plan)]
