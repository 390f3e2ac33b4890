"""The arguments and options that make an `Intent`."""

from dataclasses import dataclass
from math import ceil
from typing import TYPE_CHECKING, Annotated, Literal

from typer import Argument, Option

from outcry.cli.options import span
from outcry.cli.routing.connecting import RoutingOptions, SigningOptions

if TYPE_CHECKING:
    from outcry.routing import Intent

AmountArgument = Annotated[
    str, Argument(help="Amount to give, such as 12.5, or all that your address has on the chain.")
]
GiveArgument = Annotated[str, Argument(help="Symbol or address of the token to give.")]
GetArgument = Annotated[str, Argument(help="Symbol or address of the token to get.")]


@dataclass(frozen=True)
class IntentOptions(RoutingOptions):
    """The options of a quote. The choices are those of `Intent`, whose import takes long."""

    exact_output: Annotated[
        bool, Option("--exact-output", help="AMOUNT is what you get, not what you give.")
    ] = False
    slippage: Annotated[
        str, Option(metavar="PERCENT", help="How much worse than the quote the whole swap may be.")
    ] = "0.5"
    price: Annotated[
        str | None,
        Option(
            "--price",
            metavar="PRICE",
            help="Worst price to accept, in the unit of the quote's price.",
        ),
    ] = None
    within: Annotated[
        str, Option(metavar="DURATION", help="Time for the whole swap; nothing trades after it.")
    ] = "10m"
    strategy: Annotated[
        Literal["immediate", "twap", "vwap", "adaptive"],
        Option(help="All at once, or in slices: equal ones, by volume, or by price."),
    ] = "immediate"
    slices: Annotated[int, Option(help="Number of slices, unless all trades at once.")] = 10
    protection: Annotated[
        Literal["none", "basic", "enhanced", "maximum"],
        Option(help="Against front-running and being copied; the quote says what it hides."),
    ] = "none"
    urgency: Annotated[
        Literal["low", "normal", "high", "urgent"], Option(help="The fee to bid; see outcry gas.")
    ] = "normal"
    venue: Annotated[
        list[str] | None, Option(metavar="NAME", help="Use only these: once for each venue.")
    ] = None
    to: Annotated[
        str | None, Option(metavar="ADDRESS", help="Pay the result to this address on the chain.")
    ] = None
    label: Annotated[
        str, Option(help="If addresses rotate by strategy, swaps with one label share one.")
    ] = ""

    def intent(self, amount: str, give: str, get: str) -> "Intent":
        """The swap that these options describe. Errors: `InvalidKey`; BadParameter."""
        from outcry.client import parse_address
        from outcry.routing import Intent

        return Intent(
            amount,
            give,
            get,
            exact_output=self.exact_output,
            slippage_percent=self.slippage,
            within_s=ceil(span(self.within)),
            strategy=self.strategy,
            slices=self.slices,
            protection=self.protection,
            urgency=self.urgency,
            venues=tuple(sorted(self.venue or ())),
            receiver=None if self.to is None else parse_address(self.to),
            label=self.label,
        )


@dataclass(frozen=True)
class SwapOptions(SigningOptions, IntentOptions):
    """The options of a swap."""
