"""The commands that read listings and reviews."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Literal

import typer

from outcry.cli.account_names import shown_account, shown_address
from outcry.cli.connect import as_viewer
from outcry.cli.option_groups import App, OwnerOptions, QueryOptions
from outcry.cli.options import OwnerArgument
from outcry.cli.output import print_json, print_table, say, transferred
from outcry.features.marketplace.cli import texts
from outcry.features.marketplace.cli.options import BeforeOption, ListingArgument, PageOption
from outcry.features.marketplace.cli.texts import print_result, quotation, row
from outcry.features.marketplace.types.terms import STARS_MAX, Category, ListingKind

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.features.marketplace.client.viewer import ListingDetails
    from outcry.features.marketplace.types.responses import ListingCard

app = App()


@app.command("search", epilog="Example: outcry shop search lamp --token USD --max-price 50")
def search(
    options: QueryOptions,
    words: Annotated[list[str] | None, typer.Argument(help="Words to find.")] = None,
    category: Annotated[Category | None, typer.Option(help="Only this category.")] = None,
    kind: Annotated[ListingKind | None, typer.Option(help="Only this kind.")] = None,
    token: Annotated[str | None, typer.Option(help="Only prices in this token.")] = None,
    min_price: Annotated[str | None, typer.Option(help="Lowest price; needs --token.")] = None,
    max_price: Annotated[str | None, typer.Option(help="Highest price; needs --token.")] = None,
    ships_to: Annotated[str | None, typer.Option(help="Your country, such as DE.")] = None,
    stars: Annotated[
        int | None, typer.Option(min=1, max=STARS_MAX, help="Lowest score of the seller.")
    ] = None,
    seller: Annotated[str | None, typer.Option(help="Name or address of the seller.")] = None,
    order: Annotated[
        Literal["best", "newest", "cheapest", "dearest"],
        typer.Option(help="Order of the results; by price it needs --token."),
    ] = "best",
    offset: Annotated[int, typer.Option(min=0, help="Number of results to skip.")] = 0,
    limit: PageOption = 24,
) -> None:
    """Search the titles, descriptions and tags of listings."""
    if ships_to and not re.fullmatch("(?!UK|EU)[A-Z]{2}", ships_to.upper()):
        raise typer.BadParameter("--ships-to is not a country code; write it like DE or GB")

    async def work(viewer: "Viewer") -> None:
        page = await viewer.marketplace.search(
            texts.one_line(" ".join(words or ())),
            token=token,
            price_min=min_price,
            price_max=max_price,
            seller=None if seller is None else await shown_address(viewer, seller),
            category=category,
            kind=kind,
            destination=ships_to,
            stars_min=stars,
            order=order,
            offset=offset,
            limit=limit,
        )
        if options.as_json:
            print_json(page)
            return
        _print_cards(viewer, page.listings)
        if page.next is not None:
            say(f"for more, add --offset {page.next}")

    as_viewer(options.node, work)


@app.command("listings", epilog="Example: outcry shop listings")
def listings(options: OwnerOptions, owner: OwnerArgument = None) -> None:
    """List all that you or another seller have for sale."""
    find = shown_account(owner, options.account, options.wallet)

    async def work(viewer: "Viewer") -> None:
        cards = await viewer.marketplace.listings_of((await find(viewer))[0])
        if options.as_json:
            print_json({"listings": cards})
        else:
            _print_cards(viewer, cards)

    as_viewer(options.node, work)


def _print_cards(viewer: "Viewer", cards: "list[ListingCard]") -> None:
    rows = [
        [
            f"{'featured (paid) ' if card.is_featured else ''}{card.number}",
            viewer.marketplace.money_text(card.price, card.token),
            card.stock,
            card.seller_name or f"{card.seller[:10]}…",
            texts.score_text(card.reputation),
            texts.one_line(card.title),
        ]
        for card in cards
    ]
    print_table("listings", ["listing>", "from>", "stock>", "seller", "rating", "title"], rows)


@app.command("show", epilog="Example: outcry shop show 7 --save lamp")
def show(
    options: QueryOptions,
    number: ListingArgument,
    save: Annotated[
        Path | None, typer.Option(metavar="FOLDER", help="Save its pictures and documents there.")
    ] = None,
) -> None:
    """Show a listing with its variants, shipping options, seller and arbiters."""

    async def work(viewer: "Viewer") -> None:
        found, paths = await viewer.marketplace.listing(number), []
        if save is not None:
            with transferred("downloading") as moved:
                paths = await viewer.marketplace.save_listing(
                    found.view.bundle, save, progress=moved
                )
        lines = [*_listing_lines(found), *(row("saved", str(path)) for path in paths)]
        print_result(options, vars(found) | {"files": paths}, lines)

    as_viewer(options.node, work)


def _listing_lines(listing: "ListingDetails") -> Iterator[str]:
    from outcry.features.credentials.types.requirements import ClaimRequirement

    view, document = listing.view, listing.document
    until = f"for sale until {texts.minute_text(view.expires_ms)}"
    yield row(f"listing {view.number}", document.title)
    yield row("state", f"{until if view.state == 'open' else view.state}, revision {view.revision}")
    yield row("featured", "the seller has paid for its place" if view.is_featured else "")
    yield row("kind", f"{view.kind} in {view.category}; days until shipping: {view.handling_days}")
    yield from texts.offer_lines(view.token, listing.variants, listing.shipping)
    yield row("seller", texts.member_text(view.seller))
    yield row("reputation", texts.reputation_text(view.seller.as_seller))
    yield from (row("arbiter", texts.arbiter_text(one)) for one in view.arbiters)
    if needs := view.requirement:
        yield row("buyers need", ClaimRequirement(needs.age, needs.countries, needs.issuers).text())
    if view.delisting_ppm:
        yield row(
            "warning", f"{texts.percent_text(view.delisting_ppm)} of the power vote to delist it"
        )
    yield row("condition", document.condition)
    yield row("tags", ", ".join(document.tags))
    yield row("files", ", ".join(one.name for one in (*document.pictures, *document.attachments)))
    yield from quotation("description", document.description)
    yield from quotation("returns", document.returns)


@app.command("reviews", epilog="Example: outcry shop reviews alice --listing 7")
def reviews(
    options: OwnerOptions,
    owner: OwnerArgument = None,
    listing: Annotated[int | None, typer.Option(help="Only reviews of this listing.")] = None,
    before: BeforeOption = None,
    limit: PageOption = 20,
) -> None:
    """Show the reviews that an owner has got."""
    find = shown_account(owner, options.account, options.wallet)

    async def work(viewer: "Viewer") -> None:
        address, _ = await find(viewer)
        page = await viewer.marketplace.reviews(
            address, listing=listing, before=before, limit=limit
        )
        lines = []
        for one in page.reviews:
            lines.append(row(f"purchase {one.purchase}", f"{one.outcome}: {one.title}"))
            lines += texts.review_lines(one)
        print_result(options, page, lines or ["no reviews"])
        if page.next is not None:
            say(f"for more, add --before {page.next}")

    as_viewer(options.node, work)
