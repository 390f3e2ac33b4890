"""Begins and follows swaps for the commands, so that repeating a command repeats no trade."""

import secrets
import sys
from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager, redirect_stdout
from functools import partial

import trio
import typer

from outcry.cli.faults import SwapIncomplete
from outcry.cli.output import confirm, instant, print_json, progress, say
from outcry.cli.routing import reports
from outcry.cli.routing.intents import SwapOptions
from outcry.cli.routing.reading import completed
from outcry.client.faults import ClientFault
from outcry.primitives.text.human_text import harmless
from outcry.routing import Intent, Routing, Swap
from outcry.routing.execution.controller import SwapProgress
from outcry.routing.faults import InvalidIntent
from outcry.routing.intent import SwapTerms

RECENT_S = 3_600  # after its deadline, an equal swap that has traded is still mentioned


async def begin(routing: Routing, options: SwapOptions, intent: Intent, swap_id: str) -> None:
    """Show the quote, ask, and swap; or go on with the swap that the same command has begun."""
    intent = await completed(routing, intent, options.price, swap_id)
    if earlier := _earlier(routing, intent.terms(routing.tokens), swap_id):
        say(f"this is swap {earlier.id} of {instant(earlier.begun_s * 1_000)}; no new one begins")
        swap_id, work = earlier.id, partial(routing.resume, earlier.id)
    else:
        with progress("reading the pools"):
            quote = await routing.quote(intent)
        fields = await reports.quote_fields(routing, quote)
        with redirect_stdout(sys.stderr if options.as_json else sys.stdout):
            reports.print_quote(fields)
        if options.dry_run:
            is_simulated = await routing.dry_run(quote) is not None
            say(f"{'simulated' if is_simulated else 'checked, not simulated'}; nothing was signed")
            if options.as_json:
                print_json({"quote": fields, "simulated": is_simulated})
            return
        if not (options.yes or quote.needs_limit):  # that is asked about in any case
            confirm("Swap?")
        swap_id = swap_id or secrets.token_hex(4)
        work = partial(routing.swap, quote, swap_id=swap_id)
    if options.dry_run:
        show(routing, routing.status(swap_id), as_json=options.as_json)
        return
    with followed(routing) as tell:
        swap = await work(progress=tell)
    show(routing, swap, as_json=options.as_json)
    check_filled(swap)


def chosen(routing: Routing, swap_id: str | None) -> list[Swap]:
    """One swap, or all open ones. Errors: `UnknownSwap`."""
    if swap_id is not None:
        return [routing.status(swap_id)]
    return [swap for swap in routing.swaps() if swap.state == "open"]


async def follow(
    routing: Routing, swaps: Sequence[Swap], work: Callable[..., Awaitable[Swap]], *, as_json: bool
) -> list[Swap]:
    """Resume or stop swaps side by side, and show them. An error waits until all have ended."""
    errors: list[ClientFault] = []

    async def one(swap_id: str) -> None:
        try:
            with followed(routing) as tell:
                await work(swap_id, progress=tell)
        except ClientFault as fault:
            errors.append(fault)

    async with trio.open_nursery() as nursery:
        for swap in swaps:
            nursery.start_soon(one, swap.id)
    results = [routing.status(swap.id) for swap in swaps]
    if as_json:
        print_json({"swaps": [reports.swap_fields(routing, swap) for swap in results]})
    elif not results:
        typer.echo("no swap is open")
    else:
        for swap in results:
            show(routing, swap, as_json=False)
    if errors:
        raise errors[0]
    return results


def show(routing: Routing, swap: Swap, *, as_json: bool) -> None:
    """Print a swap with its fills."""
    fields = reports.swap_fields(routing, swap)
    if as_json:
        print_json(fields)
    else:
        reports.print_lines(reports.swap_lines(fields))


def check_filled(*swaps: Swap) -> None:
    """Fail unless each swap has traded its whole amount. Errors: `SwapIncomplete`."""
    for swap in swaps:
        if swap.state != "filled":
            raise SwapIncomplete(f"swap {swap.id} has {swap.state} before all of it traded")


def _earlier(routing: Routing, terms: SwapTerms, swap_id: str) -> Swap | None:
    """The swap with this id, or without one an open swap with these terms. Mentions others."""
    found, recent, since_s = None, None, routing.chain.now_s() - RECENT_S
    for swap in routing.swaps():
        is_open, is_equal = swap.state == "open", swap.terms == terms
        if swap.id == swap_id or (is_open and is_equal and not swap_id and not found):
            found = swap
        elif is_open:
            say(f"another swap is still open; see: outcry swap status {swap.id}")
        elif is_equal and swap.fills and swap.deadline_s > since_s:
            recent = swap
    if found and found.terms != terms:
        raise InvalidIntent(f"swap {swap_id} has other terms; choose another --id")
    if recent and not found:
        say(f"the equal swap {recent.id} has traded already; this is a further one")
    return found


@contextmanager
def followed(routing: Routing) -> Iterator[SwapProgress]:
    """Print a line for each change of one swap, and the next steps if it is left open."""
    last: Swap | None = None
    said = ""

    def tell(swap: Swap) -> None:
        nonlocal last, said
        last, line = swap, swap.reason
        if not line:
            traded = reports.trade_text(reports.swap_fields(routing, swap))
            line = f"{100 - 100 * swap.left // swap.order.amount}%, {traded}"
        if line != said and swap.state == "open":
            say(harmless(f"swap {swap.id}: {line}"))
        said = line

    try:
        yield tell
    finally:
        if last and last.state == "open":
            say(f"swap {last.id} stays open, and anything that it has signed may still trade")
            say(f"go on with: outcry swap resume {last.id}, or end it: outcry swap stop {last.id}")
