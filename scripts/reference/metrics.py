"""docs/reference/metrics.md: a node's metrics, and the alerts and panels that are made of them.

No node runs for this. Metrics of statistics come from passing an example of each class to
`from_statistics`, and single ones from the calls of `Metric` in the sources.
"""

import ast
import dataclasses
import re
from collections.abc import Iterator, Mapping
from typing import Any, get_args, get_origin, get_type_hints

import yaml

from outcry.node.telemetry import vitals
from outcry.node.telemetry.dashboard import dashboard
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from scripts.reference import ROOT
from scripts.reference.markdown import contents, document, inline, names, table
from scripts.reference.sources import Source, sources

INTRODUCTION = """
# Metrics and alerts

A node serves these metrics at `GET /metrics`, and [Monitoring](../operations/monitoring.md) says
how to collect them. Names that end in `_total` are counters since the start of the process, and
all others are gauges. A node has only the metrics of the parts that it runs. On Linux it adds the
usual `process_...` metrics of memory, processor time and file descriptors.
"""
# By heading, the prefixes of metrics. Each has its class of statistics, if it has one.
PARTS: dict[str, dict[str, str]] = {
    "Node": {"node": "", "supervisor": "SupervisorStatistics"},
    "Consensus": {
        "consensus": "ReplicaStatistics",
        "driver": "DriverStatistics",
        "signer": "RemoteStatistics",
        "validator": "",
        "own": "",
        "checks": "CheckStatistics",
    },
    "Other nodes": {
        "peer": "PeerTraffic",
        "p2p": "NetworkStatistics",
        "sync": "SyncStatistics",
        "push_in": "ReceiverStatistics",
        "push_out": "SenderStatistics",
    },
    "Envelopes and execution": {
        "intake": "IntakeStatistics",
        "mempool": "MempoolStatistics",
        "unsealing": "UnsealingStatistics",
        "ledger": "LedgerStatistics",
        "exchange": "ExchangeStatistics",
        "feed": "FeedStatistics",
    },
    "Storage": {
        "disk": "",
        "journal": "JournalStatistics",
        "index": "IndexStatistics",
        "indexer": "IndexerStatistics",
        "pruning": "PruningStatistics",
        "repair": "RepairStatistics",
        "mirror": "MirrorStatistics",
    },
    "Settlement": {
        "observer": "ObserverStatistics",
        "rollups": "RollupsStatistics",
        "anchor": "AnchorStatistics",
        "gas": "GasAccountStatistics",
        "settlement": "SettlementStatistics",
        "watchdog": "WatchdogStatistics",
    },
    "API": {
        "api": "MiddlewareStatistics",
        "api_server": "ServerStatistics",
        "api_allowance": "AllowanceStatistics",
        "api_stream": "StreamStatistics",
        "api_bodies": "SharesStatistics",
        "api_unread": "SharesStatistics",
        "api_scores": "ScoresStatistics",
    },
    "Prices and feeds": {"oracle": "PriceStatistics", "perpetual": "", "feeds": ""},
    "Private payments, loans and funds": {
        "pool": "PoolStatistics",
        "proofs": "ProofStatistics",
        "carrier": "RelayerStatistics",
        "watch": "WatchStatistics",
        "funds": "FundStatistics",
    },
    "Proven markets and swaps": {
        "proven": "ProvenStatistics",
        "crosschain": "CrosschainStatistics",
    },
    "Chat, files and marketplace": {
        "chat": "ChatNodeStatistics",
        "files": "FilesStatistics",
        "downloads": "DownloadsStatistics",
        "keeping": "LeaseStorageStatistics",
        "catalog": "CatalogStatistics",
    },
}
OUTSIDE_NODES = re.compile(r"\.(devnet|client|cli)\b")
CLASSES = {f"outcry_{part}": kind for parts in PARTS.values() for part, kind in parts.items()}


def page() -> str:
    found: dict[str, list[Metric]] = {prefix: [] for prefix in CLASSES}
    for prefix, metric in _metrics():
        found[prefix].append(metric)
    blocks = [contents([*PARTS, "Alerts", "Dashboard"])]
    for heading, parts in PARTS.items():
        metrics = [metric for part in parts for metric in found[f"outcry_{part}"]]
        rows = [[f"`{one.name}`", names(one.labels), inline(one.help)] for one in metrics]
        blocks += [f"## {heading}", table(["metric", "labels", "meaning"], rows)]
    blocks += [*_alerts(), *_panels()]
    return document(INTRODUCTION, "the nodes' statistics and `alerts.yml`", blocks)


