"""`outcry fund treasury`: the account that pays for queues, with one signer or several."""

from collections.abc import Awaitable, Callable
from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import ask, send
from outcry.cli.option_groups import App, OwnerSendOptions, QueryOptions
from outcry.cli.output import instant, print_json, print_table
from outcry.cli.payments import payment
from outcry.features.amm.cli.previews import Fields, money, money_text, percent
from outcry.features.funds.cli.previews import FundArgument, SlippageOption

if TYPE_CHECKING:
    from outcry.client import Submission, Trader, Viewer
    from outcry.exchange.types.actions import Action
    from outcry.features.funds.types.responses import AllocationView, TreasuryView

SharesArgument = Annotated[str, typer.Argument(help="The size of the queue's tickets.")]

app = App(
    help="Pay the fees and the wait of queues from the treasury.",
    no_args_is_help=True,
    epilog="Example: outcry fund treasury show",
)


@dataclass(frozen=True)
class SignerOptions(OwnerSendOptions):
    """The options of a command whose action a shared wallet may send."""

    unsigned: Annotated[
        bool,
        typer.Option("--unsigned", help="Only print the transaction for a shared wallet."),
    ] = False


@app.command("show", epilog="Example: outcry fund treasury show --json")
def show(options: QueryOptions) -> None:
    """Show the treasury's account, its free money and its allocations."""

    async def work(viewer: "Viewer") -> Fields:
        def amounts(part: "TreasuryView | AllocationView") -> list[dict[str, str]]:
            pairs = (held.stake_token, part.stake_units), (held.dollar_token, part.dollar_units)
            return [money(viewer, token, units) for token, units in pairs if token is not None]

        held = await viewer.funds.treasury()
        allocations = [
            {"fund": one.fund, "shares": one.shares, "left": amounts(one), "until_ms": one.until_ms}
            for one in held.allocations
        ]
        return {"account": held.address, "free": amounts(held), "allocations": allocations}

    result = ask(options.node, work)
    if options.as_json:
        print_json(result)
    elif result["account"] is None:
        typer.echo("no treasury; operators vote for one with: outcry fund treasury appoint")
    else:
        typer.echo(f"the treasury {result['account']} has {money_text(*result['free'])} free")
        if rows := [
            [one["fund"], one["shares"], money_text(*one["left"]), instant(one["until_ms"])]
            for one in result["allocations"]
        ]:
            print_table("allocations", ["fund>", "shares>", "left>", "until"], rows)


@app.command("appoint", epilog="Example: outcry fund treasury appoint 0x...")
def appoint(
    options: SignerOptions,
    account: Annotated[str, typer.Argument(help="The address of a main account with a deposit.")],
) -> None:
    """Vote as an operator to make an account the treasury.

    It takes four fifths of the power; outcry vote list shows the votes so far.
    """
    from outcry.client import parse_address
    from outcry.features.funds.types.actions import AppointTreasury

    async def motion(_viewer: "Viewer") -> "Action":
        return AppointTreasury(address)

    address = parse_address(account)
    _act(options, motion, "your vote")


@app.command(
    "allocate", epilog="Example: outcry fund treasury allocate 192 1000000000 --stake 1 --dollars 5"
)
@payment
def allocate(
    options: SignerOptions,
    fund: FundArgument,
    shares: SharesArgument,
    stake: Annotated[
        str, typer.Option("--stake", metavar="AMOUNT", help="Stake tokens for the tickets' fees.")
    ] = "0",
    dollars: Annotated[
        str, typer.Option("--dollars", metavar="AMOUNT", help="Dollars for interest on their wait.")
    ] = "0",
) -> None:
    """Reserve the treasury's money for a queue for an hour, instead of what is reserved for it."""
    if stake == dollars == "0":
        raise typer.BadParameter("this allocates nothing; give --stake, --dollars or both")

    async def allocation(viewer: "Viewer") -> "Action":
        return await viewer.funds.allocation(fund, shares, stake=stake, dollars=dollars)

    _act(options, allocation, "allocated")


@app.command("release", epilog="Example: outcry fund treasury release 192 1000000000")
def release(options: SignerOptions, fund: FundArgument, shares: SharesArgument) -> None:
    """Free what is left of a queue's allocation."""
    _act(options, lambda viewer: viewer.funds.allocation(fund, shares), "released")


@app.command("rebalance", epilog="Example: outcry fund treasury rebalance --target 40")
def rebalance(
    options: QueryOptions,
    target: Annotated[
        str,
        typer.Option("--target", metavar="PERCENT", help="The stake token's part of the value."),
    ] = "50",
    slippage: SlippageOption = "1",
) -> None:
    """Propose an order if the treasury's ratio has left its band. Nothing is sent.

    The band around the target widens with the market's volatility.
    """

    async def work(viewer: "Viewer") -> Fields:
        funds = viewer.funds
        found = await funds.propose_rebalance(target_percent=target, slippage_percent=slippage)
        result: Fields = vars(found) | {"transaction": None}
        if order := found.order:
            grid = viewer.grid(found.market)
            size, price = grid.size_text(order.size), grid.price_text(order.price)
            result["order"] = {"side": order.side.name.lower(), "size": size, "price": price}
            result["transaction"] = asdict(funds.vault_transaction([order]))
        return result

    result = ask(options.node, work)
    if options.as_json:
        print_json(result)
        return
    names = "ratio", "low", "high", "volatility"
    ratio, low, high, volatility = (percent(round(result[f"{name}_ppm"], -2)) for name in names)
    typer.echo(f"the stake token is {ratio}% of the treasury's value")
    typer.echo(f"at a volatility of {volatility}% a week, its band is {low}% to {high}%")
    if order := result["order"]:
        words = " ".join([result["market"], *order.values()])
        typer.echo(f"proposal: outcry order place {words} --lifetime ioc")
        _print_transaction(result["transaction"])
    elif result["low_ppm"] <= result["ratio_ppm"] <= result["high_ppm"]:
        typer.echo("no order is needed")
    else:
        typer.echo("too little is free for an order; release an allocation first")


def _act(options: SignerOptions, make: "Callable[[Viewer], Awaitable[Action]]", done: str) -> None:
    """Send an action with the wallet, or print it as a shared wallet's transaction."""
    from outcry.exchange.types.scopes import Scope
    from outcry.features.staking.cli.shared import staker

    async def signed(trader: "Trader") -> "Submission":
        action = await make(trader)
        if action.scope & Scope.STAKE:
            trader = await staker(trader)
        return await trader.batch([action])

    async def unsigned(viewer: "Viewer") -> Fields:
        return asdict(viewer.funds.vault_transaction([await make(viewer)]))

    if not options.unsigned:
        send(signed, done, options)
    elif options.as_json:
        print_json({"transaction": ask(options.node, unsigned)})
    else:
        _print_transaction(ask(options.node, unsigned))


def _print_transaction(transaction: Fields) -> None:
    typer.echo(f"a shared wallet sends this on chain {transaction['chain_id']}, with value 0:")
    typer.echo(f"to    {transaction['to']}\ndata  {transaction['data']}")
