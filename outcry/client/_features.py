"""The attributes that `Viewer` and `Trader` have for features: namespaces, and released names.

A feature's client is imported at the first use. Type checkers read `_features.pyi`, which
scripts/sdk.py writes.
"""

import inspect
from collections.abc import Iterator
from functools import cache, wraps
from importlib import import_module
from typing import Any

from outcry import features
from outcry.client import aliases
from outcry.client.namespace import Namespace


class NamespaceAttribute:
    """A descriptor for a feature's namespace on a client, for the first of `roles` that has one."""

    def __init__(self, feature: str, roles: tuple[str, ...]) -> None:
        self._feature, self._roles = feature, roles

    @property
    def kind(self) -> type[Namespace]:
        """The class of the namespace."""
        return _namespace_class(self._feature, self._roles)

    def __get__(self, client: Any, _owner: type | None = None) -> Any:
        if client is not None:
            return self.kind(client)
        if "__call__" not in dir(self.kind):
            return self
        return _without_self(_method(self.kind, "__call__"))  # which it was in earlier releases


class _RoutingAttribute(NamespaceAttribute):
    """`trader.routing`. It is no feature and has no hooks, but stands above `client`, too."""

    @property
    def kind(self) -> type[Namespace]:
        return import_module("outcry.routing.namespace").RoutingTrader


class Alias:
    """A released method of a client that is in a namespace now, under the name `target`.

    At its first use it replaces itself by a function, which is what mocks and subclasses expect.
    """

    def __init__(self, namespace: NamespaceAttribute, target: str) -> None:
        self._namespace, self._target = namespace, target

    def __set_name__(self, owner: type, name: str) -> None:
        self._owner, self._name = owner, name

    def __get__(self, client: Any, owner: type | None = None) -> Any:
        method = _method(self._namespace.kind, self._target)
        setattr(self._owner, self._name, method)
        return method.__get__(client, owner)


def _method(kind: type[Namespace], name: str) -> Any:
    """The method of a namespace as one of its client, whatever attributes a subclass has."""
    function = getattr(kind, name)

    async def awaited(client: Any, /, *given: Any, **named: Any) -> Any:
        return await function(kind(client), *given, **named)

    def plain(client: Any, /, *given: Any, **named: Any) -> Any:
        return function(kind(client), *given, **named)

    return wraps(function)(awaited if inspect.iscoroutinefunction(function) else plain)


def _without_self(method: Any) -> Any:
    """Leave `self` out of a signature: mocks skip it only for functions in a class's dictionary."""
    parameters = inspect.signature(method).parameters.values()
    method.__signature__ = inspect.Signature([one for one in parameters if one.name != "self"])
    return method


@cache
def _namespace_class(feature: str, roles: tuple[str, ...]) -> type[Namespace]:
    module = features.load(feature, "client")
    names = (features.class_name(feature) + role for role in roles)
    return next((getattr(module, name) for name in names if hasattr(module, name)), Namespace)


def _base(roles: tuple[str, ...], released: dict[str, str]) -> type:
    namespaces = {
        aliases.NAMESPACES.get(feature, feature): NamespaceAttribute(feature, roles)
        for feature in features.NAMES
    }
    paths = {name: path.split(".") for name, path in released.items()}
    methods = {name: Alias(namespaces[first], second) for name, (first, second) in paths.items()}

    def each(client: Any) -> Iterator[Namespace]:
        return (attribute.kind(client) for attribute in namespaces.values())

    return type(f"{roles[0]}Features", (), namespaces | methods | {"_namespaces": each})


ViewerFeatures = _base(("Viewer",), aliases.VIEWER_METHODS)
TraderFeatures = _base(("Trader", "Viewer"), aliases.TRADER_METHODS)
TraderFeatures.routing = _RoutingAttribute("routing", ("Trader",))
