"""`outcry shop buy`: a quote, then the payment into escrow."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Annotated, Any

import typer
from typer import Option

from outcry.cli.account_names import address_of
from outcry.cli.connect import as_trader, sending_may_end
from outcry.cli.option_groups import App
from outcry.cli.options import DryRunOption
from outcry.cli.output import confirm, progress
from outcry.features.amm.cli.previews import quote_fields, quote_lines
from outcry.features.marketplace.cli import texts
from outcry.features.marketplace.cli.options import AskingOptions, ListingArgument
from outcry.features.marketplace.cli.purchases import next_lines
from outcry.features.marketplace.cli.talking import open_room
from outcry.features.marketplace.cli.texts import print_lines, print_result, row

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.features.marketplace.client.buying import PurchaseQuote

app = App()


@dataclass(frozen=True)
class BuyOptions(AskingOptions):
    """The choices of a buyer."""

    variant: Annotated[str | None, Option(help="Name or place of the variant.")] = None
    quantity: Annotated[int, Option(min=1, help="Number of pieces.")] = 1
    shipping: Annotated[str | None, Option(help="Name or place of the shipping option.")] = None
    address: Annotated[str, Option(help="Where to ship; only the seller can read it.")] = ""
    country: Annotated[
        str | None, Option(help="Country of the address, such as DE, unless it ends with one.")
    ] = None
    message: Annotated[str, Option(help="A private message to the seller.")] = ""
    arbiter: Annotated[
        str | None, Option(help="One of the listing's arbiters; without it, one is drawn.")
    ] = None
    pay_with: Annotated[str | None, Option(metavar="TOKEN", help="Pay in another token.")] = None
    slippage: Annotated[
        str, Option(metavar="PERCENT", help="How far that token may fall before execution.")
    ] = "0.5"
    max_total: Annotated[
        str | None,
        Option("--max-total", help="Pay at most so much of the token of --pay-with."),
    ] = None
    another: Annotated[
        bool, Option("--another", help="Buy although you have an open purchase of this listing.")
    ] = False
    dry_run: DryRunOption = False


@app.command("buy", epilog='Example: outcry shop buy 7 --address "Ada Byron, 1 Main St, Leeds, UK"')
def buy(options: BuyOptions, number: ListingArgument) -> None:
    """Buy from a listing. The quote is shown first, and the money goes into escrow.

    If you repeat the command, it does not pay again unless you add --another.
    """
    if options.max_total is not None and options.pay_with is None:
        raise typer.BadParameter("--max-total needs a token; name it with --pay-with")

    async def work(trader: "Trader") -> None:
        if not (options.another or options.dry_run):
            await _check_unbought(trader, number)
        quote = await _quote(trader, number, options)
        result: dict[str, Any] = {"total": quote.total, "token": quote.listing.view.token}
        print_lines(options, _quote_lines(trader, quote))
        if quote.conversion:
            result["conversion"] = quote_fields(trader, quote.conversion)
            print_lines(options, quote_lines(result["conversion"]))
        address = options.address.strip() and quote.destination(options.address, options.country)
        print_lines(options, texts.quotation("ship to", address))
        if options.dry_run:
            print_result(options, result, [])
            return
        if quote.listing.view.kind == "goods" and not address:
            raise typer.BadParameter("these goods are shipped; say where to with --address")
        if not (options.yes or (quote.conversion and quote.conversion.needs_limit)):
            confirm("Buy it?")
        with progress("paying"):
            bought = await trader.marketplace.buy(
                quote,
                address=address,
                country=options.country,
                message=options.message,
                another=options.another,
            )
        lines = [f"purchase {bought.number} is paid into escrow", *next_lines(trader, bought)]
        print_result(options, result | {"purchase": bought}, lines)
        await open_room(trader, options, bought.number, address, options.message)

    with sending_may_end("To see whether it is paid: outcry shop purchases"):
        as_trader(options, work)


async def _check_unbought(trader: "Trader", number: int) -> None:
    """Name an open purchase before a quote can fail for the stock that it took.

    Errors: `PurchaseRepeated`.
    """
    from outcry.features.marketplace.client.faults import PurchaseRepeated

    page = await trader.marketplace.purchases_of(trader.address, role="buyer", only="open")
    for one in page.purchases:
        if one.listing == number:
            raise PurchaseRepeated(f"you have already bought this, as purchase {one.number}")


async def _quote(trader: "Trader", number: int, options: BuyOptions) -> "PurchaseQuote":
    """Quote the purchase that the options describe.

    Errors: those of `marketplace.quote`; `ListingChanged` above --max-total.
    """
    from outcry.client import amounts
    from outcry.features.marketplace.types.errors import ListingChanged

    quote = await trader.marketplace.quote(
        number,
        variant=options.variant,
        shipping=options.shipping,
        quantity=options.quantity,
        arbiter=None if options.arbiter is None else await address_of(trader, options.arbiter),
        pay_with=options.pay_with,
        slippage_percent=options.slippage,
        limit=options.max_total,
    )
    if options.max_total is not None and options.pay_with is not None:
        most = quote.conversion.given if quote.conversion else quote.total
        if most > amounts.units(options.max_total, trader.known_tokens.find(options.pay_with)[1]):
            cost = trader.marketplace.money_text(most, options.pay_with)
            raise ListingChanged(f"it can cost {cost}, which is above --max-total")
    return quote


def _quote_lines(trader: "Trader", quote: "PurchaseQuote") -> Iterator[str]:
    listing, view = quote.listing, quote.listing.view
    variant = listing.variants[quote.variant]
    yield row(f"listing {view.number}", listing.document.title)
    yield row("variant", variant.name)
    yield row("seller", texts.member_text(view.seller))
    yield row("reputation", texts.reputation_text(view.seller.as_seller))
    if quote.arbiter:
        yield row("arbiter", texts.arbiter_text(quote.arbiter))
    else:
        yield row("arbiter", "drawn by the network, if there is a dispute")
        yield from (row("or --arbiter", texts.arbiter_text(one)) for one in view.arbiters)
    yield row("pieces", f"{quote.quantity} at {variant.price} {view.token}")
    if listing.shipping:
        yield row("shipping", texts.shipping_text(listing.shipping[quote.shipping], view.token))
    refunds = f"; a refund comes in {view.token}" if quote.conversion else ""
    yield row("total", trader.marketplace.money_text(quote.total, view.token) + refunds)
