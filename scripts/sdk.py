#!/usr/bin/env python3
"""Write docs/reference/sdk.md from the SDK's classes.

With `--types`, which `scripts/generate` gives, write the stubs in `outcry/client/` instead.
"""

import ast
import inspect
import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum
from functools import cache
from importlib import import_module
from pathlib import Path
from textwrap import dedent, indent

from outcry.client import Chain, Stream, Trader, Viewer
from outcry.client._features import NamespaceAttribute, TraderFeatures, ViewerFeatures
from outcry.client.namespace import Namespace, TraderNamespace
from outcry.client.private_chat import Private
from outcry.client.private_chat._listener import Listener
from outcry.features.notes.client.shielded_wallet import ShieldedWallet
from outcry.routing.session import Routing

ROOT = Path(__file__).resolve().parent.parent
TYPES = ROOT / "outcry" / "client" / "synchronous.pyi"
FEATURE_TYPES = ROOT / "outcry" / "client" / "_features.pyi"
PAGE = ROOT / "docs" / "reference" / "sdk.md"
INTRODUCTION = """\
# SDK reference

The [SDK guide](../programming/sdk.md) explains installation, the types of arguments, and the errors
that many calls share.

In plain Python, leave out `await`, and write `with` for `async with`. Calls without an address,
such as `orders()`, concern the trader's own account. Methods that send actions return a
`Submission`, for `confirm`; those that make one, such as `order`, return it for `batch`. The
reference also leaves out results that have the fields of the [API](../programming/api.md)'s
answers.

Made by `python scripts/sdk.py` from the docstrings; do not edit.
"""
BASES = {Viewer: ViewerFeatures, Trader: TraderFeatures}
NAMESPACES = {  # each class with the attribute by which programs reach it
    member.kind: name
    for base in BASES.values()
    for name, member in vars(base).items()
    if isinstance(member, NamespaceAttribute)
}
CLASSES = [Viewer, Trader, *NAMESPACES, Chain, Private, ShieldedWallet, Routing, Stream, Listener]
HEADINGS = {  # of the reference, by the class that has the methods
    "Viewer": "Reading: `Viewer` and `Trader`",
    "MarketDataQueries": "Market data: `Viewer` and `Trader`",
    "AccountOrderQueries": "Orders and fills of any account: `Viewer` and `Trader`",
    "Listener": "Public chat: `Viewer` and `Trader`",
    "Trader": "Connecting: `Trader`",
    "Sending": "Sending any actions",
    "OwnAccountQueries": "Own balances, orders and fills",
    "Orders": "Orders",
    "Outcomes": "Outcomes",
    "Offers": "Private offers",
    "Money": "Deposits and withdrawals",
    "Owner": "Accounts",
    "Keys": "Authorizing keys and signing in",
    "Renewing": "The trading key",
    **{
        kind.__name__: f"`trader.{name}`"
        if issubclass(kind, TraderNamespace)
        else f"`viewer.{name}` and `trader.{name}`"
        for kind, name in sorted(NAMESPACES.items(), key=lambda item: item[1])
    },
    "Private": "Private rooms: `Trader.private`",
    "ShieldedWallet": "Private payments: `notes.wallet`",
    "Lender": "Lending: `notes.wallet`",
    "Borrower": "Borrowing: `notes.wallet`",
    "Shareholder": "Shares of funds: `notes.wallet`",
    "ShareBuyer": "Buying shares: `notes.wallet`",
    "ShareRedeemer": "Redeeming shares: `notes.wallet`",
    "Routing": "Swaps: `routing.session`",
    "Chain": "The EVM chain: `Trader.chain`",
    "Stream": "Streams: `stream`",
}
NAME = re.compile(r"\b(?:([a-z_]+)\.)?([A-Z]\w*)")  # of a type, with or without its module
CONTEXT = re.compile(r"Abstract(Async)?ContextManager\[(.+)\]")
INSIDE = {"pump", "tell", "end"}  # of streams: the SDK itself calls these
PLAIN = re.compile(
    r"None|Submission|(list\[|AsyncIterator\[)?\w+View\]?"
)  # the page explains these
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


# ---- types of the synchronous classes ---------------------------------------------------------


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
            needed[name] = ".".join(_imports(module)[owner]), name
        elif found := _origin(name, module):
            needed[name] = found
    return NAME.sub(r"\2", text)


def _origin(name: str, module: str) -> tuple[str, str] | None:
    """Where a module has a name from; None for what Python knows by itself."""
    if name in ("Iterator", "AbstractContextManager"):
        return ("collections.abc" if name == "Iterator" else "contextlib"), name
    found = _imports(module).get(name)
    if found is None and hasattr(import_module(module), name):
        return module, name
    return found


