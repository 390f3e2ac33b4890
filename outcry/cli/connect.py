"""Connects a client from a command's options, and sends its actions."""

import sys
import time
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager, nullcontext
from pathlib import Path
from typing import TYPE_CHECKING, Any, TypeVar

import typer

from outcry.cli.account_names import address_of, check_who
from outcry.cli.opened_wallet import open_wallet, opened_wallet, warn_by_node
from outcry.cli.option_groups import OwnerOptions, OwnerSendOptions
from outcry.cli.options import (
    MAIN_ACCOUNT,
    chain_endpoints,
    endpoints,
    is_number,
    known_chain,
    known_network,
    known_vault,
)
from outcry.cli.output import (
    confirm_limit,
    instant,
    print_json,
    print_remarks,
    progress,
    progress_paused,
    say,
)
from outcry.cli.payments import is_paying, note_payments
from outcry.primitives.text.human_text import harmless

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from outcry.client import RefusedByNode, Submission, TermSheet, Trader, Viewer, Wallet
    from outcry.client.evm.network_pin import NetworkPin

T = TypeVar("T")

UNREACHABLE_S_MAX = 600  # a command that waits gives up if no node answers for so long
RECONNECT_PAUSE_S = 1.0


def whose(address: str | None, account: str, wallet: Path) -> tuple[bytes, int]:
    """(owner, number) of the account to show: that at `address`, or else `account` of the wallet.

    Errors: those of `open_wallet`, if it has to be opened; `InvalidKey`.
    """
    from outcry.client import parse_address

    wanted = address or ("" if is_number(account) else account)
    if wanted:
        return parse_address(wanted), 0
    return open_wallet(wallet).account, int(account)


@asynccontextmanager
async def open_viewer(node: str, network: bytes | None = None) -> "AsyncIterator[Viewer]":
    """A reader's view of the network with the id `network`, or of the one in the environment.

    If neither names one, it has to be the network that the opened wallet has pinned.
    Errors: those of `Viewer.connect` and `NetworkPin.check`.
    """
    from outcry.client import Viewer

    async with Viewer.connect(endpoints(node), network=network or known_network()) as viewer:
        if network is None and (wallet := opened_wallet()):
            await check_pin(viewer, wallet)
        yield viewer


async def check_pin(viewer: "Viewer", wallet: "Wallet", evm: str = "") -> "NetworkPin":
    """Compare a viewer's network with the wallet's. Errors: those of `NetworkPin.check`."""
    from outcry.client.evm.network_pin import Naming, NetworkPin

    pin = NetworkPin(wallet, viewer.genesis, chain_endpoints(evm) if evm else known_chain())
    await pin.check(viewer._nodes, Naming(known_network(), known_vault(), _network_question()))
    return pin


def _network_question() -> "Callable[[], str] | None":
    """How the user is asked to name the network; None without a terminal."""

    def ask_network() -> str:
        with progress_paused():
            say("this wallet has no network yet, and a node could show you a thief's vault")
            say("take the answer from the network's founders, not from a node; you are asked once")
            return str(typer.prompt("The network's id, or its vault's address", err=True))

    return ask_network if sys.stdin.isatty() else None


ANNOUNCED_DAYS = 3  # before a trading key expires, commands say so


def ask(node: str, work: "Callable[[Viewer], Awaitable[T]]") -> T:
    """What `work` reads from the first of these nodes, or from any that answers.

    `work` only reads: it may be started twice. Errors: those of `open_viewer`, and its own.
    """
    from outcry.client.glance import TakesLonger, glance

    async def checked(viewer: "Viewer") -> T:
        if not known_network() and _contradicts_pin(viewer.network):
            raise TakesLonger("the vault may name the network")
        return await work(viewer)

    try:
        return glance(endpoints(node)[0], checked, network=known_network())
    except TakesLonger:
        pass  # now with retries, the other nodes, and a full error message
    return as_viewer(node, work)


def _contradicts_pin(network: bytes) -> bool:
    """Whether the opened wallet has pinned another network, or its record is damaged."""
    if (wallet := opened_wallet()) is None:
        return False
    from outcry.client.faults import NetworkMismatch, RecordUnusable
    from outcry.client.pinning.records import is_pinned

    try:
        is_pinned(wallet, network)
    except (NetworkMismatch, RecordUnusable):
        return True
    return False


def as_viewer(node: str, work: "Callable[[Viewer], Awaitable[T]]") -> T:
    """Run `work` once, with a connected viewer. Errors: those of `open_viewer`, and its own."""
    from outcry.cli.running import run

    async def connected() -> T:
        async with open_viewer(node) as viewer:
            return await work(viewer)

    return run(connected)


