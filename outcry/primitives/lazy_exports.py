"""Package attributes that are imported at their first use (PEP 562).

    if TYPE_CHECKING:
        from outcry.settlement.chain import Chain as Chain
    else:
        __getattr__, __dir__ = lazy_exports.as_imported(__name__)

A program then waits only for the libraries behind the names that it uses.
"""

import re
import sys
from collections.abc import Callable
from importlib import import_module
from pathlib import Path
from types import ModuleType
from typing import Any

ModuleHooks = tuple[Callable[[str], Any], Callable[[], list[str]]]
"""The `__getattr__` and `__dir__` of a package."""

_EXPORT = re.compile(r"^    from (\S+) import (?:\(\s+)?(\w+) as \2\b", re.MULTILINE)


def as_imported(package: str) -> ModuleHooks:
    """Export the names that `package` imports for type checkers, one on each line."""
    module = sys.modules[package]
    source = Path(str(module.__file__)).read_text(encoding="utf-8")
    origins = {name: origin for origin, name in _EXPORT.findall(source)}
    return _loader(package, lambda: origins), lambda: sorted({*vars(module), *origins})


def same_as(origin: str, package: str) -> ModuleHooks:
    """Export all public names of the package `origin` from `package`, too."""

    def origins() -> dict[str, str]:
        module = import_module(origin)
        return {
            name: origin
            for name in dir(module)
            if not name.startswith("_") and not isinstance(vars(module).get(name), ModuleType)
        }

    return _loader(package, origins), lambda: list(origins())


def _loader(package: str, origins: Callable[[], dict[str, str]]) -> Callable[[str], Any]:
    def load(name: str) -> Any:
        if name == "__all__":  # for `from package import *`
            return sorted(origins())
        if name.startswith("_") or name not in origins():
            raise AttributeError(f"module {package!r} has no attribute {name!r}")
        try:
            value = getattr(import_module(origins()[name]), name)
        except AttributeError as error:  # `hasattr` would take it for a name that is not exported
            raise ImportError(f"{package} cannot export {name}: {error}") from error
        setattr(sys.modules[package], name, value)
        return value

    return load
