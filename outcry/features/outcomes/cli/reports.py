"""`outcry outcome list | show | orders | positions | history`."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Annotated, Any, Literal

import typer

from outcry.cli.connect import as_trader, ask
from outcry.cli.option_groups import App, QueryOptions, TraderOptions
from outcry.cli.options import LimitOption
from outcry.cli.output import instant, print_json, print_table
from outcry.features.feeds.cli.texts import BeforeOption, feed_lines, print_lines
from outcry.features.outcomes.cli.tickets import (
    ONE_HALF,
    OutcomeArgument,
    amount_text,
    cap_line,
    price_text,
)

if TYPE_CHECKING:
    from outcry.client import Trader, Viewer
    from outcry.features.outcomes.types.responses import (
        OutcomeBookView,
        OutcomeEntryView,
        OutcomeView,
    )

app = App()

Rows = list[list[Any]]


@app.command("list", epilog="Example: outcry outcome list --state open")
def list_markets(
    options: QueryOptions,
    state: Annotated[
        Literal["open", "closed", "decided", "paying", "paid"] | None,
        typer.Option("--state", help="Show only markets in this state; default: all but paid."),
    ] = None,
    feed: Annotated[
        int | None, typer.Option("--feed", min=1, help="Show only markets on this feed.")
    ] = None,
    before: BeforeOption = None,
    limit: LimitOption = 50,
) -> None:
    """List outcome markets, newest first, with the prices at which you can buy Yes and No."""

    async def work(viewer: "Viewer") -> "Sequence[OutcomeView]":
        if found := await viewer.outcomes.list(state=state, feed=feed, before=before, limit=limit):
            await _note_access(viewer)
        return found

    markets = ask(options.node, work)
    rows: Rows = [
        [
            one.outcome,
            one.question,
            price_text(one.ask),
            _no_price(one.bid),
            instant(one.feed.closes_ms),
            _state(one),
        ]
        for one in markets
    ]
    _print(options, "markets", markets, "market> question yes> no> closes state", rows)


@app.command("show", epilog="Example: outcry outcome show 1")
def show(options: QueryOptions, market: OutcomeArgument) -> None:
    """Show a market with its feed and its book."""

    async def work(viewer: "Viewer") -> "tuple[OutcomeView, OutcomeBookView | None]":
        found = await viewer.outcomes.get(market)
        await _note_access(viewer)
        return found, await viewer.outcomes.book(market) if found.state == "open" else None

    found, book = ask(options.node, work)
    if options.as_json:
        print_json({"market": found, "book": book})
        return
    lines = [
        f"outcome market {found.outcome}: {found.question!r}",
        f"  {_state(found)}; volume: {found.volume}, last price of Yes: {price_text(found.last)}",
        *([f"  it takes no orders, because {found.halt}"] if found.halt else []),
        f"  discussion: outcry chat history {found.room}",
    ]
    print_lines([*lines, *feed_lines(found.feed), *([cap_line(found), ONE_HALF] if book else [])])
    if book is not None:
        sides = ("buy Yes or sell No", book.asks[::-1]), ("sell Yes or buy No", book.bids)
        rows: Rows = [
            [offer, price_text(ticks), _no_price(ticks), size]
            for offer, levels in sides
            for ticks, size in levels
        ]
        _print(options, "offers", book, "to yes> no> contracts>", rows)


@app.command("orders", epilog="Example: outcry outcome orders")
def orders(options: TraderOptions) -> None:
    """List your resting orders in outcome markets."""
    found = as_trader(options, lambda trader: trader.outcomes.account()).orders
    rows: Rows = [
        [one.outcome, one.order, one.side, one.answer, price_text(one.price), one.remaining]
        for one in found
    ]
    _print(options, "orders", found, "market> order> side answer price> remaining>", rows)


@app.command("positions", epilog="Example: outcry outcome positions")
def positions(options: TraderOptions) -> None:
    """List your contracts, including those that your orders offer."""
    found = as_trader(options, lambda trader: trader.outcomes.account()).positions
    rows: Rows = [
        [one.market.outcome, one.market.question, one.yes, one.no, _state(one.market)]
        for one in found
    ]
    _print(options, "positions", found, "market> question yes> no> state", rows)


@app.command("history", epilog="Example: outcry outcome history --limit 20")
def history(options: TraderOptions, before: BeforeOption = None, limit: LimitOption = 50) -> None:
    """List your fills and payouts, newest first."""

    async def work(trader: "Trader") -> "tuple[Sequence[OutcomeEntryView], Rows]":
        terms = await trader.outcomes.terms()
        entries = await trader.outcomes.history(before=before, limit=limit)
        return entries, [
            [one.position, instant(one.time_ms), one.outcome, one.kind, one.yes, one.no]
            + [f"{amount_text(trader, terms, it)} {terms.token}" for it in (one.units, one.fee)]
            for one in entries
        ]

    entries, rows = as_trader(options, work)
    _print(options, "entries", entries, "number> time market> kind yes> no> amount> fee>", rows)


async def _note_access(viewer: "Viewer") -> None:
    terms = await viewer.outcomes.terms()
    if not terms.is_on:
        typer.echo("note: outcome markets are switched off, so you can only sell", err=True)
    elif terms.requirement is not None:
        typer.echo("note: buying needs a credential; see docs/trading/credentials.md", err=True)


def _print(options: QueryOptions, name: str, found: object, columns: str, rows: Rows) -> None:
    if options.as_json:
        print_json({name: found})
    elif rows:
        print_table(name, columns.split(), rows)
    else:
        typer.echo(f"there are no {name}")


def _no_price(yes_ticks: int | None) -> str:
    from outcry.features.outcomes.types.actions import ticks_of

    return price_text(yes_ticks and ticks_of("no", yes_ticks))


def _state(market: "OutcomeView") -> str:
    if market.halt:
        return "halted"
    if market.result in ("yes", "no"):
        return f"{market.state}: {market.result.title()} won"
    return f"{market.state}: {market.result}" if market.result else market.state
