"""One node of the network: a validator, which votes, or a gateway, which follows and serves.

    from outcry.node.process import run_node
    run_node(Path("config.toml"))        # until SIGINT or SIGTERM

The parts are introduced to each other in `node.node`; `node.config` shows the configuration and
`node.api` what clients can ask.
"""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:  # keys and configuration need most packages, other parts fewer
    from outcry.node.config import Config as Config
    from outcry.node.config import load_config as load_config
    from outcry.node.keys import NodeKeys as NodeKeys
    from outcry.node.keys import create_keys as create_keys
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
