"""`outcry lend`: lend notes to those who borrow against private positions."""

from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.connect import ask
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import App, OwnerOptions
from outcry.cli.options import WALLET_DEFAULT, OnlyTokenArgument
from outcry.cli.output import print_json, print_rows, print_table, say
from outcry.cli.parsing.group import HELP_WORDS, Group
from outcry.cli.scores import ppm_percent
from outcry.cli.whole_balance import check_token, is_all
from outcry.features.loans.cli.operations import amount_of, dealt_row, price_of, print_dealt
from outcry.features.notes.cli import shielded_wallet
from outcry.features.notes.cli.shielded_wallet import SpendOptions

if TYPE_CHECKING:
    from outcry.client import ShieldedWallet, Viewer
    from outcry.features.loans.types.responses import LoansView

_USUAL = "add"
_HELP = "--help"

LentArgument = Annotated[
    str, typer.Argument(help="Amount of the lent token, such as 1000, or all.")
]


class _Lend(Group):
    """`outcry lend 1000 USD` is `outcry lend add 1000 USD`."""

    def parse_args(self, ctx: Any, args: list[str]) -> list[str]:
        first = args[0] if args else _HELP
        is_named = first in HELP_WORDS or (first.isalpha() and not is_all(first))
        return super().parse_args(ctx, args if is_named else [_USUAL, *args])


app = App(
    cls=_Lend,
    help="Lend private notes for interest, without showing who lends.",
    no_args_is_help=True,
    epilog="To begin: outcry private shield 1001 USD, then outcry lend 1000 USD",
)


@app.command(_USUAL, epilog="Example: outcry lend add 1000 USD, or outcry lend 1000 USD")
def add(options: SpendOptions, amount: LentArgument, token: OnlyTokenArgument = None) -> None:
    """Turn notes into the lenders' shares. The fee comes on top. You can leave out the word add.

    Shares earn interest, and lose value if a liquidation brings less than its debt. Everybody sees
    the amount. If the command stops early, repeat it: it lends only once.
    """

    async def work(viewer: "Viewer", shielded: "ShieldedWallet", _line: object) -> dict[str, Any]:
        check_token(token, (await viewer.loans()).symbol)
        return dealt_row(viewer, await shielded.lend(amount, fee_max=options.fee_max))

    result = shielded_wallet.with_sending_wallet(
        options, open_wallet(options.wallet), work, "this loan"
    )
    _show(result, as_json=options.as_json)


@app.command(epilog="Example: outcry lend redeem all")
def redeem(options: SpendOptions, amount: LentArgument, token: OnlyTokenArgument = None) -> None:
    """Turn shares into notes again, as far as their money is free. The fee comes out of it."""

    async def work(viewer: "Viewer", shielded: "ShieldedWallet", _line: object) -> dict[str, Any]:
        check_token(token, (await viewer.loans()).symbol)
        return dealt_row(viewer, await shielded.redeem(amount, fee_max=options.fee_max))

    result = shielded_wallet.with_sending_wallet(
        options, open_wallet(options.wallet), work, "this redemption"
    )
    _show(result, as_json=options.as_json)


@app.command(epilog="Example: outcry lend status")
def status(options: OwnerOptions, viewing_key: shielded_wallet.ViewingKeyOption = "") -> None:
    """Show what lenders own and earn, collateral prices, and your part if you have a wallet."""

    async def public(viewer: "Viewer") -> dict[str, Any]:
        return _status(viewer, await viewer.loans())

    async def with_own(viewer: "Viewer", shielded: "ShieldedWallet") -> dict[str, Any]:
        own, loans = await shielded.lent(), await viewer.loans()
        return _status(viewer, loans) | {"yours": amount_of(viewer, loans.token, own.units)}

    has_key = bool(viewing_key) or options.wallet.exists() or options.wallet != WALLET_DEFAULT
    result = (
        shielded_wallet.with_wallet(
            options.node, shielded_wallet.key_of(options.wallet, viewing_key), with_own
        )
        if has_key
        else ask(options.node, public)
    )
    if options.as_json:
        print_json(result)
    else:
        _print_status(result)


def _show(result: dict[str, Any], *, as_json: bool) -> None:
    if as_json:
        print_json(result)
    else:
        print_dealt(result)


def _status(viewer: "Viewer", loans: "LoansView") -> dict[str, Any]:
    from outcry.exchange.types.genesis import PPM
    from outcry.features.loans.rules.lenders import RESERVE_PARTS

    lenders = loans.lenders
    earned_ppm = lenders.rate_ppm * lenders.lent_ppm // PPM
    units = {"value": lenders.value, "free": lenders.cash, "debts": lenders.debts}
    units |= {"claim": lenders.claim, "reserve": lenders.units_for(lenders.reserve)}
    collateral = [
        {
            "token": one.symbol,
            "price": price_of(viewer, loans.token, one.token, one.price),
            "is_good": one.is_good,
            "on_sale": amount_of(viewer, one.token, one.on_sale),
            "discount_percent": ppm_percent(one.discount_ppm) if one.on_sale else None,
            "bids": amount_of(viewer, loans.token, one.bids),
            "add_surcharge": amount_of(viewer, one.token, one.add_surcharge),
            "take_out_surcharge": amount_of(viewer, one.token, one.take_out_surcharge),
        }
        for one in loans.pledges
    ]
    return {
        "token": loans.symbol,
        **{name: amount_of(viewer, loans.token, amount) for name, amount in units.items()},
        "lent_percent": ppm_percent(lenders.lent_ppm),
        "borrowers_pay_percent": ppm_percent(lenders.rate_ppm),
        "lenders_earn_percent": ppm_percent(earned_ppm - earned_ppm // RESERVE_PARTS),
        "pledges": collateral,
        "is_selling": loans.is_selling,
        "are_lenders_waiting": loans.are_lenders_waiting,
        "watch_key": loans.watch_key,
        "yours": None,
    }


def _print_status(result: dict[str, Any]) -> None:
    lent_out = f"{result['debts']} ({result['lent_percent']:.1f}%)"
    rates = (f"{result[name]:.2f}%" for name in ("borrowers_pay_percent", "lenders_earn_percent"))
    print_table(
        f"lenders, in {result['token']}; interest is for a year",
        [
            "together>",
            "free>",
            "lent out>",
            "reserve>",
            "borrowers pay>",
            "lenders earn>",
            "yours>",
        ],
        [
            (
                result["value"],
                result["free"],
                lent_out,
                result["reserve"],
                *rates,
                result["yours"] or "-",
            )
        ],
    )
    columns = {"token": "collateral", "price": "price>", "state": "state", "on_sale": "on sale>"}
    columns |= {"discount_percent": "down to, % off>", "bids": "bids>"}
    rows = [one | {"state": "good" if one["is_good"] else "waits"} for one in result["pledges"]]
    print_rows(f"collateral, in {result['token']}", columns, rows)
    for one in result["pledges"]:
        for verb, name in ("add", "add_surcharge"), ("take out", "take_out_surcharge"):
            if one[name] != "0":
                extra = f"{one[name]} {one['token']} more in fees"
                say(f"the tree of notes is full: to {verb} {one['token']} costs {extra}")
    if result["is_selling"]:
        say("lenders wait until the sale ends; to buy: outcry loan bid")
    elif result["are_lenders_waiting"]:
        say("lenders wait until prices have been good, and nothing on sale, for some seconds")
    if result["watch_key"] is None:
        say("no position can be opened: validators make their watch key once somebody has lent")
    else:
        typer.echo(f"watch key: {result['watch_key']}")
