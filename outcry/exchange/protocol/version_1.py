"""Version 1: what networks began with.

The features are asked in this order, in every block: some open accounts when a network begins,
which gives these their indexes; deadlines come before those who act, and auctions before orders
that wait for prices.
"""

from typing import Final

from outcry.exchange.matching.halts import Halts
from outcry.exchange.money.deposits import Deposits
from outcry.exchange.money.fees import Fees
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.owners import Owners
from outcry.exchange.money.rollups import Rollups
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
from outcry.exchange.protocol.rules import Rules
from outcry.features.leases.rules import Leases
from outcry.features.names.rules import Names
from outcry.features.rooms.rules import Rooms
from outcry.features.staking.rules.convictions import Convictions
from outcry.features.staking.rules.stakes import Staking

RULES: Final[Rules] = Rules(
    1,
    "the rules of the first release",
    (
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
    ),
)
