"""Front doors that load a part of their room when somebody first asks for it.

    if TYPE_CHECKING:
        from outcry.settlement.chain import Chain as Chain
    else:
        __getattr__ = on_demand(__name__, chain=["Chain"])

For rooms where a heavy library stands behind some of the parts: whoever needs another part does
not wait for it, and neither does an import of one of the room's modules by its name. A room with
many names says `__getattr__, __dir__ = as_written(__name__)` and needs no second list of them.

`face_of` makes a package show all public names of one of its parts, on the same terms.
"""

import re
import sys
from collections.abc import Callable, Sequence
from importlib import import_module
from types import ModuleType
from typing import Any


def on_demand(room: str, **parts: Sequence[str]) -> Callable[[str], Any]:
    """The `__getattr__` of `room` (PEP 562); `parts` are the public names by their module."""
    modules = {name: module for module, names in parts.items() for name in names}

    def load(name: str) -> Any:
        if name not in modules:
            raise AttributeError(f"module {room!r} has no attribute {name!r}")
        value = getattr(import_module(f"{room}.{modules[name]}"), name)
        setattr(sys.modules[room], name, value)  # the next one finds it without us
        return value

    return load


_SHOWN = re.compile(r"^    from (\S+) import (\w+) as \2$", re.MULTILINE)


def as_written(room: str) -> tuple[Callable[[str], Any], Callable[[], list[str]]]:
    """The `__getattr__` and `__dir__` of a `room` that loads what it imports for type checkers.

    Each name has a line of its own, as in the example above.
    """
    package = sys.modules[room]
    loader: Any = package.__loader__
    modules = {name: module for module, name in _SHOWN.findall(loader.get_source(room))}

    def load(name: str) -> Any:
        if name == "__all__":  # of `from package import *`
            return sorted(modules)
        if name not in modules:
            raise AttributeError(f"module {room!r} has no attribute {name!r}")
        value = getattr(import_module(modules[name]), name)
        setattr(package, name, value)  # the next one finds it without us
        return value

    return load, lambda: sorted({*vars(package), *modules})


def face_of(package: str, part: str) -> tuple[Callable[[str], Any], Callable[[], list[str]]]:
    """The `__getattr__` and `__dir__` of a `package` that shows what its `part` shows."""

    def public() -> list[str]:
        room = import_module(f"{package}.{part}")
        modules = {name for name, value in vars(room).items() if isinstance(value, ModuleType)}
        return [name for name in dir(room) if not name.startswith("_") and name not in modules]

    def load(name: str) -> Any:
        if name == "__all__":  # of `from package import *`
            return public()
        if name.startswith("_") or name not in public():
            raise AttributeError(f"module {package!r} has no attribute {name!r}")
        value = getattr(import_module(f"{package}.{part}"), name)
        setattr(sys.modules[package], name, value)
        return value

    return load, public
