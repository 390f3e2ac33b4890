"""The commands of `outcry vote` that add and void feeds."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import ask
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import DryRunOption, YesOption
from outcry.cli.output import print_json
from outcry.features.feeds.cli.texts import feed_lines, is_approved, terms_lines

if TYPE_CHECKING:
    from outcry.client import Trader, Viewer
    from outcry.exchange.types.actions import Action
    from outcry.features.feeds.types.records import FeedTerms

app = App()


@app.command("feeds", epilog="Example: outcry vote feeds feeds.toml")
def add_feeds(
    options: OwnerOptions,
    file: Annotated[
        Path | None, typer.Argument(metavar="FILE", help="The feeds: see docs/feeds/feeds.md.")
    ] = None,
    second: Annotated[
        str | None,
        typer.Option("--second", metavar="ID", help="Vote for this one of outcry feed motions."),
    ] = None,
    dry_run: DryRunOption = False,
    yes: YesOption = False,
) -> None:
    """Vote to add the feeds in a file, or those of a pending motion.

    Their terms are shown first. Operators with four fifths of the power have to vote for the same.
    This replaces your vote for other feeds that have not been added yet.
    """
    from msgspec.structs import asdict

    from outcry.features.feeds.cli.feed_file import read_feeds
    from outcry.features.feeds.types.actions import AddFeeds
    from outcry.features.staking.cli.casting import cast_vote

    async def checked(viewer: "Viewer") -> AddFeeds:
        feeds = written or await _pending(viewer, str(second))
        await _check(viewer, feeds)
        return AddFeeds(feeds)

    async def motion(_trader: "Trader") -> "Action":
        return action

    if (file is None) == (second is None):
        raise typer.BadParameter("give either a file or --second")
    written = read_feeds(file) if file else []
    action = ask(options.node, checked)
    name = f"0x{action.name().hex()}"
    lines = [f"motion {name}", *terms_lines(action.feeds)]
    if is_approved(lines, as_json=options.as_json, dry_run=dry_run, yes=yes):
        cast_vote(motion, options)
    elif options.as_json:
        print_json({"motion": name, "feeds": list(map(asdict, action.feeds))})


@app.command("void-feeds", epilog="Example: outcry vote void-feeds 4 5")
def void_feeds(
    options: OwnerOptions,
    feeds: Annotated[list[int], typer.Argument(min=1, help="Their numbers in outcry feed list.")],
    yes: YesOption = False,
) -> None:
    """Vote to void feeds that are not final, so that each contract on them pays one half.

    A feed is void once operators with four fifths of the power name it. If your last such vote is
    still open, name its feeds again.
    """
    from outcry.features.staking.cli.casting import cast_vote

    async def motion(trader: "Trader") -> "Action":
        action = trader.feeds.void_motion(feeds)
        lines: list[str] = []
        for number in action.feeds:
            feed = await trader.feeds.get(number)
            lines += feed_lines(feed)
            if feed.state in ("final", "void"):
                lines.append(f"warning: feed {number} is {feed.state}, so no vote changes it")
        is_approved(lines, as_json=options.as_json, dry_run=False, yes=yes)
        return action

    cast_vote(motion, options)


async def _pending(viewer: "Viewer", motion: str) -> "list[FeedTerms]":
    for one in await viewer.feeds.motions():
        if one.motion == "0x" + motion.strip().lower().removeprefix("0x"):
            return one.feeds
    raise typer.BadParameter("no such motion is open; see outcry feed motions")


async def _check(viewer: "Viewer", feeds: "list[FeedTerms]") -> None:
    """Name the first feed that the network would refuse, or that its source cannot answer."""
    from outcry.features.feeds.lib.kinds import check_arguments
    from outcry.features.feeds.rules.timing import check_terms, timing_of
    from outcry.primitives.faults import Fault

    now_ms = (await viewer.status()).time_ms
    for terms in feeds:
        try:
            check_terms(terms, timing_of(viewer.genesis.exchange), now_ms)
            check_arguments(terms)
        except Fault as fault:
            fault.add_note(f"in the feed {terms.title!r}")
            raise
