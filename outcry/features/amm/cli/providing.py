"""`outcry liquidity add`, `increase`, `move`, `collect` and `remove`."""

from collections import Counter
from collections.abc import Sequence
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import after_execution, finish
from outcry.cli.option_groups import App, SendOptions
from outcry.cli.options import MarketArgument
from outcry.cli.output import say
from outcry.cli.payments import payment
from outcry.cli.whole_balance import free_amount, is_all
from outcry.features.amm.cli.previews import (
    FairPriceOption,
    Fields,
    PreviewOptions,
    is_approved,
    money,
    money_text,
    plan_fields,
    plan_lines,
)
from outcry.features.amm.cli.sending import run_sending
from outcry.primitives.text.wording import quoted

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.features.amm.client import PositionPlan
    from outcry.features.amm.types.actions import Collect, DecreaseLiquidity, RemoveLiquidity
    from outcry.features.amm.types.responses import LiquidityPositionView

app = App()

LowArgument = Annotated[str, typer.Argument(help="Lowest price of the range, or 0.")]
HighArgument = Annotated[str, typer.Argument(help="Highest price of the range, or inf.")]
PositionsArgument = Annotated[str, typer.Argument(help="Number of a position, or all.")]
PositionArgument = Annotated[int, typer.Argument(min=1, help="Number of the position.")]
AmountsOption = Annotated[
    list[str],
    typer.Option(
        "--amount", metavar="AMOUNT TOKEN", help="The most to deposit: of one token, or both."
    ),
]
SwapOption = Annotated[
    bool | None,
    typer.Option(
        "--swap/--no-swap",
        help="First swap the tokens into the range's ratio; default: if you give only one.",
    ),
]

_ADD_EXAMPLE = "Example: outcry liquidity add XOM-USD 0.9 1.1 --amount 100 XOM --amount 100 USD"


@app.command("add", epilog=_ADD_EXAMPLE)
@payment
def add(
    options: PreviewOptions,
    market: MarketArgument,
    low: LowArgument,
    high: HighArgument,
    amount: AmountsOption,
    price: Annotated[
        str | None,
        typer.Option("--price", help="First price of an empty pool; default: the market's."),
    ] = None,
    swap: SwapOption = None,
    range_order: Annotated[
        bool, typer.Option("--range-order", help="Sell one token across the range, and then end.")
    ] = False,
    cover: Annotated[
        bool, typer.Option("--cover", help="Ask for a sponsor's cover for impermanent loss.")
    ] = False,
    fair_price: FairPriceOption = None,
) -> None:
    """Open a position that earns the pool's fees while the price is in its range.

    The rounded range and the deposit are shown first.
    """
    given = _by_token(amount)

    async def work(trader: "Trader") -> Fields:
        plan = await trader.liquidity.plan(
            market,
            low,
            high,
            {token: await free_amount(trader, token, most) for token, most in given.items()},
            price=price,
            swap=swap,
            range_order=range_order,
            cover=cover,
            slippage_percent=options.slippage,
            fair_price=fair_price,
        )
        return await _open(trader, plan, options)

    run_sending(options, work, _opened_text)


@app.command("increase", epilog="Example: outcry liquidity increase XOM-USD 7 --amount 100 USD")
@payment
def increase(
    options: PreviewOptions,
    market: MarketArgument,
    position: PositionArgument,
    amount: AmountsOption,
    swap: SwapOption = None,
    fair_price: FairPriceOption = None,
) -> None:
    """Add tokens to a position, and get its earnings. It keeps its range and its cover."""
    given = _by_token(amount)

    async def work(trader: "Trader") -> Fields:
        await _chosen(trader, market, str(position))
        deposit = {token: await free_amount(trader, token, most) for token, most in given.items()}
        plan = await trader.liquidity.plan_increase(
            position, deposit, swap=swap, slippage_percent=options.slippage, fair_price=fair_price
        )
        return await _open(trader, plan, options)

    run_sending(options, work, lambda _: f"position {position} is increased")


@app.command("move", epilog="Example: outcry liquidity move XOM-USD 7 1 1.2")
def move(
    options: PreviewOptions,
    market: MarketArgument,
    position: PositionArgument,
    low: LowArgument,
    high: HighArgument,
    swap: Annotated[
        bool, typer.Option("--swap/--no-swap", help="Swap the tokens into the new range's ratio.")
    ] = True,
    fair_price: FairPriceOption = None,
) -> None:
    """End a position, and put its tokens and fees into a new range.

    Nobody trades in between. If the new position is refused, the tokens stay in your account.
    """

    async def work(trader: "Trader") -> Fields:
        _warn_of_forfeits(*await _chosen(trader, market, str(position)))
        plan = await trader.liquidity.plan_move(
            position, low, high, swap=swap, slippage_percent=options.slippage, fair_price=fair_price
        )
        return await _open(trader, plan, options)

    run_sending(options, work, _opened_text)


@app.command("collect", epilog="Example: outcry liquidity collect XOM-USD all")
def collect(options: SendOptions, market: MarketArgument, position: PositionsArgument) -> None:
    """Get the fees and rewards of positions that are a minute old. The positions stay."""
    from outcry.features.amm.types.actions import Collect

    async def work(trader: "Trader") -> Fields:
        chosen, young = await _chosen(trader, market, position)
        old = [one for one in chosen if one not in young] or chosen
        for one in chosen:
            if one not in old:
                say(f"position {one.position} is less than a minute old; collect from it later")
        return await _pay_out(trader, [Collect(one.position) for one in old], options)

    run_sending(options, work, lambda result: _paid_text(result, "collected from"))


