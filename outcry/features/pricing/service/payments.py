"""The history of payments for services, in the index."""

from collections.abc import Iterator, Sequence

from outcry.answers.queries import Nothing
from outcry.exchange import Event
from outcry.features.marketplace.types.events import CommissionPaid, SidePaymentMade
from outcry.features.pricing.service.tables import PAYMENTS_OF_ACCOUNT, ServicePaymentRow
from outcry.features.pricing.types.events import DownloadsBought, ServicePaid
from outcry.features.pricing.types.queries import (
    ServicePayments,
    ServicePaymentsQuery,
    ServicePaymentView,
)
from outcry.node.api.route import Call
from outcry.node.api.texts import unhexed
from outcry.node.execution.history import Events
from outcry.node.execution.recorder import Recorder
from outcry.storage import ChainRecord


class PaymentsRecorder(Recorder):
    """The recorder of all payments for services."""

    def add_block(
        self, record: ChainRecord, _events: Sequence[Event], by_type: Events
    ) -> ChainRecord:
        block = record.block
        rows = [ServicePaymentRow(block.height, block.time_ms, *one) for one in _payments(by_type)]
        return record.with_rows(rows)


def _payments(by_type: Events) -> Iterator[tuple[bytes, str, int, int]]:
    for paid in by_type[ServicePaid]:
        yield paid.account, paid.service, paid.token, paid.units
    for sale in by_type[CommissionPaid]:
        yield sale.account, "commission", sale.token, sale.units
    for made in by_type[SidePaymentMade]:
        yield made.account, made.reason, made.token, made.units
    for bought in by_type[DownloadsBought]:
        yield bought.account, "downloads", bought.token, bought.units
        yield bought.recipient, "downloads_sold", bought.token, bought.units


async def list_service_payments(call: Call[ServicePaymentsQuery, Nothing]) -> ServicePayments:
    """Return a page of an account's payments."""
    query = call.parameters
    rows = await call.services.read(
        call.node.index.page,
        PAYMENTS_OF_ACCOUNT,
        (unhexed(query.address),),
        query.limit,
        query.before,
    )
    return ServicePayments(
        [
            ServicePaymentView(it.position, it.height, it.time_ms, it.service, it.token, it.units)
            for it in rows
        ]
    )
