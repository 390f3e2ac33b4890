"""The outcomes of a program's orders while nodes restart and connections are lost.

outcomes = Outcomes()
await outcomes.act(trader, actions)
outcomes.accepted, outcomes.refused
"""

from collections import Counter
from collections.abc import Sequence

import structlog
import trio

from outcry.client import ClientFault, Trader
from outcry.exchange.types.actions import Action
from outcry.primitives.faults import RemoteFault

LIFETIME_BLOCKS = 200  # what was not executed by then is out of date
TROUBLE_S_MAX = 60.0  # nothing has worked for so long: the fault is raised

log = structlog.get_logger(__name__)


class Outcomes:
    """Counts actions: those accepted, and by code those that were refused or never answered for."""

    def __init__(self) -> None:
        self.accepted = 0
        self.refused: Counter[str] = Counter()
        self._troubled_since = float("inf")

    async def act(self, trader: Trader, actions: Sequence[Action]) -> None:
        """Have actions executed in one envelope, and count what becomes of them.

        Errors: as `fail`.
        """
        try:
            sent = await trader.batch(actions, lifetime_blocks=LIFETIME_BLOCKS)
            done = await trader.wait_executed(sent.id)
        except ClientFault as fault:
            self.fail(fault, len(actions))
            return
        self.refused.update(code for _, code in done.rejections)
        self.accepted += len(actions) - len(done.rejections)
        self._troubled_since = float("inf")

    def fail(self, fault: RemoteFault, count: int = 1) -> None:
        """Count a fault that kept `count` actions from being executed.

        Errors: the fault, when nothing has worked for `TROUBLE_S_MAX`.
        """
        self.refused[fault.code] += count
        log.info("actions_failed", code=fault.code, reason=fault.sentence)
        now = trio.current_time()
        self._troubled_since = min(self._troubled_since, now)
        if now - self._troubled_since > TROUBLE_S_MAX:
            raise fault
