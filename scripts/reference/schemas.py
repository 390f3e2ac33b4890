"""JSON schemas in words, for the pages of routes and of settings."""

import json
from collections.abc import Mapping
from typing import Any

from outcry.primitives.codec import AMOUNT_MAX
from scripts.reference.markdown import anchor

Schema = Mapping[str, Any]

FORMATS = {
    "^0x[0-9a-f]{40}$": "address",
    "^0x[0-9a-f]{64}$": "hex of 32 bytes",
    "^0x[0-9a-f]{128}$": "hex of 64 bytes",
    "^0x([0-9a-f]{2})*$": "hex",
    "^0x([0-9a-f]{2})+$": "hex",
    "^b[a-z2-7]{58}$": "cid",
}


def object_heading(name: str) -> str:
    return f"{name} object"


def object_link(name: str, page: str = "") -> str:
    """Return a link to the description of an object in routes.md."""
    return f"[{name}]({page}{anchor(object_heading(name))})"


def describe(schema: Schema) -> str:
    """Return the values that a schema allows."""
    if "$ref" in schema:
        return object_link(schema["$ref"].rpartition("/")[2])
    if choices := schema.get("anyOf") or schema.get("oneOf"):
        return " or ".join(dict.fromkeys(map(describe, choices)))
    if "enum" in schema:
        return ", ".join(literal(word) for word in schema["enum"])
    match schema.get("type", "any"):
        case "array" if "prefixItems" in schema:
            return "(" + ", ".join(map(describe, schema["prefixItems"])) + ")"
        case "array":
            most = f", at most {schema['maxItems']:,}" if "maxItems" in schema else ""
            return f"list of {_grouped(schema.get('items', {}))}{most}"
        case "object" if schema.get("additionalProperties"):
            return f"map of {_grouped(schema['additionalProperties'])}"
        case "string":
            return FORMATS.get(schema.get("pattern", "").lower().replace("a-fa-f", "a-f"), "string")
        case "integer" | "number" as kind:
            return f"{kind}{_range(schema)}"
        case kind:
            return str(kind)


def literal(value: object) -> str:
    """Return a value as JSON and TOML write it."""
    return f"`{json.dumps(value)}`"


def _grouped(schema: Schema) -> str:
    text = describe(schema)
    return f"({text})" if " or " in text or "`, `" in text else text


def _range(schema: Schema) -> str:
    least, most = schema.get("minimum", 0), schema.get("maximum", AMOUNT_MAX)
    if most < AMOUNT_MAX:
        return f" from {least:,} to {most:,}"
    return f" from {least:,}" if least > 0 else ""
