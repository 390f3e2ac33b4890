"""The devnet's steps that make a node a validator."""

import pytest
from msgspec.structs import replace

from outcry.devnet.faults import MembershipFailed
from outcry.devnet.membership import add_node, become_validator

pytestmark = pytest.mark.cluster


def test_a_gateway_cannot_become_a_validator(outcry_cluster):
    with pytest.raises(MembershipFailed, match="g0 is a gateway"):
        add_node(outcry_cluster, "g0")


async def test_a_registration_is_recognised_without_asking_the_validators_own_node(outcry_cluster):
    """That node may not have executed the registration yet."""
    unreachable = replace(outcry_cluster.node("v0"), api="http://127.0.0.1:1")
    steps = []
    await become_validator(outcry_cluster, unreachable, steps.append)
    assert steps == []