@cache
def _imports(module: str) -> dict[str, tuple[str, str]]:
    source = inspect.getsource(import_module(module))
    return {
        item.name: (str(node.module), item.name)
        for node in ast.walk(ast.parse(source))
        if isinstance(node, ast.ImportFrom)
        for item in node.names
    }


# ---- reference --------------------------------------------------------------------------------


def reference() -> str:
    """All methods of the SDK, by the part of it that they belong to.

    Methods with the same docstring share an entry. One that says "See `other`." is in that entry.
    """
    parts: dict[str, list[list[Method]]] = {name: [] for name in HEADINGS}
    entries: dict[tuple[str, str], list[Method]] = {}
    for real in (Viewer, Trader, *NAMESPACES, Private, ShieldedWallet, Routing, Chain, Stream):
        family = "Viewer" if issubclass(real, Viewer) else real.__name__
        for method in methods(real, Viewer if real is Trader else object):
            if method.name == "__anext__" or (real in NAMESPACES and _is_inherited(method, real)):
                continue
            entry = entries.setdefault((family, method.about), [])
            if not entry:
                entries[family, f"See `{method.name}`."] = entry
                parts.get(method.owner.__name__, parts[real.__name__]).append(entry)
            entry.append(method)
    found = [
        f"## {heading}\n\n" + "\n\n".join(map(_entry, parts[name]))
        for name, heading in HEADINGS.items()
    ]
    return "\n\n".join(found)


def _is_inherited(method: Method, namespace: type) -> bool:
    """Whether a namespace has a method from another one, whose part of the reference shows it."""
    return any(
        base in NAMESPACES and issubclass(base, method.owner) for base in namespace.__mro__[1:]
    )


def _entry(alike: list[Method]) -> str:
    """The calls of methods that share an entry, then all that the docstring of the first says."""
    first, calls = alike[0], []
    for method in alike:
        given, result = _arguments(method), _result(method)
        call = _call(method, "…" if method is not first and given == _arguments(first) else given)
        is_plain = PLAIN.fullmatch(result) or (method is not first and result == _result(first))
        calls.append(f"`{call}`" if is_plain else f"`{call} -> {result}`")
    about = indent(first.about, "  ").lstrip()
    return f"- {', '.join(calls)}\n\n  {about}"


def _call(method: Method, given: str) -> str:
    """A call as a program writes it."""
    manager = CONTEXT.fullmatch(_returned(method))
    prefix = "await " if isinstance(method.node, ast.AsyncFunctionDef) else ""
    if manager:
        prefix = "async with " if manager[1] else "with "
    namespaces = (name for kind, name in NAMESPACES.items() if issubclass(kind, method.owner))
    name = ".".join(filter(None, [next(namespaces, ""), method.name]))
    name = name.removesuffix(".__call__")
    return name if "property" in method.marks else f"{prefix}{name}({given})"


def _result(method: Method) -> str:
    manager = CONTEXT.fullmatch(_returned(method))
    return manager[2] if manager else _returned(method)


def _returned(method: Method) -> str:
    assert method.node.returns is not None
    result = (
        ast.unparse(method.node.returns).replace("'", "").replace("Self", method.owner.__name__)
    )
    result = NAME.sub(r"\2", result)
    if "asynccontextmanager" in method.marks:
        return f"AbstractAsyncContextManager[{result.partition('[')[2]}"
    return result


def _arguments(method: Method) -> str:
    """Names and defaults. The page says of which type each is, and that names go with options."""
    if "property" in method.marks:
        return ""
    given, is_open = [], True
    for item in inspect.signature(getattr(method.owner, method.name)).parameters.values():
        if item.name == "self":
            continue
        if item.kind is item.KEYWORD_ONLY and item.default is item.empty and is_open:
            given.append("*")
            is_open = False
        stars = "**" if item.kind is item.VAR_KEYWORD else ""
        default = "" if item.default is item.empty else f"={_shown(item.default)}"
        given.append(f"{stars}{item.name}{default}")
    return ", ".join(given)


def _shown(default: object) -> str:
    """A default as people write it."""
    if isinstance(default, Enum):
        return f"{type(default).__name__}.{default.name}"
    if isinstance(default, float):
        return f"{default:.15g}"
    if callable(default):
        return "..."
    return f"bytes({len(default)})" if default == bytes(20) else repr(default).replace("'", '"')


def page() -> str:
    """Return the whole of docs/reference/sdk.md."""
    return f"{INTRODUCTION}\n{reference()}\n"


def write_types() -> None:
    TYPES.write_text(stub())
    FEATURE_TYPES.write_text(feature_stub())


def main() -> None:
    if "--types" in sys.argv[1:]:
        write_types()
    else:
        PAGE.write_text(page(), encoding="utf-8")


if __name__ == "__main__":
    main()
