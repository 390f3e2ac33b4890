"""`outcry shop import` and `outcry shop export`: listings from a CSV file, and sales as one."""

from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import as_trader
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import DryRunOption
from outcry.cli.output import (
    check_target,
    counted,
    if_unfinished,
    print_json,
    print_rows,
    progress,
    say,
)
from outcry.features.marketplace.cli.listing import agree_to_terms
from outcry.features.marketplace.cli.options import AskingOptions
from outcry.features.marketplace.cli.texts import print_lines, print_result, row

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.features.marketplace.client.sheets.plans import ImportItem, ImportPlan

app = App()

_COLUMNS = {
    "row": "row>",
    "title": "title",
    "kind": "kind",
    "price": "price from>",
    "stock": "stock in file>",
    "step": "step",
}
_NAMED_EACH = ("token", "kind", "listed", "split", "unsupported")  # other notes are counted
_LEFT_OUT = {
    "keep": "are listed already; to change them, add --update",
    "sold": "were sold, and their listings have ended; to list them again, add --restock",
}


@app.command("import", epilog="Example: outcry shop import products.csv --token USD --dry-run")
def import_listings(
    options: AskingOptions,
    file: Annotated[
        Path, typer.Argument(help="CSV file: your own, Shopify's, WooCommerce's or Etsy's.")
    ],
    token: Annotated[str, typer.Option(help="Token of the prices, if a row names none.")] = "USD",
    shipping: Annotated[
        str | None, typer.Option(metavar="PRICE", help="Shipping price of goods that have none.")
    ] = None,
    pictures: Annotated[
        Path | None, typer.Option(metavar="FOLDER", help="Folder of pictures; default: the file's.")
    ] = None,
    download: Annotated[
        bool, typer.Option("--download", help="Fetch pictures from the file's https addresses.")
    ] = False,
    update: Annotated[
        bool, typer.Option("--update", help="Update listed products, except for their stock.")
    ] = False,
    restock: Annotated[
        bool, typer.Option("--restock", help="As --update, and reset sold stock to the file's.")
    ] = False,
    premium: Annotated[bool, typer.Option("--premium", help="Pay for premium listings.")] = False,
    dry_run: DryRunOption = False,
) -> None:
    """List the products of a CSV file. All rows are checked, and the cost is shown, first.

    The file needs the columns title and price. If you repeat this, nothing is listed twice.
    """
    from outcry.features.marketplace.client.sheets.plans import ImportOptions

    wanted = ImportOptions(
        token=token,
        shipping=shipping,
        existing="restock" if restock else "update" if update else "keep",
        pictures=pictures,
        may_download=download,
        is_premium=premium,
    )

    async def work(trader: "Trader") -> None:
        with _counting("checking") as report:
            plan = await trader.marketplace.plan_import(file, wanted, progress=report)
        _preview(trader, plan, options)
        count = 0 if dry_run else sum(item.step not in _LEFT_OUT for item in plan.items)
        if count:
            await agree_to_terms(trader, options)
            options.ask("Publish them?")
            resume = "the listings so far are published; to continue, repeat this command"
            with if_unfinished(resume), _counting("publishing") as report:
                await trader.marketplace.import_listings(plan, progress=report)
        result = {
            "products": [_described(trader, item) for item in plan.items],
            "drafts": plan.drafts,
            "remarks": list(map(str, plan.remarks)),
            "bond": plan.bond,
            "fee_max": plan.fee_max,
        }
        print_result(options, result, [row("published", str(count))])

    as_trader(options, work)


def _preview(trader: "Trader", plan: "ImportPlan", options: AskingOptions) -> None:
    if not options.as_json:
        print_rows("Products", _COLUMNS, [_described(trader, item) for item in plan.items])
    alike: dict[object, list[object]] = defaultdict(list)
    for note in sorted(plan.remarks):
        alike[note if note.kind in _NAMED_EACH else (note.column, note.kind)].append(note)
    lines = [
        row("note", f"{first} (and {len(others)} more)" if others else str(first))
        for first, *others in alike.values()
    ]
    for step, why in _LEFT_OUT.items():
        if count := sum(item.step == step for item in plan.items):
            lines.append(row(step, f"{count} of the products {why}"))
    lines += [
        row("drafts left out", ", ".join(plan.drafts)),
        row("bonds", f"{trader.stake_text(plan.bond)}, reserved until the listings end"),
        row("fees", f"at most {trader.stake_text(plan.fee_max)}"),
    ]
    print_lines(options, lines)


def _described(trader: "Trader", item: "ImportItem") -> dict[str, Any]:
    product = item.product
    prices, stocks = zip(*product.variants.values(), strict=True)
    return {
        "row": product.row,
        "handle": product.handle,
        "title": " ".join(product.fields["title"].split()),
        "kind": item.kind,
        "price": trader.marketplace.money_text(min(prices), product.token),
        "stock": sum(stocks),
        "step": item.step,
        "listing": item.listing,
    }


@contextmanager
def _counting(what: str) -> Iterator[Callable[[int, int], None]]:
    """A progress bar that learns its total from the first report."""
    with ExitStack() as stack:
        bar = cache(lambda total: stack.enter_context(counted(what, total)))
        yield lambda done, total: bar(total)(done)


@app.command("export", epilog="Example: outcry shop export --output sales.csv")
def export_sales(
    options: OwnerOptions,
    output: Annotated[
        Path | None, typer.Option(metavar="FILE", help="File to write; default: the screen.")
    ] = None,
    decimal_comma: Annotated[
        bool, typer.Option("--decimal-comma", help="Write 1,5, and semicolons between columns.")
    ] = False,
) -> None:
    """Export your sales as CSV, newest first, with refunds, fees and proceeds."""
    from outcry.primitives.runtime.durable import replace_file

    check_target(output)
    with progress("reading your sales"):
        table = as_trader(options, lambda trader: trader.marketplace.sales())
    text = table.csv("," if decimal_comma else ".")
    if output:
        replace_file(output.absolute(), text.encode("utf-8-sig"))  # or Excel misreads accents
        say(f"sales written to {output}: {len(table.sales)}")
    if options.as_json:
        print_json({"sales": table.rows(), "forgotten": table.forgotten})
    elif not output:
        typer.echo(text, nl=False)
    if table.forgotten:
        say(
            f"warning: the network no longer stores {table.forgotten} of your ended purchases and "
            "sales, so this may be incomplete; keep your earlier exports"
        )
