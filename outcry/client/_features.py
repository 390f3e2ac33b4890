"""The attributes that `Viewer` and `Trader` have for the namespaces of features.

A feature's client is imported at the first use. Type checkers read `_features.pyi`, which
scripts/sdk.py writes.
"""

import inspect
from collections.abc import Iterator
from functools import cache, wraps
from importlib import import_module
from typing import Any, Final

from outcry import features
from outcry.client.namespace import Namespace

NAMESPACES: Final = {"staking": "validators", "amm": "liquidity"}
"""The namespaces that are not named as their features; `viewer.staking` are the genesis' rules."""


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
        return _as_method(self.kind) if "__call__" in dir(self.kind) else self


class _RoutingAttribute(NamespaceAttribute):
    """`trader.routing`. It is no feature and has no hooks, but stands above `client`, too."""

    @property
    def kind(self) -> type[Namespace]:
        return import_module("outcry.routing.namespace").RoutingTrader


def _as_method(kind: type[Namespace]) -> Any:
    """A callable namespace as a method of its client's class, such as `Viewer.names`."""
    function = inspect.getattr_static(kind, "__call__")

    @wraps(function)
    async def method(client: Any, /, *given: Any, **named: Any) -> Any:
        return await function(kind(client), *given, **named)

    return method


@cache
def _namespace_class(feature: str, roles: tuple[str, ...]) -> type[Namespace]:
    module = features.load(feature, "client")
    names = (features.class_name(feature) + role for role in roles)
    return next((getattr(module, name) for name in names if hasattr(module, name)), Namespace)


def _base(roles: tuple[str, ...]) -> type:
    namespaces = {
        NAMESPACES.get(feature, feature): NamespaceAttribute(feature, roles)
        for feature in features.NAMES
    }

    def each(client: Any) -> Iterator[Namespace]:
        return (attribute.kind(client) for attribute in namespaces.values())

    return type(f"{roles[0]}Features", (), namespaces | {"_namespaces": each})


ViewerFeatures = _base(("Viewer",))
TraderFeatures = _base(("Trader", "Viewer"))
TraderFeatures.routing = _RoutingAttribute("routing", ("Trader",))
