"""Opens the configuration of a node whose chain a command is about to read or change.

Until that node has handed over, its data is the predecessor's, and so is the whole command.
"""

from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from outcry.cli.output import say
from outcry.cli.parsing.guard import PassedOn
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.config import Config, load_config
from outcry.node.genesis.document import load_genesis
from outcry.node.upgrade.predecessor import call_predecessor, needs_predecessor
from outcry.primitives.protocol_versions import PREDECESSOR, PROTOCOL_VERSION
from outcry.storage.faults import StorageFault


def load_node(path: Path) -> tuple[Config, NetworkGenesis]:
    """Return a node's configuration and genesis. Call this before the command has any effect.

    Errors: `PassedOn` if the predecessor has to run the command; those of both files.
    """
    config = load_config(path)
    genesis = load_genesis(config.path(config.node.genesis))
    with suppress(StorageFault):  # each command has its own way with an unreadable index
        if needs_predecessor(config, genesis):
            raise PassedOn(_run_in_predecessor)
    return config, genesis


def _run_in_predecessor(words: Sequence[str]) -> int:
    say(
        f"this node has not reached version {PROTOCOL_VERSION} of the protocol yet, so release "
        f"{PREDECESSOR} runs this command"
    )
    return call_predecessor(["-m", "outcry.cli.main", *words])
