"""`outcry crosschain list`, `resume` and `cancel`."""

import re
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Annotated, TypeAlias

import typer

from outcry.cli.connect import as_trader, open_trader
from outcry.cli.opened_wallet import check_later, open_wallet, warn_by_node
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import ChainsOption
from outcry.cli.output import print_json, print_table
from outcry.features.crosschain.cli.following import following, result_line, swap_fields

if TYPE_CHECKING:
    from outcry.features.crosschain.client.swaps import CrosschainSwap, OnSwapProgress
    from outcry.features.crosschain.client.trader import CrosschainTrader

_ID_HELP = "A swap's id, or its beginning as outcry crosschain list shows it."
_NONE = "you have no unfinished cross-chain swap"

_Work: TypeAlias = "Callable[[CrosschainTrader, OnSwapProgress], Awaitable[list[CrosschainSwap]]]"

app = App()


@dataclass(frozen=True)
class CrosschainOptions(OwnerOptions):
    """The options of a command about the wallet's swaps."""

    chains: ChainsOption = None


@app.command("list", epilog="Example: outcry crosschain list --json")
def list_swaps(options: CrosschainOptions) -> None:
    """List your unfinished swaps, also those of other machines. outcry export has finished ones."""
    from outcry.features.crosschain.cli.warnings import short_id, time_text

    swaps = as_trader(options, lambda trader: trader.crosschain.using(options.chains).pending())
    found = [swap_fields(swap) for swap in swaps]
    if options.as_json:
        print_json({"swaps": found, "remarks": []})
    elif swaps:
        rows = [
            [
                *(short_id(swap.id), swap.terms.direction, swap.chain, swap.gives, swap.gets),
                *(swap.state, fields["turn"] or "-"),
                time_text(fields["turn_left_ms"]) if fields["turn_left_ms"] else "-",
            ]
            for swap, fields in zip(swaps, found, strict=True)
        ]
        columns = ["id", "direction", "chain", "you give>", "you get>", "state", "turn", "left>"]
        print_table("unfinished swaps", columns, rows)
    else:
        typer.echo(_NONE)


@app.command("resume", epilog="Example: outcry crosschain resume")
def resume(
    options: CrosschainOptions,
    swap: Annotated[str | None, typer.Argument(help=f"{_ID_HELP} Default: all.")] = None,
    past: Annotated[
        bool, typer.Option("--past", help="Also collect payments that came after a swap's end.")
    ] = False,
) -> None:
    """Finish your interrupted swaps. If one was not paid in time, this undoes it.

    It is safe to repeat. On another machine it needs only outcry wallet recover and chains.toml.
    """
    if past and swap is not None:
        raise typer.BadParameter("--past searches all swaps; leave out the id")

    async def work(swaps: "CrosschainTrader", show: "OnSwapProgress") -> "list[CrosschainSwap]":
        chosen = None if swap is None else await _whole_id(swaps, swap)
        return await swaps.resume(chosen, past=past, on_progress=show)

    _finish(options, work)


@app.command("cancel", epilog="Example: outcry crosschain cancel 0x1f2e3d4c")
def cancel(options: CrosschainOptions, swap: Annotated[str, typer.Argument(help=_ID_HELP)]) -> None:
    """Undo an unfinished swap, and get your money back. If it is paid, it may complete instead."""

    async def work(swaps: "CrosschainTrader", show: "OnSwapProgress") -> "list[CrosschainSwap]":
        return [await swaps.cancel(await _whole_id(swaps, swap), on_progress=show)]

    _finish(options, work)


async def _whole_id(swaps: "CrosschainTrader", typed: str) -> bytes:
    """The id of the one unfinished swap that begins so. Errors: BadParameter, `NoPendingSwap`."""
    from outcry.features.crosschain.client.faults import NoPendingSwap

    digits = typed.strip().lower().removeprefix("0x")
    if not re.fullmatch("[0-9a-f]{8,64}", digits):
        raise typer.BadParameter("this is not a swap id; copy one from: outcry crosschain list")
    found = [swap.id for swap in await swaps.pending() if swap.id.hex().startswith(digits)]
    if len(found) != 1:
        raise NoPendingSwap(
            f"{len(found) or 'none'} of your unfinished swaps begin with 0x{digits}"
        )
    return found[0]


def _finish(options: CrosschainOptions, work: _Work) -> None:
    """Run swaps, and print their ends. Errors: `PaymentNotSwept`; `SwapUndone` for a loss."""
    from outcry.cli.running import run
    from outcry.features.crosschain.client.faults import PaymentNotSwept, SwapUndone

    wallet = open_wallet(options.wallet)

    async def connected() -> "list[CrosschainSwap]":
        check_later(None)  # warn only of what is still open afterwards
        async with open_trader(options.node, wallet) as trader:
            with following(trader) as show:
                ended = await work(trader.crosschain.using(options.chains), show)
            check_later(wallet)
            await warn_by_node(trader)
            return ended

    swaps = run(connected)
    if options.as_json:
        print_json({"swaps": [swap_fields(swap) for swap in swaps], "remarks": []})
    else:
        typer.echo("\n".join(map(result_line, swaps)) or _NONE)
    for swap in swaps:
        if swap.state == "unpaid":
            raise SwapUndone(swap)
        if swap.state == "unswept":
            fault = PaymentNotSwept(f"a payment on {swap.chain} cannot be moved with your settings")
            fault.advice = "add its chain and asset to chains.toml, then repeat the command"
            raise fault
