"""The arguments and options that the marketplace's commands share."""

import sys
from dataclasses import dataclass
from typing import Annotated, Final

import typer

from outcry.cli.option_groups import OwnerOptions
from outcry.cli.options import YesOption
from outcry.cli.output import confirm

PAGE_ROWS_MAX: Final = 100  # as in the queries, whose import would slow down --help

ListingArgument = Annotated[int, typer.Argument(metavar="LISTING", help="Number of the listing.")]
PurchaseArgument = Annotated[
    int, typer.Argument(metavar="PURCHASE", help="Number of the purchase.")
]
PageOption = Annotated[
    int, typer.Option("--limit", min=1, max=PAGE_ROWS_MAX, help="Number of rows to show.")
]
BeforeOption = Annotated[
    int | None, typer.Option("--before", help="Only purchases with a lower number.")
]


@dataclass(frozen=True)
class AskingOptions(OwnerOptions):
    """The options of a command that asks before it does what cannot be undone."""

    yes: YesOption = False

    def ask(self, question: str) -> None:
        """Go on only if the user agrees; without a terminal, go on. Errors: Abort."""
        if not self.yes and sys.stdin.isatty():
            confirm(question)
