"""`outcry margin`: the money behind positions in perpetual markets."""

from functools import partial
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import send
from outcry.cli.option_groups import App, SendOptions, TraderOptions
from outcry.cli.options import (
    AmountArgument,
    FromOption,
    LimitOption,
    ShownArgument,
    TokenArgument,
    ToOption,
)
from outcry.cli.order.options import MarketOption
from outcry.cli.output import if_unfinished, instant, print_json, print_remarks, print_rows
from outcry.cli.payments import payment
from outcry.cli.scores import ppm_percent
from outcry.cli.whole_balance import amount_text, free_amount, is_all, left_behind
from outcry.features.perpetuals.cli.markets import BeforeOption
from outcry.features.perpetuals.cli.remarks import other_margins
from outcry.features.perpetuals.cli.tables import (
    ask_about,
    check_has_perpetuals,
    margin_row,
    warning,
)

if TYPE_CHECKING:
    from outcry.client import Submission, Trader, Viewer
    from outcry.features.perpetuals.rules.terms import Collateral
    from outcry.features.perpetuals.types.responses import MarginEntryView

app = App(
    help="Show, add and remove the margin for perpetual markets.",
    no_args_is_help=True,
    epilog="Example: outcry margin add 1000 USD",
)

ROWS_DEFAULT = 50
_MARGINS = {
    "which": "margin",
    "equity": "equity>",
    "initial": "in use>",
    "free": "free>",
    "withdrawable": "withdrawable>",
    "maintenance": "liquidated below>",
    "health": "health",
}
_KINDS = {"debt": "debt cancelled"}  # where the API's word could be misread
_POSTED = {"which": "margin", "token": "token", "amount": "amount>", "worth": "counts as>"}
_ENTRIES = {
    "number": "number>",
    "time": "time",
    "kind": "kind",
    "market": "market",
    "size": "size>",
    "price": "price>",
    "amount": "amount>",
    "token": "token",
    "fee": "fee>",
}

IsolatedOption = Annotated[
    str | None,
    typer.Option(
        "--market",
        help="Use the margin of your isolated position in this market, not the account's.",
    ),
]


@app.command("status", epilog="Example: outcry margin status")
def status(options: TraderOptions, who: ShownArgument = None) -> None:
    """Show the margin of an account and of its isolated positions, and which tokens can be margin.

    Equity is the margin with open profits and losses. Open profits are not free, and cannot leave.
    More margin is in use while a market is above the threshold in outcry market perpetuals.
    """

    async def work(viewer: "Viewer", address: bytes) -> dict[str, Any]:
        from outcry.client import text

        tokens = viewer.genesis.exchange.tokens
        accepted = [
            {
                "token": tokens[item.token].symbol,
                "step": text(item.lot_units, tokens[item.token]),
                "haircut_percent": ppm_percent(item.haircut_ppm),
            }
            for item in _collateral(viewer)
        ]
        found = await viewer.perpetuals.account_margins(address)
        return {
            "margins": [margin_row(viewer, item) for item in found],
            "accepted": accepted,
            "remarks": await other_margins(viewer, found),
        }

    result = ask_about(who, options, work)
    if options.as_json:
        print_json(result)
        return
    rows = [row | {"which": _which(row)} for row in result["margins"]]
    print_rows(f"margin of {rows[0]['address']}, in {rows[0]['token']}", _MARGINS, rows)
    if posted := [row | item for row in rows for item in row["collateral"]]:
        print_rows("collateral", _POSTED | {"withdrawable": "withdrawable>"}, posted)
    accepted = [
        f"{item['token']} in steps of {item['step']}, less {item['haircut_percent']:g}%"
        for item in result["accepted"]
    ]
    typer.echo("; ".join([f"margin can be {rows[0]['token']}", *accepted]))
    for line in filter(None, map(warning, rows)):
        typer.echo(line)
    print_remarks(result)


def _which(row: dict[str, Any]) -> str:
    return f"{row['isolated']}, subaccount {row['subaccount']}" if row["isolated"] else "cross"


def _collateral(viewer: "Viewer") -> "list[Collateral]":
    found = [viewer.perpetuals.terms(symbol).collateral for symbol in viewer.perpetuals.symbols()]
    return [item for item in found if item is not None]


@app.command("add", epilog="Example: outcry margin add 1000 USD")
@payment
def add(
    options: SendOptions,
    amount: AmountArgument,
    token: TokenArgument,
    market: IsolatedOption = None,
) -> None:
    """Move free tokens into the margin. All of it can be lost; the free balance cannot.

    With all, the small bond that a sealed order needs stays free, unless the token is dollars.
    """

    async def work(trader: "Trader") -> "Submission":
        check_has_perpetuals(trader)
        wanted = await free_amount(trader, token, amount)
        wanted = _most(trader, token, wanted) if is_all(amount) else wanted
        holder = trader if market is None else await _isolated(trader, market)
        if holder is trader:
            return await trader.perpetuals.add_margin(token, wanted)
        return await _add_isolated(trader, holder, token, wanted)

    what = (
        f"all free {token.upper()} that can be margin"
        if is_all(amount)
        else amount_text(amount, token)
    )
    done = f"{what} added to the margin"
    left = partial(left_behind, token=token, amount=amount)
    send(work, done, options, then=left if options.wait else None)


async def _add_isolated(
    trader: "Trader", holder: "Trader", token: str, amount: str
) -> "Submission":
    """Move tokens to the subaccount of `holder` and into its margin, or else back again."""
    from outcry.client import RefusedByNode

    account = await holder.account(holder.address)
    await trader.confirm(await trader.transfer(token, amount, account.subaccount))
    with if_unfinished(_halfway(token, account.subaccount)):
        try:
            sent = await holder.perpetuals.add_margin(token, amount)
            await holder.confirm(sent)
        except RefusedByNode as fault:
            refusal = fault
        else:
            return sent
        await holder.confirm(await holder.transfer(token, amount, 0))
    trader.wallet.withdrawals.end_settled()
    raise refusal


