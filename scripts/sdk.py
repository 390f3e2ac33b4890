#!/usr/bin/env python3
"""Write the stubs in `outcry/client/` from the SDK's classes; `scripts/generate` runs this."""

import ast
import inspect
import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from importlib import import_module
from pathlib import Path
from textwrap import dedent, indent

from outcry.client import Chain, Stream, Trader, Viewer
from outcry.client._features import NamespaceAttribute, TraderFeatures, ViewerFeatures
from outcry.client.namespace import Namespace
from outcry.client.private_chat import Private
from outcry.client.private_chat._listener import Listener
from outcry.features.notes.client.shielded_wallet import ShieldedWallet
from outcry.routing.session import Routing

ROOT = Path(__file__).resolve().parent.parent
TYPES = ROOT / "outcry" / "client" / "synchronous.pyi"
FEATURE_TYPES = ROOT / "outcry" / "client" / "_features.pyi"
BASES = {Viewer: ViewerFeatures, Trader: TraderFeatures}
NAMESPACES = {  # each class with the attribute by which programs reach it
    member.kind: name
    for base in BASES.values()
    for name, member in vars(base).items()
    if isinstance(member, NamespaceAttribute)
}
CLASSES = [Viewer, Trader, *NAMESPACES, Chain, Private, ShieldedWallet, Routing, Stream, Listener]
NAME = re.compile(r"\b(?:([a-z_]+)\.)?([A-Z]\w*)")  # of a type, with or without its module
INSIDE = {"pump", "tell", "end"}  # of streams: the SDK itself calls these
BLOCKING = {
    "AsyncIterator": "Iterator",
    "AbstractAsyncContextManager": "AbstractContextManager",
}
PRELUDE = '''"""Types of `client.{}`, made by scripts/sdk.py of the classes behind it."""

# mypy: disable-error-code="override"

'''


@dataclass(frozen=True)
class Method:
    """A public method or property: its source, and the class that has it."""

    name: str
    owner: type
    node: ast.FunctionDef | ast.AsyncFunctionDef
    about: str

    @property
    def marks(self) -> list[str]:
        return [ast.unparse(item) for item in self.node.decorator_list]


def methods(real: type, beside: type = object) -> Iterator[Method]:
    """The public methods of a class, those of its own first, without those of `beside`."""
    seen: set[str] = set()
    for owner in real.__mro__:
        is_ours = owner.__module__.startswith("outcry.") and owner not in BASES.values()
        if owner in beside.__mro__ or not is_ours:
            continue
        for name, member in vars(owner).items():
            if name in seen | INSIDE or (
                name.startswith("_") and name not in ("__anext__", "__call__")
            ):
                continue
            member = member.fget if isinstance(member, property) else member
            member = getattr(member, "__func__", member)
            if inspect.isfunction(member):
                seen.add(name)
                [node] = ast.parse(dedent(inspect.getsource(member))).body
                assert isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)
                yield Method(name, owner, node, _about(node))


def _about(node: ast.FunctionDef | ast.AsyncFunctionDef) -> str:
    """A docstring without the indentation of its function; examples in it keep theirs."""
    text = ast.get_docstring(node, clean=False) or ""
    return "\n".join(line.removeprefix("    ") for line in text.splitlines()).strip()


def stub() -> str:
    """`outcry/client/synchronous.pyi`."""
    needed: dict[str, tuple[str, str]] = {}
    bodies = [_class(real, needed) for real in CLASSES]
    ours = {real.__name__ for real in CLASSES}
    return _module(TYPES, bodies, {name: needed[name] for name in needed.keys() - ours})


def feature_stub() -> str:
    """`outcry/client/_features.pyi`."""
    needed = {kind.__name__: (kind.__module__, kind.__name__) for kind in (Iterator, Namespace)}
    each = "def _namespaces(self) -> Iterator[Namespace]: ..."
    bodies = [
        f"class {base.__name__}:\n" + indent("\n".join([each, *_of_features(base, needed)]), "    ")
        for base in BASES.values()
    ]
    attribute = "class NamespaceAttribute:\n    kind: type[Namespace]"
    return _module(FEATURE_TYPES, [attribute, *bodies], needed)


