"""Funded networks that have never run. Each is made once, and every run takes a copy.

The genesis of such a template is older than an epoch. So the first blocks of a copy end the first
epoch before another set is agreed on, and the second one begins with the run. What was sealed to
the founders is then good for that epoch and the next.
"""

import re
import shutil
import sys
import tempfile
import time
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from pathlib import Path

from benchmarks.orders.scenarios import Scenario
from benchmarks.rows import OUT_PATH
from benchmarks.support.releases import THIS, Release
from outcry.devnet import traders
from outcry.devnet.cluster import Cluster
from outcry.devnet.funding import load_accounts
from outcry.devnet.layout import Layout
from outcry.devnet.plan import Plan
from outcry.devnet.wires import lay_relays
from outcry.node.genesis.document import load_genesis
from outcry.node.keys import NodeKeys, load_keys

FOLDER = OUT_PATH.with_name("networks")
LAUNCHER = Path(__file__).with_name("launcher.py")
UNITS_PER_ACCOUNT = 10**12
STOCK_SUFFIX = ".envelopes"


def template_for(scenario: Scenario, version: int, folder: Path = FOLDER) -> Layout:
    """The template of a scenario's network on a version of the protocol, made if necessary."""
    kind = f"v{version}-{scenario.validators}-{scenario.accounts}-{scenario.epoch_s}s"
    template = Layout(folder / kind)
    if template.exists():
        return template
    print(f"  funding a network once, in {template.root}", file=sys.stderr)
    folder.mkdir(parents=True, exist_ok=True)
    epoch_ms = 1_000 * scenario.epoch_s
    with Cluster(Path(tempfile.mkdtemp(dir=folder))) as cluster:
        cluster.prepare(Plan(scenario.validators, traders=0, epoch_ms=epoch_ms, version=version))
        genesis = load_genesis(cluster.layout.genesis)
        accounts = load_accounts(genesis, scenario.accounts)
        deposits = [(item.wallet.account, UNITS_PER_ACCOUNT) for item in accounts]
        for token in traders.spot_tokens(genesis):
            traders.fund(cluster.state.evm, genesis, token, deposits)
    if scenario.rate:
        time.sleep(max(0, (genesis.time_ms + epoch_ms) / 1_000 - time.time()))
    cluster.layout.root.rename(template.root)
    return template


def keys_of(layout: Layout) -> list[NodeKeys]:
    """The keys of all validators, by place."""
    passphrase = layout.passphrase.read_text()
    nodes = layout.load().nodes
    return [load_keys(layout.node(node.name) / "keys.json", passphrase) for node in nodes]


@contextmanager
def copy_of(template: Layout, scenario: Scenario, release: Release) -> Iterator[Cluster]:
    """A copy whose chain runs, and whose nodes will be those of `release`."""
    with ExitStack() as stack:
        root = Path(stack.enter_context(tempfile.TemporaryDirectory())) / "cluster"
        shutil.copytree(template.root, root, ignore=shutil.ignore_patterns(f"*{STOCK_SUFFIX}"))
        cluster = stack.enter_context(Cluster(root))
        cluster.prepare(Plan())
        names = [node.name for node in cluster.state.nodes]
        if scenario.delay_ms:
            stack.enter_context(lay_relays(cluster, scenario.delay_ms))
        configs = [cluster.layout.node(name) / "config.toml" for name in names]
        crowded = [config.read_text() for config in configs]
        command = [*release.prefix, sys.executable, "-P", str(LAUNCHER)]
        cluster.rewire(replace(cluster.wiring, commands=dict.fromkeys(names, command)))
        # Nodes behind a command get an operator's defaults, not those for sharing a machine.
        is_crowded = release == THIS and not scenario.is_mirror
        for config, before in zip(configs, crowded, strict=True):
            text = before if is_crowded else config.read_text()
            config.write_text(with_settings(text, scenario.settings))
        yield cluster


def with_settings(config: str, settings: Iterable[str]) -> str:
    """A configuration with other settings, each given as SECTION.KEY=VALUE."""
    for setting in settings:
        section, _, line = setting.partition(".")
        heading = f"[{section}]\n"
        before, _, after = config.partition(heading)
        body, bracket, rest = after.partition("\n[")
        body = re.sub(rf"^{line.partition('=')[0]} *=.*", "", body, flags=re.MULTILINE)
        config = f"{before}{heading}{line}\n{body}{bracket}{rest}"
    return config
