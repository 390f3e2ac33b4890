"""Gives every embedded chain the limits of a provider's free endpoint for Ethereum.

A test that needs more asks for it, as in `@pytest.mark.endpoint(states=None)`.
"""

import msgspec
import pytest

from outcry.settlement.embedded.limits import LIMITS_VARIABLE, EndpointLimits

ORDINARY = EndpointLimits(states=128, log_blocks=10, finality_blocks=64, empty_block_s=12)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item):
    limits = ORDINARY
    for mark in reversed([*item.iter_markers("endpoint")]):
        limits = msgspec.structs.replace(limits, **mark.kwargs)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(LIMITS_VARIABLE, msgspec.json.encode(limits).decode())
        return (yield)