def _metrics() -> Iterator[tuple[str, Metric]]:
    """Yield an example of each metric, with its prefix."""
    files = [source for source in sources() if not OUTSIDE_NODES.search(source.name)]
    shown = {f"outcry_{part}": how for part, how in vitals.SHOWN.items()}
    shown["outcry_peer"] = vitals.PEER_SHOWN
    single = []
    for source in files:
        if "Metric(" in source.text or "from_statistics(" in source.text:
            for call, earlier in _calls(source):
                match call:
                    case ast.Call(ast.Name("Metric"), [ast.Constant(), *_]):
                        single.append(_single(call, earlier))
                    case ast.Call(ast.Name("from_statistics"), [ast.Constant(str(prefix)), _, how]):
                        if prefix not in shown:
                            shown[prefix] = getattr(source.load(), ast.unparse(how))
    for prefix, how in shown.items():
        yield from ((prefix, metric) for metric in _of_statistics(prefix, how, files))
    for metric in single:
        yield _known("_".join(metric.name.split("_")[:2])), metric


def _known(prefix: str) -> str:
    if prefix not in CLASSES:
        raise LookupError(f"add the metrics {prefix}_... to PARTS in {__file__}")
    return prefix


def _of_statistics(prefix: str, shown: Shown, files: list[Source]) -> Iterator[Metric]:
    name = CLASSES[_known(prefix)]
    [kind] = [getattr(one.load(), name) for one in files if f"\nclass {name}:" in one.text]
    for metric in from_statistics(prefix, _example(kind), shown):
        yield metric._replace(labels={"validator": ""}) if kind is vitals.PeerTraffic else metric


def _example(kind: Any) -> object:
    """Return a value of a type in which every number is present."""
    if dataclasses.is_dataclass(kind) and isinstance(kind, type):
        return kind(**{name: _example(hint) for name, hint in get_type_hints(kind).items()})
    if get_origin(kind) in (dict, Mapping):
        return {"": _example(get_args(kind)[1])}
    if type(None) in get_args(kind):
        return _example(get_args(kind)[0])
    kind = getattr(kind, "__supertype__", kind)
    return 0 if kind in (int, float, bool) else None


def _calls(source: Source) -> Iterator[tuple[ast.Call, dict[str, ast.expr]]]:
    """Yield each call of a file, with the last value that each name was given above it."""
    earlier: dict[str, ast.expr] = {}
    nodes = [node for node in ast.walk(source.tree) if isinstance(node, ast.Assign | ast.Call)]
    for node in sorted(nodes, key=lambda node: node.lineno):
        match node:
            case ast.Call():
                yield node, earlier
            case ast.Assign([ast.Tuple(targets)], ast.Tuple(values)):
                earlier |= dict(zip(map(ast.unparse, targets), values, strict=False))
            case ast.Assign([target], value):
                earlier[ast.unparse(target)] = value


def _single(call: ast.Call, earlier: dict[str, ast.expr]) -> Metric:
    name, text, _, *labels = (earlier.get(ast.unparse(item), item) for item in call.args)
    keys = dict.fromkeys(_label_names(labels[0], earlier) if labels else (), "")
    return Metric(ast.literal_eval(name), ast.literal_eval(text), 0, keys)


def _label_names(labels: ast.expr, earlier: dict[str, ast.expr]) -> Iterator[str]:
    assert isinstance(labels, ast.Dict), f"write the labels out: {ast.unparse(labels)}"
    for key, value in zip(labels.keys, labels.values, strict=True):
        if key is None:
            yield from _label_names(earlier[ast.unparse(value)], earlier)
        else:
            yield ast.literal_eval(key)


def _alerts() -> Iterator[str]:
    yield "## Alerts"
    yield "These are the rules of [`alerts.yml`](../operations/alerts.yml)."
    groups = yaml.safe_load((ROOT / "docs/operations/alerts.yml").read_text())["groups"]
    for rule in (rule for group in groups for rule in group["rules"]):
        lasting = f" for {rule['for']}" if "for" in rule else ""
        condition = " ".join(rule["expr"].split())
        yield f"### {rule['alert']}"
        yield f"{rule['labels']['severity'].capitalize()} if `{condition}`{lasting}."
        yield inline(_without_templates(rule["annotations"]["description"]))


def _without_templates(text: str) -> str:
    """Write `{{ $labels.market }}` as MARKET, and `{{ $value }}` as VALUE."""
    return re.sub(r"{{ *\$(?:labels\.)?(\w+).*?}}", lambda found: found[1].upper(), text)


def _panels() -> Iterator[str]:
    yield "## Dashboard"
    rows, row = [], ""
    for panel in dashboard()["panels"]:
        if panel["type"] == "row":
            row = panel["title"]
        else:
            rows.append([row, panel["title"], inline(panel["description"])])
    yield table(["row", "panel", "meaning"], rows)
