"""Reads the holdings of the wallet's owner, or the public ones of anybody else."""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING, Annotated, TypeVar, cast

import typer

from outcry.cli.account_names import shown_account
from outcry.cli.connect import ask, open_trader
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import TraderOptions
from outcry.cli.options import EvmOption, is_number
from outcry.cli.output import progress, say

if TYPE_CHECKING:
    from outcry.answers.holdings import OwnerHoldings
    from outcry.client import Trader, Viewer

T = TypeVar("T")


@dataclass(frozen=True)
class ValueOptions(TraderOptions):
    """The options of a command that values holdings."""

    reference: Annotated[
        str | None,
        typer.Option("--in", metavar="TOKEN", help="Token in which values are shown, such as USD."),
    ] = None
    evm: EvmOption = ""


def with_account(
    options: ValueOptions, who: str | None, work: "Callable[[Viewer, bytes], Awaitable[T]]"
) -> T:
    """Run `work` for the address of the shown account, with a trader if that is the wallet's."""
    if not who and is_number(options.account):
        return _as_owner(options, work)
    find = shown_account(who, options.account, options.wallet)

    async def as_other(viewer: "Viewer") -> T:
        return await work(viewer, (await find(viewer))[0])

    return ask(options.node, as_other)


def _as_owner(options: ValueOptions, work: "Callable[[Viewer, bytes], Awaitable[T]]") -> T:
    from outcry.cli.running import run
    from outcry.client.faults import ChainRefused, ChainUnreachable, WrongChain

    wallet = open_wallet(options.wallet)

    async def connected(evm: str) -> T:
        async with open_trader(options.node, wallet, evm, account=options.account) as trader:
            return await work(trader, trader.address)

    try:
        return run(partial(connected, options.evm))
    except (ChainRefused, ChainUnreachable, WrongChain) as fault:
        say(f"going on without the chain ({fault.code}): {fault.sentence}")
        return run(partial(connected, ""))


async def read_holdings(viewer: "Viewer", at: bytes, reference: str | None) -> "OwnerHoldings":
    """Return all holdings that this client can see."""
    from msgspec.structs import replace

    from outcry.client.holdings.ending import after_the_end, has_ended

    if hasattr(viewer, "wallet"):  # importing `Trader` would slow down a look at somebody else
        with progress("reading your holdings"):
            return await cast("Trader", viewer).holdings(reference=reference)
    found = await viewer.holdings(at, reference=reference)
    if await has_ended(viewer):
        return after_the_end(found)
    private = "private money and money in transit, which only the owner's wallet shows"
    return replace(found, unread=[*found.unread, private])
