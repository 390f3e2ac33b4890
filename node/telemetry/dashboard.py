"""The Grafana dashboard for operators, built from the panels in `dashboard.toml`."""

from collections.abc import Iterator
from importlib import resources
from string import ascii_uppercase
from typing import Any, Final, Literal

import msgspec

Json = dict[str, Any]

_GRID_WIDTH: Final = 24
_SOURCE: Final = {"type": "prometheus", "uid": "${datasource}"}
_LEGEND: Final = {"displayMode": "list", "placement": "bottom"}
_OPTIONS: Final[dict[str, Json]] = {
    "stat": {
        "colorMode": "value",
        "graphMode": "none",
        "justifyMode": "auto",
        "orientation": "auto",
        "reduceOptions": {"calcs": ["lastNotNull"], "fields": "", "values": False},
        "textMode": "auto",
    },
    "timeseries": {
        "legend": {"calcs": ["lastNotNull"], **_LEGEND, "showLegend": True},
        "tooltip": {"mode": "multi", "sort": "desc"},
    },
    "state-timeline": {
        "alignValue": "left",
        "legend": {**_LEGEND, "showLegend": False},
        "mergeValues": True,
        "rowHeight": 0.8,
        "showValue": "never",
        "tooltip": {"mode": "single", "sort": "none"},
    },
}


class _Panel(msgspec.Struct, forbid_unknown_fields=True):
    title: str
    description: str
    queries: dict[str, str]  # PromQL, by legend
    type: Literal["timeseries", "stat", "state-timeline"] = "timeseries"
    width: int = 8
    unit: str = "none"
    axis: dict[str, int] = msgspec.field(default_factory=lambda: {"min": 0})
    thresholds: dict[str, int | float] = {}  # the value at which each colour begins
    states: dict[str, str] = {}  # name and colour of the values 0, 1, ...


class _Row(msgspec.Struct, forbid_unknown_fields=True):
    title: str
    id: int  # its panels get the following ones
    panel: list[_Panel]


def dashboard() -> Json:
    """The dashboard as Grafana 10 and newer import it."""
    table = (resources.files(__package__ or "") / "dashboard.toml").read_bytes()
    rows = msgspec.toml.decode(table, type=dict[str, list[_Row]])["row"]
    source = {
        "current": {},
        "hide": 0,
        "includeAll": False,
        "label": "Data source",
        "multi": False,
        "name": "datasource",
        "options": [],
        "query": "prometheus",
        "refresh": 1,
        "regex": "",
        "type": "datasource",
    }
    instance = _variable("instance", "outcry_node_info")
    validator = _variable("validator", "outcry_validator_rounds_behind")
    return {
        "annotations": {"list": []},
        "description": "Validators and gateways of an Outcry network.",
        "editable": True,
        "fiscalYearStartMonth": 0,
        "graphTooltip": 1,
        "id": None,
        "links": [],
        "panels": list(_laid_out(rows)),
        "refresh": "10s",
        "schemaVersion": 38,
        "tags": ["outcry"],
        "templating": {"list": [source, instance, validator]},
        "time": {"from": "now-1h", "to": "now"},
        "timepicker": {},
        "timezone": "browser",
        "title": "Outcry",
        "uid": "outcry",
        "version": 1,
        "weekStart": "",
    }


def _variable(label: str, metric: str) -> Json:
    """A menu of the values that a label has in a metric."""
    query = f"label_values({metric}, {label})"
    editor = "PrometheusVariableQueryEditor-VariableQuery"
    return {
        "allValue": ".*",
        "current": {"selected": True, "text": ["All"], "value": ["$__all"]},
        "datasource": _SOURCE,
        "definition": query,
        "hide": 0,
        "includeAll": True,
        "label": label.title(),
        "multi": True,
        "name": label,
        "options": [],
        "query": {"qryType": 1, "query": query, "refId": editor},
        "refresh": 2,
        "regex": "",
        "sort": 1,
        "type": "query",
    }


def _laid_out(rows: list[_Row]) -> Iterator[Json]:
    """Headings and panels with their numbers and places, from left to right and then down."""
    x = top = bottom = 0
    for row in rows:
        heading: Json = {"type": "row", "title": row.title, "collapsed": False, "panels": []}
        boxes = [(heading, _GRID_WIDTH, 1)]
        boxes += [(_panel(one), one.width, 4 if one.type == "stat" else 7) for one in row.panel]
        for number, (box, width, height) in enumerate(boxes, row.id):
            if x + width > _GRID_WIDTH:
                x, top = 0, bottom
            yield box | {"id": number, "gridPos": {"h": height, "w": width, "x": x, "y": top}}
            x, bottom = x + width, max(bottom, top + height)


def _panel(panel: _Panel) -> Json:
    colours = {"green": None, **panel.thresholds}
    steps = [{"color": colour, "value": value} for colour, value in colours.items()]
    defaults = _style(panel) | {"thresholds": {"mode": "absolute", "steps": steps}}
    target = {"datasource": _SOURCE, "editorMode": "code", "range": True}
    return {
        "type": panel.type,
        "title": panel.title,
        "description": panel.description,
        "datasource": _SOURCE,
        "fieldConfig": {"defaults": defaults, "overrides": []},
        "options": _OPTIONS[panel.type],
        "targets": [
            target | {"refId": ascii_uppercase[place], "legendFormat": legend, "expr": query}
            for place, (legend, query) in enumerate(panel.queries.items())
        ],
    }


def _style(panel: _Panel) -> Json:
    if panel.type == "stat":
        return {"color": {"mode": "thresholds"}, "mappings": [], "unit": panel.unit}
    if panel.type == "state-timeline":
        states = {
            str(value): {"text": name, "color": colour, "index": value}
            for value, (name, colour) in enumerate(panel.states.items())
        }
        return {
            "color": {"mode": "thresholds"},
            "custom": {"fillOpacity": 70, "lineWidth": 0},
            "mappings": [{"type": "value", "options": states}],
        }
    lines = {
        "drawStyle": "line",
        "fillOpacity": 6,
        "lineWidth": 1,
        "showPoints": "never",
        "spanNulls": False,
        "thresholdsStyle": {"mode": "line" if panel.thresholds else "off"},
    }
    return {"color": {"mode": "palette-classic"}, "custom": lines, "unit": panel.unit, **panel.axis}
