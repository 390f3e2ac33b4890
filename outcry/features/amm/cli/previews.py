"""Shows quotes and plans, and asks before they are sent."""

import sys
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from fractions import Fraction
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.option_groups import SendOptions
from outcry.cli.options import YesOption
from outcry.cli.order.price_check import check_fields, check_lines
from outcry.cli.output import confirm

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.features.amm.client import PositionPlan, Quote

Fields = dict[str, Any]
FairPriceOption = Annotated[
    str | None,
    typer.Option(
        "--fair-price",
        metavar="PRICE",
        help="Keep within 5% of this price; default: the price that validators have signed.",
    ),
]


@dataclass(frozen=True)
class PreviewOptions(SendOptions):
    """The options of a command that shows what it will send."""

    slippage: Annotated[
        str,
        typer.Option(
            "--slippage", metavar="PERCENT", help="How far the price may move before execution."
        ),
    ] = "0.5"
    dry_run: Annotated[bool, typer.Option("--dry-run", help="Show it, and send nothing.")] = False
    yes: YesOption = False


def is_approved(
    options: PreviewOptions, lines: Iterable[str], shown: "Quote | PositionPlan"
) -> bool:
    """Print a preview; whether to send it. Errors: those of `confirm`.

    What needs a limit is asked about when it is sent, also with --yes.
    """
    for line in lines:
        typer.echo(line, err=options.as_json)
    if sys.stdin.isatty() and not (options.dry_run or options.yes or shown.needs_limit):
        confirm("Send it?")
    return not options.dry_run


def percent(ppm: int) -> str:
    """Millionths as a percentage, without its sign."""
    return f"{ppm / 10_000:g}"


def money(viewer: "Viewer", number: int, units: int) -> dict[str, str]:
    """Units of the token with this id, for programs."""
    from outcry.client import text

    token = viewer.known_tokens[number]
    return {"amount": text(units, token), "token": token.symbol}


def money_text(*amounts: dict[str, str]) -> str:
    """Results of `money` for people, such as "5 XOM + 2 USD"."""
    shown = [f"{one['amount']} {one['token']}" for one in amounts if one["amount"] != "0"]
    return " + ".join(shown) or "nothing"


def quote_fields(viewer: "Viewer", quote: "Quote") -> Fields:
    """A quote in decimal numbers."""
    from outcry.client.prices.price_check import rounded_text

    first, last = quote.bounds.token, quote.legs[-1].got_token
    give, get = money(viewer, first, quote.given), money(viewer, last, quote.got)
    return {
        "route": [leg.market for leg in quote.legs],
        "exact_output": quote.bounds.is_exact_output,
        "give": give,
        "get": get,
        "give_at_most": money(viewer, first, quote.bounds.give),
        "get_at_least": money(viewer, last, quote.bounds.get),
        "price": rounded_text(Fraction(give["amount"]) / Fraction(get["amount"])),
        "price_impact_percent": percent(quote.impact_ppm),
        "price_check": check_fields(quote.price_check),
        "fees": [money(viewer, leg.got_token, leg.fee) for leg in quote.legs],
        "left_over": [money(viewer, *one) for one in quote.left_over],
    }


def quote_lines(quote: Fields) -> Iterator[str]:
    """The result of `quote_fields` for people."""
    give, get = money_text(quote["give"]), money_text(quote["get"])
    if quote["exact_output"]:
        give += f", at most {money_text(quote['give_at_most'])}"
    else:
        get += f", at least {money_text(quote['get_at_least'])}"
    tokens = [one["token"] for one in (quote["give"], *quote["fees"])]
    yield f"route         {' > '.join(tokens)} through {', '.join(quote['route'])}"
    yield f"you give      {give}"
    yield f"you get       {get}"
    if check := quote["price_check"]:
        yield "price         {price} {quote} per {base}, with all fees".format(**check)
    yield f"price impact  {quote['price_impact_percent']}%"
    yield f"network fee   {money_text(*quote['fees'])}"
    if quote["left_over"]:
        yield f"you keep      {money_text(*quote['left_over'])}, left over from whole lots"
    yield from check_lines(check)


def plan_fields(viewer: "Viewer", plan: "PositionPlan") -> Fields:
    """A plan in decimal numbers."""
    market, most = viewer._known[plan.deposit.market], plan.deposit

    def pair(base: int, quote: int) -> list[dict[str, str]]:
        return [money(viewer, market.base, base), money(viewer, market.quote, quote)]

    return {
        "market": plan.market,
        "low": plan.low,
        "high": plan.high,
        "price": plan.price,
        "sets_price": plan.sets_price,
        "deposit": pair(plan.base, plan.quote),
        "unused": pair(most.base - plan.base, most.quote - plan.quote),
        "price_check": check_fields(plan.price_check),
        "increases": plan.increases,
        "replaces": plan.replaces,
        "swap": plan.swap and quote_fields(viewer, plan.swap),
    }


def plan_lines(plan: Fields) -> Iterator[str]:
    """The result of `plan_fields` for people."""
    if swap := plan["swap"]:
        yield f"first swap    {money_text(swap['give'])} for {money_text(swap['get'])}"
        yield f"with slippage at most {money_text(swap['give_at_most'])}"
        yield f"price impact  {swap['price_impact_percent']}%"
        yield from check_lines(swap["price_check"])
    yield f"range         {plan['low']} to {plan['high']} in {plan['market']}"
    base, quote = (one["token"] for one in plan["deposit"])
    whose = ", set by you: if it is wrong, traders gain from you" if plan["sets_price"] else ""
    yield f"pool's price  {plan['price']} {quote} per {base}{whose}"
    yield f"you deposit   {money_text(*plan['deposit'])}"
    yield f"not needed    {money_text(*plan['unused'])}"
    yield from check_lines(plan["price_check"])
