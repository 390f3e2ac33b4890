"""Version 6, a fix: no valid action takes another trader's money, or costs every block for free."""

from typing import Final

from outcry.exchange.governance.resolutions import ResumeVotes
from outcry.exchange.matching.halts import NoBandsWhenClosed
from outcry.exchange.money.minimums import Minimums
from outcry.exchange.money.sequences import BoundedSequences
from outcry.exchange.money.signed_withdrawals import SignedWithdrawals
from outcry.exchange.orders.parents import TurnForEveryMarket
from outcry.exchange.protocol.rules import Rules
from outcry.features.loans.rules.lenders import BoundedDebts
from outcry.features.loans.rules.quotes import SeparatePrices
from outcry.features.loans.rules.sale import BidSizeClasses
from outcry.features.loans.rules.spare import SpareForExits
from outcry.features.perpetuals.rules.atomic_orders import AtomicOrders
from outcry.features.perpetuals.rules.safeguards import PerpetualSafeguards

RULES: Final[Rules] = Rules(
    6,
    "sizes and amounts below their minimum are refused from every caller; "
    "operators resolve to end a pause; "
    "a bid for seized pledges displaces only a worse one of its size class; "
    "a pledge without a good price does not stop loans against another; "
    "a full tree of notes has room for each size of repayment and redemption, "
    "and a rising fee for changes of pledges; "
    "all debts together stay an amount; "
    "an authorization's sequence jumps no further than the time; "
    "owners sign withdrawals directly; "
    "perpetual futures trade within a band, share debts by the gain since the previous marks, "
    "count only orders that could trade, and review open orders in turns; "
    "a refused order leaves margin and leverage as they were, and an isolated one has exits; "
    "a network may rest, which is no outage while nobody depends on a mark; "
    "a closed market has no band; "
    "parent orders have a turn in every market",
    (
        Minimums,
        ResumeVotes,
        BidSizeClasses,
        SeparatePrices,
        SpareForExits,
        BoundedDebts,
        BoundedSequences,
        SignedWithdrawals,
        PerpetualSafeguards,
        NoBandsWhenClosed,
        TurnForEveryMarket,
        AtomicOrders,
    ),
    is_fix=True,
)