@app.command("remove", epilog="Example: outcry liquidity remove XOM-USD all")
def remove(
    options: SendOptions,
    market: MarketArgument,
    position: PositionsArgument,
    part: Annotated[str, typer.Argument(help="How much of it, such as 25%, or all.")] = "all",
) -> None:
    """Take all or a part of the tokens out of positions, with their fees and rewards.

    A position that is less than a minute old forfeits its fees and rewards.
    """
    from outcry.features.amm.types.actions import RemoveLiquidity

    if not is_all(part) and not part.strip().endswith("%"):
        raise typer.BadParameter(f"{quoted(part)} is not a percentage; write 25%, or all")
    percent, verb = ("100", "removed") if is_all(part) else (part, f"removed {part.strip()} of")

    async def work(trader: "Trader") -> Fields:
        chosen, young = await _chosen(trader, market, position)
        actions = [await trader.liquidity.removal(one.position, percent) for one in chosen]
        ends = isinstance(actions[0], RemoveLiquidity)
        _warn_of_forfeits(chosen, young, "its cover" if ends else "the cover of this part")
        return await _pay_out(trader, actions, options)

    run_sending(options, work, lambda result: _paid_text(result, verb))


def _by_token(amounts: list[str]) -> dict[str, str]:
    given = {token: most for token, _, most in (one.partition("=") for one in amounts)}
    if len(given) < len(amounts) or not all(given.values()):
        raise typer.BadParameter("give --amount once for each token, such as --amount 100 USD")
    return given


async def _open(trader: "Trader", plan: "PositionPlan", options: PreviewOptions) -> Fields:
    result: Fields = {"plan": plan_fields(trader, plan)}
    if not is_approved(options, plan_lines(result["plan"]), plan):
        return result
    result |= await finish(trader, await trader.liquidity.add(plan), wait=options.wait)
    if plan.increases is not None:
        return result
    with after_execution():
        for one in await trader.liquidity.positions(plan.market) if options.wait else ():
            if (one.lower, one.upper) == (plan.deposit.lower, plan.deposit.upper):
                cover = money(trader, one.fees[1].token, one.cover) if one.cover else None
                result |= {"opened": one.position, "cover": cover}  # the newest comes last
    return result


def _opened_text(result: Fields) -> str:
    if "opened" not in result:
        return "liquidity added"
    cover = f" with {money_text(result['cover'])} of cover" if result["cover"] else ""
    return f"position {result['opened']} is open{cover}"


async def _chosen(
    trader: "Trader", market: str, which: str
) -> "tuple[list[LiquidityPositionView], list[LiquidityPositionView]]":
    """The positions that an argument names, and the young among them. Errors: `UnknownPosition`."""
    from outcry.features.amm.types.errors import UnknownPosition

    symbol, held = trader.grid(market).symbol, await trader.liquidity.account(trader.address)
    chosen = [
        one
        for one in held.positions
        if one.market == symbol and (is_all(which) or str(one.position) == which.strip())
    ]
    if not chosen:
        named = "" if is_all(which) else f" {quoted(which)}"
        raise UnknownPosition(f"the account has no position{named} in {symbol}")
    return chosen, [one for one in chosen if one.is_young(held.time_ms)]


def _warn_of_forfeits(
    ending: "list[LiquidityPositionView]",
    young: "list[LiquidityPositionView]",
    cover: str = "its cover",
) -> None:
    for one in ending:
        if one in young and any(earning.due for earning in (*one.fees, *one.rewards)):
            say(f"position {one.position} is less than a minute old, and forfeits its earnings")
        if one.cover:
            say(f"position {one.position} loses {cover}")


async def _pay_out(
    trader: "Trader",
    actions: "Sequence[Collect | RemoveLiquidity | DecreaseLiquidity]",
    options: SendOptions,
) -> Fields:
    """Send the actions in as few envelopes as possible; the last one, and what all have paid."""
    from outcry.answers.parameters import ROWS_MAX
    from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX

    numbers, heights = [action.position for action in actions], set()
    result: Fields = {"positions": numbers}
    for start in range(0, len(actions), ACTIONS_ITEMS_MAX):
        sent = await trader.batch(actions[start : start + ACTIONS_ITEMS_MAX])
        result |= await finish(trader, sent, wait=options.wait)
        heights.add(result.get("height"))
    if options.wait:
        with after_execution():
            got: Counter[int] = Counter()
            for entry in await trader.liquidity.account_history(trader.address, limit=ROWS_MAX):
                if entry.height in heights and entry.position in numbers:
                    got[entry.token] += entry.units
            result["got"] = [money(trader, *one) for one in sorted(got.items())]
    return result


def _paid_text(result: Fields, verb: str) -> str:
    first, *others = result["positions"]
    which = f"{len(others) + 1} positions" if others else f"position {first}"
    return f"{verb} {which}" + (f", got {money_text(*result['got'])}" if "got" in result else "")
