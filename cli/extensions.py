"""The hooks by which features extend the commands of the core.

    @doctor_checks.add                    # in features/<name>/cli/doctor.py
    def check_pool(config: Config, genesis: NetworkGenesis | None) -> Iterator[Finding]: ...

Each hook names a module of a feature's package `cli`, which is imported only when the hook is used.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator
from importlib import import_module
from importlib.machinery import PathFinder
from importlib.util import find_spec
from types import ModuleType
from typing import TYPE_CHECKING, Generic, TypeVar

from outcry import features

if TYPE_CHECKING:
    from outcry.cli.export.ledger import History, Owner

F = TypeVar("F", bound=Callable[..., object])


class Hook(Generic[F]):
    """The functions of type `F` that features add in their `module`, in the order of features."""

    def __init__(self, module: str) -> None:
        self._module = module
        self._added: defaultdict[str, list[F]] = defaultdict(list)

    def add(self, function: F) -> F:
        """Add the decorated function."""
        self._added[function.__module__].append(function)
        return function

    def __iter__(self) -> Iterator[F]:
        for module in _modules(self._module):
            yield from self._added[module.__name__]


export_histories: "Hook[Callable[[Owner], Iterator[History]]]" = Hook("export")
"""The sources of rows for `outcry export`."""


def _modules(name: str) -> Iterator[ModuleType]:
    """Import `cli.<name>` of the features that have it, and no part of any other feature."""
    for feature in features.NAMES:
        part = find_spec(f"{features.__name__}.{feature}.cli")
        if part and PathFinder.find_spec(name, part.submodule_search_locations or []):
            yield import_module(f"{part.name}.{name}")
