"""The ledger's entries for paid services, arbitration and the marketplace's bonds."""

from collections.abc import Iterator, Mapping
from typing import Final

from msgspec.structs import replace

from outcry.answers.ledger import LedgerCategory, LedgerEntry
from outcry.features.marketplace.types.events import SIDE_PAYMENT_SIGNS
from outcry.features.pricing.service.tables import PAYMENTS_OF_ACCOUNT, ServicePaymentRow
from outcry.features.pricing.types.events import DownloadsBought, ServicePaid
from outcry.node.accounting.posting import BlockPostings
from outcry.node.accounting.reading import Entries, LedgerReading
from outcry.node.accounting.source import LedgerSource, PostingRules

_CATEGORIES: Final[Mapping[str, LedgerCategory]] = {  # of side payments; the others are income
    "appeal_deposit": "fee",
    "appeal_deposit_returned": "rebate",
    "bond_lost": "fee",
}


class ServiceSource(LedgerSource):
    """The entries from the table of payments for services."""

    def rules(self) -> PostingRules:
        return {ServicePaid: None, DownloadsBought: _book_downloads}

    def entries(self, reading: LedgerReading) -> Iterator[Entries]:
        for address in reading.accounts:
            yield (
                (row.height, _entry(reading, row))
                for row in reading.rows(PAYMENTS_OF_ACCOUNT, address)
                if row.units and row.service != "commission"  # which is the fee of its sale
            )


def _book_downloads(block: BlockPostings, event: DownloadsBought) -> None:
    block.take_out(event.recipient, event.token, event.units)
    block.take_out(event.account, event.token, -event.units)


def _entry(reading: LedgerReading, row: ServicePaymentRow) -> LedgerEntry:
    name, sign = row.service.replace("_", " "), SIDE_PAYMENT_SIGNS.get(row.service)
    account, reference = reading.accounts[row.account], f"{name} in block {row.height}"
    entry = LedgerEntry(row.time_ms, "service fee", "fee", account, reference=reference)
    if sign:
        entry = replace(entry, type=name, category=_CATEGORIES.get(row.service, "income"))
    elif row.service == "downloads_sold":
        entry, sign = replace(entry, type="service income", category="income"), 1
    else:
        entry, sign = entry.with_fee(*reading.money(row.token, row.units)), -1
    return entry.with_change(*reading.money(row.token, sign * row.units))
