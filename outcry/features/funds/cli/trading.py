"""`outcry fund buy`, `cancel` and `redeem`."""

from collections import Counter
from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import as_trader, send
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App, OwnerSendOptions
from outcry.cli.output import instant, print_json, say, waiting_may_end
from outcry.features.amm.cli.previews import FairPriceOption, Fields, money, money_text
from outcry.features.funds.cli.previews import (
    Confirmation,
    FundArgument,
    SlippageOption,
    TradeOptions,
)
from outcry.features.notes.cli.shielded_wallet import StatusLine, status_line, with_sending_wallet

if TYPE_CHECKING:
    from outcry.client import Trader, Viewer
    from outcry.features.funds.client.shareholder import TradedShares
    from outcry.features.notes.client.shielded_wallet import ShieldedWallet

app = App()


@app.command("buy", epilog="Example: outcry fund buy 192 500 USD --level 10")
def buy(
    options: TradeOptions,
    fund: FundArgument,
    amount: Annotated[str, typer.Argument(help="Shares: 1, 2 or 5 times a power of ten, or all.")],
    token: Annotated[
        str | None,
        typer.Argument(help="Take AMOUNT as the most that the shares are worth in this token."),
    ] = None,
    level: Annotated[
        int | None,
        typer.Option("--level", help="Pay from your account, in a batch of 10, 50 or 100 owners."),
    ] = None,
    slippage: SlippageOption = "1",
    fair_price: FairPriceOption = None,
) -> None:
    """Buy shares with private notes of both tokens, or in a queue.

    You first see the cost, the fees and your privacy score. If the command stops early, repeat it:
    it buys only once.
    """

    async def from_notes(shielded: "ShieldedWallet", approve: Confirmation) -> "TradedShares":
        return await shielded.buy_shares(
            fund,
            amount,
            token,
            slippage_percent=slippage,
            fee_max=options.fee_max,
            approve=approve,
            fair_price=fair_price,
        )

    if level is None:
        _trade(options, fund, from_notes, "bought")
        return

    async def in_queue(trader: "Trader") -> Fields:
        with status_line() as line:
            approve = Confirmation(options, trader, line)
            joined = await trader.funds.join(
                fund,
                amount,
                level,
                token=token,
                slippage_percent=slippage,
                approve=approve,
                progress=line,
                fair_price=fair_price,
            )
        result = {"fund": fund, "shares": joined.shares, "begun_ms": joined.begun_ms}
        return approve.fields | result | {"ticket": joined.ticket and joined.ticket.ticket}

    if options.fee_max or options.through_account or options.keys:
        raise typer.BadParameter("a ticket has no proof; omit --max-fee, --through-account, --keys")
    with waiting_may_end("the same command, which buys only once"):
        result = as_trader(options, in_queue)
    waiting = f"ticket {result['ticket']} waits for its batch: outcry fund tickets"
    left = "your ticket has left its queue: outcry fund holdings"
    _print(options, result, waiting if result["ticket"] else left)


@app.command("cancel", epilog="Example: outcry fund cancel 17")
def cancel(
    options: OwnerSendOptions,
    ticket: Annotated[int, typer.Argument(min=1, help="Its number in outcry fund tickets.")],
) -> None:
    """Leave a queue. It costs nothing, and your money is free again."""
    send(lambda trader: trader.funds.cancel(ticket), f"ticket {ticket} cancelled", options)


@app.command("redeem", epilog="Example: outcry fund redeem 192 all")
def redeem(
    options: TradeOptions,
    fund: FundArgument,
    shares: Annotated[str, typer.Argument(help="A number of shares, a part such as 25%, or all.")],
    pause: Annotated[
        int,
        typer.Option(
            "--pause", min=0, metavar="SECONDS", help="Longest random pause between two parts."
        ),
    ] = 600,
) -> None:
    """Turn shares into private notes of both tokens.

    They leave in standard sizes. Each of these parts waits up to a minute, and pays a fee. If the
    command stops early, repeat it: it does only what is left.
    """

    async def work(shielded: "ShieldedWallet", approve: Confirmation) -> "TradedShares":
        return await shielded.redeem_shares(
            fund, shares, pause_s=pause, fee_max=options.fee_max, approve=approve
        )

    _trade(options, fund, work, "redeemed")


def _trade(
    options: TradeOptions,
    fund: int,
    work: "Callable[[ShieldedWallet, Confirmation], Awaitable[TradedShares]]",
    done: str,
) -> None:
    async def sending(viewer: "Viewer", shielded: "ShieldedWallet", line: StatusLine) -> Fields:
        approve, units = Confirmation(options, viewer, line), Counter[int]()
        traded = await work(shielded, approve)
        for moved in traded.movements:
            units[moved.token] += moved.units
        return approve.fields | {
            "fund": fund,
            "shares": units.pop(fund),
            "amounts": [money(viewer, *amount) for amount in units.items()],
            "entries": [moved.entry for moved in traded.movements if moved.token == fund],
            "begun_ms": traded.begun_ms,
        }

    result = with_sending_wallet(options, open_wallet(options.wallet), sending, "this trade")
    amounts, entries = money_text(*result["amounts"]), ", ".join(map(str, result["entries"]))
    _print(options, result, f"{done} {result['shares']} shares for {amounts}, in entry {entries}")


def _print(options: TradeOptions, result: Fields, text: str) -> None:
    if options.as_json:
        print_json(result)
    else:
        typer.echo(text)
    if result["begun_ms"] is not None:
        say(f"this was begun at {instant(result['begun_ms'])}; nothing was done a second time")
