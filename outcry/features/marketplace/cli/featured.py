"""The subcommands of `outcry shop` for featured places."""

from functools import partial
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import after_execution, ask, send
from outcry.cli.option_groups import App, OwnerSendOptions, QueryOptions
from outcry.cli.output import instant, print_json, print_table
from outcry.features.marketplace.cli.options import ListingArgument
from outcry.features.marketplace.types.terms import Category
from outcry.features.pricing.cli.paying import PayOption, agreed_fee

if TYPE_CHECKING:
    from outcry.client import Submission, Trader

app = App()


@app.command("featured", epilog="Example: outcry shop featured --category books")
def featured(
    options: QueryOptions,
    category: Annotated[Category | None, typer.Option(help="Only this category.")] = None,
) -> None:
    """List the featured places, and the bids that wait for one."""
    from outcry.features.pricing.types.terms import dollars

    found = ask(options.node, lambda viewer: viewer.marketplace.placements(category))
    rows = [
        [one.listing, one.category, state, dollars(one.cost), instant(one.until_ms)]
        for state, group in (("featured", found.places), ("waiting", found.bids))
        for one in group
    ]
    if options.as_json:
        print_json(found)
    elif rows:
        print_table("featured places", ["listing>", "category", "state", "dollars>", "until"], rows)
    else:
        typer.echo("all places are free; take one with: outcry shop feature LISTING")


@app.command("feature", epilog="Example: outcry shop feature 17 --bid 80")
def feature(
    options: OwnerSendOptions,
    number: ListingArgument,
    bid: Annotated[
        str | None,
        typer.Option(
            "--bid", metavar="DOLLARS", help="The most to pay; default: the lowest price."
        ),
    ] = None,
    yes: PayOption = False,
) -> None:
    """Bid for a week among the first results of a listing's category.

    You pay the highest bid that gets no place, or else the lowest price. If the listing ends or
    changes its category, it loses its place without a refund.
    """
    from outcry.features.marketplace.client.featured import bid_cost

    most = None if yes else agreed_fee(options.node, "a featured week", partial(bid_cost, bid))

    async def work(trader: "Trader") -> "Submission":
        return await trader.marketplace.feature(number, bid, fee_max=most)

    async def outcome(trader: "Trader") -> dict[str, Any]:
        remarks = []
        with after_execution():
            found = await trader.marketplace.placements()
            for state, group in ("it is featured", found.places), ("your bid waits", found.bids):
                own = (one for one in group if one.listing == number)
                remarks += [f"{state} until {instant(one.until_ms)}" for one in own]
        return {"remarks": remarks}

    send(work, f"you have bid for listing {number}", options, then=outcome)


@app.command("cancel-bid", epilog="Example: outcry shop cancel-bid 17")
def cancel_bid(options: OwnerSendOptions, number: ListingArgument) -> None:
    """Take back a bid that still waits for a featured place."""
    send(lambda trader: trader.marketplace.cancel_bid(number), "the bid is free again", options)
