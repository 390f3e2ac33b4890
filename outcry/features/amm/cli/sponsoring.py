"""`outcry liquidity reward` and `cover`: a sponsor's money for a pool's providers."""

from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import send
from outcry.cli.option_groups import App, SendOptions
from outcry.cli.options import AmountArgument, MarketArgument, OnlyTokenArgument, TokenArgument
from outcry.cli.payments import payment
from outcry.cli.whole_balance import amount_text, check_token, free_amount

if TYPE_CHECKING:
    from outcry.client import Submission, Trader

app = App()


@app.command("reward", epilog="Example: outcry liquidity reward XOM-USD 500 USD --days 30")
@payment
def reward(
    options: SendOptions,
    market: MarketArgument,
    amount: AmountArgument,
    token: TokenArgument,
    days: Annotated[int, typer.Option("--days", min=1, help="Duration: 1 to 90 days.")],
) -> None:
    """Fund a reward that flows evenly to a pool's liquidity in range.

    You cannot end it early. The share of any time without such liquidity returns at the end. If the
    pool has 8 rewards, a larger one ends the smallest, and pays 1% of that one's amount as a fee.
    """

    async def work(trader: "Trader") -> "Submission":
        funds = await free_amount(trader, token, amount)
        return await trader.liquidity.fund_reward(market, token, funds, days)

    send(work, f"{amount_text(amount, token)} flow to the providers of {market.upper()}", options)


@app.command("cover", epilog="Example: outcry liquidity cover XOM-USD 1000 USD")
def cover(
    options: SendOptions,
    market: MarketArgument,
    amount: Annotated[
        str, typer.Argument(help="Your free cover from now on, in quote tokens; 0 takes it back.")
    ],
    token: OnlyTokenArgument = None,
) -> None:
    """Set money aside that covers the impermanent loss of new positions.

    This is a subsidy: a provider who hedges, or controls a thin pool, can collect it. If the pool
    has 8 sponsors, larger cover ends the smallest, and pays 1% of that one's amount as a fee.
    """

    async def work(trader: "Trader") -> "Submission":
        check_token(token, trader.grid(market).quote.symbol)
        return await trader.liquidity.set_cover(market, amount)

    send(work, f"your free cover in {market.upper()} is {amount}", options)
