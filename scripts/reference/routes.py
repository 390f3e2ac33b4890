"""docs/reference/routes.md: the API's routes, channels and events, and the objects in them."""

import inspect
import re
from collections.abc import Iterator
from functools import cache
from typing import Any, get_args

import msgspec

from outcry.answers.account_events import EVENT_KINDS
from outcry.answers.queries import Nothing
from outcry.node.api import topics
from outcry.node.api.application import DOCUMENT, ROUTES
from outcry.node.api.integers import PARAMETER
from outcry.node.api.route import Route
from scripts.reference.areas import by_area
from scripts.reference.markdown import contents, document, inline, names, paragraphs, table
from scripts.reference.schemas import Schema, describe, literal, object_heading, object_link

INTRODUCTION = """
# Routes, channels and events

The [API guide](../programming/api.md) explains what all routes share: units, paging, refusals and
rate limits. A node serves the same routes as an OpenAPI document at `GET /v1/openapi.json`.
"""
STREAM = ("Stream operations", "Stream channels", "Events of an account", "Objects")
OPERATIONS = get_args(topics.Request)
MESSAGES = get_args(topics.StreamMessage)


def page() -> str:
    areas = by_area(ROUTES, lambda route: route.handler.__module__)
    blocks = [contents([*areas, *STREAM])]
    for area, routes in areas.items():
        blocks.append(f"## {area}")
        for route in routes:
            blocks += _route(route)
    blocks += [*_stream(), "## Objects"]
    for name, schema in sorted(objects().items()):
        blocks += [f"### {object_heading(name)}", paragraphs(schema.get("description"))]
        blocks.append(table(["field", "type"], _fields(schema)))
    return document(INTRODUCTION, "the routes' declarations and docstrings", blocks)


@cache
def objects() -> dict[str, Schema]:
    """Return the schema of each object in requests, responses and streams, by its name."""
    data = [shape for kind in topics.TOPICS.values() for shape in kind.data]
    _, of_streams = msgspec.json.schema_components([*OPERATIONS, *MESSAGES, *data])
    return {**of_streams, **DOCUMENT["components"]["schemas"]}


def _route(route: Route) -> Iterator[str]:
    operation = DOCUMENT["paths"][route.path][route.method.lower()]
    yield f"### `{route.method} {route.path}`"
    yield inline(f"{route.summary}.")
    # A handler's first sentence is for programmers of the node, and repeats the summary.
    first, _, details = (inspect.getdoc(route.handler) or "").partition("\n\n")
    yield paragraphs(details)
    if route.parameters is not Nothing:
        yield paragraphs(route.parameters.__doc__)
    parameters = [item for item in operation["parameters"] if item["name"] != PARAMETER]
    yield table(["parameter", "type", "default"], map(_parameter, parameters))
    facts = [f"Answer: {_content(operation['responses']['200'])}."]
    if "requestBody" in operation:
        facts.insert(0, f"Body: {_content(operation['requestBody'])}.")
    if route.history:
        facts.append(f"History: {names(route.history)}.")
    yield " ".join([*facts, *map(inline, re.findall(r"Errors: .*", first, re.DOTALL))])


def _parameter(parameter: Schema) -> list[str]:
    default = parameter["schema"].get("default")
    shown = "required" if parameter["required"] else "" if default is None else literal(default)
    schema = {**parameter["schema"]}
    if "anyOf" in schema:
        schema["anyOf"] = [choice for choice in schema["anyOf"] if choice != {"type": "null"}]
    return [f"`{parameter['name']}`", describe(schema), shown]


def _content(message: Schema) -> str:
    return ", or ".join(
        describe(form["schema"]) if media == "application/json" else f"`{media}`"
        for media, form in message["content"].items()
    )


def _fields(schema: Schema) -> Iterator[list[str]]:
    for name, field in schema.get("properties", {}).items():
        yield [f"`{name}`", describe(field)]


def _stream() -> Iterator[str]:
    yield "## Stream operations"
    yield "Clients send these to the [WebSocket](../programming/api.md#websocket) at `/v1/stream`:"
    yield table(["`op`", "fields", "meaning"], map(_tagged, OPERATIONS))
    yield "The node sends these:"
    yield table(["`type`", "fields", "meaning"], map(_tagged, MESSAGES))
    yield "## Stream channels"
    yield table(
        ["channel", "parameters", "`data`", "snapshot and updates"],
        [
            [
                f"`{name}`",
                names(kind.fields),
                ", then ".join(object_link(shape.__name__) for shape in kind.data),
                inline(kind.about),
            ]
            for name, kind in topics.TOPICS.items()
        ],
    )
    yield "## Events of an account"
    yield "Updates of the channel `account` have these. Ignore types that you do not know."
    yield table(["`type`", "fields", "meaning"], map(_tagged, EVENT_KINDS.values()))


def _tagged(kind: Any) -> list[str]:
    """Return the row of one member of a tagged union."""
    tag = object_link(kind.__name__).replace(kind.__name__, f"`{kind.__struct_config__.tag}`", 1)
    summary = (kind.__doc__ or "").split("\n\n")[0]
    return [tag, names(kind.__struct_encode_fields__), inline(summary)]
