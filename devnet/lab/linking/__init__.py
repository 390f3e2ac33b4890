"""How often an observer of the pool's log finds out whose money a withdrawal is.

    simulate(people=700, seed=1).rows      # by habit: its success, and what wallets had said
    survey(entries).rows                   # a real log: how far it narrows withdrawals down

The observer gets entries and nothing else; only the judge of a simulation knows the owners
(docs/internals/linking.md).
"""

from outcry.devnet.lab.linking.simulation import Simulation as Simulation
from outcry.devnet.lab.linking.simulation import simulate as simulate
from outcry.devnet.lab.linking.surveying import Survey as Survey
from outcry.devnet.lab.linking.surveying import survey as survey
