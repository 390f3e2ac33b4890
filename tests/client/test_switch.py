"""Signs of life go on, whatever becomes of one."""

import pytest
import trio

from outcry.client import NodeUnreachable
from outcry.client.orders.switch import keep_alive


async def refuse() -> None:
    raise NodeUnreachable("nowhere", "refused")


@pytest.mark.parametrize(("act", "calls"), [(refuse, 4), (trio.sleep_forever, 2)])
async def test_a_sign_of_life_that_fails_is_followed_by_another(autojump_clock, act, calls) -> None:
    said = []

    async def say() -> None:
        said.append(autojump_clock.current_time())
        await act()

    with trio.move_on_after(21):
        await keep_alive(say, 20)
    assert len(said) == calls


async def test_a_sign_of_life_under_way_is_not_cut_off(autojump_clock) -> None:
    heard = []

    async def say() -> None:
        await trio.sleep(1)
        heard.append(autojump_clock.current_time())

    with trio.move_on_after(5.5):
        await keep_alive(say, 20)
    assert len(heard) == 1
