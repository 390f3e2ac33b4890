"""docs/reference/cli.md: the help of every command."""

from collections import Counter
from collections.abc import Iterator
from typing import Any

import typer
from typer.main import get_command

from outcry.cli.main import app
from outcry.cli.registry import all_commands
from outcry.features.parts.cli import Heading
from scripts.reference.markdown import anchor, code, document, inline, names, table

INTRODUCTION = """
# Commands

This page has the help of every command, which `--help` prints too.
[The command line](commands.md) explains how amounts, orders and prices are written, and the
[API guide](../programming/api.md#the-command-in-scripts) has the exit codes.
"""
COMMON = ("--node", "--wallet", "--account", "--evm", "--config", "--wait", "--yes", "--json")
HEAD = ["argument or option", "meaning"]
Row = tuple[str, str]


def page() -> str:
    root = get_command(app)
    groups = {
        heading.value: [name for name, one in all_commands().items() if one.heading is heading]
        for heading in Heading
    }
    index = [
        [heading, ", ".join(f"[`{name}`]({anchor(f'outcry {name}')})" for name in listed)]
        for heading, listed in groups.items()
    ]
    common = _common_options(root)
    blocks = [
        table(["area", "commands"], index),
        "## Common options",
        "These options stand before the command:",
        table(HEAD, _rows(root).values()),
        "Many commands take the following ones after their name, and list them without a meaning.",
        table(HEAD, common.values()),
    ]
    for heading, listed in groups.items():
        blocks.append(f"## {heading}")
        for name in listed:
            for path, command in walk(root.commands[name], f"outcry {name}"):
                blocks += _entry(path, command, common)
    return document(INTRODUCTION, "the help texts", blocks)


def walk(command: Any, path: str) -> Iterator[tuple[str, Any]]:
    """Yield a command and all below it that its help shows, each with the words that call it."""
    yield path, command
    context = typer.Context(command)
    for name in command.list_commands(context) if hasattr(command, "commands") else ():
        if not (below := command.get_command(context, name)).hidden:
            yield from walk(below, f"{path} {name}")


def _rows(command: Any) -> dict[str, Row]:
    """Return the help of a command's arguments and options, by their first names."""
    rows, context = {}, typer.Context(command)
    for parameter in command.params:
        if record := parameter.get_help_record(context):
            usage, text = record
            if parameter.param_type_name == "argument":
                name, _, choices = usage.partition(" ")
                usage = f"{name.upper()} {choices}".strip()
            rows[parameter.opts[0]] = f"`{usage}`", _text(text)
    return rows


def _common_options(root: Any) -> dict[str, Row]:
    """Return the help that each common option has in most commands."""
    rows = [_rows(command) for _, command in walk(root, "outcry")]
    return {
        name: Counter(found[name] for found in rows if name in found).most_common(1)[0][0]
        for name in COMMON
    }


def _entry(path: str, command: Any, common: dict[str, Row]) -> Iterator[str]:
    yield f"{'###' if path.count(' ') == 1 else '####'} `{path}`"
    arguments = command.collect_usage_pieces(typer.Context(command))[1:]
    if arguments and not hasattr(command, "commands"):
        usage = " ".join(arguments).upper().replace("{", "").replace("}", "")
        yield f"Usage: `{path} {usage}`"
    yield from map(_text, (command.help or "").split("\n\n"))
    rows = _rows(command)
    yield table(HEAD, [row for name, row in rows.items() if row != common.get(name)])
    if shared := [name for name, row in common.items() if rows.get(name) == row]:
        yield f"Common options: {names(shared)}."
    if command.epilog:
        yield code(command.epilog.replace("\n\n", "\n").replace("\\[", "["))


def _text(help_text: str) -> str:
    """Return a help text without the escapes of Rich's markup."""
    return inline(help_text.replace("\\[", "["))
