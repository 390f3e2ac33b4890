"""Declines the leases of denied files, so that other validators store them."""

from itertools import islice
from typing import Final

from outcry.features.leases.service.service import LeasesService
from outcry.features.moderation.rules import LeaseDeclines
from outcry.features.moderation.types import REPORTED_LEASES_MAX, DeclineReport
from outcry.node.service import Service
from outcry.primitives.runtime.ticks import next_tick

LOOK_S: Final = 1  # between two reports


class Declining(Service):
    """The service that reports what this validator declines, until the state has it."""

    async def run(self) -> None:
        while self._node.role == "validator":
            await next_tick(LOOK_S)
            self._report()

    def _report(self) -> None:
        node = self._node
        storage, operator = node.service(LeasesService).storage, node.reports.operator
        if storage is None or operator is None:
            return
        declines = node.exchange.context.the(LeaseDeclines)
        allowed = (one for one in storage.to_withdraw if declines.can_withdraw(operator, one))
        withdrawn = sorted(islice(allowed, REPORTED_LEASES_MAX))
        declined = sorted(islice(storage.to_decline, REPORTED_LEASES_MAX))
        if withdrawn or (declined and declines.has_room(operator)):
            node.reports.send(DeclineReport(declined, withdrawn))
