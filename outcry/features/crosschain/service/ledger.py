"""The ledger's entries for cross-chain swaps and penalties. A lock's fee is a service's."""

from outcry.features.crosschain.types.events import LockChanged
from outcry.node.accounting.posting import BlockPostings
from outcry.node.accounting.source import LedgerSource, PostingRules


class SwapSource(LedgerSource):
    """Renames the transfers that follow the end of a lock."""

    def rules(self) -> PostingRules:
        return {LockChanged: _book_end}


def _book_end(block: BlockPostings, event: LockChanged) -> None:
    payments, reference = block.later_payments(event.account), f"swap 0x{event.lock.hex()}"
    if event.change == "taken" and (swap := next(payments, None)):
        swap.kind = "cross-chain deposit" if swap.units > 0 else "cross-chain withdrawal"
        swap.category, swap.reference = "transfer", reference
    if event.penalty and (bond := next(payments, None)):
        bond.kind = "bond received" if bond.units > 0 else "bond lost"
        bond.category = "income" if bond.units > 0 else "fee"
        bond.reference = reference
