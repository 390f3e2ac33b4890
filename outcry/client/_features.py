"""The attributes that `Viewer` and `Trader` have for the namespaces of features.

A feature's client is imported at the first use. Type checkers read `_features.pyi`, which
scripts/sdk.py writes.
"""

import inspect
from collections.abc import Callable, Iterator
from functools import cached_property, wraps
from importlib import import_module
from typing import Any

from outcry.features.parts.client import ClientPart


class NamespaceAttribute:
    """A descriptor for a namespace on a client, whose class `load` imports."""

    def __init__(self, load: Callable[[], type]) -> None:
        self._load = load

    @cached_property
    def kind(self) -> type:
        """The class of the namespace."""
        return self._load()

    def __get__(self, client: Any, _owner: type | None = None) -> Any:
        if client is not None:
            return self.kind(client)
        return _as_method(self.kind) if "__call__" in dir(self.kind) else self


def _as_method(kind: type) -> Any:
    """A callable namespace as a method of its client's class, such as `Viewer.names`."""
    function = inspect.getattr_static(kind, "__call__")

    @wraps(function)
    async def method(client: Any, /, *given: Any, **named: Any) -> Any:
        return await function(kind(client), *given, **named)

    return method


def _base(name: str, choose: Callable[[ClientPart], Callable[[], type] | None]) -> type:
    namespaces = {
        part.namespace or feature: NamespaceAttribute(load)
        for feature, part in ClientPart.declared().items()
        if (load := choose(part))
    }

    def each(client: Any) -> Iterator[Any]:
        return (attribute.kind(client) for attribute in namespaces.values())

    return type(name, (), namespaces | {"_namespaces": each})


ViewerFeatures = _base("ViewerFeatures", lambda part: part.viewer)
TraderFeatures = _base("TraderFeatures", lambda part: part.trader or part.viewer)
# Routing is no feature and has no hooks, but it stands above `client`, too.
TraderFeatures.routing = NamespaceAttribute(
    lambda: import_module("outcry.routing.namespace").RoutingTrader
)