def _of_features(base: type, needed: dict[str, tuple[str, str]]) -> list[str]:
    """The namespaces of `ViewerFeatures` or `TraderFeatures`."""
    kinds = {
        name: member.kind
        for name, member in vars(base).items()
        if isinstance(member, NamespaceAttribute)
    }
    needed |= {kind.__name__: (kind.__module__, kind.__name__) for kind in kinds.values()}
    return [f"@property\ndef {name}(self) -> {kind.__name__}: ..." for name, kind in kinds.items()]


def _module(path: Path, bodies: list[str], needed: dict[str, tuple[str, str]]) -> str:
    lines = sorted({f"from {module} import {name}" for module, name in needed.values()})
    return PRELUDE.format(path.stem) + "\n".join(lines) + "\n\n" + "\n\n".join(bodies) + "\n"


def _class(real: type, needed: dict[str, tuple[str, str]]) -> str:
    base = Viewer if issubclass(real, Viewer) and real is not Viewer else object
    lines = []
    for owner in real.__mro__:
        if owner not in base.__mro__:
            for name, kind in inspect.get_annotations(owner).items():
                if name[0] != "_" and not any(line.startswith(f"{name}:") for line in lines):
                    given = ast.parse(kind if isinstance(kind, str) else kind.__name__).body[0]
                    lines.append(f"{name}: {_typed(given, owner.__module__, needed)}")
    lines += [_signature(method, needed) for method in methods(real, base)]
    if real in BASES:
        lines += _of_features(BASES[real], needed)
    if "__next__" in "".join(lines):
        lines.insert(0, "def __iter__(self) -> Self: ...")
        needed["Self"] = "typing", "Self"
    generic = "(Generic[T])" if real is Listener else ""
    if generic:
        needed |= {"Generic": ("typing", "Generic"), "T": (Listener.__module__, "T")}
    heritage = "(Viewer)" if base is Viewer else generic
    return f"class {real.__name__}{heritage}:\n" + indent("\n".join(lines), "    ")


def _signature(method: Method, needed: dict[str, tuple[str, str]]) -> str:
    """A method as the synchronous class has it."""
    node, module = method.node, method.owner.__module__
    for defaults in (node.args.defaults, node.args.kw_defaults):
        defaults[:] = [_plain(default) for default in defaults]
    given, returned = _typed(node.args, module, needed), _typed(node.returns, module, needed)
    marks = [f"@{mark}\n" for mark in method.marks if mark in ("classmethod", "staticmethod")]
    if "property" in method.marks:
        marks = ["@property\n"]
    if {"asynccontextmanager", "contextmanager"} & set(method.marks):
        returned = f"AbstractContextManager[{returned.partition('[')[2]}"
        needed["AbstractContextManager"] = "contextlib", "AbstractContextManager"
    name = method.name.replace("anext", "next")
    return f"{''.join(marks)}def {name}({given}) -> {returned}: ..."


def _plain(default: ast.expr | None) -> ast.expr | None:
    """A default as types show it: a constant by a name is `...`."""
    try:
        if default is not None:
            ast.literal_eval(default)
    except ValueError:
        return ast.Constant(...)
    return default


def _typed(node: ast.AST | None, module: str, needed: dict[str, tuple[str, str]]) -> str:
    """A part of a signature in blocking terms; the names in it are `needed`."""
    assert node is not None
    text = re.sub("|".join(BLOCKING), lambda found: BLOCKING[found[0]], ast.unparse(node))
    for owner, name in NAME.findall(text):
        if owner:
            needed[name] = ".".join(imports_of(module)[owner]), name
        elif found := _origin(name, module):
            needed[name] = found
    return NAME.sub(r"\2", text)


def _origin(name: str, module: str) -> tuple[str, str] | None:
    """Where a module has a name from; None for what Python knows by itself."""
    if name in ("Iterator", "AbstractContextManager"):
        return ("collections.abc" if name == "Iterator" else "contextlib"), name
    found = imports_of(module).get(name)
    if found is None and hasattr(import_module(module), name):
        return module, name
    return found


@cache
def imports_of(module: str) -> dict[str, tuple[str, str]]:
    """The module and the original of each name that a module imports."""
    source = inspect.getsource(import_module(module))
    return {
        item.name: (str(node.module), item.name)
        for node in ast.walk(ast.parse(source))
        if isinstance(node, ast.ImportFrom)
        for item in node.names
    }


if __name__ == "__main__":
    TYPES.write_text(stub())
    FEATURE_TYPES.write_text(feature_stub())
