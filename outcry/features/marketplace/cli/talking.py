"""The commands for the private room of a purchase and the public discussion of a listing."""

from typing import TYPE_CHECKING, Annotated, Final

import typer

from outcry.cli.chat import commands as chat
from outcry.cli.connect import as_trader
from outcry.cli.option_groups import App, OwnerOptions, TraderOptions
from outcry.cli.output import print_json, progress, say
from outcry.features.marketplace.cli.options import ListingArgument, PurchaseArgument
from outcry.features.marketplace.types.discussions import discussion_room
from outcry.primitives.faults import Fault

if TYPE_CHECKING:
    from outcry.client import Trader

app = App()

ROOM_DEADLINE_S: Final = 20.0  # to open the room of a new purchase; then it is left for later

TextArgument = Annotated[str, typer.Argument(help="Message to send; without one, you only read.")]


async def open_room(trader: "Trader", options: OwnerOptions, number: int, *texts: str) -> None:
    """Found the room of a new purchase, and post these texts. A failure only gets a remark."""
    import trio

    from outcry.cli.chat.terminal.rooms import device_file

    try:
        with progress("opening the private room"), trio.fail_after(ROOM_DEADLINE_S):
            async with trader.marketplace.room(number, device_file(trader, options.wallet)) as room:
                for text in filter(str.strip, texts):
                    await room.say(text)
    except* (Fault, OSError, trio.TooSlowError):
        say(f"the seller has your order, but its room is not open: outcry shop talk {number}")


@app.command("talk", epilog='Example: outcry shop talk 12 "When will it arrive?"')
def talk(options: OwnerOptions, number: PurchaseArgument, text: TextArgument = "") -> None:
    """Read and write in the private room of a purchase. In a dispute, this invites the arbiter."""
    from outcry.cli.chat.terminal.rooms import device_file

    async def work(trader: "Trader") -> None:
        shop = trader.marketplace
        with progress("opening the private room"):
            async with shop.room(number, device_file(trader, options.wallet)) as room:
                if text:
                    await room.say(text)
                messages, absent = await room.history(), room.absent
        found = await shop.purchase(number)
        parties = {"buyer": found.buyer, "seller": found.seller, "arbiter": found.arbiter}
        roles = {party.address.lower(): role for role, party in parties.items() if party}
        for address in absent:
            say(f"{address} has no key that may chat, and cannot read this")
        if options.as_json:
            print_json({"room": room.name, "messages": list(map(chat.message_row, messages))})
        else:
            chat.print_messages(messages, roles)
            say(f"to stay there, or to send files: outcry chat join {room.name}")

    as_trader(options, work)


@app.command("discuss", epilog='Example: outcry shop discuss 7 "Does it come with a bulb?"')
def discuss(options: TraderOptions, number: ListingArgument, text: TextArgument = "") -> None:
    """Read the public discussion of a listing, or write there."""
    if text:
        chat.say(options, discussion_room(number), text)
    else:
        chat.history(options, discussion_room(number))
