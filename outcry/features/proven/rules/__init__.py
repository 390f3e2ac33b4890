"""The rules of proven markets; docs/internals/proven.md gives the reasons.

backlog  the blocks that are not final
ledger   accounts and books, and the events of all that changes them
tally    what validators have reported, until a quorum agrees
rewards  the provers' pay
motions  the checks of a resolution's terms
feature  who may ask for what, and when
head     what counts before the chain has confirmed it

abandonment  the end of a state from which the chain has diverged
succession   the change from a closed state to a new one
"""

from outcry.features.proven.rules.feature import Proven as Proven
