"""The classes that the SDK exports or returns, with their fields, for its reference."""

import ast
import inspect
import sys
from collections.abc import Iterator, Sequence
from enum import Enum
from importlib import import_module
from textwrap import indent
from typing import Any, get_args, get_origin

import outcry.client
from outcry.primitives.faults import Fault
from scripts.reference import routes
from scripts.reference.markdown import names, paragraphs
from scripts.reference.schemas import object_link
from scripts.sdk import NAME, imports_of, methods

MODULES = {  # what programs may import beside the names of `outcry` itself
    "outcry.devnet.layout": ["Layout"],
    "outcry.devnet.steering": ["set_fault", "shock", "steer"],
    "outcry.features.credentials.lib.holder": ["HeldCredential"],
    "outcry.features.marketplace.client": ["DraftVariant", "ListingDraft"],
    "outcry.features.states.holder.folder": ["StateFolder", "kept_states"],
    "outcry.features.states.holder.holder": ["StateHolder"],
    "outcry.features.states.settlement.chain": ["StatesChain"],
    "outcry.features.states.settlement.state": ["StateContract"],
    "outcry.primitives.evm.calldata": ["calldata"],
    "outcry.routing": ["Intent"],
    "outcry.routing.chain": ["ContractCall"],
    "outcry.routing.contracts.deployment": ["SharedContract"],
    "outcry.routing.execution.outbox": ["Draft"],
    "outcry.routing.locations": ["records_folder"],
    "outcry.routing.settings_file": ["load_settings"],
    "outcry.routing.venues.uniswap_v2": ["ProductPool"],
    "outcry.talk": ["Share"],
}


def entries(described: Sequence[type]) -> Iterator[str]:
    """Yield an entry for each exported class, and each that the `described` classes return."""
    exported = {name: getattr(outcry.client, name) for name in outcry.client.__all__}
    waiting = [kind for value in exported.values() for kind in _classes_in(value)]
    for method in (method for real in described for method in methods(real)):
        assert method.node.returns is not None
        waiting += _classes_in(ast.unparse(method.node.returns), method.owner.__module__)
    found: set[type] = set()
    while waiting:
        kind = waiting.pop()
        if kind not in found and kind not in described:
            found.add(kind)
            for owner, annotation in _fields(kind).values():
                waiting += _classes_in(annotation, owner.__module__)
    yield "These classes are the results of methods, or can be imported from `outcry`."
    yield from map(_entry, sorted(found, key=lambda kind: (kind.__name__, kind.__module__)))
    yield "## Functions and other names"
    for _, value in sorted(exported.items()):
        if inspect.isfunction(value):
            yield _function(value)
    others = [name for name, value in exported.items() if not _is_definition(value)]
    yield f"`outcry` also exports {names(sorted(others))}."
    yield "## Other modules"
    for module, listed in MODULES.items():
        yield f"### `{module}`"
        for value in (getattr(import_module(module), name) for name in listed):
            yield _entry(value) if inspect.isclass(value) else _function(value)


def _function(function: Any) -> str:
    return _item([f"`{_call(function.__name__, function)}`", _about(function)])


def _is_definition(value: object) -> bool:
    return inspect.isfunction(value) or inspect.isclass(value)


def _classes_in(annotation: Any, module: str = "") -> Iterator[type]:
    """Yield Outcry's classes in an annotation. One that is a text has the names of `module`."""
    annotation = getattr(annotation, "__forward_arg__", annotation)
    if isinstance(annotation, str) and module:
        for owner, name in NAME.findall(annotation):
            yield from _classes_in(_resolve(owner, name, module))
    elif arguments := get_args(annotation):
        for argument in (get_origin(annotation), *arguments):
            yield from _classes_in(argument, module)
    elif isinstance(annotation, type) and annotation.__module__.startswith("outcry."):
        yield annotation


def _resolve(owner: str, name: str, module: str) -> object:
    """Return what a name means in a module, even if it is imported only for type checkers."""
    first = owner or name
    found = vars(sys.modules[module]).get(first)
    if found is None and first in imports_of(module):
        origin, original = imports_of(module)[first]
        found = getattr(import_module(origin), original, None)
    return getattr(found, name, None) if owner else found


def _fields(kind: type) -> dict[str, tuple[type, Any]]:
    """Return the public fields of a class, each with the class that declares it, and its type."""
    return {
        name: (owner, annotation)
        for owner in _ours(kind)
        for name, annotation in inspect.get_annotations(owner).items()
        if not name.startswith("_")
    }


def _ours(kind: type) -> list[type]:
    """Return a class and its bases in Outcry. What all errors share stands under `ClientFault`."""
    if issubclass(kind, Fault) and kind is not outcry.client.ClientFault:
        return [kind]
    return [owner for owner in reversed(kind.__mro__) if owner.__module__.startswith("outcry.")]


def _entry(kind: type) -> str:
    name, fields = kind.__name__, _fields(kind)
    has_constructor = inspect.isfunction(vars(kind).get("__init__")) and not fields
    title, about = f"**`{_call(name, kind) if has_constructor else name}`**", _about(kind)
    if _is_response(kind):
        title, about = f"{title}, the API's {object_link(name, 'routes.md')}", ""
    lines = [title, about]
    if issubclass(kind, Enum):
        lines.append(f"Members: {names(kind.__members__)}.")
    elif fields:
        lines.append(f"Fields: {names(fields)}.")
    if members := list(_members(kind)):
        lines.append(f"Methods and properties: {names(members)}.")
    return _item(lines)


def _item(blocks: list[str]) -> str:
    return "- " + indent("\n\n".join(filter(None, blocks)), "  ").lstrip()


def _about(definition: Any) -> str:
    """Return a docstring, but not the signature that a dataclass has in place of one."""
    text = definition.__doc__ or ""
    return "" if text.startswith(f"{definition.__name__}(") else paragraphs(text)


def _is_response(kind: type) -> bool:
    """Whether a class is the API's object of that name, and not a namesake."""
    described = routes.objects().get(kind.__name__, {}).get("properties", {})
    fields = getattr(kind, "__struct_encode_fields__", None)
    return bool(fields) and described.keys() - {"type"} == {*fields} - {"type"}


def _members(kind: type) -> Iterator[str]:
    public = {name for owner in _ours(kind) for name in vars(owner) if not name.startswith("_")}
    for name in sorted(public - _fields(kind).keys()):
        member = getattr(kind, name, None)
        if inspect.isroutine(member) and callable(member):
            yield _call(name, member)
        elif hasattr(member, "__get__"):
            yield name


def _call(name: str, function: Any) -> str:
    parameters = [item for item in inspect.signature(function).parameters if item != "self"]
    return f"{name}({', '.join(parameters)})"
