"""Version 7: pools, funds, later tokens, the marketplace, cross-chain swaps, and proven markets."""

from typing import Final

from outcry.exchange.protocol.rules import Rules
from outcry.features.amm.rules import Amm, Conversions, Groups
from outcry.features.credentials.rules import Credentials, Restrictions
from outcry.features.crosschain.rules import Crosschain, Locks
from outcry.features.funds.rules import (
    FundMotions,
    FundQueues,
    Funds,
    FundTrades,
    TicketCancellations,
    Treasury,
)
from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.rules.featured import Placements
from outcry.features.moderation.rules import LeaseDeclines, Moderation
from outcry.features.notes.rules.key_lease import KeyLease
from outcry.features.notes.rules.long_log import LongLog
from outcry.features.pricing.rules import Budgets, DownloadCredits, PaidLeases, Pricing
from outcry.features.proven.rules import Proven
from outcry.features.tokens.rules.admission import Tokens
from outcry.features.tokens.rules.perpetuals import PerpetualListings

RULES: Final[Rules] = Rules(
    7,
    "each continuous spot market has a liquidity pool, with rewards and cover from sponsors; "
    "conversions over several markets; groups can trade, and take flash loans; "
    "operators admit tokens and list perpetual markets by resolution; "
    "the shielded pool uses its whole tree, and validators store its proving keys; "
    "a marketplace with escrow, arbiters, reviews and moderation; credentials; paid services; "
    "funds whose shares are private notes, with queues and a treasury; cross-chain swaps; "
    "proven markets",
    (
        Amm,
        Conversions,
        Groups,
        Tokens,
        PerpetualListings,
        LongLog,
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
    ),
)
