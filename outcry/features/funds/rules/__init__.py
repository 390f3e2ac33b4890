"""The rules of funds; docs/internals/funds.md gives the reasons.

fund      one fund: its position, its idle earnings and its shares
limits    how many shares may be redeemed in a day
feature   all funds, and their part of rollup blocks
trades    purchases from notes, and redemptions
tickets   the tickets of all queues, and which of them make a batch
queues    joining, leaving, and batches
treasury  allocations, and what they pay
motions   operators' resolutions
"""

from outcry.features.funds.rules.feature import Funds as Funds
from outcry.features.funds.rules.motions import FundMotions as FundMotions
from outcry.features.funds.rules.queues import FundQueues as FundQueues
from outcry.features.funds.rules.queues import TicketCancellations as TicketCancellations
from outcry.features.funds.rules.trades import FundTrades as FundTrades
from outcry.features.funds.rules.treasury import Treasury as Treasury
