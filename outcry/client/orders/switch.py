"""The heartbeat for the dead man's switch, which keeps a program's orders open."""

from collections.abc import Awaitable, Callable

import trio

from outcry.client.faults import ClientFault
from outcry.client.logs import get_logger

log = get_logger(__name__)

SIGNS_OF_LIFE = 4  # as many in the time after which one counts as silent: two may get lost


async def keep_alive(say: Callable[[], Awaitable[object]], silence_s: float) -> None:
    """Call `say` often enough for ever; what fails is only logged, the next one may get through.

    A call that has begun is not cut off: it must not overtake what its caller says after it.
    """
    pause_s = silence_s / SIGNS_OF_LIFE
    while True:
        await trio.sleep(pause_s)
        with trio.CancelScope(deadline=trio.current_time() + pause_s, shield=True):
            try:
                await say()
            except ClientFault as fault:
                log.warning("sign_of_life_failed", code=fault.code, reason=fault.sentence)
