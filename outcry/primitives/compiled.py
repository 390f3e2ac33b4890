"""Compiled copies of hot modules, loaded instead of their sources while both say the same.

    prefer_compiled()        # `outcry` does this before anything else of it is imported

`scripts/compile` makes them with mypyc from the modules listed here. They are in a folder that is
named by the contents of all sources that they depend on. So an edit, a checkout or a copy of the
repository never runs an older module: without a folder of that name, Python runs the sources,
which compute the same. With OUTCRY_PURE=1 in the environment it always does.
"""

import hashlib
import os
import sys
from collections.abc import Iterator, Sequence
from functools import cached_property
from importlib.machinery import EXTENSION_SUFFIXES, ModuleSpec
from importlib.util import spec_from_file_location
from pathlib import Path
from types import ModuleType

# To compile one more module, name it here and run `make setup`. Keep it if it is faster then.
MODULES = (
    "outcry.exchange.acceptance",
    "outcry.exchange.action_kinds",
    "outcry.exchange.action_lists",
    "outcry.exchange.dispatch",
    "outcry.exchange.matching.auctions",
    "outcry.exchange.matching.book",
    "outcry.exchange.matching.engine",
    "outcry.exchange.matching.fillability",
    "outcry.exchange.matching.icebergs",
    "outcry.exchange.matching.pools",
    "outcry.exchange.matching.tape",
    "outcry.exchange.money.accounts",
    "outcry.exchange.money.conservation",
    "outcry.exchange.money.money",
    "outcry.exchange.money.nonces",
    "outcry.exchange.money.valuation",
    "outcry.exchange.money.wallets",
    "outcry.exchange.orders.turns",
    "outcry.exchange.work.allowance",
    "outcry.exchange.work.billing",
    "outcry.exchange.work.bucket",
    "outcry.exchange.work.meter",
    "outcry.exchange.work.scheduler",
    "outcry.features.perpetuals.rules.alarms",
    "outcry.features.perpetuals.rules.margin",
    "outcry.features.perpetuals.rules.requirements",
    "outcry.primitives.liquidity.arithmetic",
    "outcry.primitives.liquidity.curve",
    "outcry.primitives.liquidity.lots",
)
# Where these modules, and all that they import, are; of a feature only its types and rules.
PACKAGES = ("answers", "exchange", "features", "primitives")
_HIGHER_PARTS = frozenset({"lib", "service", "client", "cli", "settlement", "holder", "operator"})
LIBRARY = "outcry__mypyc"  # has the code of all modules; each of them only loads it
PACKAGE = Path(__file__).parent.parent
FOLDER = "__compiled__"  # in the package; like __pycache__, it can be deleted at any time
SWITCH = "OUTCRY_PURE"


def sources(package: Path) -> Iterator[str]:
    """The files in `package` on which compiled modules may depend, as relative paths in order."""
    for part in PACKAGES:
        skipped = _HIGHER_PARTS if part == "features" else frozenset()
        for folder, folders, files in os.walk(package / part):
            folders[:] = sorted(set(folders) - skipped)
            place = os.path.relpath(folder, package)
            for name in sorted(files):
                if name.endswith(".py") and name.removesuffix(".py") not in skipped:
                    yield os.path.join(place, name)


def digest_of_sources(package: Path) -> str:
    """The name of the folder for what this Python compiles from the sources in `package`."""
    state = hashlib.sha256(EXTENSION_SUFFIXES[0].encode())
    for place in sources(package):
        with open(os.path.join(package, place), "rb") as source:
            content = source.read()
        state.update(f"{place} {len(content)}\n".encode() + content)
    return state.hexdigest()[:32]


class CompiledFinder:
    """An import finder for the `package`'s compiled modules whose sources are unchanged."""

    def __init__(self, package: Path) -> None:
        self._package = package

    @cached_property
    def _folder(self) -> Path:
        """Looked up once: a process runs either all compiled modules or none."""
        return self._package / FOLDER / digest_of_sources(self._package)

    def find_spec(
        self, name: str, _path: Sequence[str] | None, _target: ModuleType | None = None, /
    ) -> ModuleSpec | None:
        """Where to load a module from (see `sys.meta_path`), None to look for its source."""
        if name not in MODULES and name != LIBRARY:
            return None
        file = self._folder / (name + EXTENSION_SUFFIXES[0])
        return spec_from_file_location(name, file) if file.exists() else None


def prefer_compiled() -> None:
    """Load compiled modules from now on, where there are any."""
    if not os.environ.get(SWITCH):
        sys.meta_path.insert(0, CompiledFinder(PACKAGE))
