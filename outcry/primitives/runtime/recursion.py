"""Keeps Python's recursion limit when web3 or eth-account imports py_ecc.

py_ecc raises the limit to 100,000 frames, which no stack holds. A decoder of deeply nested JSON
would then end the process instead of raising RecursionError. Those libraries are imported late and
in many places, so the import itself restores the limit.
"""

import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from types import ModuleType


class RecursionLimitGuard:
    """An import finder that loads py_ecc without its change of the limit (see `sys.meta_path`)."""

    def find_spec(
        self, name: str, path: Sequence[str] | None, _target: ModuleType | None = None, /
    ) -> ModuleSpec | None:
        """Where to load py_ecc from; None for all other modules."""
        spec = PathFinder.find_spec(name, path) if name == "py_ecc" else None
        if spec is not None and isinstance(spec.loader, SourceFileLoader):
            spec.loader = _RestoringLoader(name, spec.loader.path)
        return spec


class _RestoringLoader(SourceFileLoader):
    def exec_module(self, module: ModuleType) -> None:
        limit = sys.getrecursionlimit()
        try:
            super().exec_module(module)
        finally:
            sys.setrecursionlimit(limit)
