"""What a feature can declare: a part for each area of the core that it extends.

    FEATURE = Declaration(                                  # in features/loans/declaration.py
        RulesPart(classes=lambda: [rules.Loans]),
        ApiPart(routes=lambda: routes.ROUTES),
        requires=["notes"],
    )

    ApiPart.gather(lambda part: part.routes)                # in the node: those of all features

A declaration gives its items as functions, and imports the modules behind them on demand (see
`primitives.lazy_imports`). So each program loads only what it asks for, and a trader loads no node.
Each kind of part has a module of its own, which names only the types of its area.
"""

from collections.abc import Callable, Iterable, Sequence
from functools import cache
from importlib import import_module
from typing import Self, TypeVar

from outcry.features import NAMES, FeatureName

T = TypeVar("T")
Items = Callable[[], Iterable[T]]
"""A function that imports some items of a feature, and returns them."""


def nothing() -> tuple[()]:
    """The `Items` of a feature that has none."""
    return ()


class Part:
    """What a feature adds to one area of the core."""

    @classmethod
    def declared(cls) -> dict[FeatureName, Self]:
        """Return the parts of this kind by the names of their features, in the order of `NAMES`."""
        parts = ((name, part) for name in NAMES for part in declaration(name).parts)
        return {name: part for name, part in parts if isinstance(part, cls)}

    @classmethod
    def gather(cls, field: Callable[[Self], Items[T]]) -> list[T]:
        """Import and return the items in one field of all features, in the order of `NAMES`."""
        return [item for part in cls.declared().values() for item in field(part)()]


class Declaration:
    """All that the core knows of a feature.

    It `requires` the features that its types and rules import. These dependencies have no cycle.
    """

    def __init__(self, *parts: Part, requires: Sequence[FeatureName] = ()) -> None:
        if len({type(part) for part in parts}) < len(parts):
            raise TypeError("a feature has at most one part of each kind; merge them")
        self.parts, self.requires = parts, requires


@cache
def declaration(feature: FeatureName) -> Declaration:
    """Return a feature's declaration. This imports nothing else of the feature."""
    found: Declaration = import_module(f"outcry.features.{feature}.declaration").FEATURE
    return found
