"""The pool of private notes: money whose holder and amount the exchange does not know.

feature     what is checked, and who is paid
log         the entries, and all that follows from them
limits      what may leave in a day, and how much work a second may bring
verifying   who may have proofs checked, and what a wrong one costs
proofs      verdicts on proofs, which a node can have made before a block is executed
forecast    which proofs are worth that
publishing  what rollup blocks tell the vault
key_lease   the permanent lease of the proving keys
"""

from outcry.features.notes.rules.feature import Notes as Notes
from outcry.features.notes.rules.proofs import Check as Check
