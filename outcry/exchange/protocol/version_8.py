"""Version 8, a fix: work and privileges have a real cost, and no price is cheap to move."""

from typing import Final

from outcry.exchange.money.light_rollups import LightRollups
from outcry.exchange.money.outflow import OutflowLimits
from outcry.exchange.money.overdue import OverdueRollups
from outcry.exchange.money.withdrawals import DustAwaitsRollups
from outcry.exchange.orders.together import CheckedPartners
from outcry.exchange.pauses import PausesByCause, Releases
from outcry.exchange.protocol.rules import Rules
from outcry.exchange.work.allowances import Allowances
from outcry.exchange.work.carry_over import CarryOver
from outcry.features.amm.rules.resizing import PositionResizing
from outcry.features.amm.rules.safeguards import (
    CoverBaselines,
    GuardedQuotes,
    PaidDisplacement,
    SeparateLaterTokens,
)
from outcry.features.crosschain.rules.limits import LockLimits
from outcry.features.crosschain.rules.locks import LocksAwaitRollups
from outcry.features.funds.rules.fund import RedeemableShares
from outcry.features.funds.rules.limits import FundLimits
from outcry.features.funds.rules.queues import FirmTickets
from outcry.features.loans.rules.deals import LastMinuteInterest, WaitAfterPauses
from outcry.features.loans.rules.sale import FirmBids
from outcry.features.marketplace.rules.safeguards import ShopSafeguards
from outcry.features.perpetuals.rules.safeguards import OpenInterestLimits
from outcry.features.pricing.rules.paid_volumes import PaidVolumes
from outcry.features.pricing.rules.reference_prices import ReferencePrices
from outcry.features.proven.rules.abandonment import ProvenAbandonment
from outcry.features.proven.rules.allowances import ProvenAllowances
from outcry.features.proven.rules.head import ProvenHead
from outcry.features.proven.rules.succession import ProvenSuccession
from outcry.features.staking.rules.admission import ValidatorAdmission
from outcry.features.staking.rules.convictions import ExemptObjections
from outcry.features.staking.rules.pause_votes import PauseVotes
from outcry.features.staking.rules.slow_takeovers import SlowTakeovers

RULES: Final[Rules] = Rules(
    8,
    "work is metered, with an allowance for each owner and a budget for each block; "
    "sealed envelopes get the checks of open ones; the beacon is used within a block; "
    "a pool that would cross its book takes those orders first, "
    "and one that cannot be left does not quote; "
    "a recovery pauses the action at which its block fails, and exits last; "
    "operators resolve pauses; "
    "reference prices come from the oracle, or are medians weighted by value; "
    "cover pays for losses since a position's first day; "
    "liquidity positions can be increased and decreased; "
    "volume counts as far as it has paid fees; displacing a sponsor has a fee; "
    "an arbiter's bond is older than its cases and unbonds slowly, each review is paid for, "
    "and no purchase is released before it is shipped; "
    "funds reinvest near the index, and sell no shares while redemptions are paused; "
    "proved blocks leave the backlog of proven markets, and provers are paid by turns; "
    "lenders wait after a pause of loans; "
    "no bid for seized collateral displaces another; "
    "initial margin and a cap on open interest follow the insurance fund; "
    "a large exchange cuts light rollup blocks between hourly full ones; "
    "locks ask for no rollup blocks, and none opens while a rollup block is overdue; "
    "dust of a token without a payout fee causes no rollup block; "
    "deposits of later tokens outrank no others in pools; "
    "the net outflow of each token and each fund has a daily limit; "
    "a proven state is abandoned if the chain diverges, and a closed one can have a successor; "
    "no ticket for a fund displaces another; "
    "a repayment includes interest for its minute; "
    "bids for collateral and allocations can be ended during a pause; "
    "the trial of a group checks the partners of conditional orders; "
    "an objection to a forged rollup block costs no stake; "
    "jail for silence and changes of power are limited by the day; "
    "the penalty of a failed leader does not run down while it is absent; "
    "operators admit candidates",
    (
        LightRollups,
        Allowances,
        CarryOver,
        ProvenAllowances,
        ProvenAbandonment,
        ProvenSuccession,
        ProvenHead,
        GuardedQuotes,
        PausesByCause,
        PauseVotes,
        ReferencePrices,
        CoverBaselines,
        PositionResizing,
        PaidVolumes,
        PaidDisplacement,
        ShopSafeguards,
        RedeemableShares,
        WaitAfterPauses,
        FirmBids,
        OpenInterestLimits,
        LocksAwaitRollups,
        OverdueRollups,
        DustAwaitsRollups,
        SeparateLaterTokens,
        OutflowLimits,
        LockLimits,
        FundLimits,
        FirmTickets,
        LastMinuteInterest,
        Releases,
        CheckedPartners,
        ExemptObjections,
        SlowTakeovers,
        ValidatorAdmission,
    ),
    is_fix=True,
)