async def through_restarts(read: "Callable[[], Awaitable[T]]") -> T:
    """Return what `read` gets from a node, and repeat it while none answers.

    Errors: `NodeUnreachable` after `UNREACHABLE_S_MAX`, and the other errors of `read`.
    """
    import trio

    from outcry.client import NodeUnreachable

    deadline = None
    while True:
        try:
            return await read()
        except NodeUnreachable:
            if deadline is None:
                deadline = trio.current_time() + UNREACHABLE_S_MAX
                say("no node answers, perhaps because it restarts; still waiting")
            elif trio.current_time() >= deadline:
                raise
        await trio.sleep(RECONNECT_PAUSE_S)


_VAULT_ENDPOINTS: list[str] = []  # where `outcry --through-vault` sends actions


def speak_through_vault(evm: str) -> None:
    """Have this process send actions through the vault, by this endpoint; empty: by a node."""
    _VAULT_ENDPOINTS[:] = chain_endpoints(evm) if evm else []


def speaks_through_vault() -> bool:
    """Whether `speak_through_vault` was given an endpoint."""
    return bool(_VAULT_ENDPOINTS)


@asynccontextmanager
async def open_trader(
    node: str,
    wallet: "Wallet",
    evm: str = "",
    network: bytes | None = None,
    account: str = MAIN_ACCOUNT,
) -> "AsyncIterator[Trader]":
    """A trader on the network that `network` or the environment names, else on the wallet's.

    The wallet pins a named network, so `network` must never be a node's word.
    It acts for `account`: a number of the wallet's accounts, an address or a name. Its actions go
    through the vault if `speak_through_vault` was given an endpoint.
    Errors: those of `Trader.connect`; `InvalidKey`.
    """
    from outcry.client import Trader

    if not is_number(account):
        check_who(account)
    if _VAULT_ENDPOINTS and account != MAIN_ACCOUNT:
        raise typer.BadParameter(
            "--through-vault works only for the main account; leave out --account"
        )
    chain = chain_endpoints(evm) if evm else _VAULT_ENDPOINTS
    known = network or known_network()
    async with Trader.connect(
        endpoints(node),
        wallet,
        evm=chain,
        evm_if_needed=known_chain(),
        network=known,
        vault=known_vault(),
        ask_network=_network_question(),
        on_busy=_print_busy,
        confirm_limit=confirm_limit,
        approve_terms=ask_about_terms if sys.stdin.isatty() else None,
    ) as trader:
        await warn_by_node(trader)
        acting, number = trader, 0
        if _VAULT_ENDPOINTS:
            acting = trader.through_vault()
        elif not is_number(account):
            acting = trader.acting_for(await address_of(trader, account))
        elif number := int(account):
            acting = trader.subaccount(number)
        note_payments(acting)
        with _may_be_unopened(number, acting.address) if number else nullcontext():
            yield acting


@contextmanager
def _may_be_unopened(number: int, address: bytes) -> Iterator[None]:
    """If a node does not know this subaccount in here, say how it is opened."""
    from outcry.client import RefusedByNode
    from outcry.exchange.types.faults import UnknownAccount

    try:
        yield
    except RefusedByNode as fault:
        if fault.code == UnknownAccount.code and address.hex() in fault.sentence.lower():
            fault.args = (f"subaccount {number} has never been opened",)
            fault.advice = f"open it with: outcry account transfer AMOUNT TOKEN --to {number}"
        raise


def as_trader(options: OwnerOptions, work: "Callable[[Trader], Awaitable[T]]", evm: str = "") -> T:
    """Open the wallet, and run `work` with a trader for the account in the `options`.

    Errors: those of `open_wallet` and `open_trader`, and its own.
    """
    from outcry.cli.running import run

    opened = open_wallet(options.wallet)

    async def connected() -> T:
        async with open_trader(options.node, opened, evm, account=options.account) as trader:
            return await work(trader)

    return run(connected)


def ask_about_terms(sheet: "TermSheet") -> bool:
    """Show terms and ask the user; this needs a terminal. Errors: Abort if the user declines."""
    with progress_paused():
        say(f"Only one node vouches for the terms of {sheet.subject}:")
        for one in sheet.flattened():
            say(f"  {harmless(one.line)}")
        say(f"To compare them with another node's: outcry terms show {sheet.subject} --node URL")
        return typer.confirm("Accept these terms?", abort=True, err=True)


def _print_busy(refused: "RefusedByNode") -> None:
    say(f"{refused.sentence}; trying again ({refused.code})")


SAFE_TO_REPEAT = "It is safe to repeat the command"


