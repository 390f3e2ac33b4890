"""Walks through a node's answers field by field, with what its OpenAPI document says of each."""

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

Shape = Mapping[str, Any]


@dataclass(frozen=True)
class Field:
    """A value in an answer. The items of a list have its `name`, and those of a tuple a number too.

    `shape` is its schema, and empty where the document has none, as for the genesis and streams.
    `siblings` are the values of the object or tuple that holds it.
    """

    name: str
    value: Any
    shape: Shape
    is_nullable: bool
    siblings: list[Any]


class Schema:
    """The routes and answers of an OpenAPI document."""

    def __init__(self, document: Mapping[str, Any]) -> None:
        self._paths = document["paths"]
        self._components = document["components"]["schemas"]
        by_precision = sorted(self._paths, key=lambda route: route.count("{"))
        self._patterns = {one: re.compile(re.sub(r"{\w+}", "[^/]+", one)) for one in by_precision}

    def route_of(self, path: str) -> str:
        """Return the route with its braces, or the path itself if the document has none for it."""
        return next((route for route, one in self._patterns.items() if one.fullmatch(path)), path)

    def rewritten(self, method: str, route: str, value: Any, change: Callable[[Field], Any]) -> Any:
        """Return a route's answer with each field as `change` returns it, the inner ones first."""
        responses = self._paths.get(route, {}).get(method.lower(), {}).get("responses", {})
        content = responses.get("200", {}).get("content", {}).get("application/json", {})
        return self._rewritten("", value, content.get("schema", {}), [], change)

    def _rewritten(
        self,
        name: str,
        value: Any,
        given: Shape,
        siblings: list[Any],
        change: Callable[[Field], Any],
    ) -> Any:
        options = self._options(given)
        shape = next((one for one in options if _fits(value, one)), {})
        if isinstance(value, dict):
            shapes, values = shape.get("properties", {}), list(value.values())
            value = {
                key: self._rewritten(key, item, shapes.get(key, {}), values, change)
                for key, item in value.items()
            }
        elif isinstance(value, list) and len(shape.get("prefixItems", ())) == len(value) > 0:
            return [
                self._rewritten(f"{name}.{place}", item, inner, value, change)
                for place, (item, inner) in enumerate(zip(value, shape["prefixItems"], strict=True))
            ]
        elif isinstance(value, list):
            inner = shape.get("items") or {}
            value = [self._rewritten(f"{name}.", item, inner, [], change) for item in value]
        is_nullable = any(one.get("type") == "null" for one in options)
        return change(Field(name, value, shape, is_nullable, siblings))

    def _options(self, shape: Shape) -> list[Shape]:
        if "$ref" in shape:
            return [self._components[shape["$ref"].rpartition("/")[2]]]
        parts = shape.get("anyOf") or shape.get("oneOf")
        return [one for part in parts for one in self._options(part)] if parts else [shape]


def _fits(value: Any, shape: Shape) -> bool:
    if isinstance(value, dict):
        known = shape.get("properties", value)
        return shape.get("type") == "object" and {*shape.get("required", ())} <= {*value} <= {
            *known
        }
    return (shape.get("type") == "null") == (value is None)
