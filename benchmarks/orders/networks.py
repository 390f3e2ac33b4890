"""Funded networks that have never run. Each is made once, and every run takes a copy.

The genesis of such a template is older than an epoch. So the first blocks of a copy end the first
epoch before another set is agreed on, and the second one begins with the run. What was sealed to
the founders is then good for that epoch and the next.

An aged template is one epoch further, and still has the founders' set. It holds the index and the
snapshot of its nodes only once.
"""

import os
import shutil
import sys
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import astuple, replace
from pathlib import Path

import tomlkit
from msgspec import structs

from benchmarks.orders.scenarios import Scenario
from benchmarks.rows import OUT_PATH
from benchmarks.support.releases import THIS
from outcry.consensus import EpochStart
from outcry.devnet import creation, traders
from outcry.devnet.aged.cache import copy_data
from outcry.devnet.attesters import attester_names
from outcry.devnet.cluster import Cluster
from outcry.devnet.layout import Layout
from outcry.devnet.plan import Plan
from outcry.devnet.wires import lay_relays
from outcry.node.genesis.document import load_genesis
from outcry.node.keys import NodeKeys, load_keys
from outcry.node.sync.snapshots.contents import epoch_starts
from outcry.node.sync.snapshots.resync import SNAPSHOTS_NAME
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.storage import SnapshotFolder

FOLDER = OUT_PATH.with_name("networks")
LAUNCHER = Path(__file__).with_name("launcher.py")
UNITS_PER_ACCOUNT = 10**12
STOCK_SUFFIX = ".envelopes"
AGED_NAME = "aged"  # the folder with the data of an aged template's nodes
TWO_PROCESSES = "node.processes=2"  # as on an operator's machine
SHORT_TURNS = "evm.turn_ms=100"  # simulated peers never send a rollup block to the vault


def template_for(scenario: Scenario, folder: Path = FOLDER) -> Layout:
    """The template of a scenario's network, made if necessary."""
    kind = f"v{PROTOCOL_VERSION}-{scenario.validators}-{scenario.accounts}-{scenario.epoch_s}s"
    if scenario.aged:
        kind = "-".join([kind, AGED_NAME, *map(str, astuple(scenario.aged))])
    template = Layout(folder / kind)
    if not template.exists():
        _tell(f"making a network once, in {template.root}")
        folder.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=folder) as unfinished:
            layout = Layout(Path(unfinished) / kind)
            _make(layout, scenario)
            layout.root.rename(template.root)
    return template


def _make(layout: Layout, scenario: Scenario) -> None:
    """Create a network, and deposit the funds of the load's accounts on its chain."""
    from outcry.devnet.aged.generation import generate  # py-evm takes seconds to import
    from outcry.settlement.evm import local_chain

    plan = Plan(scenario.validators, traders=0, epoch_ms=1_000 * scenario.epoch_s)
    if scenario.aged:
        generate(layout, layout.root / AGED_NAME, plan, scenario.aged, _tell)
        # Otherwise nodes would remove all of the history in one burst, during the load.
        layout.save(structs.replace(layout.load(), keep=""))
    with local_chain(layout.evm) as evm:
        if not scenario.aged:
            layout.save(creation.create(layout, plan, evm, age_ms=plan.epoch_ms))
        genesis = load_genesis(layout.genesis)
        deposits = [(item.wallet.account, UNITS_PER_ACCOUNT) for item in scenario.senders(genesis)]
        for token in traders.spot_tokens(genesis):
            traders.fund(evm, genesis, token, deposits)


def _tell(message: str) -> None:
    print(f"  {message}", file=sys.stderr)


def start_of(template: Layout) -> EpochStart | None:
    """The start of the epoch with which a template's nodes begin; None for the genesis."""
    snapshots = template.root / AGED_NAME / SNAPSHOTS_NAME
    if not snapshots.exists():
        return None
    (start,) = epoch_starts(SnapshotFolder(snapshots), bytes.fromhex(template.load().network))
    return start


def keys_of(layout: Layout) -> list[NodeKeys]:
    """The keys of all validators, by place."""
    passphrase = layout.passphrase.read_text()
    nodes = layout.load().nodes
    return [load_keys(layout.node(node.name) / "keys.json", passphrase) for node in nodes]


@contextmanager
def copy_of(template: Layout, scenario: Scenario) -> Iterator[Cluster]:
    """A copy whose chain runs, and whose nodes are ready to start."""
    with ExitStack() as stack:
        root = Path(stack.enter_context(tempfile.TemporaryDirectory())) / "cluster"
        _copy_files(template, Layout(root), scenario)
        cluster = stack.enter_context(Cluster(root))
        cluster.prepare(Plan())
        names = [node.name for node in cluster.state.nodes]
        if scenario.delay_ms:
            stack.enter_context(lay_relays(cluster, scenario.delay_ms))
        configs = [cluster.layout.node(name) / "config.toml" for name in names]
        crowded = [config.read_text() for config in configs]
        command = [*THIS.prefix, sys.executable, "-P", str(LAUNCHER)]
        cluster.rewire(replace(cluster.wiring, commands=dict.fromkeys(names, command)))
        # Nodes behind a command get an operator's defaults, not those for sharing a machine.
        turns = [SHORT_TURNS] if scenario.is_mirror else []
        for config, before in zip(configs, crowded, strict=True):
            text = config.read_text() if scenario.is_mirror else before
            config.write_text(with_settings(text, [*turns, *scenario.settings]))
        for name in attester_names(scenario.attesters):
            creation.make_node(cluster.layout, cluster.state, name)
            config = cluster.layout.node(name) / "config.toml"
            config.write_text(
                with_settings(config.read_text(), [TWO_PROCESSES, *scenario.settings])
            )
        yield cluster


def _copy_files(template: Layout, copy: Layout, scenario: Scenario) -> None:
    left_out = shutil.ignore_patterns(f"*{STOCK_SUFFIX}", AGED_NAME)
    shutil.copytree(template.root, copy.root, ignore=left_out)
    if scenario.aged:
        for node in copy.load().nodes[: scenario.real_validators]:
            copy_data(template.root / AGED_NAME, copy.node(node.name))
        os.sync()  # or the system would write the copies during the load


def with_settings(config: str, settings: Iterable[str]) -> str:
    """A configuration with other settings, each given as SECTION.KEY=VALUE."""
    document = tomlkit.parse(config)
    for setting in settings:
        name, _, value = setting.partition("=")
        *titles, key = name.strip().split(".")
        table = document
        for title in titles:
            table = table.setdefault(title, {})
        table[key] = tomlkit.value(value.strip())
    return document.as_string()
