"""`outcry solver`: run a solver, set its bond, and show its state.

With `--json`, each line of `run` has `time_ms`, `event` and `text`, and these further fields:

quotes                                        `count`, if it changes
opened, refunded, hedged, unhedged, reminded  `lock`
refused                                       `lock`, `reason`
completed, abandoned, missed, expired         `lock`, `profit_usd`
rebalance                                     `pair`
error                                         `code`; all other swaps and chains go on
stopped                                       `open`
"""

import time
from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack, aclosing, asynccontextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import as_trader, send
from outcry.cli.option_groups import App, OwnerOptions, OwnerSendOptions
from outcry.cli.options import ChainsOption, OnlyTokenArgument
from outcry.cli.output import instant, print_json, print_json_line, print_rows, progress
from outcry.cli.whole_balance import check_token

if TYPE_CHECKING:
    from outcry.client import Submission, Trader
    from outcry.features.crosschain.client.solver import Solver, SolverReport
    from outcry.features.crosschain.client.solver.quoting import PairState
    from outcry.features.crosschain.types.responses import SolverView

app = App(
    help="Earn by swapping with traders on other chains.",
    no_args_is_help=True,
    epilog="To begin: outcry solver bond 1000 XOM",
)

SettingsArgument = Annotated[
    Path | None,
    typer.Argument(metavar="[FILE]", help="Margins, limits and pairs; default: all listed assets."),
]
_RECORD = ("completed", "cancelled", "missed", "unconfirmed")
_COLUMNS = {"pair": "pair", "here": "free on Outcry>", "there": "free there>", "quotes": "quotes"}


@app.command("bond", epilog="Example: outcry solver bond 1000 XOM")
def bond(
    options: OwnerSendOptions,
    amount: Annotated[str, typer.Argument(help="The whole bond in the stake token; 0 retires.")],
    token: OnlyTokenArgument = None,
) -> None:
    """Become a solver, or change your bond."""
    from outcry.client import amounts
    from outcry.features.crosschain.types.actions import SetSolverBond

    async def work(trader: "Trader") -> "Submission":
        check_token(token, trader.stake_token.symbol)
        units = 0 if amount.strip() == "0" else amounts.units(amount, trader.stake_token)
        return await trader.batch([SetSolverBond(units)])

    send(work, f"your bond is {amount}", options)


@app.command("run", epilog="Example: outcry solver run solver.toml")
def run(options: OwnerOptions, file: SettingsArgument = None, chains: ChainsOption = None) -> None:
    """Publish quotes and carry swaps through, until Ctrl-C."""

    def show(report: "SolverReport") -> None:
        time_ms, (event, text, figures) = time.time_ns() // 1_000_000, report
        if options.as_json:
            print_json_line({"time_ms": time_ms, "event": event, "text": text, **figures})
        else:
            lock = f" {figures['lock'][:10]}" if "lock" in figures else ""
            typer.echo(f"{instant(time_ms)} {event}{lock}: {text}")

    async def work(trader: "Trader") -> None:
        async with _open(trader, options.wallet, file, chains, show) as solver:
            await _record(trader)
            await solver.run()

    as_trader(options, work)


@app.command("status", epilog="Example: outcry solver status solver.toml")
def status(
    options: OwnerOptions, file: SettingsArgument = None, chains: ChainsOption = None
) -> None:
    """Show your bond, record, profit, stock and open swaps."""

    async def work(trader: "Trader") -> dict[str, Any]:
        errors: list[SolverReport] = []
        async with _open(trader, options.wallet, file, chains, errors.append) as solver:
            with progress("reading the stock"):
                own, locks = await _record(trader), await solver.pending()
                pairs = [_row(state, solver) for state in await solver.survey()]
            return {
                "bond": trader.stake_text(own.bond),
                "bound": trader.stake_text(own.bound),
                "record": {name: getattr(own, name) for name in _RECORD},
                **solver.ledger.totals()._asdict(),
                "open": [f"0x{seen.lock.id.hex()}" for seen in locks],
                "pairs": pairs,
                "errors": [error.text for error in errors],
            }

    found = as_trader(options, work)
    if options.as_json:
        print_json(found)
        return
    print_rows(
        "Stock", _COLUMNS, [row | {"quotes": ", ".join(row["quotes"])} for row in found["pairs"]]
    )
    lines = [
        "bond: {bond}, of which locks bind {bound}".format(**found),
        "record: " + ", ".join(f"{count} {name}" for name, count in found["record"].items()),
        "profit: about {profit_usd:.2f} dollars; swaps without their hedge: {unhedged}".format(
            **found
        ),
        *(f"open: {lock}" for lock in found["open"]),
        *dict.fromkeys(f"rebalance: {row['advice']}" for row in found["pairs"] if row["advice"]),
        *(f"error: {text}" for text in found["errors"]),
    ]
    typer.echo("\n".join(lines))


@asynccontextmanager
async def _open(
    trader: "Trader",
    wallet: Path,
    file: Path | None,
    chains: Path | None,
    report: "Callable[[SolverReport], None]",
) -> "AsyncIterator[Solver]":
    from outcry.cli.chat.terminal.rooms import device_file
    from outcry.features.crosschain.client.chains.faults import ChainNotListed
    from outcry.features.crosschain.client.chains.settings import load_chains, open_chain
    from outcry.features.crosschain.client.solver import Solver, load_solver

    settings = load_solver(file) if file else None
    async with AsyncExitStack() as stack:
        opened = [
            await stack.enter_async_context(aclosing(open_chain(one, trader.wallet)))
            for one in load_chains(chains, wallet)
        ]
        if not opened:
            raise ChainNotListed("no other chain is listed")
        yield Solver(trader, opened, settings, device=device_file(trader, wallet), report=report)


async def _record(trader: "Trader") -> "SolverView":
    from outcry.features.crosschain.types.errors import SolverBondShort

    own = await trader.crosschain.solvers(trader.address)
    if not own.solvers:
        least = trader.stake_text(trader.staking.stake_min).split()[0]
        raise SolverBondShort(f"this account is not a solver; run outcry solver bond {least}")
    return own.solvers[0]


def _row(state: "PairState", solver: "Solver") -> dict[str, Any]:
    from outcry.client import amounts

    return {
        "pair": str(state.pair),
        "here": amounts.text(max(0, state.here), state.pair.token),
        "there": state.pair.asset.text(max(0, state.there)),
        "quotes": [quote.direction for quote in state.quotes(solver.settings)],
        "advice": state.advice(),
    }
