"""The ledger's entries for outcome markets: profits, losses and fees.

As with futures, a purchase buys no token, so its entry has the amount 0. A sale or payout realises
its proceeds, less the average cost of its contracts.
"""

from collections.abc import Iterator, Sequence

from outcry.answers.ledger import LedgerCategory, LedgerEntry
from outcry.exchange import Exchange
from outcry.exchange.money.accounts import Account
from outcry.features.outcomes.rules import Outcomes
from outcry.features.outcomes.service.tables import ENTRIES_OF_ACCOUNT, OutcomeEntryRow
from outcry.features.outcomes.types.events import OutcomeFilled, OutcomeOpened, OutcomePaid
from outcry.node.accounting.posting import BlockPostings, Posting
from outcry.node.accounting.reading import Entries, LedgerReading
from outcry.node.accounting.source import LedgerSource, PostingRules
from outcry.node.risk.holdings import Holding
from outcry.storage import MARGIN_TOKEN


class OutcomeSource(LedgerSource):
    """The entries from the table of fills and payouts, and the fees for opening markets."""

    def rules(self) -> PostingRules:
        return {OutcomeFilled: None, OutcomePaid: None, OutcomeOpened: _book_opening}

    def entries(self, reading: LedgerReading) -> Iterator[Entries]:
        return (_entries(reading, address) for address in reading.accounts)

    def unrealised(
        self, _reading: LedgerReading, exchange: Exchange, account: Account, held: Sequence[Holding]
    ) -> list[Holding]:
        if (outcomes := exchange.context.get(Outcomes)) is None:
            return []
        positions = outcomes.collateral.positions.get(account, {}).values()
        cost = sum(sum(position.cost.values()) for position in positions)
        worth = sum(one.units for one in held if one.place == "outcome")
        return [Holding("outcome", "open contracts", outcomes.token, worth - cost)]


def _book_opening(block: BlockPostings, event: OutcomeOpened) -> None:
    what = block.context.margin_token, -event.fee, f"outcome {event.outcome}", event.fee
    block.add(Posting(event.account, "outcome opening fee", "fee", *what))


def _entries(reading: LedgerReading, address: bytes) -> Entries:
    for row in reading.rows(ENTRIES_OF_ACCOUNT, address):
        if row.kind == "buy":
            yield row.height, _entry(reading, row, "outcome purchase", "futures", 0)
        else:
            kind = "outcome loss" if row.units < row.cost else "outcome profit"
            yield row.height, _entry(reading, row, kind, "futures", row.units - row.cost)
        if row.fee:
            fee = _entry(reading, row, "outcome fee", "futures fee", -row.fee)
            yield row.height, fee.with_fee(fee.sent, fee.sent_token)


def _entry(
    reading: LedgerReading, row: OutcomeEntryRow, kind: str, category: LedgerCategory, units: int
) -> LedgerEntry:
    sizes = (row.yes_size, "Yes"), (row.no_size, "No")
    contracts = " and ".join(f"{size} {answer}" for size, answer in sizes if size)
    reference = f"{row.kind}: {contracts} for {' '.join(reading.money(MARGIN_TOKEN, row.units))}"
    names = reading.accounts[row.account], f"outcome {row.outcome}"
    entry = LedgerEntry(row.time_ms, kind, category, *names, reference=reference)
    return entry.with_change(*reading.money(MARGIN_TOKEN, units))
