"""Gets the `ValidatorReport`s of features' services into this validator's links.

if node.reports.operator is not None and not is_in_state(report):
    node.reports.send(report)       # at each look, until a block has brought it
"""

from typing import TYPE_CHECKING, Final

import trio

from outcry.consensus import Answered
from outcry.exchange.types.reports import ValidatorReport
from outcry.primitives import codec

if TYPE_CHECKING:
    from outcry.node.node import Node

RESEND_S: Final = 5  # the same report is not sent again sooner, except in a new epoch
SENT_ITEMS_MAX: Final = 32  # in that time; more would push answers to storage challenges out


class ReportSender:
    """One node's reports. One can get lost, as at an epoch's end, so its service repeats it."""

    def __init__(self, node: "Node") -> None:
        self._node = node
        self._sent_s: dict[tuple[int, bytes], float] = {}

    @property
    def operator(self) -> bytes | None:
        """This validator's operator; None if the node is not in the set, or is catching up."""
        place, holders = self._node.members.place, self._node.exchange.inbox.holders
        if place is None or place >= len(holders) or self._node.is_behind:
            return None
        return holders[place] or None

    def send(self, report: ValidatorReport) -> None:
        """Put a report into one of the next links, unless it or too many others were just sent."""
        now_s, answer = trio.current_time(), codec.encode(report)
        self._sent_s = {key: at_s for key, at_s in self._sent_s.items() if now_s < at_s + RESEND_S}
        key = self._node.replica.committee.epoch, answer
        if key not in self._sent_s and len(self._sent_s) < SENT_ITEMS_MAX:
            self._sent_s[key] = now_s
            self._node.post(Answered(*key))
