"""`outcry outcome buy | sell | cancel`."""

from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated, Any, Final, Literal

import typer

from outcry.cli.connect import as_trader, finish, say_done, send, sending_may_end
from outcry.cli.option_groups import App, SendOptions
from outcry.cli.order.options import LifetimeOption, chosen_lifetime, limit_or_none
from outcry.cli.output import print_json
from outcry.features.outcomes.cli.tickets import (
    ONE_HALF,
    OutcomeArgument,
    TicketOptions,
    amount_text,
    cap_line,
    payout_ms,
    price_text,
    time_lines,
)
from outcry.primitives.text.numerals import is_all

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.features.outcomes.client import OutcomeExecution, OutcomeTicket

app = App()

Fields = dict[str, Any]
AnswerArgument = Annotated[
    Literal["yes", "no"], typer.Argument(help="The contracts' answer.", case_sensitive=False)
]
PriceArgument = Annotated[
    str | None,
    typer.Argument(
        help="Limit price of this answer, 0.01 to 0.99; default: 0.02 beyond the best offer.",
        callback=limit_or_none,
    ),
]

_CHECK: Final = "outcry outcome orders, outcry outcome history"
_RESTS: Final = {
    "open": "left in the book",
    "unfilled": "cancelled, because the book had no more within your price",
    "cap": "cancelled, because the open interest has reached its cap",
    "steps": "cancelled, because one order cannot trade with more makers",
}


@app.command("buy", epilog="Example: outcry outcome buy 1 yes 10 0.40")
def buy(
    options: TicketOptions,
    market: OutcomeArgument,
    side: AnswerArgument,
    size: Annotated[str, typer.Argument(help="Number of contracts.")],
    price: PriceArgument = None,
    lifetime: LifetimeOption = None,
) -> None:
    """Buy contracts, each of which pays one dollar if its answer is right, and else nothing.

    A ticket shows the terms first. If the market is void, or the network ends before a rollup block
    has published the result, each contract of either side pays one half.
    """
    _place(options, market, "buy", side, size, price, lifetime)


@app.command("sell", epilog="Example: outcry outcome sell 1 yes all 0.55")
def sell(
    options: TicketOptions,
    market: OutcomeArgument,
    side: AnswerArgument,
    size: Annotated[str, typer.Argument(help="Number of contracts, or all that are in no order.")],
    price: PriceArgument = None,
    lifetime: LifetimeOption = None,
) -> None:
    """Sell contracts that you hold, before their market closes."""
    _place(options, market, "sell", side, size, price, lifetime)


@app.command("cancel", epilog="Example: outcry outcome cancel 1 17")
def cancel(
    options: SendOptions,
    market: OutcomeArgument,
    order: Annotated[
        int | None, typer.Argument(min=1, help="Its number in outcry outcome orders; default: all.")
    ] = None,
) -> None:
    """Cancel one or all of your orders in a market. For all markets: outcry order cancel-all."""
    done = f"{f'order {order}' if order else 'all orders'} in outcome market {market} cancelled"
    send(lambda trader: trader.outcomes.cancel(market, order), done, options, is_urgent=not order)


def _place(
    options: TicketOptions,
    market: int,
    side: str,
    answer: str,
    size: str,
    price: str | None,
    lifetime: str | None,
) -> None:
    async def work(trader: "Trader") -> Fields:
        outcomes, chosen = trader.outcomes, chosen_lifetime(lifetime)
        count = await _free(trader, market, answer) if side == "sell" and is_all(size) else size
        if options.dry_run:
            trader._limits.confirm = lambda _: None  # nothing is signed
        order = await outcomes.order(market, side, answer, count, price, lifetime=chosen)
        ticket = await outcomes.ticket(order)
        if side == "sell" and options.dry_run:  # otherwise the exchange checks it
            await _free(trader, market, answer, order.size)
        result = {"ticket": _ticket_fields(trader, ticket)}
        if not options.approve(_ticket_lines(ticket, result["ticket"])):
            return result
        if not options.wait:
            return result | await finish(trader, await trader.batch([order]), wait=False)
        found = await outcomes.execute(order)
        result["order"] = _order_fields(trader, ticket, found)
        return result | await finish(trader, found.sent, wait=True)

    with sending_may_end(f"Before you repeat it, check: {_CHECK}"):
        result = as_trader(options, work)
    if options.as_json:
        print_json(result)
    elif "envelope" in result:
        say_done(result, f"your order in outcome market {market}")
        if "order" in result:
            typer.echo("\n".join(_order_lines(result["ticket"], result["order"])))


