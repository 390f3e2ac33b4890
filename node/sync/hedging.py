"""Asks peers for something that any of them can give, without waiting long for a silent one.

Source: Dean and Barroso, The tail at scale, 2013 (hedged requests).
"""

from collections.abc import Awaitable, Callable, Sequence
from typing import TypeVar

import trio

HEAD_START_MS = 250  # of the peer that is asked first; then the others are asked too, in turn

Answer = TypeVar("Answer")


async def first_answer(
    ask: Callable[[str], Awaitable[Answer | None]], peers: Sequence[str]
) -> Answer | None:
    """The first result of `ask` that is not None.

    Only the request to the first peer overlaps with others. So the later ones have the link to
    themselves, and a long answer arrives even if two at once would miss their deadlines.
    """
    answer: Answer | None = None
    head_start = trio.move_on_after(HEAD_START_MS / 1_000)

    async def ask_in_turn(some: Sequence[str]) -> None:
        nonlocal answer
        for peer in some:
            if (found := await ask(peer)) is not None:
                answer = found
                nursery.cancel_scope.cancel()
                return
        head_start.cancel()

    async with trio.open_nursery() as nursery:
        nursery.start_soon(ask_in_turn, peers[:1])
        with head_start:
            await trio.sleep_forever()
        await ask_in_turn(peers[1:])
    return answer
