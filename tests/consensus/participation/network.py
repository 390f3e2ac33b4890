"""Epochs after one another as a network has them: measured, judged, elected, in force later."""

import dataclasses

from outcry.consensus.participation import Measurement, Pace, PaceRecord, Tally, elect, judge
from tests.consensus.participation.registry import RULES, counted, founded, operator, power

EPOCH_MS = 3_600_000
DUE = 50
DILIGENT = {"vote": Tally(DUE, DUE), "propose": Tally(DUE, DUE), "report": Tally(DUE, DUE)}
SILENT = {"vote": Tally(0, DUE), "propose": Tally(0, DUE), "report": Tally(0, DUE)}
SHIRKING = {"vote": Tally(1, DUE * 10), "propose": Tally(0, DUE), "report": Tally(0, DUE)}


class Network:
    """Validators 0.. of a founding set, with a registry that knows nothing of money.

    `duties` are what an operator does in an epoch, DILIGENT if it is not named; `convict` puts
    proofs into the epoch that is going on. With `day_ms` the limits count in days; `ahead_ms` says
    by place how far a clock is ahead, and block time follows the fastest.
    """

    def __init__(self, founders, candidates, rules=RULES, day_ms=0):
        self.pace = Pace(PaceRecord(day_ms, 0)) if day_ms else None
        self.ahead_ms = {}
        self.judgement = None
        self.rules = rules
        self.epoch = 1
        self.sets = {1: founded(founders, 1), 2: founded(founders, 2)}
        self.standings = {}
        self.candidates = {item.operator: item for item in candidates}
        self.duties = {}
        self.convicted = []
        self.elections = []
        self.verdicts = []

    def run(self, epochs):
        for _ in range(epochs):
            self._close()

    def power(self, number, epoch=None):
        return power(self.sets[epoch or self.epoch], number)

    def median_power(self):
        powers = sorted(member.power for member in self.sets[self.epoch].members)
        return powers[(len(powers) - 1) // 2]

    def score(self, number):
        return self.standings[operator(number)].score

    def change(self, number, **given):
        item = self.candidates[operator(number)]
        self.candidates[operator(number)] = dataclasses.replace(item, **given)

    def _judge(self, measured, members):
        if self.pace is None:
            return judge(self.rules, measured, members, self.standings)
        clocks = {
            member.place: self.epoch * EPOCH_MS + self.ahead_ms.get(member.place, 0)
            for member in members.members
        }
        self.pace.see(max(clocks.values()), clocks.items())
        self.pace = Pace(self.pace.record())  # as after a snapshot
        in_force = self.sets[self.epoch]
        return self.pace.close_epoch(self.rules, measured, members, self.standings, in_force)

    def _close(self):
        """The first block of the next epoch is executed."""
        over, self.epoch = self.epoch, self.epoch + 1
        in_it = self.sets[over]
        done = {
            member.operator: self.duties.get(member.operator, DILIGENT) for member in in_it.members
        }
        measured = Measurement(over, done, tuple(self.convicted))
        self.convicted = []
        self.judgement = judgement = self._judge(measured, in_it)
        for verdict in judgement.verdicts:
            self.verdicts.append((self.epoch, verdict))
            if verdict.operator in self.candidates:
                item = self.candidates[verdict.operator]
                left = item.stake - item.stake * verdict.slash_ppm // 1_000_000
                self.candidates[verdict.operator] = dataclasses.replace(item, stake=left)
        known = self.sets[self.epoch], judgement.standings
        given = self.rules, *known, counted(*known, self.candidates.values(), self.rules)
        election = self.pace.elect(*given, EPOCH_MS) if self.pace else elect(*given, self.epoch + 1)
        self.elections.append(election)
        self.standings = election.standings
        self.sets[self.epoch + 1] = election.set
