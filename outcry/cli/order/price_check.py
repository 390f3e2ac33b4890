"""Shows how a price compares with the reference price, and asks before an order at a bad one."""

import sys
from fractions import Fraction
from typing import TYPE_CHECKING, Annotated, Any

import typer

from outcry.cli.options import ROWS_MAX
from outcry.cli.output import confirm, say
from outcry.cli.whole_balance import is_all

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.client.amounts import Grid
    from outcry.client.prices.price_check import PriceCheck
    from outcry.exchange.types.actions import Place

YesOption = Annotated[
    bool,
    typer.Option("--yes", help="Do not ask if the price is far worse than the reference price."),
]


def check_fields(check: "PriceCheck | None") -> dict[str, Any] | None:
    """A comparison for programs."""
    from outcry.client.prices.price_check import rounded_text

    if check is None:
        return None
    return {
        "base": check.base,
        "quote": check.quote,
        "price": rounded_text(check.price),
        "benchmark": check.benchmark and rounded_text(check.benchmark.price),
        "source": check.source,
        "has_index": check.has_index,
        "loss": check.benchmark and rounded_text(check.loss),
        "is_bad": check.is_bad,
        "text": str(check),
    }


def check_lines(fields: dict[str, Any] | None) -> list[str]:
    """The result of `check_fields` at the end of a preview."""
    return [("warning: " if fields["is_bad"] else "") + fields["text"]] if fields else []


def confirm_price(check: "PriceCheck | None", *, yes: bool) -> None:
    """Warn of a bad price, and on a terminal ask. Errors: Abort, if the user says no."""
    if check is not None and check.is_bad:
        say(f"warning: {check}")
        if sys.stdin.isatty() and not yes:
            confirm("Continue?")


async def check_of(trader: "Trader", *orders: "Place") -> "PriceCheck | None":
    """Compare orders of one market and side as a single one, at the worst of their limits."""
    grid, side = trader.grid(trader.symbol_of(orders[0])), orders[0].side.name.lower()
    size = grid.ordered_text(sum(order.size for order in orders))
    if is_all(size):
        if (position := await trader.perpetuals.position(grid.symbol)) is None:
            return None
        size = grid.size_text(abs(position.size))
    limit = (max if side == "buy" else min)(order.price for order in orders)
    return await trader.check_price(
        grid.symbol, side, size, grid.price_text(limit) if limit else None
    )


async def check_of_replacement(
    trader: "Trader", market: str, order: int | str, size: str, price: str
) -> "PriceCheck | None":
    """Compare the new terms of an open order, which is named by its number or client id."""
    for item in await trader.orders(market, limit=ROWS_MAX):
        if order in (item.order, item.client_id):
            return await trader.check_price(market, item.side, size, price)
    return None


def check_of_stop(grid: "Grid", order: "Place", trigger: str) -> "PriceCheck | None":
    """Compare the limit of a conditional order with the price at which it is placed."""
    from outcry.client.prices.benchmarks import signed_lots
    from outcry.client.prices.price_check import Benchmark, compare_trade

    if not order.price or is_all(grid.ordered_text(order.size)):
        return None
    tick, symbols = Fraction(grid.price_step), (grid.base.symbol, grid.quote.symbol)
    size = signed_lots(order.side.name, order.size) * Fraction(grid.size_step)
    benchmark = Benchmark("trigger", grid.price(trigger) * tick)
    return compare_trade(*symbols, order.price * tick, size, [benchmark])
