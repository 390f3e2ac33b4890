"""`outcry market open` and `close`: markets in addition to those of the genesis."""

from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import send
from outcry.cli.option_groups import App, OwnerSendOptions
from outcry.features.credentials.cli.options import RequireOption, requirement_of

if TYPE_CHECKING:
    from outcry.client import Submission, Trader

app = App()


_OPEN_EXAMPLE = "Example: outcry market open XOM-USD2 --price-step 0.01 --size-step 0.1"


@app.command("open", epilog=_OPEN_EXAMPLE)
def open_market(
    options: OwnerSendOptions,
    market: Annotated[
        str,
        typer.Argument(
            help="Name: XOM-USD trades XOM for USD. If that name was used already, XOM-USD2."
        ),
    ],
    price_step: Annotated[
        str,
        typer.Option("--price-step", help="Smallest price step, in quote tokens per base token."),
    ],
    size_step: Annotated[
        str, typer.Option("--size-step", help="Smallest size step, in base tokens.")
    ],
    maker: Annotated[
        str | None,
        typer.Option(
            "--maker", metavar="PERCENT", help="Fee of the maker, whose order is in the book."
        ),
    ] = None,
    taker: Annotated[
        str | None, typer.Option("--taker", metavar="PERCENT", help="Fee of the taker.")
    ] = None,
    pool_fee: Annotated[
        str | None,
        typer.Option(
            "--pool-fee",
            metavar="PERCENT",
            help="Fee of the liquidity pool: 0.01, 0.05, 0.3 or 1; default: 0.3.",
        ),
    ] = None,
    require: RequireOption = None,
) -> None:
    """Open a market between two tokens of the network.

    A bond of a validator's minimum stake is reserved until the market is closed. The default fees
    are those of the network's first market.
    """
    requirement = requirement_of(require)

    async def work(trader: "Trader") -> "Submission":
        return await trader.listings.open_market(
            market,
            price_step=price_step,
            size_step=size_step,
            maker_percent=maker,
            taker_percent=taker,
            pool_fee_percent=pool_fee,
            requirement=requirement,
        )

    done = f"{market.upper()} is open"
    send(work, done, options)


@app.command("close", epilog="Example: outcry market close XOM-USD2")
def close(
    options: OwnerSendOptions,
    market: Annotated[str, typer.Argument(help="Market, such as XOM-USD2.")],
) -> None:
    """Close an idle market. Its orders are cancelled, and its bond is returned.

    A market is idle if nobody has traded there for as long as a stake takes to be released.
    """
    done = f"{market.upper()} is closed"
    send(lambda trader: trader.listings.close_market(market), done, options)
