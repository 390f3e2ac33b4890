"""When a node takes no orders."""

from types import SimpleNamespace

import pytest

from outcry.node.agreement.interface import Progress
from outcry.node.node import CATCHING_UP_HEIGHTS, Node


@pytest.mark.parametrize(
    ("agreed", "on_chain", "is_closed"),
    [
        (100, 0, False),
        (100 + CATCHING_UP_HEIGHTS, 100, False),
        (101 + CATCHING_UP_HEIGHTS, 100, True),
        (100, 101 + CATCHING_UP_HEIGHTS, True),  # its peers hide the rest from it
    ],
)
def test_a_node_is_ready_once_it_has_what_validators_and_the_chain_have(
    agreed: int, on_chain: int, is_closed: bool
) -> None:
    node = Node.__new__(Node)
    node._recovered = True
    node.anchor = SimpleNamespace(is_stopped=False, committed_height=on_chain, final_height=0)
    node.replica = SimpleNamespace(height=agreed, progress=Progress())
    node.ledger = SimpleNamespace(height=100)
    assert (node.closed() is not None) == is_closed
