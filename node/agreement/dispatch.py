"""Dispatches each message that validators push to the component that handles it.

Nothing waits here: a message for which there is no room is dropped, so that no flood of one kind
keeps another from being read. Agreement repeats itself, envelopes and shares are asked for.
"""

import structlog
import trio

from outcry.consensus import Received
from outcry.node.agreement.driver import Driver
from outcry.node.agreement.interface import ExecutionInterface
from outcry.node.orders.admission.intake import Intake
from outcry.node.orders.unsealing.unsealing import Unsealing
from outcry.node.sync.wire import NodeKind
from outcry.node.telemetry.repetition import Repeated
from outcry.p2p import Network, PeerFrame
from outcry.primitives.faults import RemoteFault
from outcry.primitives.rates import RateTable
from outcry.primitives.validator_set import VALIDATORS_ITEMS_MAX

log = structlog.get_logger(__name__)

# Final blocks reach execution behind these messages, so a flood of them would delay every block.
FORWARDED_BYTES_PER_SECOND = 512 << 10  # of one validator and kind; more are dropped
FORWARDED_BYTES_MIN = 512  # a smaller message counts as so many

_FOR_EXECUTION = {NodeKind.SNAPSHOT_SIGNATURE, NodeKind.ROLLUP_SIGNATURE, NodeKind.TALK}


class Frames:
    """Reads the frames that validators send to this node, and dispatches their messages."""

    def __init__(
        self,
        network: Network,
        intake: Intake,
        unsealing: Unsealing,
        execution: ExecutionInterface,
    ) -> None:
        self._network = network
        self._intake = intake
        self._unsealing = unsealing
        self._execution = execution
        keys_max = VALIDATORS_ITEMS_MAX * len(_FOR_EXECUTION)
        self._forwarded = RateTable(FORWARDED_BYTES_PER_SECOND, keys_max)
        self._refused = Repeated("message_refused", logger=log)
        self._dropped = Repeated("message_dropped", logger=log)

    async def run(self, driver: Driver) -> None:
        """Read for ever; a wrong message costs its sender, never us."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._intake.pushes.run, self._intake.take)
            await self._network.handle_frames(lambda frame: self._dispatch(frame, driver))

    def _dispatch(self, frame: PeerFrame, driver: Driver) -> None:
        sender = frame.validator
        for kind, payload in frame.messages:
            try:
                self._take(kind, payload, sender, driver)
            except RemoteFault as fault:
                self._refused.log((sender, fault.code), validator=sender, code=fault.code)
        driver.step()

    def _take(self, kind: int, payload: bytes, sender: int, driver: Driver) -> None:
        if kind == NodeKind.ENVELOPES:
            self._intake.pushes.offer(payload, sender)
        elif kind == NodeKind.SHARES:
            self._unsealing.on_shares(payload, sender)
        elif kind == NodeKind.SHARES_WANTED:
            self._unsealing.on_wanted(payload, sender)
        elif kind in _FOR_EXECUTION:
            self._forward(kind, payload, sender)
        elif not driver.offer(Received(kind, payload, sender)):
            self._dropped.log(sender, validator=sender, message=kind)

    def _forward(self, kind: int, payload: bytes, sender: int) -> None:
        size = max(len(payload), FORWARDED_BYTES_MIN)
        if self._forwarded.take((sender, kind), trio.current_time(), size):
            self._execution.received(kind, payload, sender)
        else:
            self._dropped.log(sender, validator=sender, message=kind)
