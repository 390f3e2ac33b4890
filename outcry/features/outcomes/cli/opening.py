"""`outcry outcome open`."""

from typing import TYPE_CHECKING, Annotated, Any, NamedTuple

import typer

from outcry.cli.connect import after_execution, as_trader, finish, say_done, sending_may_end
from outcry.cli.option_groups import App
from outcry.cli.options import moment, span
from outcry.cli.output import instant, print_json
from outcry.features.outcomes.cli.tickets import (
    ONE_HALF,
    TicketOptions,
    amount_text,
    cap_line,
    payout_ms,
    time_lines,
)

if TYPE_CHECKING:
    from outcry.client import Trader
    from outcry.features.outcomes.types.actions import OpenIndexOutcome, OpenOutcome
    from outcry.features.outcomes.types.responses import OutcomeTermsView, OutcomeView

app = App()


class _Opening(NamedTuple):
    """A market that is not open yet, on either a `feed` or an `index`."""

    action: "OpenOutcome | OpenIndexOutcome"
    question: str
    closes_ms: int
    pays_ms: int
    cap: int | None = None
    feed: int | None = None
    symbol: str | None = None

    async def siblings(self, trader: "Trader") -> "list[OutcomeView]":
        """The newest markets that share its cap."""
        markets = await trader.outcomes.list(feed=self.feed)
        return [one for one in markets if self.feed or one.feed.index == self.symbol]


@app.command("open", epilog="Example: outcry outcome open BTC-PERP --above 60000 --in 2h")
def open_market(
    options: TicketOptions,
    subject: Annotated[
        str, typer.Argument(help="A number in outcry feed list, or a perpetual market.")
    ],
    above: Annotated[
        str | None,
        typer.Option("--above", help="The threshold: in the feed's unit, or an index in dollars."),
    ] = None,
    choice: Annotated[
        str | None, typer.Option("--choice", help="The name of one of the feed's choices.")
    ] = None,
    at: Annotated[
        int | None,
        typer.Option("--at", metavar="TIME", parser=moment, help="The end of an index's window."),
    ] = None,
    after: Annotated[
        float | None,
        typer.Option(
            "--in", metavar="TIME", parser=span, help="Or trade for at least this long, such as 2h."
        ),
    ] = None,
) -> None:
    """Open a market on a feed, or on the average of an index over a window.

    A ticket shows the terms first. You pay a fee, and a bond that comes back with the payout.
    """
    is_feed = subject.isascii() and subject.isdigit() and len(subject) < 19
    if (above is None) == (choice is None) or not (is_feed or above):
        raise typer.BadParameter("give either --above, or --choice for a feed that has choices")
    if is_feed and (at, after) != (None, None):
        raise typer.BadParameter("a feed has its own time; leave out --at and --in")
    if not is_feed and (at is None) == (after is None):
        raise typer.BadParameter("a market on an index needs a time; give either --at or --in")

    async def work(trader: "Trader") -> dict[str, Any]:
        terms = await trader.outcomes.terms()
        if is_feed:
            opening = await _on_feed(trader, terms, int(subject), above, choice)
        else:
            at_ms = _window_end(terms, await trader.after(after or 0)) if at is None else at
            opening = await _on_index(trader, terms, subject, str(above), at_ms)
        return await _open(trader, terms, opening, options)

    with sending_may_end("Before you repeat it, check: outcry outcome list"):
        result = as_trader(options, work)
    if options.as_json:
        print_json(result)
    elif market := result.get("market"):
        say_done(result, f"outcome market {market.outcome} is open, with a cap of {market.cap}")
    elif "envelope" in result:
        say_done(result, "the market is open")


def _window_end(terms: "OutcomeTermsView", begins_after_ms: int) -> int:
    return (begins_after_ms // terms.window_ms + 2) * terms.window_ms


async def _on_feed(
    trader: "Trader", terms: "OutcomeTermsView", number: int, above: str | None, choice: str | None
) -> _Opening:
    from outcry.client import amounts

    feed = await trader.feeds.get(number)
    target = choice if feed.choices else above
    if target is None:
        advice = "a choice; give --choice" if feed.choices else "a number; give --above"
        raise typer.BadParameter(f"feed {number} is {advice}")
    action = await trader.outcomes.opening(number, target)
    if feed.choices:
        question = f"{feed.title}: {feed.choices[action.target]}?"
    else:
        threshold = amounts.plain(action.target * amounts.number(feed.step, "step"))
        question = f"{feed.title}: above {threshold} {feed.unit}".rstrip() + "?"
    times = feed.closes_ms, payout_ms(feed, terms)
    return _Opening(action, question, *times, feed.contracts_max, feed=number)


async def _on_index(
    trader: "Trader", terms: "OutcomeTermsView", market: str, above: str, at_ms: int
) -> _Opening:
    end, grid = instant(at_ms), trader.grid(market)
    action = await trader.outcomes.index_opening(market, above, end)
    threshold = f"{grid.price_text(action.target)} {terms.token}"
    question = f"The index of {grid.symbol}, averaged until {end}: above {threshold}?"
    times = at_ms - terms.window_ms, at_ms + terms.delay_ms
    return _Opening(action, question, *times, symbol=grid.symbol)


async def _open(
    trader: "Trader", terms: "OutcomeTermsView", opening: _Opening, options: TicketOptions
) -> dict[str, Any]:
    action, siblings = opening.action, await opening.siblings(trader)
    ticket = {
        "question": opening.question,
        "token": terms.token,
        "fee": amount_text(trader, terms, action.fee_max),
        "bond": amount_text(trader, terms, terms.bond_units),
        "closes_ms": opening.closes_ms,
        "pays_ms": opening.pays_ms,
    }
    cap = "" if opening.cap is None else f"at most {opening.cap} contracts, "
    lines = [
        f"new outcome market: {opening.question!r}",
        "  cost: a fee of {fee} {token}, and a bond of {bond} until it has paid".format(**ticket),
        f"  payout: 1 {terms.token} for each contract on the right answer",
        *time_lines(opening.closes_ms, opening.pays_ms),
        cap_line(siblings[0]) if siblings else f"  cap: {cap}shared by all markets on this subject",
        ONE_HALF,
    ]
    result: dict[str, Any] = {"ticket": ticket}
    if not options.approve(lines):
        return result
    result |= await finish(trader, await trader.batch([action]), wait=options.wait)
    with after_execution():
        for one in await opening.siblings(trader) if options.wait else ():
            if (one.target, one.feed.closes_ms) == (action.target, opening.closes_ms):
                result["market"] = one
    return result
