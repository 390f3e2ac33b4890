"""Makes a command pay once, however often it is killed and repeated.

    @app.command("add")
    @payment
    def add(options: SendOptions, amount: str) -> None: ...

Whatever such a command signs is noted beside the wallet first, under the command's name and
arguments. The note stays until the result is printed.
"""

import inspect
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass
from functools import wraps
from typing import TYPE_CHECKING, Annotated, Any, TypeVar, cast

import typer

from outcry.cli.output import instant
from outcry.primitives.faults import Fault

if TYPE_CHECKING:
    from outcry.client import Trader

Command = TypeVar("Command", bound=Callable[..., None])

AnotherOption = Annotated[
    bool,
    typer.Option("--another", help="Do this again although the same command was interrupted."),
]
_NO_TERMS = frozenset({"options", "node", "wallet", "evm", "keys", "as_json", "yes"})


@dataclass(frozen=True)
class _Running:
    """A command that pays. Without a `purpose`, the SDK's method that it calls writes the note."""

    until_told: ExitStack
    purpose: str
    another: bool


_RUNNING: ContextVar[_Running | None] = ContextVar("payment", default=None)


def payment(command: Command) -> Command:
    """Note the envelopes of a command. It gets the option `--another`, unless it has that already
    and passes it to a method that is safe to retry."""
    signature = inspect.signature(command)
    has_option = "another" in signature.parameters

    @wraps(command)
    def paying(**given: Any) -> None:
        purpose, another = "", False
        if not has_option:
            another = given.pop("another")
            terms = [str(given[name]).lower() for name in sorted(given.keys() - _NO_TERMS)]
            purpose = f"{command.__module__.rpartition('.')[2]} {command.__name__} {terms}"
        with ExitStack() as until_told:
            until_told.callback(
                _RUNNING.reset, _RUNNING.set(_Running(until_told, purpose, another))
            )
            command(**given)

    if not has_option:
        option = inspect.Parameter(
            "another", inspect.Parameter.KEYWORD_ONLY, default=False, annotation=AnotherOption
        )
        parameters = [*signature.parameters.values(), option]
        paying.__signature__ = signature.replace(parameters=parameters)  # type: ignore[attr-defined]
        paying.__annotations__ = {**command.__annotations__, "another": AnotherOption}
    return cast("Command", paying)


def is_paying() -> bool:
    """Whether the running command is a `payment`."""
    return _RUNNING.get() is not None


def note_payments(trader: "Trader") -> None:
    """Prepare a trader that has just connected, if the running command is a `payment`."""
    if (running := _RUNNING.get()) is not None:
        for notes in trader.wallet.notes, trader.wallet.withdrawals:
            running.until_told.enter_context(notes.keeping_settled())
        if running.purpose:
            trader._command = running.purpose, running.another
            if (begun_ms := trader._command_begun_ms()) is not None:
                running.until_told.enter_context(_recalling(trader, begun_ms))


@contextmanager
def _recalling(trader: "Trader", begun_ms: int) -> Iterator[None]:
    """Mention an earlier run in each error that leaves its note.

    That run may have caused the error, such as by spending the balance, and the error's advice to
    change an amount would make a second payment.
    """
    try:
        yield
    except Fault as fault:
        with suppress(Fault):
            if trader._command_begun_ms() == begun_ms:
                fault.add_note(
                    f"the same command was started at {instant(begun_ms)}, and may have been "
                    "executed; check your balance before you give it with other arguments"
                )
        raise
