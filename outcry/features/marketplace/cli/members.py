"""The commands for profiles and for the register of arbiters."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.account_names import shown_account
from outcry.cli.connect import as_viewer, send
from outcry.cli.option_groups import App, OwnerOptions, OwnerSendOptions, QueryOptions
from outcry.cli.options import OwnerArgument
from outcry.cli.output import print_json, print_table, say
from outcry.features.marketplace.cli import texts
from outcry.features.marketplace.cli.texts import row
from outcry.primitives.faults import RemoteFault

if TYPE_CHECKING:
    from outcry.client import Submission, Trader, Viewer

app = App()
arbiter_app = App(
    help="Become an arbiter of disputes, or retire.",
    epilog="Example: outcry shop arbiter register 100 --fee 2 --language en",
    no_args_is_help=True,
)


@app.command("profile", epilog='Example: outcry shop profile --about "Lamps, made by hand"')
def profile(
    options: OwnerSendOptions,
    owner: OwnerArgument = None,
    about: Annotated[str | None, typer.Option(help="Set the text of your profile.")] = None,
    location: Annotated[str | None, typer.Option(help="Set your location.")] = None,
    picture: Annotated[Path | None, typer.Option(help="Set your picture.")] = None,
    remove: Annotated[bool, typer.Option("--remove", help="Remove your profile.")] = False,
) -> None:
    """Show an owner's profile and reputation, or change yours. It reserves a listing's bond."""
    is_changed = (about, location, picture) != (None, None, None)
    if (owner is not None) + is_changed + remove > 1:
        raise typer.BadParameter("a profile is shown, changed or removed; ask for one of these")

    async def change(trader: "Trader") -> "Submission":
        return await trader.marketplace.set_profile(about=about, location=location, picture=picture)

    if remove:
        send(lambda trader: trader.marketplace.remove_profile(), "your profile is removed", options)
    elif is_changed:
        send(change, "your profile is published", options)
    else:
        _show_profile(options, owner)


def _show_profile(options: OwnerOptions, owner: str | None) -> None:
    find = shown_account(owner, options.account, options.wallet)

    async def work(viewer: "Viewer") -> None:
        address, _ = await find(viewer)
        member, found = await viewer.marketplace.member(address), None
        lines = [
            row("owner", texts.member_text(member)),
            row("as seller", texts.reputation_text(member.as_seller)),
            row("as buyer", texts.reputation_text(member.as_buyer)),
        ]
        try:
            found = await viewer.marketplace.profile(address)
            lines += [row("location", found.location), *texts.quotation("about", found.about)]
        except RemoteFault as fault:  # a damaged profile must not hide a bad reputation
            say(f"the profile cannot be read ({fault.code})")
        texts.print_result(options, {"member": member, "profile": found}, lines)

    as_viewer(options.node, work)


@app.command("arbiters", epilog="Example: outcry shop arbiters")
def arbiters(options: QueryOptions) -> None:
    """List the active arbiters with their bonds, fees and records."""

    async def work(viewer: "Viewer") -> None:
        found = [one for one in await viewer.marketplace.arbiters() if one.is_active]
        least = (await viewer.marketplace.overview()).arbiter_bond_min
        if options.as_json:
            print_json({"arbiters": found, "bond_min": least})
            return
        rows = [
            [
                one.name or one.address,
                viewer.stake_text(one.bond),
                texts.percent_text(one.fee_ppm),
                *(", ".join(one.languages), one.cases, one.rulings, one.missed),
            ]
            for one in found
        ]
        columns = ["arbiter", "bond>", "fee>", "languages", "cases>", "rulings>", "missed>"]
        print_table(f"arbiters; the least bond is {viewer.stake_text(least)}", columns, rows)

    as_viewer(options.node, work)


@arbiter_app.command("register", epilog=arbiter_app.info.epilog)
def register(
    options: OwnerSendOptions,
    bond: Annotated[str, typer.Argument(help="Your whole bond, in the stake token.")],
    fee: Annotated[str, typer.Option(metavar="PERCENT", help="Your fee for a ruling.")],
    languages: Annotated[
        list[str], typer.Option("--language", help="A language, such as en; once for each.")
    ],
) -> None:
    """Take disputes, or change your terms. If you miss a deadline, you lose a part of the bond."""
    done = "you are an arbiter; to see your cases: outcry shop watch"
    send(lambda trader: trader.marketplace.register_arbiter(bond, fee, languages), done, options)


@arbiter_app.command("retire", epilog="Example: outcry shop arbiter retire")
def retire(options: OwnerSendOptions) -> None:
    """Take no more disputes. The bond is free 30 days after the last one has ended."""
    send(lambda trader: trader.marketplace.retire_arbiter(), "you take no more disputes", options)
