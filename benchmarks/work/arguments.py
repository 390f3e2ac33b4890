"""Makes the arguments of any action as long as their types allow."""

import re
from functools import cache
from itertools import cycle, islice
from typing import Any

from msgspec import Struct, inspect, structs

from outcry.exchange.envelope import ENVELOPE_BYTES_MAX
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, Action, CloseAccount
from outcry.primitives import codec

PAYLOAD_BYTES_MAX = ENVELOPE_BYTES_MAX - 256  # the rest is for the envelope's other fields


def copies_max(action: Action) -> int:
    """How many copies of an action fit into one envelope."""
    if action.is_slow or isinstance(action, CloseAccount):
        return 1
    return min(ACTIONS_ITEMS_MAX, PAYLOAD_BYTES_MAX // len(codec.encode(action)))


def longest(action: Action) -> Action:
    """A copy whose lists and free texts have their greatest lengths, by repeating their items."""
    longer = _lengthen(action, None)
    return longer if copies_max(longer) else action


def _lengthen(value: Any, shape: Any) -> Any:
    if isinstance(value, Struct):
        fields = _fields(type(value))
        changes = {one.name: _lengthen(getattr(value, one.name), one.type) for one in fields}
        return structs.replace(value, **changes)
    if isinstance(shape, inspect.ListType):
        items = (_lengthen(item, shape.item_type) for item in value)
        return list(islice(cycle(items), shape.max_length or len(value)))
    if isinstance(shape, inspect.StrType) and value and shape.max_length:
        text = value.ljust(shape.max_length, value[-1])
        return text if re.search(shape.pattern or "", text) else value
    return value


@cache
def _fields(kind: type) -> tuple[inspect.Field, ...]:
    return inspect.type_info(kind).fields
