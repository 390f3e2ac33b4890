"""Writes docs/errors.md: every fault that can reach a person, from the classes themselves.
And the refusals among them as node/api/meanings.json, which nodes serve.

    .venv/bin/python scripts/errors.py

The meaning is the first paragraph of a class' docstring: one sentence, mostly below 15 words, with
the limit if there is one. Details follow in a second paragraph. The next step is the part of the
message after the last semicolon, with "…" where it names something of the moment, or else the
class' `advice`: one short instruction that is right for every cause.
"""

import ast
import importlib
import inspect
import json
import pkgutil
import re
import textwrap
import tomllib
from collections.abc import Iterator
from pathlib import Path

from outcry.primitives.faults import Fault, LocalFault

ROOT = Path(__file__).resolve().parent.parent
PAGE = ROOT / "docs" / "errors.md"
TABLE = ROOT / "node" / "api" / "meanings.json"

# First digit of a code: what it is about, and the packages that may raise it.
RANGES: dict[str, tuple[str, set[str]]] = {
    "0": ("primitives", {"primitives"}),
    "1": (
        "envelopes, private payments",
        {"primitives", "exchange", "privacy", "node", "client", "cli"},
    ),
    "2": ("exchange", {"exchange"}),
    "3": ("consensus", {"primitives", "consensus"}),
    "4": ("node, API, client, command line", {"node", "client", "cli"}),
    "5": ("p2p", {"p2p"}),
    "6": ("storage", {"storage"}),
    "7": ("settlement", {"settlement"}),
    "8": ("chat", {"chat"}),
    "9": ("devnet", {"devnet", "testing"}),
}
LOADED_BY = {
    "types": "exchange",
    "rules": "exchange",
    "service": "node",
    "client": "client",
    "cli": "cli",
}
NOT_OF_NODES = ("client", "cli", "devnet", "testing")  # no API answers with their faults
INTRODUCTION = """\
# Errors

Every refusal carries a code that never changes. An asterisk marks a fault of the program that
reports it, or of its files, keys or settings. All other faults concern a message or a request, and
only that is refused. "Report this" means: as an issue in Outcry's repository.

Made by `python scripts/errors.py` from the classes; do not edit.
"""


def packages() -> list[str]:
    """The packages that the wheel ships and that have code."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())
    names = project["tool"]["hatch"]["build"]["targets"]["wheel"]["sources"]
    return [name for name in names if (ROOT / name / "__init__.py").exists()]


def load(package: str) -> None:
    """Import every module of a package, so that all its faults exist; entry points are left out."""
    imported = importlib.import_module(f"outcry.{package}")
    for module in pkgutil.walk_packages(imported.__path__, f"outcry.{package}."):
        if not module.name.endswith("__main__"):
            importlib.import_module(module.name)


def _below(kind: type[Fault]) -> Iterator[type[Fault]]:
    for child in kind.__subclasses__():
        yield child
        yield from _below(child)


def package_of(kind: type[Fault]) -> str:
    """The package in which a fault is written; in a feature, the one that loads its part."""
    package, *inside = kind.__module__.removeprefix("outcry.").split(".")
    return LOADED_BY[inside[1]] if package == "features" else package


def faults(names: list[str]) -> list[type[Fault]]:
    """Every fault of these packages that is raised itself: those with a code of their own."""
    for name in {*names, "features"}:
        load(name)
    kinds = {
        kind
        for kind in _below(Fault)
        if package_of(kind) in names
        and ("code" in vars(kind) or not kind.__subclasses__())
        and kind.__module__ != "outcry.primitives.faults"
    }
    return sorted(kinds, key=lambda kind: (kind.code, kind.__name__))


def _template(kind: type[Fault]) -> str:
    """The message that a class gives itself, placeholders as …; empty when it has none."""
    if "__init__" not in vars(kind):
        return ""
    tree = ast.parse(textwrap.dedent(inspect.getsource(kind)))
    for node in ast.walk(tree):
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "super().__init__":
            message = node.args[0] if node.args else None
            if isinstance(message, ast.Constant):
                return str(message.value)
            if isinstance(message, ast.JoinedStr):
                return "".join(
                    str(part.value) if isinstance(part, ast.Constant) else "…"
                    for part in message.values
                )
    return ""


def meaning(kind: type[Fault]) -> str:
    """The first paragraph of the class' own docstring."""
    own = inspect.cleandoc(vars(kind).get("__doc__") or "").split("\n\n")[0]
    return " ".join(own.split())


def next_step(kind: type[Fault]) -> str:
    """What the message or the class advises; empty if neither does."""
    advice = _template(kind).rpartition(";")
    return advice[2].strip() if advice[1] else vars(kind).get("advice", "")


def _row(kind: type[Fault]) -> str:
    mark = "*" if issubclass(kind, LocalFault) else ""
    cells = [f"`{kind.code}` `{kind.__name__}`{mark}", meaning(kind), next_step(kind)]
    return "| " + " | ".join(re.sub(r"([|*])", r"\\\1", cell) for cell in cells) + " |"


def page() -> str:
    """The whole of docs/errors.md."""
    kinds = faults(packages())
    parts = [INTRODUCTION]
    for digit, (title, _) in RANGES.items():
        rows = [_row(kind) for kind in kinds if kind.code[1:2] == digit]
        if rows:
            head = "| code and class | meaning | next step |\n|---|---|---|"
            parts.append(f"## E{digit}xx: {title}\n\n{head}\n" + "\n".join(rows) + "\n")
    return "\n".join(parts)


def table() -> str:
    """The whole of meanings.json: a line for each refusal, worded as the API's refusals are."""
    lines = []
    for kind in faults(packages()):
        if not issubclass(kind, LocalFault) and package_of(kind) not in NOT_OF_NODES:
            message = re.sub(r"^[A-Z](?![A-Z])", lambda first: first[0].lower(), meaning(kind))
            step = vars(kind).get("advice") or next_step(kind)
            told = json.dumps({"message": message.rstrip("."), "next": step}, ensure_ascii=False)
            lines.append(f'"{kind.code}": {told}')
    return '{"errors": {\n' + ",\n".join(lines) + "\n}}\n"


if __name__ == "__main__":
    PAGE.write_text(page())
    TABLE.write_text(table(), encoding="utf-8")
    print(f"{PAGE.relative_to(ROOT)}: {len(faults(packages()))} faults")
