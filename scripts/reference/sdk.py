"""docs/reference/sdk.md: the methods of the SDK, and the classes that it exports or returns."""

import ast
import inspect
import re
from enum import Enum
from textwrap import indent

from outcry.client import Chain, Stream, Trader, Viewer
from outcry.client.namespace import TraderNamespace
from outcry.client.private_chat import Private
from outcry.features.notes.client.shielded_wallet import ShieldedWallet
from outcry.routing.session import Routing
from scripts.reference.markdown import document
from scripts.reference.sdk_classes import entries
from scripts.sdk import NAME, NAMESPACES, Method, methods

INTRODUCTION = """
# SDK reference

The [SDK guide](../programming/sdk.md) explains installation, the types of arguments, and the errors
that many calls share.

In plain Python, leave out `await`, and write `with` for `async with`. Calls without an address,
such as `orders()`, concern the trader's own account. Methods that send actions return a
`Submission`, for `confirm`; those that make one, such as `order`, return it for `batch`. The
fields of all other results are under [Classes](#classes).
"""
DESCRIBED = (Viewer, Trader, *NAMESPACES, Private, ShieldedWallet, Routing, Chain, Stream)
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
CONTEXT = re.compile(r"Abstract(Async)?ContextManager\[(.+)\]")
PLAIN = ("None", "Submission")  # the page explains these


def page() -> str:
    blocks = [_methods(), "## Classes", *entries(DESCRIBED)]
    return document(INTRODUCTION, "the docstrings", blocks)


def _methods() -> str:
    """All methods of the SDK, by the part of it that they belong to.

    Methods with the same docstring share an entry. One that says "See `other`." is in that entry.
    """
    parts: dict[str, list[list[Method]]] = {name: [] for name in HEADINGS}
    entries: dict[tuple[str, str], list[Method]] = {}
    for real in DESCRIBED:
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
        is_plain = result in PLAIN or (method is not first and result == _result(first))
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
