"""Nodes in this process with the proven market of a devnet, all from one deployment."""

import shutil
import time
from contextlib import contextmanager

import trio

from outcry.devnet import creation
from outcry.devnet.layout import Layout
from outcry.devnet.plan import DAY_S, Plan
from outcry.devnet.processes import reserve_port
from outcry.devnet.proven.opening import deploy_proven, open_proven
from outcry.devnet.steering import hold_first_prices
from outcry.devnet.wiring import write_configs
from outcry.settlement.evm import local_chain
from outcry.testing import LocalNode


def deployed(folder):
    """Fill a folder with a network that has the contracts and its bond, and has never run."""
    layout = Layout(folder)
    with local_chain(layout.evm) as evm:
        layout.save(creation.create(layout, Plan(1, traders=0, epoch_ms=DAY_S * 1_000), evm))
        hold_first_prices(layout)
        deploy_proven(layout)
    return folder


@contextmanager
def proven_copy(template, folder, *, realtime=True, settings="", is_resolved=True):
    """A `LocalNode` with its `layout` and `terms`. `settings` are added to its config.toml."""
    layout = Layout(shutil.copytree(template, folder, dirs_exist_ok=True))
    state, config = layout.load(), layout.node("v0") / "config.toml"
    with local_chain(layout.evm) as state.evm:
        (own,) = state.nodes
        own.api = f"http://127.0.0.1:{reserve_port()}"
        own.p2p = f"/ip4/127.0.0.1/tcp/{reserve_port()}/p2p/{own.peer_id}"
        layout.save(state)
        write_configs(layout, state)
        config.write_text(f"{config.read_text()}\n{settings}\n")
        with LocalNode(config, layout.passphrase.read_text(), realtime=realtime) as node:
            node.layout, node.terms = layout, deploy_proven(layout)
            node.wait_for_vault()
            node.advance(max(0, time.time() - node.time_ms / 1_000), step=DAY_S)
            if is_resolved:
                trio.run(open_proven, layout, [node.url])
            yield node
