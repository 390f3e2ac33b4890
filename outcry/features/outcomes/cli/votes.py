"""The command of `outcry vote` that restricts outcome markets."""

from typing import TYPE_CHECKING, Annotated, Literal

import typer

from outcry.cli.option_groups import App, OwnerOptions
from outcry.features.credentials.cli.options import RequireOption, requirement_of

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.exchange.types.actions import Action

app = App()


@app.command("outcomes", epilog="Example: outcry vote outcomes on --require age=18")
def set_access(
    options: OwnerOptions,
    switch: Annotated[
        Literal["on", "off"], typer.Argument(help="Whether accounts can open markets and buy.")
    ],
    require: RequireOption = None,
) -> None:
    """Vote to switch outcome markets on or off, or to require a credential for them.

    Operators with four fifths of the power have to give the same terms. Holders can always sell,
    and markets still pay out.
    """
    from outcry.features.outcomes.types.actions import SetOutcomeAccess
    from outcry.features.staking.cli.casting import cast_vote

    async def motion(_trader: "Trader") -> "Action":
        return SetOutcomeAccess(switch == "on", requirement)

    if (requirement := requirement_of(require)) and switch == "off":
        raise typer.BadParameter("with off, no credential gives access; leave out --require")
    cast_vote(motion, options)
