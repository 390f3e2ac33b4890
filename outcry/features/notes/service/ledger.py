"""The ledger's entries for what is public of private payments."""

from outcry.features.notes.types.events import Carried, Shielded, Unshielded
from outcry.node.accounting.posting import BlockPostings, Posting
from outcry.node.accounting.source import LedgerSource, PostingRules


class ShieldingSource(LedgerSource):
    """An account's side of moves into and out of notes. The owner's device adds the other side."""

    def rules(self) -> PostingRules:
        return {Shielded: _book_shielding, Unshielded: _book_unshielding, Carried: _book_relaying}


def _book_shielding(block: BlockPostings, event: Shielded) -> None:
    what = event.token, -event.units - event.fee, f"pool entry {event.entry}", event.fee
    block.add(Posting(event.account, "shielding", "internal", *what))


def _book_unshielding(block: BlockPostings, event: Unshielded) -> None:
    what = event.token, event.units, f"pool entry {event.entry}"
    block.add(Posting(event.account, "unshielding", "internal", *what))


def _book_relaying(block: BlockPostings, event: Carried) -> None:
    what = event.token, event.units, f"pool entry {event.entry}"
    block.add(Posting(event.account, "carrier fee", "income", *what))