def _halfway(token: str, subaccount: int) -> str:
    return (
        f"the money may be free in subaccount {subaccount}; to fetch it: outcry account transfer "
        f"all {token.upper()} --to 0 --account {subaccount}"
    )


def _most(viewer: "Viewer", token: str, amount: str) -> str:
    """What can be margin of a free `amount`: of collateral whole lots, and not the bond that a
    sealed order needs. If nothing is left so, the amount as it is."""
    from outcry.client import text, units
    from outcry.client.genesis import find_token

    number, parameters = find_token(viewer.genesis, token)
    step = next((item.lot_units for item in _collateral(viewer) if item.token == number), None)
    if step is None:
        return amount
    lots = (units(amount, parameters) - parameters.void_bond_units) // step
    return text(lots * step, parameters) if lots > 0 else amount


async def _isolated(trader: "Trader", market: str) -> "Trader":
    """Return the trader of the isolated position in a market.

    Errors: BadParameter, exit code 2.
    """
    found = await trader.perpetuals.isolated(market)
    if found is None:
        raise typer.BadParameter(
            f"there is no isolated position in {market.upper()}; leave out --market to use the "
            "account's margin"
        )
    return found


@app.command("remove", epilog="Example: outcry margin remove all USD")
@payment
def remove(
    options: SendOptions,
    amount: Annotated[
        str, typer.Argument(help="Amount in tokens, such as 12.5, or all that may leave.")
    ],
    token: TokenArgument,
    market: IsolatedOption = None,
) -> None:
    """Move tokens from the margin to the free balance, unless positions and orders need them."""

    async def work(trader: "Trader") -> "Submission":
        check_has_perpetuals(trader)
        holder = trader if market is None else await _isolated(trader, market)
        if holder is trader:
            return await trader.perpetuals.remove_margin(token, None if is_all(amount) else amount)
        return await _remove_isolated(holder, token, amount)

    what = f"all {token.upper()} that may leave" if is_all(amount) else amount_text(amount, token)
    left = partial(left_behind, token=token, amount=amount)
    send(work, f"{what} moved to the free balance", options, then=left if options.wait else None)


async def _remove_isolated(holder: "Trader", token: str, amount: str) -> "Submission":
    """Move tokens from an isolated margin to the main account; a known amount in one envelope."""
    from outcry.client import units
    from outcry.client.genesis import find_token
    from outcry.exchange.types.actions import Transfer
    from outcry.features.perpetuals.types.actions import RemoveMargin

    if not is_all(amount):
        number, parameters = find_token(holder.genesis, token)
        money = number, units(amount, parameters)
        sent = await holder.batch([RemoveMargin(*money), Transfer(*money, 0)])
        await holder.confirm(sent)  # explains a refusal by the isolated margin
        return sent
    subaccount = (await holder.perpetuals.margin()).subaccount
    await holder.confirm(await holder.perpetuals.remove_margin(token))
    with if_unfinished(_halfway(token, subaccount)):
        sent = await holder.transfer(token, await free_amount(holder, token, amount), 0)
        await holder.confirm(sent)
    return sent


@app.command("history", epilog="Example: outcry margin history --market BTC-PERP")
def history(
    options: TraderOptions,
    who: ShownArgument = None,
    market: MarketOption = None,
    limit: LimitOption = ROWS_DEFAULT,
    before: BeforeOption = None,
    start: FromOption = None,
    end: ToOption = None,
) -> None:
    """Show all that has changed the margin, newest first: trades, funding, liquidations.

    The amount of a trade is the profit that it has realised, before its fee; a size below 0 was
    sold. For an isolated position, name its --account.
    """

    async def work(viewer: "Viewer", address: bytes) -> tuple[list[dict[str, Any]], list[int]]:
        found = await viewer.perpetuals.account_margin_history(
            address, market=market, limit=limit, before=before, start_ms=start, end_ms=end
        )
        others = [] if options.as_json else await _others_with_history(viewer, address, market)
        return [_entry_row(viewer, entry) for entry in found], others

    rows, others = ask_about(who, options, work)
    if options.as_json:
        print_json({"entries": rows})
        return
    shown = [row | {"kind": _KINDS.get(row["kind"], row["kind"])} for row in rows]
    print_rows("margin history", _ENTRIES, shown)
    if others:
        flags = ", ".join(f"--account {number}" for number in others)
        typer.echo(f"isolated positions and other subaccounts have their own history: {flags}")


async def _others_with_history(viewer: "Viewer", address: bytes, market: str | None) -> list[int]:
    """The subaccounts of a main account whose margin has one."""
    from outcry.client import parse_address

    if (await viewer.account(address)).subaccount:
        return []
    return [
        other.subaccount
        for other in (await viewer.accounts_of(address))[1:]
        if await viewer.perpetuals.account_margin_history(
            parse_address(other.address), market=market, limit=1
        )
    ]


def _entry_row(viewer: "Viewer", entry: "MarginEntryView") -> dict[str, Any]:
    from outcry.client import text

    grid = viewer.grid(entry.market) if entry.market else None
    token = viewer.genesis.exchange.tokens[entry.token]
    return {
        "number": entry.number,
        "time": instant(entry.time_ms),
        "kind": entry.kind,
        "market": entry.market,
        "size": grid.size_text(entry.size) if grid and entry.size else None,
        "price": grid.price_text(entry.price) if grid and entry.price else None,
        "amount": text(entry.units, token),
        "token": token.symbol,
        "fee": text(entry.fee, token) if entry.fee else None,
        "height": entry.height,
    }
