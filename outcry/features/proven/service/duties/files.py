"""The names of a node's files for each proven state."""

from pathlib import Path
from typing import TYPE_CHECKING

from outcry.features.proven.service.views import earlier_states
from outcry.features.proven.types.terms import ProvenLocation

if TYPE_CHECKING:
    from outcry.node.node import Node


def state_file(node: "Node", location: ProvenLocation, suffix: str) -> Path:
    """`proven.<suffix>` for the network's first state. A successor has its location in the name."""
    earlier = earlier_states(node.exchange)
    is_first = not earlier or earlier[0].terms.location == location
    name = "proven" if is_first else f"proven-{location.contract.hex()}-{location.state}"
    return node.config.path(node.config.node.data) / f"{name}.{suffix}"
