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

# The module of each command, by the headings of `outcry --help` and in its order.
_SECTIONS = {
    "Trading": {
        "wallet": "outcry.cli.wallet.commands",
        "order": "outcry.cli.order.commands",
        "book": "outcry.cli.book",
        "trades": "outcry.cli.trades",
        "market": "outcry.cli.market",
        "account": "outcry.cli.account",
        "withdraw": "outcry.cli.withdraw",
        "page": "outcry.cli.page",
        "offer": "outcry.cli.offer",
        "position": "outcry.features.perpetuals.cli.position",
        "margin": "outcry.features.perpetuals.cli.margin",
    },
    "Private money": {
        "private": "outcry.features.notes.cli.private",
        "lend": "outcry.features.loans.cli.lend",
        "loan": "outcry.features.loans.cli.loan",
    },
    "Reports and checks": {
        "status": "outcry.cli.status",
        "risk": "outcry.cli.risk",
        "fees": "outcry.cli.fees",
        "export": "outcry.cli.export.commands",
        "oracle": "outcry.features.perpetuals.cli.oracle",
        "verify-order": "outcry.cli.verify_order",
    },
    "Chat and files": {
        "chat": "outcry.cli.chat.commands",
        "room": "outcry.features.rooms.cli",
        "file": "outcry.cli.file",
    },
    "If a network ends": {
        "move": "outcry.cli.move",
        "exit": "outcry.cli.exits.commands",
        "exit-kit": "outcry.cli.exits.commands",
        "exit-offer": "outcry.cli.exits.exit_offer",
        "exit-send": "outcry.cli.exits.exit_offer",
        "exit-settle": "outcry.features.loans.cli.exit_settle",
    },
    "Running a node": {
        "init": "outcry.cli.operating.init",
        "node": "outcry.cli.operating.node",
        "doctor": "outcry.cli.doctor.commands",
        "storage": "outcry.cli.operating.storage",
        "journal": "outcry.cli.operating.journal",
        "restart": "outcry.cli.operating.restart",
        "signer": "outcry.cli.operating.signer",
    },
    "Validating": {
        "validator": "outcry.features.staking.cli.validator",
        "score": "outcry.features.staking.cli.score",
        "vote": "outcry.features.staking.cli.vote",
        "evidence": "outcry.features.staking.cli.evidence",
    },
    "Running a network": {
        "devnet": "outcry.cli.devnet.group",
        "settlement": "outcry.cli.operating.settlement",
        "ceremony": "outcry.cli.operating.ceremony",
    },
}
_HEADINGS = {name: heading for heading, modules in _SECTIONS.items() for name in modules}

_DIGITS_MAX = 18  # of a number that is read here; Typer converts or rejects longer ones


class _OnDemand(Mapping[str, Any]):
    """The commands by name."""

    def __init__(self) -> None:
        self._made: dict[str, Any] = {}

    def __getitem__(self, name: str) -> Any:
        if name not in self._made:
            self._made[name] = _load(name)
        return self._made[name]

    def __iter__(self) -> Iterator[str]:
        return iter(_HEADINGS)

    def __len__(self) -> int:
        return len(_HEADINGS)


class Commands(TyperGroup):
    """The group at the root."""

    def __init__(self, **given: Any) -> None:
        super().__init__(**given)
        self.commands = _OnDemand()  # type: ignore[assignment] # nothing adds to it
        _spare(self)

    def list_commands(self, ctx: Any) -> list[str]:  # noqa: ARG002 # as in the class above
        """The names of all commands; none of them is imported."""
        return list(_HEADINGS)


def _load(name: str) -> Any:
    """Import the module of a command, and build the command."""
    heading = _HEADINGS[name]
    found = import_module(_SECTIONS[heading][name])
    holder = App(rich_markup_mode="rich", pretty_exceptions_enable=False)
    if hasattr(found, "register"):
        found.register(holder)
    else:
        holder.add_typer(found.app, name=name)
    made: Any = typer.main.get_group(holder).commands[name]
    made.rich_help_panel = heading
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
