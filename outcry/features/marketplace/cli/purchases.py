"""The commands that show purchases: their state, their deadline, and what you can do."""

from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Final, Literal

import typer

from outcry.cli.connect import as_trader
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.output import print_json, print_json_line, print_table, progress, say, transferred
from outcry.features.marketplace.cli import texts
from outcry.features.marketplace.cli.options import BeforeOption, PageOption, PurchaseArgument
from outcry.features.marketplace.cli.texts import print_lines, print_result, quotation, row
from outcry.features.marketplace.types.terms import OPEN, SIDES, Role
from outcry.primitives.faults import RemoteFault

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.features.marketplace.types.responses import PurchaseView

app = App()

_OUTCOMES: Final = {
    "paid": "unless the seller accepts, the buyer is refunded",
    "accepted": "unless the seller ships, the buyer is refunded",
    "shipped": "unless there is a dispute, the seller is paid",
    "drawing": "unless an arbiter can be drawn, a ruling stands, or else each side gets half",
    "disputed": "unless the arbiter rules, another one is drawn",
    "ruled": "unless a side appeals, the ruling is paid out",
}
_LAST_OUTCOME: Final = "unless the arbiter rules, each side gets half"
_COMMANDS: Final = {  # of the steps that need more than their name and the purchase
    "ship": "ship {} --tracking TEXT",
    "refund": "refund {} REFUND",
    "split": "split {} REFUND",
    "rule": "rule {} REFUND",
    "review": "review {} STARS TEXT",
    "open_review": "open-review {}",
    "answer": "answer {} TEXT",
}


def _has_turn(trader: "Trader", purchase: "PurchaseView") -> bool:
    role = trader.marketplace.role_in(purchase)
    return role is not None and getattr(purchase, role).has_turn


def next_lines(trader: "Trader", purchase: "PurchaseView") -> Iterator[str]:
    """The outcome at the deadline of a purchase, and the commands that this trader has for it."""
    role, deadline = trader.marketplace.role_in(purchase), texts.minute_text(purchase.deadline_ms)
    steps = list(getattr(purchase, role).steps) if role else []
    if purchase.state in _OUTCOMES:
        is_last = purchase.state == "disputed" and purchase.is_last_hearing
        yield row(
            "deadline", f"{deadline}: {_LAST_OUTCOME if is_last else _OUTCOMES[purchase.state]}"
        )
        steps += ["talk"] if role else []
    elif "review" in steps:
        yield row("deadline", f"{deadline} for your review")
    if "accept" in steps:
        steps.insert(1, "ship")
    if role == "buyer" and purchase.delivery:
        steps.insert(0, "download")
    commands = dict(_COMMANDS)
    if purchase.kind == "digital":
        commands["ship"] = "ship {} --file FILE"
    if purchase.state in ("drawing", "disputed", "ruled"):
        commands["confirm"] = "confirm {} # gives up the dispute: the seller gets all"
    label = "your turn" if _has_turn(trader, purchase) else "you can"
    for place, step in enumerate(steps):
        command = commands.get(step, step + " {}").format(purchase.number)
        yield row("" if place else label, f"outcry shop {command}")


def state_lines(trader: "Trader", purchase: "PurchaseView") -> Iterator[str]:
    """The state of a purchase, and where its money is."""
    money = partial(trader.marketplace.money_text, token=purchase.token)
    yield row(f"purchase {purchase.number}", f"{purchase.state}: {purchase.title}")
    for label, units in (
        ("total", purchase.total),
        ("refunded", purchase.refunded),
        ("to the seller", purchase.proceeds),
        ("commission", purchase.commission),
        ("arbiter's fee", purchase.arbiter_fee),
    ):
        yield row(label, money(units) if units else "")
    if purchase.ruling is not None:
        yield row("ruling", f"a refund of {money(purchase.ruling)}")
    if purchase.state == "ruled":
        yield row("appeal", f"needs a deposit of {money(purchase.appeal_deposit)}")
    for side in SIDES:
        if (offer := getattr(purchase, side).offer) is not None:
            yield row("offer", f"the {side} would end it with a refund of {money(offer)}")


