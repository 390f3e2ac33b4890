"""The OpenAPI 3.1 document, generated from the table of routes: it cannot say anything else."""

from collections.abc import Mapping, Sequence
from inspect import cleandoc
from typing import Any, Final

import msgspec

from outcry.answers.node import Refused
from outcry.node.api.integers import FORMS, PARAMETER
from outcry.node.api.route import JSON, Media, Route
from outcry.node.history.horizons import HEADERS

_VERSION: Final = "3.1.0"
_API_VERSION: Final = "1"
_PREFIX: Final = "#/components/schemas/"
_ABOUT: Final = (
    "The HTTP API of a node of an Outcry network. Integers are JSON numbers below 2^63, bytes are "
    "hex after 0x, and CIDs are base32 text. Each refusal has a code that never changes its "
    "meaning: docs/errors.md lists them all. For live data there is a WebSocket at /v1/stream, "
    "which docs/programming/api.md describes. Pages of any origin may call all routes but "
    "/metrics, without "
    "credentials."
)
_HORIZON: Final = {
    name: {"description": text, "schema": {"type": "string"}} for name, text in HEADERS.items()
}
_INTEGERS: Final = {
    "name": PARAMETER,
    "in": "query",
    "required": False,
    "description": (
        "Which integers of a JSON answer come as decimal strings instead of numbers: with `safe` "
        "those beyond ±(2^53-1), with `strings` all."
    ),
    "schema": {"enum": list(FORMS), "default": "numbers"},
}


def openapi_document(routes: Sequence[Route]) -> dict[str, Any]:
    """The document for these routes, ready for JSON."""
    shapes = _Shapes(routes)
    paths: dict[str, dict[str, Any]] = {}
    for route in routes:
        paths.setdefault(route.path, {})[route.method.lower()] = _operation(route, shapes)
    return {
        "openapi": _VERSION,
        "info": {"title": "Outcry node", "version": _API_VERSION, "description": _ABOUT},
        "paths": paths,
        "components": {"schemas": shapes.components},
    }


class _Shapes:
    """The schemas of all shapes, and references to them."""

    def __init__(self, routes: Sequence[Route]) -> None:
        shapes: list[Any] = [Refused]
        for route in routes:
            bodies = route.body if isinstance(route.body, Mapping) else {}
            shapes += [*answers(route), *bodies.values(), route.parameters]
        schemas, components = msgspec.json.schema_components(
            shapes, ref_template=_PREFIX + "{name}"
        )
        self.components: dict[str, Any] = _plain(components)
        self._schemas = [(shape, schema) for shape, schema in zip(shapes, schemas, strict=True)]
        for route in routes:  # parameters are written out where they are used
            self.components.pop(route.parameters.__name__, None)
        self._parameters = {
            route.parameters: msgspec.json.schema_components([route.parameters])[1]
            for route in routes
        }

    def of(self, shape: Any) -> Mapping[str, Any]:
        """The schema of a shape."""
        for known, schema in self._schemas:
            if known is shape:
                return schema
        raise KeyError(shape)

    def parameters(self, shape: type[msgspec.Struct]) -> Mapping[str, Any]:
        """The object schema of a parameter struct."""
        found: Mapping[str, Any] = self._parameters[shape][shape.__name__]
        return found


def answers(route: Route) -> list[Any]:
    """The shapes of which a route answers one; none for other media than JSON."""
    if isinstance(route.answer, Media):
        return []
    return list(route.answer) if isinstance(route.answer, tuple) else [route.answer]


def _plain(schema: Any) -> Any:
    """A schema without the types of fields whose words it lists, and where each field that nodes
    tell always (`answers.texts.ALWAYS`) is required."""
    if isinstance(schema, list):
        return [_plain(item) for item in schema]
    if not isinstance(schema, dict):
        return schema
    found = {name: _plain(item) for name, item in schema.items()}
    if isinstance(found.get("enum"), list):
        found.pop("type", None)
    if isinstance(found.get("properties"), dict):
        fields, needed = found["properties"], found.get("required", [])
        always_present = {name for name, field in fields.items() if field.pop("x-always", False)}
        for name in always_present:
            del fields[name]["default"]
        found["required"] = [name for name in fields if name in always_present or name in needed]
    return found


def _operation(route: Route, shapes: _Shapes) -> dict[str, Any]:
    parameters = shapes.parameters(route.parameters)
    operation: dict[str, Any] = {
        "summary": route.summary,
        "operationId": route.handler.__name__
        + route.path.replace("/", "_").replace("{", "").replace("}", ""),
        "tags": [route.path.split("/")[2] if route.path.count("/") > 1 else "node"],
        "parameters": [*_parameters(route, parameters), _INTEGERS],
        "responses": {
            "200": {"description": "OK", "content": _content(route, shapes)},
            "default": {
                "description": "Refused",
                "content": {JSON: {"schema": shapes.of(Refused)}},
            },
        },
    }
    if parameters.get("properties") and "description" in parameters:
        operation["description"] = cleandoc(parameters["description"])
    if route.history:
        operation["x-history"] = list(route.history)
        for response in operation["responses"].values():
            response["headers"] = _HORIZON
    if isinstance(route.body, Media):
        operation["requestBody"] = {"required": True, "content": _bytes(route.body)}
    elif route.body is not None:
        operation["requestBody"] = {
            "required": True,
            "content": {kind: {"schema": shapes.of(shape)} for kind, shape in route.body.items()},
        }
    return operation


def _content(route: Route, shapes: _Shapes) -> dict[str, Any]:
    if isinstance(route.answer, Media):
        return _bytes(route.answer)
    schemas = [shapes.of(shape) for shape in answers(route)]
    return {JSON: {"schema": schemas[0] if len(schemas) == 1 else {"oneOf": schemas}}}


def _bytes(media: Media) -> dict[str, Any]:
    return {media.content_type: {"schema": {"type": "string", "format": "binary"}}}


def _parameters(route: Route, schema: Mapping[str, Any]) -> list[dict[str, Any]]:
    in_path = set(route.path_names)
    required = set(schema.get("required", []))
    return [
        {
            "name": name,
            "in": "path" if name in in_path else "query",
            "required": name in in_path or name in required,
            "schema": described,
        }
        for name, described in schema.get("properties", {}).items()
    ]
