"""Encodes what a node's processes tell each other.

It is pickle: both run the same code, and only they hold the socket. What peers and clients send
crosses as bytes, or as objects that the node's own decoders have made.
"""

import io
import pickle
import traceback
from collections.abc import Callable
from dataclasses import fields
from functools import cache
from operator import attrgetter
from typing import Any

from outcry.primitives.faults import Fault


@cache
def _arguments() -> dict[type, Callable[[Any], Any]]:
    """Getters for frequent dataclasses, which would look up their fields for each object."""
    # A stream worker sends no dataclasses, and starts without these packages.
    from outcry.consensus import Block
    from outcry.consensus.sequencer import Circle
    from outcry.exchange import Admitted
    from outcry.primitives.sealing import Opening

    return {
        kind: attrgetter(*(item.name for item in fields(kind)))
        for kind in (Admitted, Block, Circle, Opening)
    }


class _Pickler(pickle.Pickler):
    def reducer_override(self, item: Any) -> Any:
        kind = type(item)
        if hasattr(kind, "__dataclass_fields__") and (getter := _arguments().get(kind)):
            return kind, getter(item)
        if isinstance(item, Fault):
            return _fault, (kind, item.args), vars(item)
        if isinstance(item, Exception) and not isinstance(item, ExceptionGroup):
            text = "".join(traceback.format_exception(item))
            return RuntimeError, (f"in the node's other process:\n{text}",)
        return NotImplemented


def _fault(kind: type[Fault], args: tuple[object, ...]) -> Fault:
    """Rebuild a fault without its constructor, whose arguments are gone."""
    fault = kind.__new__(kind)
    fault.args = args
    return fault


def encode(message: object) -> bytes:
    """A message in bytes. Faults keep their class and fields, other exceptions their traceback."""
    data = io.BytesIO()
    _Pickler(data, pickle.HIGHEST_PROTOCOL).dump(message)
    return data.getvalue()


def decode(data: bytes | bytearray) -> Any:
    """The message that the other process has encoded."""
    return pickle.loads(data)  # noqa: S301  # see above
