"""The ledger's entries for stakes, delegations, slashing and rewards."""

from typing import Final

from outcry.answers.ledger import LedgerCategory
from outcry.features.staking.rules.delegations import DELEGATION
from outcry.features.staking.types.delegation import DelegationChanged
from outcry.features.staking.types.events import Rewarded, Slashed, StakeChanged
from outcry.node.accounting.posting import BlockPostings, Posting
from outcry.node.accounting.source import LedgerSource, PostingRules

_PLACE: Final = "stake"
_MOVES: Final = {"bonded": (1, "transfer in"), "released": (-1, "transfer out")}


class StakeSource(LedgerSource):
    """A stake stays its operator's, so bonding and releasing are internal moves."""

    def rules(self) -> PostingRules:
        return {
            StakeChanged: _book_change,
            Slashed: _book_slashing,
            Rewarded: _book_reward,
            DelegationChanged: _book_delegation,
        }


def _book_change(block: BlockPostings, event: StakeChanged) -> None:
    if event.change in _MOVES:
        sign, kind = _MOVES[event.change]
        account, token, units = event.operator, block.context.stake_token, sign * event.units
        block.add(Posting(account, f"stake {event.change}", "internal", token, -units))
        block.add(Posting(account, kind, "internal", token, units, place=_PLACE))


def _book_slashing(block: BlockPostings, event: Slashed) -> None:
    token = block.context.stake_token
    block.add(Posting(event.operator, "stake slashed", "fee", token, -event.units, place=_PLACE))


def _book_reward(block: BlockPostings, event: Rewarded) -> None:
    what = event.token, event.units, event.source
    kind = "delegation reward" if event.source == DELEGATION else "validator reward"
    block.add(Posting(event.operator, kind, "staking", *what))


def _book_delegation(block: BlockPostings, event: DelegationChanged) -> None:
    """Delegated units stay reserved in the balance, so both sides of their moves are there."""
    token, reference = block.context.stake_token, f"validator 0x{event.operator.hex()}"

    def book(kind: str, category: LedgerCategory, units: int, place: str = "") -> None:
        block.add(Posting(event.account, kind, category, token, units, reference, place=place))

    if event.change == "slashed":
        book("delegation slashed", "fee", -event.units)
    elif event.change == "delegated":
        book("stake delegated", "internal", -event.units)
        book("transfer in", "internal", event.units)
    elif event.account == event.operator:
        if event.change == "unbonding":
            book("stake unbonded", "internal", event.units)
            book("transfer out", "internal", -event.units, _PLACE)
    elif event.change == "released":
        book("delegation released", "internal", event.units)
        book("transfer out", "internal", -event.units)
