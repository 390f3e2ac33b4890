"""The index's table of payments for services."""

from typing import Final, NamedTuple

from outcry.storage import Table


class ServicePaymentRow(NamedTuple):
    """An account's payment for a service."""

    height: int
    time_ms: int
    account: bytes
    service: str
    token: int
    units: int
    position: int = 0


PAYMENTS: Final = Table("service_payments", ServicePaymentRow, retention="long")
PAYMENTS_OF_ACCOUNT: Final = PAYMENTS.add_index(
    "service_payments_of_account", "account", "position"
)

TABLES = [PAYMENTS]
