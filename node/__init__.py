"""One process of the network: a validator, which votes, or a gateway, which follows and serves.

    from outcry.node.process import run_node
    run_node(Path("config.toml"))        # until SIGINT or SIGTERM

The parts are introduced to each other in `node.node`; `node.config` shows the configuration and
`node.api` what clients can ask.
"""

from typing import TYPE_CHECKING

from outcry.primitives.lazy_exports import on_demand

if TYPE_CHECKING:  # keys and configuration need half of the house, other parts less
    from outcry.node.config import Config as Config
    from outcry.node.config import load_config as load_config
    from outcry.node.keys import NodeKeys as NodeKeys
    from outcry.node.keys import create_keys as create_keys
else:
    __getattr__ = on_demand(
        __name__,
        config=["Config", "load_config"],
        keys=["NodeKeys", "create_keys"],
    )
