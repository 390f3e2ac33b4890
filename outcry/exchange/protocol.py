"""The rules of the exchange: all features in their order, and the name of these rules.

The features are created and asked in this order, in every block, so it decides the state root.
Some open accounts when a network begins, which gives these their indexes. Deadlines come before
those who act, and auctions before orders that wait for prices.
"""

from functools import reduce
from operator import or_
from typing import Any, Final

from outcry.exchange.feature import Feature
from outcry.exchange.governance.epoch_length import EpochLength
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.guard.allowances import VaultAllowances
from outcry.exchange.matching.halts import Halts
from outcry.exchange.money.deposits import Deposits
from outcry.exchange.money.fee_parameters import FeeParameters
from outcry.exchange.money.fees import Fees
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.light_rollups import LightRollups
from outcry.exchange.money.outflow import OutflowLimits
from outcry.exchange.money.overdue import OverdueRollups
from outcry.exchange.money.owners import Owners
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.money.sequences import BoundedSequences
from outcry.exchange.money.signed_withdrawals import SignedWithdrawals
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.money.void_bonds import VoidBonds
from outcry.exchange.money.volumes import Volumes
from outcry.exchange.money.withdrawals import WithdrawalQueue
from outcry.exchange.orders.brackets import Brackets
from outcry.exchange.orders.commitments import Commitments
from outcry.exchange.orders.expiry import Expiries
from outcry.exchange.orders.offers import Offers
from outcry.exchange.orders.open_orders import OpenOrders
from outcry.exchange.orders.parents import Parents
from outcry.exchange.orders.switches import Switches
from outcry.exchange.orders.triggers import Triggers
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.reports import ValidatorReport
from outcry.exchange.work.allowances import Allowances
from outcry.exchange.work.carry_over import CarryOver
from outcry.exchange.work.parameters import WorkParameters
from outcry.features.amm.rules import Amm, Conversions, Groups, PositionResizing
from outcry.features.credentials.rules import Credentials, Restrictions
from outcry.features.crosschain.rules import Crosschain, Locks
from outcry.features.feeds.rules import Feeds
from outcry.features.funds.rules import (
    FundMotions,
    FundQueues,
    Funds,
    FundTrades,
    TicketCancellations,
    Treasury,
)
from outcry.features.governance.rules import Governance
from outcry.features.keepers.rules import Keepers
from outcry.features.leases.rules import Leases
from outcry.features.listings.rules import Listings
from outcry.features.loans.rules import Loans
from outcry.features.loans.rules.quotes import Ceilings
from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.rules.featured import Placements
from outcry.features.moderation.rules import LeaseDeclines, Moderation
from outcry.features.names.rules import Names
from outcry.features.notes.rules import Notes
from outcry.features.notes.rules.key_lease import KeyLease
from outcry.features.outcomes.rules import Outcomes
from outcry.features.parts.rules import RulesPart
from outcry.features.perpetuals.rules.atomic_orders import AtomicOrders
from outcry.features.perpetuals.rules.feature import Perpetuals
from outcry.features.perpetuals.rules.oracle import Oracle
from outcry.features.pricing.rules import Budgets, DownloadCredits, PaidLeases, Pricing
from outcry.features.pricing.rules.reference_prices import ReferencePrices
from outcry.features.proven.rules import Proven
from outcry.features.proven.rules.abandonment import ProvenAbandonment
from outcry.features.proven.rules.allowances import ProvenAllowances
from outcry.features.proven.rules.head import ProvenHead
from outcry.features.rooms.rules import Rooms
from outcry.features.staking.rules.admission import ValidatorAdmission
from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.rules.commissions import Commissions
from outcry.features.staking.rules.convictions import Convictions
from outcry.features.staking.rules.delegations import Delegations
from outcry.features.staking.rules.elections import Elections
from outcry.features.staking.rules.parameters import StakingParameters
from outcry.features.staking.rules.pause_votes import PauseVotes
from outcry.features.staking.rules.payouts import Payouts
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.rules.trees import ValidatorTrees
from outcry.features.tokens.rules.admission import Tokens
from outcry.features.tokens.rules.perpetuals import PerpetualListings
from outcry.primitives import codec
from outcry.primitives.hashing import digest
from outcry.primitives.protocol_versions import PROTOCOL_VERSION

REPORT_BYTES_MAX: Final = 1_024  # a longer answer in a link is no `ValidatorReport`

_PLACED: Final[tuple[type[Feature], ...]] = (
    Pauses,
    Staking,
    Inbox,
    Convictions,
    Leases,
    Expiries,
    Switches,
    Offers,
    Commitments,
    Halts,
    Triggers,
    Parents,
    Brackets,
    OpenOrders,
    Volumes,
    Fees,
    WithdrawalQueue,
    Deposits,
    Transfers,
    Rooms,
    Names,
    Owners,
    VoidBonds,
    Rollups,
    Listings,
    Oracle,
    Perpetuals,
    Notes,
    Resolutions,
    Loans,
    Ceilings,
    BoundedSequences,
    SignedWithdrawals,
    AtomicOrders,
    Amm,
    Conversions,
    Groups,
    Tokens,
    PerpetualListings,
    KeyLease,
    Pricing,
    Credentials,
    Restrictions,
    Marketplace,
    Moderation,
    LeaseDeclines,
    Placements,
    PaidLeases,
    DownloadCredits,
    Budgets,
    Funds,
    FundTrades,
    Treasury,
    FundQueues,
    TicketCancellations,
    FundMotions,
    Locks,
    Crosschain,
    Proven,
    LightRollups,
    Allowances,
    CarryOver,
    ProvenAllowances,
    ProvenAbandonment,
    ProvenHead,
    PauseVotes,
    ReferencePrices,
    PositionResizing,
    OverdueRollups,
    OutflowLimits,
    ValidatorAdmission,
    Checks,
    Elections,
    Delegations,
    Payouts,
    Commissions,
    Keepers,
    StakingParameters,
    WorkParameters,
    EpochLength,
    ValidatorTrees,
    VaultAllowances,
    Feeds,
    Outcomes,
    Governance,
    FeeParameters,
)
FEATURES: Final = tuple(dict.fromkeys([*_PLACED, *RulesPart.gather(lambda part: part.classes)]))
"""All features. Those that are declared, but have no place above, come last."""

FEATURE_OF: Final = {action: feature for feature in FEATURES for action in feature.actions}
"""The feature that carries out each kind of action."""

_SHAPES: Final = sorted(
    [action.__struct_config__.tag, action.__name__, *action.__struct_fields__]
    for action in FEATURE_OF
)
RULES: Final = digest("outcry/protocol/1", bytes(32), codec.encode([PROTOCOL_VERSION, _SHAPES]))
"""The 32 bytes by which validators announce this version: its number, and all actions' fields."""

_ANY_REPORT: Final[Any] = reduce(or_, [kind for feature in FEATURES for kind in feature.reports])


def decode_report(answer: bytes) -> ValidatorReport | None:
    """The report that a link carries as its answer; None for anything else."""
    try:
        report: ValidatorReport = codec.decode(_ANY_REPORT, answer, bytes_max=REPORT_BYTES_MAX)
    except (codec.Malformed, codec.Oversized):
        return None
    return report
