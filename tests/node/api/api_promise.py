"""Whether an answer keeps what /v1/openapi.json promises."""

import re
from collections.abc import Iterator, Mapping
from typing import Any

FUND_PATHS = (
    "/v1/funds",
    "/v1/funds/statistics",
    "/v1/funds/queues",
    "/v1/funds/treasury",
    "/v1/funds/alerts",
    "/v1/funds/owners",
    "/v1/accounts/{address}/tickets",
)
LIQUIDITY_PATHS = (
    "/v1/liquidity/pools",
    "/v1/liquidity/pools/{symbol}",
    "/v1/liquidity/depths",
    "/v1/liquidity/statistics",
    "/v1/accounts/{address}/liquidity",
    "/v1/accounts/{address}/liquidity/history",
)
LOAN_PATHS = ("/v1/loans", "/v1/loans/rounds", "/v1/loans/bids")
KINDS: Mapping[str, type | tuple[type, ...]] = {
    "object": dict,
    "array": list,
    "string": str,
    "integer": int,
    "number": (int, float),
    "boolean": bool,
    "null": type(None),
}


def breaches(
    schema: Mapping[str, Any], value: Any, shapes: Mapping[str, Any], at: str = ""
) -> Iterator[str]:
    """Where a value is not as its schema says; `shapes` are those that it may refer to."""
    if "$ref" in schema:
        schema = shapes[schema["$ref"].rpartition("/")[2]]
    if "anyOf" in schema:
        if all(any(breaches(choice, value, shapes)) for choice in schema["anyOf"]):
            yield f"{at}: {value!r} is none of what it may be"
    elif "type" in schema and not isinstance(value, KINDS[schema["type"]]):
        yield f"{at}: {value!r} is no {schema['type']}"
    elif "enum" in schema and value not in schema["enum"]:
        yield f"{at}: {value!r} is no such word"
    elif "pattern" in schema and not re.search(schema["pattern"], value):
        yield f"{at}: {value!r} is written otherwise"
    elif "minimum" in schema and not schema["minimum"] <= value <= schema["maximum"]:
        yield f"{at}: {value!r} is out of bounds"
    elif isinstance(value, list):
        shape = schema.get("items") or {}
        for number, item in enumerate(value):
            yield from breaches(shape, item, shapes, f"{at}[{number}]")
    elif isinstance(value, dict) and "properties" in schema:
        yield from (f"{at}: no {name}" for name in schema["required"] if name not in value)
        for name, item in value.items():
            if name in schema["properties"]:
                yield from breaches(schema["properties"][name], item, shapes, f"{at}.{name}")
            else:
                yield f"{at}.{name}: nobody was told of it"
