"""`outcry swap`: one swap over Outcry and outside exchanges, and the controls over it."""

from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.option_groups import App
from outcry.cli.options import LimitOption
from outcry.cli.output import print_json, print_rows, say
from outcry.cli.parsing.group import HELP_WORDS, Group
from outcry.cli.routing import approve, deploy
from outcry.cli.routing.connecting import RoutingOptions, with_routing
from outcry.cli.routing.intents import AmountArgument, GetArgument, GiveArgument, SwapOptions

if TYPE_CHECKING:
    from outcry.routing import Routing

IdArgument = Annotated[str | None, typer.Argument(metavar="ID", help="One swap; default: all.")]


class _StartsByDefault(Group):
    """`outcry swap 100 USD ETH` means `outcry swap start 100 USD ETH`."""

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        first = args[0] if args else "help"
        is_start = first not in HELP_WORDS and (first == "all" or not first[:1].isalpha())
        return super().parse_args(ctx, ["start", *args] if is_start else args)


app = App(
    cls=_StartsByDefault,
    help="Swap tokens at the best price of Outcry and outside exchanges.",
    epilog="Example: outcry swap 100 USD ETH; for its options: outcry swap start --help",
    no_args_is_help=True,
)


@app.command("start", epilog="Example: outcry swap start 20000 USD ETH --strategy twap --within 1h")
def start(
    options: SwapOptions,
    amount: AmountArgument,
    give: GiveArgument,
    get: GetArgument,
    swap_id: Annotated[
        str, typer.Option("--id", help="Name the swap: one name trades only once.")
    ] = "",
) -> None:
    """Show the best route, ask, and swap. You can leave out the word start.

    The swap trades only while this command runs. If a swap with the same terms is still open, that
    one goes on instead.
    """
    from outcry.cli.routing.swapping import begin

    intent = options.intent(amount, give, get)
    with_routing(options, lambda routing: begin(routing, options, intent, swap_id))


@app.command("status", epilog="Example: outcry swap status")
def status(options: RoutingOptions, swap_id: IdArgument = None, limit: LimitOption = 20) -> None:
    """List the open swaps and the newest others, or show one with its trades."""
    from outcry.cli.routing import reports, swapping

    async def work(routing: "Routing") -> None:
        if paused := routing.controls.paused:
            say(f"swaps are paused: {paused}; go on with: outcry swap resume")
        if swap_id is not None:
            swapping.show(routing, routing.status(swap_id), as_json=options.as_json)
            return
        swaps = routing.swaps()
        older = [swap for swap in swaps[:-limit] if swap.state == "open"]
        rows = [reports.swap_fields(routing, swap) for swap in older + swaps[-limit:]]
        if options.as_json:
            print_json({"paused": paused, "swaps": rows})
            return
        for row in rows:
            row |= {"traded": reports.trade_text(row), "left": reports.rounded(row["left"])}
        print_rows("Swaps", {one: one for one in ("id", "begun", "state", "traded", "left")}, rows)
        if any(swap.state == "open" for swap in swaps):
            say("if the command of an open swap has ended, run: outcry swap resume")

    with_routing(options, work)


@app.command("stop", epilog="Example: outcry swap stop")
def stop(options: RoutingOptions, swap_id: IdArgument = None) -> None:
    """End swaps for good, and wait for anything that they have signed."""
    from outcry.cli.routing.swapping import chosen, follow

    async def work(routing: "Routing") -> None:
        swaps = chosen(routing, swap_id)
        for swap in await follow(routing, swaps, routing.stop, as_json=options.as_json):
            if swap.state == "open":
                say(f"swap {swap.id} signs nothing more; the program that runs it will end it")

    with_routing(options, work)


@app.command("pause", epilog="Example: outcry swap pause")
def pause(options: RoutingOptions) -> None:
    """Let no swap of this wallet sign anything until you resume. Deadlines stay as they are."""

    async def work(routing: "Routing") -> str | None:
        routing.controls.pause()
        return routing.controls.paused

    paused = with_routing(options, work)
    if options.as_json:
        print_json({"paused": paused})
    else:
        typer.echo("paused; anything that is signed may still trade. To go on: outcry swap resume")


@app.command("resume", epilog="Example: outcry swap resume")
def resume(options: RoutingOptions, swap_id: IdArgument = None) -> None:
    """End a pause, and go on with open swaps. Nothing is sent twice."""
    from outcry.cli.routing.swapping import check_filled, chosen, follow

    async def work(routing: "Routing") -> None:
        swaps = chosen(routing, swap_id)
        if routing.controls.paused:
            routing.controls.unpause()
            say("the pause has ended")
        check_filled(*await follow(routing, swaps, routing.resume, as_json=options.as_json))

    with_routing(options, work)


app.add_commands(approve.app, deploy.app)
