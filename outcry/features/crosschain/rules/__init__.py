"""The rules of cross-chain swaps; docs/internals/crosschain.md gives the reasons.

table     all locks, their indexes and their Merkle tree
solvers   bonds, records and quotes
limits    what a solver may pay out in a day
locks     the feature that keeps both, and carries out takes
feature   the feature of all other actions, and of the clock
"""

from outcry.features.crosschain.rules.feature import Crosschain as Crosschain
from outcry.features.crosschain.rules.locks import Locks as Locks
