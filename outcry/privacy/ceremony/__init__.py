"""The multi-party trusted set-up: nobody can forge if one contributor per round was honest.

    ceremony = Ceremony.begin(circuits)
    ceremony = ceremony.joined(circuits, key)        # each contributor: tau, alpha and beta
    ceremony = ceremony.advanced(circuits)           # anybody
    ceremony = ceremony.joined(circuits, key)        # each again: a delta for each statement
    ceremony.result(circuits).save(path)

ceremony       its state, and the steps that change it
contributions  who has multiplied the secrets: signatures, proofs of knowledge, the running hash
powers         the points of the first round
keys           the points of the second round
arithmetic     long computations on points, on all cores
files          the file that is passed on
faults         what can be wrong
"""

from outcry.privacy.ceremony.ceremony import CONTRIBUTORS_MIN as CONTRIBUTORS_MIN
from outcry.privacy.ceremony.ceremony import Ceremony as Ceremony
from outcry.privacy.ceremony.ceremony import Circuits as Circuits
from outcry.privacy.ceremony.ceremony import Standing as Standing
