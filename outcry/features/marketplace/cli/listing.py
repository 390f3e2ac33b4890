"""The commands that publish, edit and close listings."""

from dataclasses import replace
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import as_trader, send, sending_may_end
from outcry.cli.option_groups import App, OwnerSendOptions
from outcry.cli.output import confirm, progress
from outcry.features.marketplace.cli import texts
from outcry.features.marketplace.cli.drafting import DraftOptions, edited
from outcry.features.marketplace.cli.options import AskingOptions, ListingArgument
from outcry.features.marketplace.cli.texts import print_lines, print_result, row

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.features.marketplace.client import ListingDraft
    from outcry.features.marketplace.client.listing import ListingPlan

app = App()

_EMPTY: dict[str, Any] = {
    **dict.fromkeys(("tags", "shipping", "pictures", "attachments", "arbiters"), ()),
    "requirement": None,
}
_CHECK_FIRST = "Before you repeat it, check: outcry shop listings"


@app.command(
    "sell", epilog='Example: outcry shop sell "Desk lamp" --price 25 --token USD --picture lamp.jpg'
)
def sell(
    options: DraftOptions,
    title: Annotated[str, typer.Argument(help="Title.")],
    another: Annotated[
        bool, typer.Option("--another", help="List it although you have the same listing.")
    ] = False,
) -> None:
    """Offer goods, files or a service. The bond and the fee are shown first."""
    from outcry.features.marketplace.client import DraftVariant, ListingDraft

    if options.token is None or not (options.price or options.variants):
        raise typer.BadParameter("a listing needs a price; give --token, and --price or --variant")
    draft = ListingDraft(title, options.token, [DraftVariant("", "")])

    async def work(trader: "Trader") -> None:
        described, plan = await _plan(trader, draft, options)
        if not another:
            await _check_unlisted(trader, plan)
        await _publish(trader, described, plan, options, another=another)

    with sending_may_end(_CHECK_FIRST):
        as_trader(options, work)


@app.command("edit", epilog="Example: outcry shop edit 7 --price 22 --stock 5")
def edit(
    options: DraftOptions,
    number: ListingArgument,
    title: Annotated[str | None, typer.Option(help="Title.")] = None,
    clear: Annotated[
        list[str] | None, typer.Option(metavar="PART", help=f"Remove: {', '.join(_EMPTY)}.")
    ] = None,
) -> None:
    """Change the given parts of a listing. Its purchases keep the revision that was bought.

    An option that can be repeated, such as --picture, replaces the whole list.
    """
    if not set(clear or ()) <= _EMPTY.keys():
        raise typer.BadParameter(f"--clear knows no such part; choose from {', '.join(_EMPTY)}")
    changes = {part: _EMPTY[part] for part in clear or ()} | ({"title": title} if title else {})

    async def work(trader: "Trader") -> None:
        with progress("reading the listing"):
            draft = await trader.marketplace.draft(number)
        draft, plan = await _plan(trader, replace(draft, **changes), options)
        await _publish(trader, draft, plan, options)

    with sending_may_end(_CHECK_FIRST):
        as_trader(options, work)


async def _plan(
    trader: "Trader", draft: "ListingDraft", options: DraftOptions
) -> "tuple[ListingDraft, ListingPlan]":
    """The draft with the given parts, and its plan. Errors: `ListingRefused`, those of `plan`."""
    from outcry.features.marketplace.types.errors import ListingRefused

    shop, draft = trader.marketplace, await edited(draft, options, trader)
    with progress("preparing the files"):
        plan = await shop.plan(draft)
    plan.action.check_limits()
    symbol = trader.known_tokens[plan.action.terms.token].symbol
    least = (await shop.overview()).prices_min.get(symbol, 0)
    if any(variant.price < least for variant in plan.action.terms.variants):
        raise ListingRefused(f"a price is too low; ask {shop.money_text(least, symbol)} or more")
    return draft, plan


async def _check_unlisted(trader: "Trader", plan: "ListingPlan") -> None:
    """Check that no recent listing has the same texts and files. Errors: `ListingRefused`."""
    from outcry.features.marketplace.types.errors import ListingRefused
    from outcry.primitives.ipfs.cid import to_text

    for card in (await trader.marketplace.search(seller=trader.address, order="newest")).listings:
        if card.bundle == to_text(plan.action.terms.bundle.cid):
            raise ListingRefused(
                f"you already sell this, as listing {card.number}; change it with outcry shop "
                f"edit {card.number}, or add --another"
            )


async def _publish(
    trader: "Trader",
    draft: "ListingDraft",
    plan: "ListingPlan",
    options: DraftOptions,
    *,
    another: bool = False,
) -> None:
    shop = trader.marketplace
    rules = await shop.overview()
    bond, fee_max = 0 if draft.origin else rules.listing_bond, plan.action.fee_max
    preview = [
        row("title", draft.title),
        *texts.offer_lines(draft.token.upper(), draft.variants, draft.shipping),
        row("days for sale", str(plan.action.days)),
        row("bond", f"{trader.stake_text(bond)}, reserved until the listing ends" if bond else ""),
        row("fee", f"at most {trader.stake_text(fee_max)}"),
        row("commission", f"{texts.percent_text(rules.commission_ppm)} of each sale"),
    ]
    print_lines(options, preview)
    result = {"bond": bond, "fee_max": fee_max, "days": plan.action.days}
    if options.dry_run:
        print_result(options, result, [])
        return
    if draft.origin is None:
        await agree_to_terms(trader, options)
    options.ask("Publish it?")
    with progress("publishing"):
        number = await shop.publish(plan, another=another)
    done = f"listing {number} is for sale: outcry shop show {number}"
    print_result(options, result | {"listing": number}, [done])


async def agree_to_terms(trader: "Trader", options: AskingOptions) -> None:
    """Show the network's terms to a seller without a listing. Errors: those of `confirm`."""
    if not (await trader.marketplace.search(seller=trader.address, limit=1)).listings:
        print_lines(options, texts.quotation("terms", (await trader.moderation.terms()).text))
        if not options.yes:
            confirm("Do you accept these terms?")


@app.command("close", epilog="Example: outcry shop close 7")
def close(options: OwnerSendOptions, number: ListingArgument) -> None:
    """Stop selling. The bond is free when the listing's last purchase has ended."""
    send(lambda trader: trader.marketplace.close(number), f"listing {number} is closed", options)
