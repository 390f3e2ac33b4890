"""The commands that take a step in a purchase, from its acceptance to its reviews."""

from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import after_execution, as_trader, finish, sending_may_end
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.output import transferred
from outcry.features.marketplace.cli.options import AskingOptions, PurchaseArgument
from outcry.features.marketplace.cli.purchases import next_lines, state_lines
from outcry.features.marketplace.cli.texts import print_result, review_lines
from outcry.features.marketplace.types.terms import STARS_MAX

if TYPE_CHECKING:
    from outcry.client import Submission, Trader
    from outcry.features.marketplace.client import MarketplaceTrader

app = App()

Step = Callable[["MarketplaceTrader"], Awaitable["Submission"]]
RefundArgument = Annotated[
    str, typer.Argument(help="Amount that the buyer gets back, earlier refunds included; or all.")
]


def _take(options: OwnerOptions, number: int, step: Step, question: str = "") -> None:
    """Send a step, after the `question` if the options ask, and print the purchase."""

    async def work(trader: "Trader") -> None:
        shop = trader.marketplace
        if isinstance(options, AskingOptions):
            before = state_lines(trader, await shop.purchase(number))
            options.ask("\n".join([*filter(None, before), question]))
        result, lines = await finish(trader, await step(shop), wait=True), []
        with after_execution():
            result["purchase"] = found = await shop.purchase(number)
            reviews = [line for review in found.reviews for line in review_lines(review)]
            lines = [*state_lines(trader, found), *reviews, *next_lines(trader, found)]
        print_result(options, result, lines)

    with sending_may_end(f"To see the result: outcry shop status {number}"):
        as_trader(options, work)


@app.command("accept", epilog="Example: outcry shop accept 12")
def accept(options: OwnerOptions, number: PurchaseArgument) -> None:
    """Promise to ship. The buyer can no longer cancel."""
    _take(options, number, lambda shop: shop.accept(number))


@app.command("cancel", epilog="Example: outcry shop cancel 12")
def cancel(options: OwnerOptions, number: PurchaseArgument) -> None:
    """End a purchase that is not accepted yet. The buyer gets all money back."""
    _take(options, number, lambda shop: shop.cancel(number))


@app.command("ship", epilog='Example: outcry shop ship 12 --tracking "DHL 00340434"')
def ship(
    options: OwnerOptions,
    number: PurchaseArgument,
    tracking: Annotated[str, typer.Option("--tracking", help="Tracking number or message.")] = "",
    files: Annotated[
        list[Path] | None, typer.Option("--file", help="A file to deliver; once for each.")
    ] = None,
) -> None:
    """Say that the item is on its way, or deliver files. This also accepts the purchase.

    Only the buyer can read the message and the files. You pay for the storage of files.
    """

    async def step(shop: "MarketplaceTrader") -> "Submission":
        with transferred("delivering") as moved:
            return await shop.ship(number, tracking, files or (), progress=moved)

    _take(options, number, step)


@app.command("confirm", epilog="Example: outcry shop confirm 12")
def confirm(options: AskingOptions, number: PurchaseArgument) -> None:
    """Release the money to the seller, once you have what you bought."""
    question = "Pay the seller all that is in escrow? This is final."
    _take(options, number, lambda shop: shop.confirm(number), question)


@app.command("refund", epilog="Example: outcry shop refund 12 all")
def give_refund(options: AskingOptions, number: PurchaseArgument, refund: RefundArgument) -> None:
    """Give the buyer a part of the money back, or all of it."""
    _take(options, number, lambda shop: shop.refund(number, refund), f"Refund {refund}?")


@app.command("split", epilog="Example: outcry shop split 12 10")
def split(options: AskingOptions, number: PurchaseArgument, refund: RefundArgument) -> None:
    """Offer to end a purchase with a refund. It ends if the other side offers the same.

    To take your offer back, write withdraw in place of the amount.
    """
    offer = None if refund == "withdraw" else refund
    question = "Take your offer back?" if offer is None else f"Offer a refund of {offer}?"
    _take(options, number, lambda shop: shop.split(number, offer), question)


@app.command("dispute", epilog="Example: outcry shop dispute 12")
def dispute(options: AskingOptions, number: PurchaseArgument) -> None:
    """Ask the arbiter for a ruling. Then state your case with outcry shop talk."""
    question = "Ask for a ruling? The arbiter's fee comes out of the escrow."
    _take(options, number, lambda shop: shop.dispute(number), question)


@app.command("rule", epilog="Example: outcry shop rule 12 12.50")
def rule(options: AskingOptions, number: PurchaseArgument, refund: RefundArgument) -> None:
    """Decide a dispute as its arbiter. With a refund of 0, the seller wins."""
    _take(options, number, lambda shop: shop.rule(number, refund), f"Rule a refund of {refund}?")


@app.command("appeal", epilog="Example: outcry shop appeal 12")
def appeal(options: AskingOptions, number: PurchaseArgument) -> None:
    """Ask a drawn arbiter for a final ruling. If you gain nothing, your deposit pays for it."""
    _take(options, number, lambda shop: shop.appeal(number), "Pay the deposit, and appeal?")


@app.command("review", epilog='Example: outcry shop review 12 5 "As described, and quick"')
def review(
    options: OwnerOptions,
    number: PurchaseArgument,
    stars: Annotated[int, typer.Argument(min=1, max=STARS_MAX, help="Number of stars.")],
    text: Annotated[str, typer.Argument(help="Text of the review.")] = "",
) -> None:
    """Review the other side of an ended purchase. Both reviews become public together.

    If the purchase was refunded, this costs about a cent in its token.
    """
    _take(options, number, lambda shop: shop.review(number, stars, text))


@app.command("open-review", epilog="Example: outcry shop open-review 12")
def open_review(options: OwnerOptions, number: PurchaseArgument) -> None:
    """Publish your review if it is due, and validators have not done so."""
    _take(options, number, lambda shop: shop.open_review(number))


@app.command("answer", epilog='Example: outcry shop answer 12 "A new one is on its way"')
def answer(
    options: OwnerOptions,
    number: PurchaseArgument,
    text: Annotated[str, typer.Argument(help="Text of the answer.")],
) -> None:
    """Answer a buyer's review in public, once. If it was refunded, this costs about a cent."""
    _take(options, number, lambda shop: shop.answer(number, text))