@app.command("purchases", epilog="Example: outcry shop purchases --role seller --only turn")
def purchases(
    options: OwnerOptions,
    role: Annotated[
        Role | None, typer.Option(help="Only those in which you have this role.")
    ] = None,
    only: Annotated[
        Literal["all", "open", "turn"], typer.Option(help="With turn, those that wait for you.")
    ] = "all",
    before: BeforeOption = None,
    limit: PageOption = 50,
) -> None:
    """List your purchases, sales and cases, newest first."""

    async def work(trader: "Trader") -> None:
        shop = trader.marketplace
        page = await shop.purchases_of(
            trader.address, role=role, only=only, before=before, limit=limit
        )
        if options.as_json:
            print_json(page)
            return
        rows = [
            [
                one.number,
                shop.role_in(one),
                one.state + (", your turn" if _has_turn(trader, one) else ""),
                texts.minute_text(one.deadline_ms) if one.state in OPEN else "",
                shop.money_text(one.total, one.token),
                texts.one_line(one.title),
            ]
            for one in page.purchases
        ]
        print_table("purchases", ["purchase>", "you", "state", "deadline", "total>", "title"], rows)
        if page.next is not None:
            say(f"for more, add --before {page.next}")

    as_trader(options, work)


@app.command("status", epilog="Example: outcry shop status 12")
def status(options: OwnerOptions, number: PurchaseArgument) -> None:
    """Show a purchase, its deadline and your next commands; to the seller also the address."""

    async def work(trader: "Trader") -> None:
        found = await trader.marketplace.purchase(number)
        with progress("reading the notes"):
            notes = await _notes(trader, found)
        parties = {"buyer": found.buyer, "seller": found.seller, "arbiter": found.arbiter}
        lines = [
            *state_lines(trader, found),
            row(
                "pieces", f"{found.quantity} of listing {found.listing}, revision {found.revision}"
            ),
            row("variant", found.variant),
            row("shipping", found.shipping),
            *(row(role, f"{one.name} {one.address}") for role, one in parties.items() if one),
            *(line for label, text in notes.items() for line in quotation(label, text)),
            *(line for review in found.reviews for line in texts.review_lines(review)),
            *next_lines(trader, found),
        ]
        print_result(options, {"purchase": found, **notes}, lines)

    as_trader(options, work)


async def _notes(trader: "Trader", purchase: "PurchaseView") -> dict[str, str]:
    """The texts that the other side has sealed to this trader, as far as they can be read."""
    shop, role = trader.marketplace, trader.marketplace.role_in(purchase)
    if role == "buyer" and purchase.delivery:
        with suppress(RemoteFault):  # `download` shows it, or says why not
            return {"tracking": (await shop.delivery_note(purchase.number)).message}
    if role == "seller" and purchase.state in OPEN:
        try:
            note = await shop.order_note(purchase.number)
        except RemoteFault as fault:
            say(f"the address cannot be read ({fault.code}); ask for it with outcry shop talk")
        else:
            return {"address": note.address, "message": note.message}
    return {}


@app.command("watch", epilog="Example: outcry shop watch")
def watch(options: OwnerOptions) -> None:
    """Show the purchases that wait for you, then each change, until you press Ctrl-C."""

    async def work(trader: "Trader") -> None:
        async with trader.marketplace.watch() as changes:
            say("watching your purchases, sales and cases")
            async for one in changes:
                if options.as_json:
                    print_json_line({"purchase": one, "is_your_turn": _has_turn(trader, one)})
                else:
                    print_lines(options, [*state_lines(trader, one), *next_lines(trader, one), " "])

    as_trader(options, work)


@app.command("download", epilog="Example: outcry shop download 12 --output goods")
def download(
    options: OwnerOptions,
    number: PurchaseArgument,
    to: Annotated[
        Path | None,
        typer.Option("--output", metavar="DIR", help="Folder; default: purchase-NUMBER."),
    ] = None,
    listing: Annotated[
        bool, typer.Option("--listing", help="Save the listing as it was bought instead.")
    ] = False,
) -> None:
    """Save the files that the seller has delivered. No file of yours is replaced."""
    folder = to or Path(f"purchase-{number}")

    async def work(trader: "Trader") -> None:
        shop, message = trader.marketplace, ""
        with transferred("downloading") as moved:
            if listing:
                bundle = (await shop.purchase(number)).bundle
                paths = await shop.save_listing(bundle, folder, progress=moved)
            else:
                delivery = await shop.download(number, folder, progress=moved)
                message, paths = delivery.message, delivery.files
        lines = [*quotation("message", message), *(row("saved", str(path)) for path in paths)]
        print_result(options, {"message": message, "files": paths}, lines)

    as_trader(options, work)