async def _free(trader: "Trader", market: int, answer: str, needed: int = 1) -> int:
    """The contracts that the account has not offered yet. Errors: `ContractsShort`."""
    from outcry.features.outcomes.types.errors import ContractsShort

    for one in (await trader.outcomes.account()).positions:
        free = one.yes - one.yes_offered if answer == "yes" else one.no - one.no_offered
        if one.market.outcome == market and free >= needed:
            return free
    raise ContractsShort(
        f"you have too few free contracts on {answer.title()} there; see outcry outcome positions"
    )


def _ticket_fields(trader: "Trader", ticket: "OutcomeTicket") -> Fields:
    order, market, terms = ticket
    return {
        "outcome": order.outcome,
        "question": market.question,
        "side": order.side.name.lower(),
        "answer": order.answer,
        "size": order.size,
        "price": price_text(order.price),
        "token": terms.token,
        "amount": amount_text(trader, terms, ticket.units),
        "fee": amount_text(trader, terms, ticket.fee_units),
        "payout": amount_text(trader, terms, ticket.payout_units),
        "payout_if_void": amount_text(trader, terms, ticket.payout_units // 2),
        "closes_ms": market.feed.closes_ms,
        "pays_ms": payout_ms(market.feed, terms),
        "cap": market.cap,
    }


def _ticket_lines(ticket: "OutcomeTicket", fields: Fields) -> Iterator[str]:
    from outcry.features.outcomes.client.tickets import best_offer
    from outcry.features.outcomes.types.actions import ticks_of

    order, market, _ = ticket
    best = price_text(best_offer(market, order.side, order.answer))
    last = price_text(market.last and ticks_of(order.answer, market.last))
    yield f"outcome market {market.outcome}: {market.question!r}"
    yield f"  {fields['side']} {order.size} {order.answer.title()} at {fields['price']} or better"
    yield f"  best offer: {best}, last trade: {last}"
    if fields["side"] == "sell":
        yield "  proceeds: at least {amount} {token}, less a fee of up to {fee}".format(**fields)
        return
    yield "  cost: at most {amount} {token}, plus a fee of up to {fee}".format(**fields)
    yield "  payout: {payout} {token} if the answer is {answer}, else nothing".format(**fields)
    yield from time_lines(fields["closes_ms"], fields["pays_ms"])
    yield cap_line(market)
    yield ONE_HALF


def _order_fields(trader: "Trader", ticket: "OutcomeTicket", found: "OutcomeExecution") -> Fields:
    if found.order is None:
        return {"status": found.status}
    return {
        "order": found.order,
        "status": found.status,
        "filled": found.filled,
        "remaining": ticket.order.size - found.filled,
        "amount": amount_text(trader, ticket.terms, found.units),
        "fee": amount_text(trader, ticket.terms, found.fee),
        "redeemed": amount_text(trader, ticket.terms, found.redeemed_units),
        "cancelled": found.cancelled,
    }


def _order_lines(ticket: Fields, order: Fields) -> Iterator[str]:
    if "order" not in order:
        yield f"the node did not show the fills; do not repeat the order, but see: {_CHECK}"
        return
    fields = ticket | order
    paid = " for {amount} {token}, fee {fee} {token}" if order["filled"] else ""
    yield ("order {order}: {filled} of {size} filled" + paid).format(**fields)
    if order["remaining"]:
        yield f"  {order['remaining']} {_RESTS.get(order['status'], 'cancelled')}"
    if order["redeemed"] != "0":
        yield "  your pairs of Yes and No were redeemed for {redeemed} {token}".format(**fields)
    for number in order["cancelled"]:
        yield f"  your order {number} was cancelled, because it would have traded with this one"
