"""Proof of Participation: what an epoch showed becomes scores, punishments and the next set.

    judgement = judge(rules, measured, measured_set, standings)
    election = elect(rules, in_force, judgement.standings, candidates, epoch=in_force.epoch + 1)
    election.set.powers(), election.reasons[operator]

Everything is pure and in integers; docs/internals/participation.md outlines it. Stakes are numbers
here and operators ids: where the money is, who signs and what was in the blocks is the caller's.
"""

from outcry.consensus.participation.duties import DUTIES as DUTIES
from outcry.consensus.participation.duties import Missed as Missed
from outcry.consensus.participation.election import CHANGE_POWER_MAX as CHANGE_POWER_MAX
from outcry.consensus.participation.election import Election as Election
from outcry.consensus.participation.election import elect as elect
from outcry.consensus.participation.judgement import Judgement as Judgement
from outcry.consensus.participation.judgement import Verdict as Verdict
from outcry.consensus.participation.judgement import first_standing as first_standing
from outcry.consensus.participation.judgement import judge as judge
from outcry.consensus.participation.keepers import keepers as keepers
from outcry.consensus.participation.pace import Pace as Pace
from outcry.consensus.participation.pace import PaceRecord as PaceRecord
from outcry.consensus.participation.power import POWER_TOTAL as POWER_TOTAL
from outcry.consensus.participation.power import cap_of as cap_of
from outcry.consensus.participation.power import genesis_powers as genesis_powers
from outcry.consensus.participation.power import is_large_enough as is_large_enough
from outcry.consensus.participation.power import median_stake as median_stake
from outcry.consensus.participation.records import SCORE_ONE as SCORE_ONE
from outcry.consensus.participation.records import Candidate as Candidate
from outcry.consensus.participation.records import Conviction as Conviction
from outcry.consensus.participation.records import Measurement as Measurement
from outcry.consensus.participation.records import Standing as Standing
from outcry.consensus.participation.records import Tally as Tally
from outcry.consensus.participation.rules import Rules as Rules
from outcry.consensus.participation.score import SCORE_START as SCORE_START
from outcry.consensus.participation.score import quality as quality
from outcry.consensus.participation.score import risen as risen
from outcry.consensus.participation.weights import DUTY_WEIGHTS as DUTY_WEIGHTS
from outcry.consensus.participation.witness import Opening as Opening
from outcry.consensus.participation.witness import Witness as Witness
