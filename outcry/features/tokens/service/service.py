"""The service by which a validator tries proposed tokens, and registers admitted ones."""

from collections.abc import Awaitable, Callable
from typing import Final

import structlog
import trio

from outcry.node.service import Service
from outcry.primitives.faults import RemoteFault
from outcry.primitives.runtime.ticks import next_tick

log = structlog.get_logger(__name__)

LOOK_S: Final = 1.0  # between two looks at the exchange; the chain is asked only if there is work
FAILURE_PAUSE_S: Final = 10.0


class TokensService(Service):
    """A validator's work on the chain for later tokens; a gateway has none."""

    async def run(self) -> None:
        node = self._node
        if node.role != "validator" or node.anchor is None:
            return
        # These need web3, which the anchor has imported by now.
        from outcry.features.tokens.service.registration import Registration
        from outcry.features.tokens.service.trials import Trials

        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._repeat, Trials(node, node.anchor.chain).step)
            nursery.start_soon(self._repeat, Registration(node, node.anchor).step)

    async def _repeat(self, step: Callable[[int], Awaitable[None]]) -> None:
        """Call `step` with this validator's place for as long as it has one."""
        while True:
            await next_tick(LOOK_S)
            place = self._node.members.place
            if place is None or self._node.is_behind:
                continue
            try:
                await step(place)
            except RemoteFault as fault:
                log.warning("token_work_failed", code=fault.code, reason=fault.sentence)
                await trio.sleep(FAILURE_PAUSE_S)
