"""All commands. Each is imported only when it is named, so that a quick command starts quickly.

    typer.Typer(cls=Commands)      # `outcry book` imports `cli.book`, `outcry --help` all

A module either has an `app`, which becomes a group, or adds its commands by `register`.
"""

from collections.abc import Iterator, Mapping
from importlib import import_module
from typing import Any, get_args

import typer
from typer.core import TyperGroup

from outcry.cli._option_groups import App

# By name, in the order of `outcry --help`.
_MODULES = {
    "page": "outcry.cli.page",
    "book": "outcry.cli.book",
    "trades": "outcry.cli.trades",
    "risk": "outcry.cli.risk",
    "withdraw": "outcry.cli.withdraw",
    "move": "outcry.cli.move",
    "private": "outcry.cli.private",
    "lend": "outcry.cli.lend",
    "loan": "outcry.cli.loan",
    "export": "outcry.cli.export",
    "exit": "outcry.cli.exits",
    "exit-kit": "outcry.cli.exits",
    "exit-offer": "outcry.cli.exit_offer",
    "exit-send": "outcry.cli.exit_offer",
    "exit-settle": "outcry.cli.exit_settle",
    "status": "outcry.cli.status",
    "score": "outcry.cli.score",
    "verify-order": "outcry.cli.verify_order",
    "init": "outcry.cli.init",
    "doctor": "outcry.cli.doctor",
    "wallet": "outcry.cli.wallet",
    "account": "outcry.cli.account",
    "order": "outcry.cli.order",
    "offer": "outcry.cli.offer",
    "market": "outcry.cli.market",
    "margin": "outcry.cli.margin",
    "position": "outcry.cli.position",
    "oracle": "outcry.cli.oracle",
    "fees": "outcry.cli.fees",
    "chat": "outcry.cli.chat",
    "room": "outcry.cli.room",
    "file": "outcry.cli.file",
    "node": "outcry.cli.node",
    "journal": "outcry.cli.journal",
    "restart": "outcry.cli.restart",
    "storage": "outcry.cli.storage",
    "validator": "outcry.cli.validator",
    "vote": "outcry.cli.vote",
    "ceremony": "outcry.cli.ceremony",
    "signer": "outcry.cli.signer",
    "evidence": "outcry.cli.evidence",
    "settlement": "outcry.cli.settlement",
    "devnet": "outcry.cli._devnet",
}

_DIGITS_MAX = 18  # of a number that is read here; Typer converts or rejects longer ones


class _OnDemand(Mapping[str, Any]):
    """The commands by name."""

    def __init__(self) -> None:
        self._made: dict[str, Any] = {}

    def __getitem__(self, name: str) -> Any:
        if name not in self._made:
            self._made[name] = _made_of(_MODULES[name], name)
        return self._made[name]

    def __iter__(self) -> Iterator[str]:
        return iter(_MODULES)

    def __len__(self) -> int:
        return len(_MODULES)


class Commands(TyperGroup):
    """The group at the root."""

    def __init__(self, **given: Any) -> None:
        super().__init__(**given)
        self.commands = _OnDemand()  # type: ignore[assignment] # nothing adds to it
        _spare(self)

    def list_commands(self, ctx: Any) -> list[str]:  # noqa: ARG002 # as in the class above
        """The names of all commands; none of them is imported."""
        return list(_MODULES)


def _made_of(module: str, name: str) -> Any:
    """The command `name` of a module."""
    found = import_module(module)
    holder = App(rich_markup_mode="rich", pretty_exceptions_enable=False)
    if hasattr(found, "register"):
        found.register(holder)
    else:
        holder.add_typer(found.app, name=name)
    made: Any = typer.main.get_group(holder).commands[name]
    for command in (made, *getattr(made, "commands", {}).values()):
        _spare(command)
        fill_lines(command)
    return made


def fill_lines(command: Any) -> None:
    """Let each paragraph of a help text fill the terminal's lines.

    Typer does so with the first one only, and ends the lines of the others as the source does.
    """
    paragraphs = (command.help or "").split("\n\n")
    command.help = "\n\n".join(paragraph.replace("\n", " ") for paragraph in paragraphs)


def _spare(command: Any) -> None:
    """Skip the conversion of values that need none: texts, and options that were not given.

    Typer converts all values with pydantic, which takes longer to load than a node takes to answer.
    """
    for parameter in command.get_params(typer.Context(command)):
        if not getattr(parameter, "multiple", False):
            _take_as_is(parameter)


def _take_as_is(parameter: Any) -> None:
    convert = parameter.process_value
    known = getattr(parameter, "type_descriptor", None)  # of the releases that use pydantic

    def process(context: Any, value: Any) -> Any:
        if value is None and not parameter.required and parameter.nargs == 1:
            read = None
        elif known is None or (read := _read(known, value)) is None:
            return convert(context, value)
        called = parameter.callback
        return read if called is None else called(context, parameter, read)

    parameter.process_value = process


def _read(known: Any, value: Any) -> Any:
    """A value of the wanted type; None if only Typer can convert it."""
    kind, rules = known.annotation, known.parameter_info
    if rules.parser is not None:
        return None
    if kind is int and isinstance(value, str) and value.isascii() and value.isdigit():
        number = int(value[:_DIGITS_MAX])
        least, most = rules.min or 0, number if rules.max is None else rules.max
        return number if least <= number <= most and len(value) <= _DIGITS_MAX else None
    is_right = isinstance(value, kind) if isinstance(kind, type) else value in get_args(kind)
    return value if is_right else None