@contextmanager
def sending_may_end(
    advice: str = "Before you repeat it, check: outcry order list, outcry wallet balance",
) -> Iterator[None]:
    """If the user interrupts the work in here, say that the request may still be executed."""
    try:
        yield
    except KeyboardInterrupt:
        stopped = "stopped waiting; a request that was sent is still executed"
        typer.echo(f"\n{stopped}. {advice}", err=True)
        raise


@contextmanager
def money_may_be_left() -> Iterator[None]:
    """If no node answers in here, mention the way to withdraw that needs none."""
    from outcry.client import NodeUnreachable

    try:
        yield
    except NodeUnreachable as fault:
        fault.args = (
            f"{fault.sentence}. If no node is running any more, withdraw your money from the vault "
            "with: outcry exit",
        )
        raise


def send(
    work: "Callable[[Trader], Awaitable[Submission]]",
    done: str,
    options: OwnerSendOptions,
    *,
    is_urgent: bool = False,
    then: "Callable[[Trader], Awaitable[dict[str, Any]]] | None" = None,
) -> None:
    """Open the wallet, send what `work` makes, and print `done`, a few words about the result.

    A request that `is_urgent` does no harm if it is executed twice: it is sent once more if it was
    refused, or if its outcome is unknown. `then` adds to the result, such as "remarks" to print.
    """
    from outcry.cli.running import run
    from outcry.client.faults import NotExecuted, OutcomeUnknown, RefusedByNode

    opened = open_wallet(options.wallet)

    async def deliver(trader: "Trader") -> dict[str, Any]:
        try:
            return await finish(trader, await work(trader), wait=options.wait)
        except (NotExecuted, OutcomeUnknown, RefusedByNode) as fault:
            if not is_urgent:
                raise
            say(f"{fault.code}: {fault.sentence}; sending it once more")
        return await finish(trader, await work(trader), wait=options.wait)

    async def sending() -> dict[str, Any]:
        async with open_trader(options.node, opened, account=options.account) as trader:
            return await deliver(trader) | (await then(trader) if then else {})

    with sending_may_end(SAFE_TO_REPEAT) if is_paying() else sending_may_end():
        result = run(sending)
    if options.as_json:
        print_json(result)
    else:
        say_done(result, done)


def say_done(result: dict[str, Any], done: str) -> None:
    """Print the result of an envelope as `finish` returned it, or that it was only accepted."""
    if result["state"] == "accepted":
        typer.echo(f"accepted, not executed yet: envelope {result['envelope']}")
    else:
        typer.echo(f"{result['state']}: {done}, envelope {result['envelope']}")
    print_remarks(result)


def announce_end(trader: "Trader") -> None:
    """Say so if the trading key that has just signed was renewed, or expires soon."""
    key = trader.key
    if key is not None and trader.key_renewals:
        say(f"your trading key had expired; it was renewed until {instant(key.expires_ms)}")
    if key is None or key.expires_ms - time.time() * 1_000 > ANNOUNCED_DAYS * 86_400_000:
        return
    message = f"your trading key expires at {instant(key.expires_ms)}; "
    if trader.acts_for_others:
        whose = f"--key {key.key} --broker {trader.wallet.address}"
        whose += f" --account {key.subaccount}" if key.subaccount else ""
        say(f"{message}its owner can renew it with: outcry wallet authorize {whose}")
    else:
        say(f"{message}the first command after that renews it")


@contextmanager
def after_execution() -> Iterator[None]:
    """Look up in here what a request that was accepted has brought about.

    If the node fails meanwhile, the request stands all the same: say so, and go on.
    """
    from outcry.client.faults import ClientFault

    try:
        yield
    except ClientFault as fault:
        say(f"accepted, so do not repeat it; no node shows the result now ({fault.code})")


async def finish(trader: "Trader", sent: "Submission", *, wait: bool) -> dict[str, Any]:
    """The state of an envelope that was accepted; with `wait`, after its execution.

    Errors: `RefusedByNode` if it was refused at its turn; `OrderRejected` for an action.
    """
    from outcry.primitives.text import document

    result: dict[str, Any] = {"envelope": "0x" + sent.id.hex(), "last_valid": sent.last_valid}
    if sent.receipt is not None:
        result["receipt"] = document.render(sent.receipt)
    if sent.begun_ms is not None:
        now = "was not sent again" if sent.receipt is None else "is executed only once"
        result["begun_ms"] = sent.begun_ms
        say(f"this request was started at {instant(sent.begun_ms)}; it {now}")
    if not wait:
        return result | {"state": "accepted"}
    with progress("waiting for execution"):
        done = await trader.confirm(sent)
    announce_end(trader)
    if done.id != result["envelope"]:  # another signature for the same request was executed
        result = {"envelope": done.id, "last_valid": sent.last_valid}
    return result | {"state": done.state, "height": done.height, "position": done.position}
