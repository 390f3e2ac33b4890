"""`outcry loan rounds`, `bid`, `unbid`, `bids` and `liquidate`: what is public of liquidations."""

from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import as_trader, ask, send
from outcry.cli.option_groups import OwnerOptions, QueryOptions, SendOptions
from outcry.cli.options import OnlyTokenArgument
from outcry.cli.output import instant, print_json, print_rows, say
from outcry.cli.scores import ppm_percent
from outcry.cli.whole_balance import check_token
from outcry.features.loans.cli.operations import amount_of, price_of
from outcry.features.loans.cli.positions import CollateralArgument
from outcry.features.notes.cli.shielded_wallet import KeysOption, status_line

if TYPE_CHECKING:
    from outcry.client import Submission, Trader, Viewer
    from outcry.features.loans.types.responses import RoundView

ROUNDS_DEFAULT = 20
ROUNDS_MAX = 200
_SALE_AMOUNTS = ("claim", "proceeds", "rewards", "surplus", "reserve_loss", "lenders_loss")


def rounds(
    options: QueryOptions,
    limit: Annotated[
        int, typer.Option("--limit", min=1, max=ROUNDS_MAX, help="Show this many at most.")
    ] = ROUNDS_DEFAULT,
    before: Annotated[
        int | None, typer.Option("--before", min=1, help="Show rounds below this number.")
    ] = None,
) -> None:
    """Show liquidation rounds, newest first: how many positions, their sums, and the sale.

    The sums of a round with one position are that position's. Health is 100% at the limit; the
    liquidator states it, and no proof covers it. A sale is named by its entry in the pool's log.
    Its claim is the debts, rewards go to liquidators, and a surplus to the reserve.
    """

    async def work(viewer: "Viewer") -> tuple[str, list[dict[str, Any]]]:
        loans, found = await viewer.loans(), await viewer.loans.rounds(limit=limit, before=before)
        return loans.symbol, [_round_row(viewer, loans.token, one) for one in found]

    symbol, rows = ask(options.node, work)
    if options.as_json:
        print_json({"token": symbol, "rounds": rows})
    elif rows:
        _print_rounds(symbol, rows)
    else:
        typer.echo("no liquidation rounds here")


def _round_row(viewer: "Viewer", lent: int, held: "RoundView") -> dict[str, Any]:
    seized = [
        {
            "token": one.symbol,
            "amount": amount_of(viewer, one.token, one.units),
            "price": price_of(viewer, lent, one.token, one.price),
        }
        for one in held.seized
    ]
    sale = held.sale and {
        "entry": held.sale.entry,
        **{name: amount_of(viewer, lent, getattr(held.sale, name)) for name in _SALE_AMOUNTS},
    }
    return {
        "round": held.number,
        "time_ms": held.time_ms,
        "finder": held.finder,
        "positions": held.positions,
        "is_single": held.is_single,
        "debt": amount_of(viewer, lent, held.debt),
        "seized": seized,
        "health_percent": held.health_percent,
        "sale": sale,
    }


def _print_rounds(symbol: str, rows: list[dict[str, Any]]) -> None:
    columns = {"round": "round>", "time": "time", "count": "positions>", "debt": "debt>"}
    columns |= {"taken": "seized, at", "health": "health>", "by": "finder", "sold": "sale>"}
    print_rows(f"liquidation rounds, in {symbol}", columns, list(map(_for_people, rows)))
    if sales := {row["sale"]["entry"]: row["sale"] for row in rows if row["sale"]}:
        headings = {name: name.replace("_", " ") + ">" for name in _SALE_AMOUNTS}
        print_rows(f"their sales, in {symbol}", {"entry": "sale>"} | headings, [*sales.values()])
    if rows[-1]["round"] > 1:
        say(f"there are older ones: add --before {rows[-1]['round']}")


def _for_people(row: dict[str, Any]) -> dict[str, Any]:
    taken = (one for one in row["seized"] if one["amount"] != "0")
    return row | {
        "time": instant(row["time_ms"]),
        "count": "1, disclosed" if row["is_single"] else row["positions"],
        "taken": ", ".join(f"{one['amount']} {one['token']} at {one['price']}" for one in taken),
        "health": f"{row['health_percent']}%",
        "by": f"{row['finder'][:10]}…",
        "sold": row["sale"]["entry"] if row["sale"] else "runs",
    }


def bid(
    options: SendOptions,
    token: Annotated[str, typer.Argument(metavar="collateral", help="Token to buy: ETH or BTC.")],
    amount: Annotated[str, typer.Argument(help="Amount of the lent token to spend at most.")],
    discount: Annotated[
        str, typer.Option(metavar="PERCENT", help="How far below the index you buy: 0 to 99.")
    ],
    lent: OnlyTokenArgument = None,
) -> None:
    """Set your account's money aside to buy seized collateral. It replaces your bid for that token.

    The smallest discounts are filled first, and all in an auction pay the lowest price among them.
    A sale begins at 10% off, and goes lower until all is sold.
    """
    percent = discount.strip().removesuffix("%")
    done = f"bid of {amount} for {token.upper()} at {percent}% off"

    async def work(trader: "Trader") -> "Submission":
        if lent is not None:
            check_token(lent, (await trader.loans()).symbol)
        return await trader.loans.bid(token, amount, percent)

    send(work, done, options)


def unbid(options: SendOptions, token: CollateralArgument) -> None:
    """End your bid for seized collateral in a token, and free its money."""
    done = f"no bid for {token.upper()}"
    send(lambda t: t.loans.end_bid(token), done, options)


def bids(options: QueryOptions) -> None:
    """Show everybody's bids for seized collateral, in the order in which they are filled."""

    async def work(viewer: "Viewer") -> tuple[str, list[dict[str, Any]]]:
        loans = await viewer.loans()
        return loans.symbol, [
            {
                "token": one.symbol,
                "discount_percent": ppm_percent(one.discount_ppm),
                "amount": amount_of(viewer, loans.token, one.units),
                "account": one.account,
            }
            for one in await viewer.loans.bids()
        ]

    symbol, rows = ask(options.node, work)
    if options.as_json:
        print_json({"token": symbol, "bids": rows})
    elif rows:
        columns = {"token": "for", "discount_percent": "% off>", "amount": f"{symbol}>"}
        print_rows("bids for seized collateral", columns | {"account": "account"}, rows)
    else:
        typer.echo("no bids; to make one: outcry loan bid ETH 5000 USD --discount 3")


def liquidate(options: OwnerOptions, keys: KeysOption = None) -> None:
    """Liquidate the weak positions that validators have exposed, for up to 5% of their debts.

    Validators publish the secret of a position that nobody has liquidated for ten minutes.
    """

    async def work(trader: "Trader") -> int:
        with status_line() as line:
            return await trader.loans.liquidate_exposed(keys=keys, progress=line)

    count = as_trader(options, work)
    if options.as_json:
        print_json({"liquidated": count})
    elif count:
        typer.echo(f"positions liquidated: {count}; a reward comes if their sale leaves one")
    else:
        typer.echo("no exposed position is weak")
