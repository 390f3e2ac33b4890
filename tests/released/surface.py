"""The names that a release's user manual shows: the SDK's, its imports, commands and options.

    python surface.py --write RELEASE/surface.json   # once, in the checkout of that release
    python surface.py RELEASE/surface.json           # in a later one: exit 0, or what is gone

Run it with the project's own interpreter. Names that the manual does not show may change freely. A
name that it shows may go only if users gain by that, and the changelog gives the upgrade step;
`--changelog FILE` passes over the names that stand there.
"""

import importlib
import inspect
import json
import re
import sys
from pathlib import Path

USER_PAGES = (
    "README.md",
    "docs/trading",
    "docs/programming",
    "docs/feeds",
    "docs/operations",
    "docs/reference",
    "docs/examples",
)
IMPORT = re.compile(r"^\s*from (outcry[\w.]*) import ([\w, ]+)$", re.MULTILINE)


def manual() -> str:
    """The user manual's text. The sample feature is for contributors, and is left out."""
    tops = [Path(name) for name in USER_PAGES]
    files = [file for top in tops for file in ([top] if top.is_file() else top.rglob("*"))]
    return "\n".join(
        file.read_text()
        for file in files
        if file.suffix in (".md", ".py") and "mottos" not in file.parts
    )


def parameters(thing: object) -> list[str]:
    try:
        return [name for name in inspect.signature(thing).parameters if name != "self"]
    except (TypeError, ValueError):
        return []


def sdk() -> dict[str, list[str]]:
    import outcry

    found = {}
    for name in sorted(item for item in dir(outcry) if not item.startswith("_")):
        thing = getattr(outcry, name)
        if inspect.ismodule(thing):
            continue
        found[name] = parameters(thing)
        if inspect.isclass(thing):
            for member, value in inspect.getmembers(thing):
                if not member.startswith("_") and (callable(value) or isinstance(value, property)):
                    found[f"{name}.{member}"] = parameters(value) if callable(value) else []
    return found


def namespaces() -> dict[str, list[str]]:
    """The methods of `trader.loans` and its like."""
    from outcry import features

    found = {}
    for feature in features.NAMES:
        for role in ("Viewer", "Trader"):
            namespace = getattr(
                features.load(feature, "client"), features.class_name(feature) + role, None
            )
            for member, value in inspect.getmembers(namespace, callable):
                if not member.startswith("_"):
                    found[f"{role.lower()}.{feature}.{member}"] = parameters(value)
    return found


def imports(wanted: dict[str, list[str]]) -> dict[str, list[str]]:
    """Those of the wanted names that can be imported."""
    found = {}
    for name, items in wanted.items():
        try:
            module = importlib.import_module(name)
        except ImportError:
            continue
        found[name] = sorted(item for item in set(items) if hasattr(module, item))
    return found


def commands(*, only_shown: bool) -> dict[str, list[str]]:
    """Each command with its options. The help shows the first long name of an option."""
    from importlib.metadata import entry_points

    import typer.main

    (entry,) = [item for item in entry_points(group="console_scripts") if item.name == "outcry"]
    app = next(
        value
        for value in vars(importlib.import_module(entry.module)).values()
        if isinstance(value, typer.Typer)
    )
    found = {}

    def walk(command: object, path: str) -> None:
        options = [
            item
            for item in command.params
            if item.param_type_name == "option" and not (only_shown and item.hidden)
        ]
        found[path] = sorted(
            name
            for item in options
            for name in [*item.opts[: 1 if only_shown else None], *item.secondary_opts]
        )
        for name in command.list_commands(None) if hasattr(command, "list_commands") else []:
            child = command.get_command(None, name)
            if child is not None and not (only_shown and child.hidden and path != "outcry"):
                walk(child, f"{path} {name}")

    walk(typer.main.get_command(app), "outcry")
    return found


def write(file: str) -> int:
    text = manual()
    words = set(re.findall(r"\w+", text))
    wanted: dict[str, list[str]] = {}
    for module, names in IMPORT.findall(text):
        wanted.setdefault(module, []).extend(
            name.split()[0] for name in names.split(",") if name.strip()
        )

    def shown(names: dict[str, list[str]]) -> dict[str, list[str]]:
        return {
            name: [part for part in parts if part in words]
            for name, parts in names.items()
            if name.split(".")[-1] in words
        }

    surface = {
        "sdk": shown(sdk()),
        "namespaces": shown(namespaces()),
        "imports": imports(wanted),
        "commands": commands(only_shown=True),
    }
    Path(file).write_text(json.dumps(surface, indent=0, sort_keys=True))
    print({kind: len(names) for kind, names in surface.items()})
    return 0


def check(file: str, changelog: str) -> int:
    then = json.loads(Path(file).read_text())
    now = {
        "sdk": sdk(),
        "namespaces": namespaces(),
        "imports": imports(then["imports"]),
        "commands": commands(only_shown=False),
    }
    gone = []
    for kind, names in then.items():
        for name, parts in names.items():
            lacking = (
                [part for part in parts if part not in now[kind][name]]
                if name in now[kind]
                else [name]
            )
            gone += [
                f"{kind}: {name} {part if part != name else ''}"
                for part in lacking
                if f"`{part}" not in changelog
            ]
    print("\n".join(gone[:40]) or "nothing is gone")
    return 1 if gone else 0


if __name__ == "__main__":
    if sys.argv[1] == "--write":
        sys.exit(write(sys.argv[2]))
    notes = Path(sys.argv[3]).read_text() if sys.argv[2:3] == ["--changelog"] else ""
    sys.exit(check(sys.argv[1], notes.split("\n## 0.4")[0]))
