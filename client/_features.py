"""The attributes that `Viewer` and `Trader` have for features: namespaces, and released names.

A feature's client is imported at the first use. Type checkers read `_features.pyi`, which
scripts/sdk.py writes.
"""

from collections.abc import Callable
from functools import cache, wraps
from operator import attrgetter
from typing import Any

from outcry import features
from outcry.client import aliases
from outcry.client.namespace import Namespace


class NamespaceAttribute:
    """Gives a client the namespace of a feature, for the first of `roles` that it has one for."""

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
        return _method(self.kind.__call__, self.kind)  # which it was in earlier releases


class Alias:
    """A released method of a client that is in a namespace now, at a `path` like "loans.bids"."""

    def __init__(self, path: str, namespace: NamespaceAttribute) -> None:
        self._find, self._name = attrgetter(path), path.partition(".")[2]
        self._namespace = namespace

    def __get__(self, client: Any, _owner: type | None = None) -> Any:
        if client is not None:
            return self._find(client)
        return _method(getattr(self._namespace.kind, self._name), self._find)


def _method(function: Callable[..., Any], find: Callable[[Any], Any]) -> Callable[..., Any]:
    """A function of the client's class with the signature of `function`, which `find` binds."""
    return wraps(function)(lambda self, *given, **named: find(self)(*given, **named))


@cache
def _namespace_class(feature: str, roles: tuple[str, ...]) -> type[Namespace]:
    module = features.load(feature, "client")
    names = (feature.title().replace("_", "") + role for role in roles)
    return next((getattr(module, name) for name in names if hasattr(module, name)), Namespace)


def _base(roles: tuple[str, ...], released: dict[str, str]) -> type:
    namespaces = {
        aliases.NAMESPACES.get(feature, feature): NamespaceAttribute(feature, roles)
        for feature in features.NAMES
    }
    methods = {
        name: Alias(path, namespaces[path.partition(".")[0]]) for name, path in released.items()
    }
    return type(f"{roles[0]}Features", (), namespaces | methods)


ViewerFeatures = _base(("Viewer",), aliases.VIEWER_METHODS)
TraderFeatures = _base(("Trader", "Viewer"), aliases.TRADER_METHODS)
