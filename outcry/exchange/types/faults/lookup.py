"""Finds the error that a code in a block's events stands for."""

import re
from collections.abc import Iterator
from functools import cache

from outcry.exchange import protocol  # noqa: F401  # defines the errors of all features
from outcry.primitives.faults import RemoteFault
from outcry.primitives.sealing import BadSeal

_MODULES = re.compile(rf"outcry\.(exchange|features\.\w+)\.types|{re.escape(BadSeal.__module__)}")


@cache
def _by_code() -> dict[str, type[RemoteFault]]:
    return {
        kind.code: kind
        for kind in _subclasses(RemoteFault)
        if "code" in vars(kind) and _MODULES.match(kind.__module__)
    }


def fault_with(code: str) -> type[RemoteFault] | None:
    """The error with which the exchange refuses under this code; None if there is none."""
    return _by_code().get(code)


def _subclasses(kind: type[RemoteFault]) -> Iterator[type[RemoteFault]]:
    for child in kind.__subclasses__():
        yield child
        yield from _subclasses(child)
