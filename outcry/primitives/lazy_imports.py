"""Modules that type checkers see at once, and that a program imports at their first use.

    if TYPE_CHECKING:
        from shop import routes, tables
    else:
        import_on_demand(__name__)

    def count() -> int:
        return len(tables.TABLES)     # imports `tables`, but not `routes`

Import only modules in that way, because only reading an attribute loads them.
"""

import re
import sys
from importlib import import_module
from pathlib import Path

_IMPORT = re.compile(r"^    from (\S+) import (\([^)]*\)|.*)", re.MULTILINE)
_NAME = re.compile(r"(\w+)(?: as (\w+))?")


class _LazyModule:
    def __init__(self, name: str) -> None:
        self.__name = name

    def __getattr__(self, attribute: str) -> object:
        return getattr(import_module(self.__name), attribute)


def import_on_demand(importer: str) -> None:
    """Bind the names of the modules that the module `importer` imports for type checkers."""
    module = sys.modules[importer]
    source = Path(str(module.__file__)).read_text(encoding="utf-8")
    for package, names in _IMPORT.findall(source):
        for name, alias in _NAME.findall(names):
            setattr(module, alias or name, _LazyModule(f"{package}.{name}"))
