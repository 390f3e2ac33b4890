"""`outcry convert`: one token for another by the best route, for yourself or as a payment."""

from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.account_names import check_who, receiver_of
from outcry.cli.connect import after_execution, finish
from outcry.cli.option_groups import App
from outcry.cli.payments import payment
from outcry.cli.whole_balance import free_amount
from outcry.features.amm.cli.previews import (
    Fields,
    PreviewOptions,
    is_approved,
    money,
    money_text,
    quote_fields,
    quote_lines,
)
from outcry.features.amm.cli.sending import run_sending

if TYPE_CHECKING:
    from outcry.client import Submission, Trader
    from outcry.features.amm.client.routing import Quote

app = App()


@app.command("convert", epilog="Example: outcry convert 100 USD XOM")
@payment
def convert(
    options: PreviewOptions,
    amount: Annotated[str, typer.Argument(help="Amount to give, or all.")],
    give: Annotated[str, typer.Argument(help="Token to give, such as USD.")],
    get: Annotated[str, typer.Argument(help="Token to get, such as XOM.")],
    exact_output: Annotated[
        bool, typer.Option("--exact-output", help="AMOUNT is what you get, not what you give.")
    ] = False,
    to: Annotated[
        str | None,
        typer.Option("--to", help="Pay the result to the account with this address or name."),
    ] = None,
    via: Annotated[
        list[str] | None,
        typer.Option("--via", metavar="MARKET", help="Choose the route: once for each market."),
    ] = None,
    limit: Annotated[
        str | None,
        typer.Option(
            "--limit",
            metavar="AMOUNT",
            help="Least amount to get, or with --exact-output most to give; default: 5% from the "
            "price that validators have signed.",
        ),
    ] = None,
) -> None:
    """Convert one token into another, or pay in a token that you do not hold.

    The best route over up to three markets, and its price impact, are shown first. All of the
    conversion is carried out, or nothing.
    """
    if to is not None:
        check_who(to)

    async def work(trader: "Trader") -> Fields:
        payee, pools = None if to is None else await receiver_of(trader, to), trader.liquidity
        quote = await pools.quote(
            amount if exact_output else await free_amount(trader, give, amount),
            give,
            get,
            exact_output=exact_output,
            slippage_percent=options.slippage,
            via=via or (),
            limit=limit,
        )
        result = {"quote": quote_fields(trader, quote)}
        if limit is not None and trader._command_begun_ms() is None:
            _check_limit(quote, result["quote"])
        if not is_approved(options, quote_lines(result["quote"]), quote):
            return result
        sent = await (pools.convert(quote) if payee is None else pools.pay(quote, payee))
        result |= await finish(trader, sent, wait=options.wait)
        if options.wait:
            with after_execution():
                result |= await _traded(trader, sent)
        if payee is not None and "got" in result:
            result["paid"] = result["quote"]["get_at_least"] if exact_output else result["got"]
        return result

    def done(result: Fields) -> str:
        if "got" not in result:
            return "converted"
        paid = f", {money_text(result['paid'])} paid to {to}" if "paid" in result else ""
        return f"{money_text(result['gave'])} converted into {money_text(result['got'])}{paid}"

    run_sending(options, work, done)


def _check_limit(quote: "Quote", shown: Fields) -> None:
    """Raise `SlippageExceeded` if the quote itself misses the user's limit."""
    from outcry.features.amm.types.errors import SlippageExceeded

    if quote.got < quote.bounds.get or quote.given > quote.bounds.give:
        change = "raise" if quote.bounds.is_exact_output else "lower"
        raise SlippageExceeded(
            f"{money_text(shown['give'])} would bring {money_text(shown['get'])}, which misses "
            f"your limit; {change} --limit, or wait for a better price"
        )


async def _traded(trader: "Trader", sent: "Submission") -> Fields:
    """What the first order of an executed conversion gave, and what the last one got."""
    found: Fields = {}
    for placed in (await trader.order_result(sent)).placed:
        market = trader._known.find(placed.order.market)[1]
        base = market.base, sum(one.size for one in placed.fills) * market.lot_units
        quote = market.quote, sum(one.size * one.price for one in placed.fills) * market.tick_units
        gave, (token, gross) = (quote, base) if placed.order.side == "buy" else (base, quote)
        found.setdefault("gave", money(trader, *gave))
        found["got"] = money(trader, token, gross - placed.fee)
    return found
