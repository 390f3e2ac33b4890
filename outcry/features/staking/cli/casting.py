"""Casts an operator's vote, and shows the open motions."""

from typing import TYPE_CHECKING, Any

import typer

from outcry.cli.connect import as_trader, finish
from outcry.cli.option_groups import OwnerOptions
from outcry.cli.output import instant, print_json, print_table

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from outcry.client import Trader
    from outcry.exchange.types.actions import Action
    from outcry.features.staking.types.resolution_responses import MotionView, ResolutionsView


def cast_vote(motion: "Callable[[Trader], Awaitable[Action]]", options: OwnerOptions) -> None:
    """Have the operator's vote executed, and show where things stand then."""
    from outcry.exchange.types.resolutions import Motion
    from outcry.features.staking.cli.shared import staker

    async def work(trader: "Trader") -> "tuple[dict[str, Any], ResolutionsView]":
        action = await motion(trader)
        trader = await staker(trader)
        result = await finish(trader, await trader.batch([action]), wait=True)
        found = await trader.validators.resolutions()
        still_open = {item.motion for item in found.motions}
        is_resolved = isinstance(action, Motion) and f"0x{action.name().hex()}" not in still_open
        return result | {"is_resolved": is_resolved}, found

    result, found = as_trader(options, work)
    if options.as_json:
        print_json(result | {"resolutions": found})
    else:
        typer.echo(f"{result['state']}: your vote, envelope {result['envelope']}")
        if result["is_resolved"]:
            typer.echo("the motion has passed")
        show_motions(found)


def _subject(motion: "MotionView") -> str:
    if motion.kind == "resume":
        return f"pauses of block {int(motion.subject, 16)}"
    return motion.terms or motion.subject


def show_motions(found: "ResolutionsView") -> None:
    """Print the open motions, and the successor of this network if there is one."""
    from outcry.cli.scores import ppm_percent

    def rounded_down(ppm: int) -> str:
        return f"{ppm_percent(ppm - ppm % 1_000):.1f}%"

    rows = [
        [item.kind, _subject(item), len(item.operators), rounded_down(item.support_ppm)]
        for item in found.motions
    ]
    if rows:
        print_table("motions; 80% resolve one", ["kind", "subject", "operators", "power"], rows)
    else:
        typer.echo("no motion is open")
    if found.moving is not None:
        typer.echo(f"resolved: network {found.moving.network} succeeds this one")
        typer.echo(f"this one runs until {instant(found.moving.ends_ms)} at least: outcry move")
