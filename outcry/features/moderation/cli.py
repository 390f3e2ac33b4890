"""The commands of `outcry shop` for reports, terms, delisting and the deny list."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated, cast

import typer

from outcry.cli.connect import ask, send
from outcry.cli.option_groups import App, OwnerSendOptions, QueryOptions
from outcry.cli.options import ConfigOption, JsonOption
from outcry.cli.output import confirm, print_json, print_table, progress, say
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import Submission, Trader
    from outcry.features.moderation.types import ReportReason

app = App()

ListingArgument = Annotated[int, typer.Argument(min=1, help="The number of the listing.")]


@app.command("terms", epilog="Example: outcry shop terms")
def terms(
    options: QueryOptions,
    proposed: Annotated[
        bool, typer.Option("--proposed", help="Show the terms that operators vote for instead.")
    ] = False,
) -> None:
    """Show the terms of the marketplace, with the goods that it forbids."""
    shown: object
    if proposed:
        found = ask(options.node, lambda viewer: viewer.moderation.proposed_terms())
        texts = [f"{_power(one.support_ppm)} of the power vote for:\n{one.text}" for one in found]
        shown, text = {"proposals": found}, "\n\n".join(texts) or "no other terms are proposed"
    else:
        present = ask(options.node, lambda viewer: viewer.moderation.terms())
        shown, text = present, present.text
    if options.as_json:
        print_json(shown)
    else:
        typer.echo(harmless(text))


@app.command("report", epilog='Example: outcry shop report 12 fraud --remark "Stolen pictures"')
def report(
    options: OwnerSendOptions,
    listing: ListingArgument,
    reason: Annotated[
        str, typer.Argument(help="One of forbidden, fraud, counterfeit, abuse, spam, other.")
    ],
    remark: Annotated[str, typer.Option("--remark", help="Details for the operators.")] = "",
) -> None:
    """Report a listing to the operators. The report and your address are public."""
    given = cast("ReportReason", reason.strip().lower())  # the SDK checks it
    done = f"listing {listing} is reported"
    send(lambda trader: trader.moderation.report(listing, given, remark), done, options)


@app.command("reports", epilog="Example: outcry shop reports --operator 0x...")
def reports(
    options: QueryOptions,
    operator: Annotated[
        str | None,
        typer.Option(
            "--operator",
            metavar="ADDRESS",
            help="Leave out what this operator has dismissed or voted against.",
        ),
    ] = None,
) -> None:
    """Show the queue of reported listings, the most reported first."""
    from outcry.client import parse_address

    address = None if operator is None else parse_address(operator)
    with progress("reading the reports"):
        found = ask(options.node, lambda viewer: viewer.moderation.reports(address))
    if options.as_json:
        print_json({"listings": found})
        return
    if not found:
        typer.echo("no report is waiting")
    for entry in found:
        title = (
            f"listing {entry.listing}, revision {entry.revision}: "
            f"{_power(entry.delisting_ppm)} of the power vote to delist it\n"
            f"seller {entry.seller}\nbundle {entry.bundle}"
        )
        rows = [[it.revision, it.reason, it.reporter, it.remark] for it in entry.reports]
        lines = [[" ".join(str(cell).split()) for cell in row] for row in rows]
        print_table(title, ["revision>", "reason", "reporter", "remark"], lines)


@app.command("dismiss", epilog="Example: outcry shop dismiss 12")
def dismiss(options: OwnerSendOptions, listing: ListingArgument) -> None:
    """As an operator, take a listing out of your queue until it is reported again."""
    from outcry.features.staking.cli.shared import staker

    async def work(trader: "Trader") -> "Submission":
        trader = await staker(trader)
        return await trader.moderation.dismiss(listing)

    send(work, "the reports are dismissed", options)


@app.command("delist", epilog="Example: outcry shop delist 12")
def delist(
    options: OwnerSendOptions,
    listing: ListingArgument,
    yes: Annotated[bool, typer.Option("--yes", help="Vote without asking.")] = False,
) -> None:
    """As an operator, vote to take a listing off the network.

    With a third of the power the listing ends, purchases that are not shipped are refunded, and the
    seller loses the bond. You cannot take the vote back.
    """
    from outcry.features.staking.cli.shared import staker

    async def work(trader: "Trader") -> "Submission":
        trader = await staker(trader)
        return await trader.moderation.delist(listing)

    if not yes:
        confirm(f"Vote to delist listing {listing}? You cannot take that back.")
    send(work, f"your vote against listing {listing}", options)


@app.command("deny", epilog='Example: outcry shop deny --config node.toml --word "ivory"')
def deny(
    config: ConfigOption = Path("node.toml"),
    cids: Annotated[
        list[str] | None, typer.Option("--cid", help="A file, a picture or a listing's bundle.")
    ] = None,
    sellers: Annotated[
        list[str] | None, typer.Option("--seller", metavar="ADDRESS", help="A seller.")
    ] = None,
    words: Annotated[
        list[str] | None, typer.Option("--word", help="A word, or several in a row.")
    ] = None,
    allow: Annotated[
        bool, typer.Option("--allow", help="Add exceptions, which override earlier rules.")
    ] = False,
    as_json: JsonOption = False,
) -> None:
    """As an operator, add rules to your node's deny list; without any, check the list.

    A running node follows within seconds, and deletes the denied files that it has. You can repeat
    --cid, --seller and --word.
    """
    from outcry.node.config import load_config
    from outcry.node.files.deny_list import append_rules, read_rules

    added = ["!" * allow + rule for rule in _rules(cids or [], sellers or [], words or [])]
    settings = load_config(config)
    path = settings.path(settings.storage.deny_list)
    with progress("reading the deny list"):
        before = read_rules(path)
    if added:
        append_rules(path, added)
    count = before.count + len(added)
    if as_json:
        skipped = [{"line": line, "reason": reason} for line, reason in before.skipped]
        print_json({"path": path, "rules": count, "added": added, "skipped": skipped})
        return
    for line, reason in before.skipped:
        say(f"line {line} is skipped: {reason}")
    typer.echo(f"rules in {path}: {count}, new: {len(added)}")


def _rules(cids: list[str], sellers: list[str], words: list[str]) -> list[str]:
    """The lines that deny these. Errors: BadParameter, `InvalidKey`."""
    from outcry.client import parse_address
    from outcry.primitives.ipfs import denylist

    rules = [denylist.seller_rule(parse_address(seller)) for seller in sellers]
    try:
        return [*rules, *map(denylist.cid_rule, cids), *map(denylist.word_rule, words)]
    except ValueError as error:
        raise typer.BadParameter(str(error)) from None


def _power(ppm: int) -> str:
    return f"{ppm // 1_000 / 10:.1f}%"
