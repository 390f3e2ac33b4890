"""The commands of `outcry vote` that decide who may get a seat in the validator set."""

from enum import StrEnum
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.option_groups import App, OwnerOptions
from outcry.features.staking.cli.casting import cast_vote

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.exchange.types.actions import Action

app = App()


class Admission(StrEnum):
    """Whether candidates need the operators' votes."""

    REQUIRED = "required"
    OPEN = "open"


@app.command("validator", epilog="Example: outcry vote validator 0x...")
def admit_validator(
    options: OwnerOptions,
    operator: Annotated[
        str, typer.Argument(metavar="ADDRESS", help="The address of the candidate's operator.")
    ],
) -> None:
    """Vote to admit a registered candidate to the validator set.

    This takes operators with more than two thirds of the power. Get the address from the candidate
    itself, because anybody can register under any name.
    """
    from outcry.client import parse_address

    async def motion(trader: "Trader") -> "Action":
        return trader.validators.candidate_motion(address)

    address = parse_address(operator)
    cast_vote(motion, options)


@app.command("admission", epilog="Example: outcry vote admission open")
def set_admission(
    options: OwnerOptions,
    admission: Annotated[
        Admission, typer.Argument(help="Whether each candidate needs the operators' votes.")
    ],
) -> None:
    """Vote to open the validator set to every candidate, or to require admission.

    This takes operators with four fifths of the power. If the set is open, anybody with enough
    stake can take over the network within days.
    """

    async def motion(trader: "Trader") -> "Action":
        return trader.validators.admission_motion(is_required=admission is Admission.REQUIRED)

    cast_vote(motion, options)
