"""`outcry feed list | show | motions`."""

from typing import TYPE_CHECKING, Annotated, Literal

import typer

from outcry.cli.connect import ask
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.options import LimitOption
from outcry.cli.output import instant, print_json, print_table
from outcry.cli.scores import ppm_percent
from outcry.features.feeds.cli.texts import BeforeOption, feed_lines, print_lines, terms_lines

if TYPE_CHECKING:
    from collections.abc import Sequence

    from outcry.client import Viewer
    from outcry.features.feeds.types.responses import FeedReportView, FeedView

app = App()


@app.command("list", epilog="Example: outcry feed list --state pending")
def list_feeds(
    options: QueryOptions,
    state: Annotated[
        Literal["pending", "decided", "final", "void"] | None,
        typer.Option("--state", help="Show only feeds in this state."),
    ] = None,
    before: BeforeOption = None,
    limit: LimitOption = 50,
) -> None:
    """List pending and recent feeds, newest first."""
    feeds = ask(options.node, lambda it: it.feeds.list(state=state, before=before, limit=limit))
    rows = [
        [one.feed, one.title, instant(one.at_ms), one.state, one.reason or one.value_text or "-"]
        for one in feeds
    ]
    if options.as_json:
        print_json({"feeds": feeds})
    elif rows:
        print_table("feeds", ["feed>", "title", "time", "state", "value"], rows)
    else:
        typer.echo("no feeds were found; operators add them with: outcry vote feeds FILE")


@app.command("show", epilog="Example: outcry feed show 1")
def show(
    options: QueryOptions,
    feed: Annotated[int, typer.Argument(min=1, help="Its number in outcry feed list.")],
) -> None:
    """Show a feed's terms and value, or the voters' reports while it is pending."""

    async def work(viewer: "Viewer") -> "tuple[FeedView, Sequence[FeedReportView]]":
        found = await viewer.feeds.get(feed)
        return found, await viewer.feeds.reports(feed) if found.state == "pending" else []

    found, reports = ask(options.node, work)
    if options.as_json:
        print_json({"feed": found, "reports": reports})
        return
    print_lines(feed_lines(found))
    if rows := [[one.name, f"{ppm_percent(one.power_ppm):.1f}%", _said(one)] for one in reports]:
        print_table("reports", ["voter", "power>", "report"], rows)


@app.command("motions", epilog="Example: outcry feed motions")
def motions(options: QueryOptions) -> None:
    """Show the full terms of the feeds that operators are voting to add."""
    from msgspec.structs import asdict

    found = ask(options.node, lambda viewer: viewer.feeds.motions())
    if options.as_json:
        rows = [one._asdict() | {"feeds": list(map(asdict, one.feeds))} for one in found]
        print_json({"motions": rows})
        return
    for one in found:
        print_lines(terms_lines(one.feeds))
        typer.echo(f"{ppm_percent(one.support_ppm):g}% of the power is for this. To second it:")
        typer.echo(f"  outcry vote feeds --second {one.motion}\n")
    if not found:
        typer.echo("no motion to add feeds is open")


def _said(report: "FeedReportView") -> str:
    if not report.has_reported:
        return "none yet"
    return "cancelled" if report.value is None else report.value_text
