"""The commands that read proven markets and the proven ledger."""

from itertools import zip_longest
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.account_names import shown_account
from outcry.cli.connect import as_viewer, ask
from outcry.cli.option_groups import App, OwnerOptions, QueryOptions
from outcry.cli.options import (
    MAIN_ACCOUNT,
    ROWS_MAX,
    FromOption,
    LimitOption,
    MarketArgument,
    OwnerArgument,
    ToOption,
)
from outcry.cli.output import instant, print_json, print_rows, print_table, say
from outcry.features.proven.cli.advice import proven_advice
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from outcry.client import Viewer

ROWS_DEFAULT = 20
_PPM_PER_PERCENT = 10_000
Rows = list[dict[str, Any]]

app = App()


def show_rows(options: QueryOptions, name: str, columns: str, rows: Rows) -> None:
    """Print rows as JSON, or these `columns` of them as a table."""
    if options.as_json:
        print_json({name: rows})
    else:
        headings = {one.removesuffix(">"): one.replace("_", " ") for one in columns.split()}
        print_rows(f"proven {name}", headings, rows)


@app.command("status", epilog="Example: outcry proven status")
def status(options: QueryOptions) -> None:
    """Show the proven markets, their states, and the blocks that are not final."""
    from outcry.features.proven.cli.texts import money
    from outcry.features.proven.client.viewer import find_grid

    state = ask(options.node, lambda viewer: viewer.proven.status())
    if options.as_json:
        print_json(state)
        return
    fees = (" ".join(money(state, one.token, one.fee_units)) for one in state.tokens)
    oldest = "".join(f", the oldest of {instant(one.time_ms)}" for one in state.pending[:1])
    unproved = state.pending_slots - state.proved_slots
    proved = f"; {state.proved_slots} proved ones await finality" if state.proved_slots else ""
    lines = {
        "markets": f"WAIT, because {state.waiting}" if state.waiting else "take orders",
        "contract": f"{state.contract}, state {state.state}, on chain {state.chain_id}",
        "blocks": f"{state.final_blocks} final, {state.pending_blocks} not yet{oldest}",
        "backlog": f"{unproved} of {state.backlog_slots} slots{proved}",
        "payments": f"cost {' or '.join(fees)}",
    }
    for name, line in lines.items():
        typer.echo(harmless(f"{name:<9} {line}"))
    for old in state.earlier:
        place = f"{old.contract}, state {old.state}, until {instant(old.time_ms)}"
        typer.echo(harmless(f"{'earlier':<9} {place}"))
    rows = []
    for one in state.markets:
        grid, rates = find_grid(state, one.symbol), (one.maker_ppm, one.taker_ppm)
        steps = grid.price_text(1), grid.size_text(1), grid.money_text(one.minimum_units)
        rows.append([one.symbol, *steps, *(ppm / _PPM_PER_PERCENT for ppm in rates)])
    columns = ["market", "price step>", "size step>", "minimum>", "maker %>", "taker %>"]
    print_table("proven markets", columns, rows)


@app.command("book", epilog="Example: outcry proven book XOM-USD")
def book(
    options: QueryOptions,
    market: MarketArgument,
    depth: Annotated[
        int, typer.Option(min=1, max=ROWS_MAX, help="Number of price levels on each side.")
    ] = ROWS_DEFAULT,
) -> None:
    """Show the best bids and asks of a proven market."""

    async def work(viewer: "Viewer") -> list[list[tuple[str, str]]]:
        grid = await viewer.proven.grid(market)
        found = await viewer.proven.book(grid.symbol, depth)
        return [
            [(grid.price_text(price), grid.size_text(size)) for price, size in levels]
            for levels in (found.bids, found.asks)
        ]

    bids, asks = ask(options.node, work)
    if options.as_json:
        print_json({"market": market, "bids": bids, "asks": asks})
    else:
        rows = [[*bid[::-1], *sale] for bid, sale in zip_longest(bids, asks, fillvalue=("", ""))]
        print_table(f"proven {market}", ["size>", "bid>", "ask>", "size>"], rows)


@app.command("trades", epilog="Example: outcry proven trades XOM-USD")
def trades(
    options: QueryOptions,
    market: MarketArgument,
    limit: LimitOption = ROWS_DEFAULT,
    start: FromOption = None,
    end: ToOption = None,
) -> None:
    """List the trades of a proven market, newest first."""

    async def work(viewer: "Viewer") -> Rows:
        grid = await viewer.proven.grid(market)
        return [
            {
                "trade": one.number,
                "time": instant(one.time_ms),
                "side": one.side,
                "price": grid.price_text(one.price),
                "size": grid.size_text(one.size),
                "state": one.state,
            }
            for one in await viewer.proven.trades(
                grid.symbol, limit=limit, start_ms=start, end_ms=end
            )
        ]

    show_rows(options, "trades", "trade> time side price> size> state", ask(options.node, work))


@app.command("balance", epilog="Example: outcry proven balance")
def balance(options: OwnerOptions, who: OwnerArgument = None) -> None:
    """Show the balances in the proven ledger, now and in the last final block."""
    from outcry.features.proven.cli.texts import GUARANTEES, balance_rows

    find = shown_account(who, MAIN_ACCOUNT, options.wallet)

    async def work(viewer: "Viewer") -> Rows:
        state, (owner, _) = await viewer.proven.status(), await find(viewer)
        return balance_rows(state, await viewer.proven.accounts_of(owner))

    with proven_advice():
        rows = as_viewer(options.node, work)
    show_rows(options, "balances", "account> token free> reserved> final>", rows)
    say(GUARANTEES)
    say("to check them on the chain: outcry state balance" if rows else "next: outcry proven move")


@app.command("history", epilog="Example: outcry proven history --void")
def history(
    options: OwnerOptions,
    who: OwnerArgument = None,
    void: Annotated[bool, typer.Option("--void", help="Only what a revert has undone.")] = False,
    limit: LimitOption = ROWS_DEFAULT,
) -> None:
    """List your trades, deposits and payments in the proven ledger, newest first."""
    from outcry.features.proven.cli.texts import entry_row

    find = shown_account(who, MAIN_ACCOUNT, options.wallet)

    async def work(viewer: "Viewer") -> Rows:
        state, (owner, _) = await viewer.proven.status(), await find(viewer)
        entries = await viewer.proven.history_of(owner, "void" if void else None, limit=limit)
        return [entry_row(state, one) | {"entry": one} for one in entries]

    show_rows(options, "history", "time what fee> state", as_viewer(options.node, work))
