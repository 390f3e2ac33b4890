"""Brings a network that an earlier release has stored to this release's version of the protocol.

Its nodes do that by themselves (`node.upgrade`). But bots and traders can act only afterwards.
"""

from collections.abc import Callable
from typing import Final

from outcry.devnet import processes
from outcry.devnet.layout import Layout, NodeState
from outcry.node.config import load_config
from outcry.node.genesis.document import load_genesis
from outcry.node.upgrade.predecessor import install_predecessor, needs_predecessor
from outcry.primitives.protocol_versions import PREDECESSOR, PROTOCOL_VERSION

STEP_EPOCHS_MAX: Final = 8  # for each version; a network that takes longer is stuck
RESTART_MS_MAX: Final = 90_000  # beyond those, for the nodes to change their release


def prepare_upgrade(
    layout: Layout, nodes: list[NodeState], progress: Callable[[str], None]
) -> bool:
    """Build the predecessor if a node needs it, and return whether one does.

    Errors: `PredecessorMissing`.
    """
    genesis = load_genesis(layout.genesis)
    configs = (load_config(layout.node(node.name) / "config.toml") for node in nodes)
    if not any(needs_predecessor(config, genesis) for config in configs):
        return False
    progress(f"release {PREDECESSOR} runs this network until it has upgraded")
    progress("that takes a few epochs; meanwhile outcry status shows the progress")
    install_predecessor()
    return True


def wait_upgraded(
    layout: Layout,
    node: NodeState,
    version: Callable[[], int],
    is_alive: Callable[[], bool],
    progress: Callable[[str], None],
) -> None:
    """Wait until a node's `version` is this release's. Errors: `ProcessDied`, `NotReadyInTime`."""
    step_ms = STEP_EPOCHS_MAX * load_genesis(layout.genesis).epoch_ms + RESTART_MS_MAX
    found = 0
    while found < PROTOCOL_VERSION:
        processes.wait_until(
            lambda: version() > found,  # noqa: B023  # it is called before `found` changes
            is_alive,
            node.name,
            layout.node_log(node.name),
            step_ms,
        )
        found = max(found + 1, version())
        progress(f"{node.name} runs protocol version {found} of {PROTOCOL_VERSION}")
