"""The arguments that commands of `outcry fund` share, and what they show before they send."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.options import YesOption
from outcry.cli.order.price_check import check_fields, check_lines
from outcry.cli.output import confirm, print_json
from outcry.features.amm.cli.previews import Fields, money, money_text
from outcry.features.funds.cli.score import score_lines
from outcry.features.notes.cli.shielded_wallet import SpendOptions, StatusLine
from outcry.primitives.text.wording import duration_text

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.features.funds.client.previews import FundPreview
    from outcry.features.funds.types.assets import Pair
    from outcry.features.funds.types.responses import FundView

FundArgument = Annotated[int, typer.Argument(min=0, help="Its number in outcry fund list.")]
SlippageOption = Annotated[
    str,
    typer.Option("--slippage", metavar="PERCENT", help="How far the price may move meanwhile."),
]


@dataclass(frozen=True)
class TradeOptions(SpendOptions):
    """The options of a command that trades shares."""

    dry_run: Annotated[bool, typer.Option("--dry-run", help="Show it, and send nothing.")] = False
    yes: YesOption = False


@dataclass
class Confirmation:
    """Shows a preview, asks the user, and keeps the preview's `fields` for programs."""

    options: TradeOptions
    viewer: "Viewer"
    line: StatusLine
    fields: Fields = field(default_factory=dict)

    def __call__(self, preview: "FundPreview") -> None:
        viewer, fund, options = self.viewer, preview.fund, self.options
        self.fields = {
            "fund": fund.fund,
            "shares": sum(preview.parts),
            "parts": preview.parts,
            "estimate": both(viewer, fund, preview.amounts),
            "offer": preview.offer and both(viewer, fund, preview.offer),
            "fees": both(viewer, fund, preview.fees),
            "wait_ms": preview.wait_ms,
            "score": preview.score.owners,
            "advice": preview.score.advice,
            "price_check": check_fields(preview.price_check),
            "warnings": preview.warnings,
        }
        self.line.clear()
        for text in self._lines(preview):
            typer.echo(text, err=options.as_json)
        if options.dry_run:
            if options.as_json:
                print_json(self.fields)
            raise typer.Exit
        if not (options.yes or preview.needs_limit):  # that is asked about in any case
            confirm("Send it?")

    def _lines(self, preview: "FundPreview") -> Iterator[str]:
        fields = self.fields
        shares = f"{fields['shares']} shares of fund {fields['fund']}"
        estimate = money_text(*fields["estimate"])
        if preview.offer:
            yield f"{shares} cost {estimate} now, and at most {money_text(*fields['offer'])}"
        else:
            yield f"{shares} bring {estimate} now"
        if len(preview.parts) > 1:
            yield f"in parts of {', '.join(map(str, preview.parts))}"
        yield f"fees: {money_text(*fields['fees'])}"
        if preview.wait_ms is not None:
            yield f"estimated wait: {duration_text(preview.wait_ms)}"
        yield from score_lines(preview.score)
        yield from check_lines(fields["price_check"])
        yield from (f"warning: {warning}" for warning in preview.warnings)


def both(viewer: "Viewer", fund: "FundView", units: "Pair") -> list[dict[str, str]]:
    """Units of a fund's base and quote token, for programs."""
    return [money(viewer, fund.base_token, units[0]), money(viewer, fund.quote_token, units[1])]
