"""Lists every fault that can reach a person, from the classes that declare a code.

    python scripts/errors.py            # writes node/api/meanings.json, and prints a free code
    python scripts/errors.py --table    # prints nothing, for `scripts/generate`

It reads these classes and imports none, so a wheel can be built without the packages of a node.

The meaning is the first paragraph of a class' docstring: one sentence, mostly below 15 words, with
the limit if there is one. Details follow in a second paragraph. The next step is the part of the
message after the last semicolon, with "…" where it names something of the moment, or else the
class' `advice`: one short instruction that is right for every cause.
"""

import ast
import json
import re
import runpy
import sys
from collections.abc import Iterator
from functools import cache
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parent.parent
PACKAGE = ROOT / "outcry"
TABLE = ROOT / "node" / "api" / "meanings.json"
INSTALLING = runpy.run_path(str(PACKAGE / "primitives" / "runtime" / "installing.py"))

# Once in use, so never given out again:
RESERVED = {"E077", "E229", "E232", "E295", "E499", "E721", "E810", "E935"}
LOADED_BY = {
    "types": "exchange",
    "lib": "privacy",
    "rules": "exchange",
    "service": "node",
    "client": "client",
    "cli": "cli",
    "settlement": "settlement",
    "holder": "states",
    "operator": "states",
}
# No API of a node has their faults.
NOT_OF_NODES = ("client", "routing", "connector", "states", "cli", "devnet", "testing")


class Declared(NamedTuple):
    """A fault as its class declares it; `package` is, in a feature, the one that loads its part."""

    code: str
    name: str
    package: str
    is_local: bool
    meaning: str
    advice: str
    next_step: str


def packages() -> list[str]:
    """The packages inside `outcry`."""
    return sorted(path.parent.name for path in PACKAGE.glob("*/__init__.py"))


def _classes() -> Iterator[tuple[str, ast.Module, ast.ClassDef]]:
    """Package, module and definition of each class in the modules that can define faults."""
    for package in packages():
        for path in sorted((PACKAGE / package).rglob("*.py")):
            source = path.read_text(encoding="utf-8")
            if not re.search(r'code="E|^class \w+\(.*Fault', source, re.MULTILINE):
                continue
            parts = path.relative_to(PACKAGE).with_suffix("").parts
            owner = LOADED_BY[parts[2]] if package == "features" else package
            module = ast.parse(source)
            for node in module.body:
                if isinstance(node, ast.ClassDef):
                    yield owner, module, node


@cache
def faults() -> list[Declared]:
    """Every fault with a code of its own, in the order of the codes."""
    classes = list(_classes())
    by_name = {kind.name: kind for *_, kind in classes}

    def is_local(kind: ast.ClassDef) -> bool:
        names = (ast.unparse(base).rpartition(".")[2] for base in kind.bases)
        bases = [by_name[name] for name in names if name in by_name and name != kind.name]
        return kind.name == "LocalFault" or any(map(is_local, bases))

    return sorted(
        Declared(
            ast.literal_eval(option.value), kind.name, package, is_local(kind), *texts(module, kind)
        )
        for package, module, kind in classes
        for option in kind.keywords
        if option.arg == "code"
    )


def texts(module: ast.Module, kind: ast.ClassDef) -> tuple[str, str, str]:
    """The meaning, the `advice` and the next step of a class; empty where it has none."""
    meaning = " ".join((ast.get_docstring(kind) or "").split("\n\n")[0].split())
    advice = _constant(module, kind, "advice")
    _, found, step = _template(kind).rpartition(";")
    return meaning, advice, step.strip() if found else advice


def _constant(module: ast.Module, scope: ast.Module | ast.ClassDef, name: str) -> str:
    """The text that `scope` assigns to `name`; empty if it assigns none."""
    for line in scope.body:
        match line:
            case ast.Assign([ast.Name(target)], value) | ast.AnnAssign(ast.Name(target), _, value):
                if target != name:
                    continue
                if isinstance(value, ast.Name):
                    return _constant(module, module, value.id)
                if not isinstance(value, ast.Constant) and "…" in _text(value):
                    sys.exit(f"write a plain text, or a constant's name: {ast.unparse(line)}")
                return _text(value)
    return ""


def _template(kind: ast.ClassDef) -> str:
    """The message that a class gives itself, placeholders as …; empty when it has none."""
    for node in ast.walk(kind):
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "super().__init__":
            message = node.args[0] if node.args else None
            if isinstance(message, ast.Constant | ast.JoinedStr):
                return _text(message)
    return ""


def _text(expression: ast.expr | None) -> str:
    """The text of an expression, with … for what is known only when the program runs."""
    match expression:
        case ast.Constant(value):
            return str(value)
        case ast.JoinedStr(parts):
            return "".join(map(_text, parts))
        case ast.FormattedValue(inner):
            return _text(inner)
        case ast.Call(ast.Name("install_advice"), [ast.Constant(extra)]):
            return str(INSTALLING["install_advice"](extra, "pip install"))
    return "…"


def free_codes() -> list[str]:
    """The codes that a new fault of any package may take."""
    taken = RESERVED | {fault.code for fault in faults()}
    return sorted({f"E{number:03}" for number in range(1, 1000)} - taken)


def table() -> str:
    """The whole of meanings.json: each refusal, worded as the API's refusals are."""
    errors = {}
    for fault in faults():
        if not fault.is_local and fault.package not in NOT_OF_NODES:
            message = re.sub(r"^[A-Z](?![A-Z])", lambda first: first[0].lower(), fault.meaning)
            step = fault.advice or fault.next_step
            errors[fault.code] = {"message": message.rstrip("."), "next": step}
    return json.dumps({"errors": errors})


if __name__ == "__main__":
    for first, second in pairwise(faults()):
        if first.code == second.code:
            sys.exit(f"{first.name} and {second.name} have {first.code}; {free_codes()[0]} is free")
    TABLE.write_text(table())
    if sys.argv[1:] != ["--table"]:
        print(f"next free code: {free_codes()[0]} ({len(free_codes())} are left)")
