"""What a change of the set says when it does not come."""

import pytest

from outcry.devnet import membership
from outcry.devnet.faults import MembershipFailed


async def test_a_change_that_does_not_come_is_given_up_with_a_next_step():
    async def never():
        return False

    with pytest.raises(MembershipFailed, match="v9 is not in the set") as refused:
        await membership._wait(never, 0.05, "v9 is not in the set")
    assert refused.value.code == "E930"
    assert "outcry validator status" in refused.value.advice


async def test_a_change_that_comes_is_waited_for():
    asked = []

    async def third_time():
        asked.append(True)
        return len(asked) == 3

    await membership._wait(third_time, 30, "never")
    assert len(asked) == 3
