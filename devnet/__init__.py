"""Whole networks on one machine: real processes, a real chain, nothing shared with the outside.

with Cluster(Path("devnet-state")) as cluster:
    state = cluster.up(Plan(validators=5))
    cluster.kill("v2")
    cluster.start_node("v2")
"""

from typing import TYPE_CHECKING

from outcry.primitives import lazy_exports

if TYPE_CHECKING:  # showing a cluster needs few imports, making one many
    from outcry.devnet.cluster import Cluster as Cluster
    from outcry.devnet.layout import ClusterState as ClusterState
    from outcry.devnet.layout import Layout as Layout
    from outcry.devnet.plan import Plan as Plan
else:
    __getattr__, __dir__ = lazy_exports.as_imported(__name__)
