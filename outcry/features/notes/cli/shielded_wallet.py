"""The shielded wallet that the options of `outcry private` name, and its terminal progress line."""

from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from time import monotonic
from typing import TYPE_CHECKING, Annotated, TypeVar

import typer

from outcry.cli.connect import (
    as_viewer,
    money_may_be_left,
    open_trader,
    open_viewer,
    speaks_through_vault,
)
from outcry.cli.opened_wallet import open_wallet
from outcry.cli.option_groups import OwnerOptions
from outcry.cli.output import LINE_S, confirm_limit, say, waiting_may_end

if TYPE_CHECKING:
    from outcry.client import Viewer, Wallet
    from outcry.features.notes.client.shielded_wallet import ShieldedWallet

TEXT_BYTES_MAX = 8_192  # a longer file holds no address, key or proof: wrong use

T = TypeVar("T")

ViewingKeyOption = Annotated[
    str,
    typer.Option(
        "--viewing-key",
        metavar="FILE|KEY",
        help="Read with this viewing key instead of a wallet.",
    ),
]
KeysOption = Annotated[
    Path | None,
    typer.Option(
        "--keys",
        metavar="FILE",
        help="The network's proving keys; default: those that a node serves.",
    ),
]
FeeMaxOption = Annotated[
    str | None,
    typer.Option(
        "--max-fee",
        metavar="AMOUNT",
        help="Highest fee for one proof; default: ten times the network's usual one.",
    ),
]
ThroughAccountOption = Annotated[
    bool,
    typer.Option(
        "--through-account",
        help="Send the proof from your own account, if no node carries it. Everybody sees that.",
    ),
]


@dataclass(frozen=True)
class _ProvingOptions:
    fee_max: FeeMaxOption = None
    through_account: ThroughAccountOption = False
    keys: KeysOption = None


@dataclass(frozen=True)
class SpendOptions(OwnerOptions, _ProvingOptions):  # the help lists the last base first
    """The options of a command that spends notes."""


class StatusLine:
    """The display of a shielded wallet's progress: in one terminal line, else in occasional
    lines."""

    def __init__(self) -> None:
        from rich.console import Console
        from rich.progress import BarColumn, Progress, SpinnerColumn, TaskProgressColumn

        console = Console(stderr=True)
        columns = SpinnerColumn(), "{task.description}", BarColumn(), TaskProgressColumn()
        self._bar = Progress(*columns, console=console, transient=True, redirect_stdout=False)
        self._is_terminal = console.is_terminal
        self._printed_at = monotonic()

    def __call__(self, stage: str, done: int, total: int) -> None:
        if self._is_terminal:
            self._draw(stage, done, total)
        elif monotonic() - self._printed_at >= LINE_S:
            self._printed_at = monotonic()
            say(f"{stage}: {done} of {total}" if total else stage)

    def clear(self) -> None:
        """Make room for other output; the next stage brings the line back."""
        if self._bar.live.is_started:
            self._bar.stop()

    def _draw(self, stage: str, done: int, total: int) -> None:
        for task in self._bar.tasks:
            if (task.description, task.total) == (stage, total or None):
                self._bar.update(task.id, completed=done)
                break
            self._bar.remove_task(task.id)
        else:
            self._bar.add_task(stage, total=total or None, completed=done)
        self._bar.start()


@contextmanager
def status_line() -> Iterator[StatusLine]:
    """A line that is gone afterwards."""
    line = StatusLine()
    try:
        yield line
    finally:
        line.clear()


def key_of(wallet: Path, viewing_key: str) -> "Wallet | str":
    """The viewing key if one is given, else the wallet. Errors: those of `open_wallet`."""
    return text_of(viewing_key) if viewing_key else open_wallet(wallet)


def text_of(given: str) -> str:
    """An address, a key or a proof: as it is given, or what the file of that name holds.

    Errors: BadParameter, exit code 2.
    """
    from os.path import isfile  # which, unlike a Path, takes a text that is too long for a name

    names_file = isfile(given) or given.endswith(".txt")  # so a missing one is called missing
    return read_file(Path(given), TEXT_BYTES_MAX) if names_file else given


def read_file(path: Path, bytes_max: int) -> str:
    """Read a text file, or raise BadParameter (exit code 2)."""
    from outcry.primitives.text.text_files import TextUnreadable, read_text

    try:
        return read_text(path, bytes_max=bytes_max)
    except (OSError, TextUnreadable) as error:
        reason = error.strerror if isinstance(error, OSError) else error
        raise typer.BadParameter(f"{path} cannot be read: {reason}") from None


def with_viewer(node: str, work: "Callable[[Viewer, StatusLine], Awaitable[T]]") -> T:
    """The result of `work`. Errors: those of `open_viewer`, and its own."""

    async def working(viewer: "Viewer") -> T:
        with status_line() as line:
            return await work(viewer, line)

    return as_viewer(node, working)


def with_wallet(
    node: str,
    key: "Wallet | str",
    work: "Callable[[Viewer, ShieldedWallet], Awaitable[T]]",
    keys: Path | None = None,
) -> T:
    """Run `work`, which reads the notes of `key`, and return its result.

    Errors: those of `with_viewer`.
    """
    with money_may_be_left():
        return with_viewer(
            node,
            lambda viewer, line: work(viewer, viewer.notes.wallet(key, keys=keys, progress=line)),
        )


def with_sending_wallet(
    options: SpendOptions,
    wallet: "Wallet",
    work: "Callable[[Viewer, ShieldedWallet, StatusLine], Awaitable[T]]",
    what: str,
) -> T:
    """Run `work`, which sends `what` from the shielded wallet, and return its result.

    Through the vault the wallet's own account is always the relayer.
    """
    from outcry.cli.running import run

    node = options.node
    if own := options.through_account or speaks_through_vault():
        say(f"warning: everybody will see that your account made {what}")

    async def sending() -> T:
        async with open_trader(node, wallet) if own else open_viewer(node) as viewer:
            viewer._limits.confirm = confirm_limit
            with status_line() as line:
                shielded = viewer.notes.wallet(wallet, keys=options.keys, progress=line)
                return await work(viewer, shielded.through_account() if own else shielded, line)

    with (
        waiting_may_end("the same command, which pays only once"),
        wallet.payments.keeping_settled(),
    ):
        return run(sending)


def money(viewer: "Viewer", token: int, units: int) -> dict[str, str]:
    """An amount for programs."""
    from outcry.client import text
    from outcry.features.notes.lib.tokens import note_token

    parameters = note_token(viewer.genesis.exchange, token)
    return {"token": parameters.symbol, "amount": text(units, parameters)}
