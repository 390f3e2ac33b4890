"""The options that most commands share, declared once and passed as one argument.

    app = App(help="Trade with one other account.")

    @app.command("accept")
    def accept(options: SendOptions, offer: int) -> None: ...

On the command line, the fields of the group are options like any others.
"""

import inspect
from collections.abc import Callable
from dataclasses import dataclass, fields
from functools import wraps
from typing import Any, TypeVar

import typer

from outcry.cli.options import (
    MAIN_ACCOUNT,
    NODE_DEFAULT,
    WALLET_DEFAULT,
    AccountOption,
    JsonOption,
    NodeOption,
    WaitOption,
    WalletOption,
)
from outcry.cli.parsing.group import Group

Command = TypeVar("Command", bound=Callable[..., Any])


@dataclass(frozen=True)
class QueryOptions:
    """The options of a command that reads from a node."""

    node: NodeOption = NODE_DEFAULT
    as_json: JsonOption = False


@dataclass(frozen=True)
class OwnerOptions(QueryOptions):
    """The options of a command that uses a wallet and its main account."""

    wallet: WalletOption = WALLET_DEFAULT
    account = MAIN_ACCOUNT  # no field, and so no option


@dataclass(frozen=True)
class OwnerSendOptions(OwnerOptions):
    """The options of a command that sends actions for the main account."""

    wait: WaitOption = True


@dataclass(frozen=True)
class TraderOptions(OwnerOptions):
    """The options of a command that uses a wallet and any account that it acts for."""

    account: AccountOption = MAIN_ACCOUNT


@dataclass(frozen=True)
class SendOptions(OwnerSendOptions, TraderOptions):
    """The options of a command that sends actions for any account."""


class App(typer.Typer):
    """A group of commands. A command's parameter `options` stands for the fields of its type."""

    def __init__(self, *, cls: type[Group] = Group, **named: Any) -> None:
        super().__init__(cls=cls, **named)

    def command(self, *given: Any, **named: Any) -> Callable[[Command], Command]:
        """Register the decorated function; the arguments are those of Typer."""
        register = super().command(*given, **named)

        def decorate(function: Command) -> Command:
            register(_with_fields(function))
            return function

        return decorate

    def add_commands(self, *others: "App") -> None:
        """Register all commands of the `others` in this group."""
        for other in others:
            self.registered_commands += other.registered_commands


def _with_fields(function: Callable[..., Any]) -> Callable[..., Any]:
    """`function` with a parameter for each field of its `options`, as Typer needs them."""
    own = dict(inspect.signature(function).parameters)
    if "options" not in own:
        return function
    group = own.pop("options").annotation
    shared = [  # --json last
        inspect.Parameter(
            field.name, inspect.Parameter.KEYWORD_ONLY, default=field.default, annotation=field.type
        )
        for field in sorted(fields(group), key=lambda field: field.name == "as_json")
    ]

    @wraps(function)
    def command(**given: Any) -> Any:
        return function(options=group(*(given.pop(field.name) for field in fields(group))), **given)

    parameters = [*own.values(), *shared]
    command.__signature__ = inspect.Signature(parameters)  # type: ignore[attr-defined]
    command.__annotations__ = {parameter.name: parameter.annotation for parameter in parameters}
    return command
