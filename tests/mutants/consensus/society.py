"""Epochs after one another through the real `judge` and `elect`, among operators of all kinds.

Society(7).run()      # which invariant of docs/internals/participation.md the seed's network breaks
Society(7).calm()     # everybody has the same stake, does all, and nobody comes or goes
"""

import random
from dataclasses import dataclass, replace

from outcry.consensus import participation
from outcry.consensus.evidence import Slot
from outcry.consensus.participation import (
    Candidate,
    Conviction,
    Measurement,
    Rules,
    Standing,
    Tally,
)
from tests.consensus.participation.registry import STAKE, founded, key, operator
from tests.mutants.engines import BySeed, Finding
from tests.mutants.invariants import ONE, STAKE_MIN, Closing, Invariants

EPOCHS = 16
DUE = 40  # chances at every duty in an epoch; a few of them at proposing
LED = 6
SLOTS = (Slot.VOTE, Slot.REPORT, Slot.PROPOSAL)


@dataclass(frozen=True)
class Society(BySeed):
    """`founders` begin; what they and others do in `epochs` epochs is the seed's."""

    seed: int = 0
    founders: int = 7
    epochs: int = EPOCHS

    @property
    def kind(self) -> str:
        return f"society, n = {self.founders}"

    def run(self) -> Finding | None:
        return _Life(self, random.Random(self.seed)).go_on()

    def calm(self) -> Finding | None:
        return _Life(self, None).go_on()


class _Life:
    """One society; calm without dice: all have had the best score for long, nobody leads."""

    def __init__(self, society: Society, dice: random.Random | None) -> None:
        self._dice, self._epochs = dice, society.epochs
        self._epoch, self._count = 1, society.founders
        self._sets = {epoch: founded(society.founders, epoch) for epoch in (1, 2)}
        self._candidates: dict[bytes, Candidate] = {}
        self._standings: dict[bytes, Standing] = {}
        self._asleep: dict[bytes, int] = {}  # until which epoch somebody does not vote
        for number in range(society.founders):
            self._register(number, STAKE if dice is None else dice.randint(9, 14) * STAKE // 10)
            if dice is None:
                self._standings[operator(number)] = Standing(operator(number), ONE, 0, 0, 0, 0)
        self._invariants = Invariants()

    def go_on(self) -> Finding | None:
        for _ in range(self._epochs):
            if self._dice is not None:
                self._happen(self._dice)
            found = self._invariants.judge(self._close())
            if found is not None:
                return found
        return None

    def _register(self, number: int, stake: int) -> None:
        name = operator(number)
        self._candidates[name] = Candidate(name, key(number), stake, False, False, b"", 0, ONE // 2)

    def _change(self, name: bytes, **given: int | bool) -> None:
        self._candidates[name] = replace(self._candidates[name], **given)  # type: ignore[arg-type]

    def _happen(self, dice: random.Random) -> None:
        """Some come, some go and come back, some lose stake or ask for their release."""
        for name, item in list(self._candidates.items()):
            what = dice.random()
            if item.leaving and self._sets[self._epoch].member(name) is None and what < 0.5:
                self._register(int.from_bytes(name, "big"), item.stake)
            elif what < 0.04:
                self._change(name, leaving=True)
            elif what < 0.12:
                self._change(name, stake=dice.randint(7, 16) * STAKE // 10)
            elif what < 0.16:
                self._asleep[name] = self._epoch + dice.randint(1, 4)
            self._change(name, unjail=dice.random() < 0.6)
        for _ in range(dice.choice((0, 0, 1, 1, 2))):
            self._register(self._count, dice.randint(6, 13) * STAKE // 10)
            self._count += 1

    def _measured(self) -> Measurement:
        members = self._sets[self._epoch].members
        if self._dice is None:
            done = {"vote": Tally(DUE, DUE), "report": Tally(DUE, DUE)}
            return Measurement(self._epoch, {item.operator: done for item in members}, ())
        duties = {item.operator: self._duties(self._dice, item.operator) for item in members}
        return Measurement(self._epoch, duties, tuple(self._convicted(self._dice)))

    def _duties(self, dice: random.Random, name: bytes) -> dict[str, Tally]:
        asleep = self._asleep.get(name, 0) > self._epoch
        worst = dice.choice((0, DUE // 2, DUE - 2, DUE))
        led = dice.randint(0, LED)
        return {
            "vote": Tally(0 if asleep else dice.randint(max(1, worst), DUE), DUE),
            "propose": Tally(dice.randint(0, led), led),
            "report": Tally(dice.randint(worst, DUE), DUE),
        }

    def _convicted(self, dice: random.Random) -> list[Conviction]:
        """Now and then somebody, even one that has left, and often by more than one proof."""
        if dice.random() > 0.25:
            return []
        epochs = sorted({self._epoch, max(1, self._epoch - 1)})
        known = [item for epoch in epochs for item in self._sets[epoch].members]
        name = dice.choice(known).operator
        return [
            Conviction(name, dice.choice(epochs), dice.choice(SLOTS), 10 + number)
            for number in range(dice.choice((1, 1, 2, 3)))
        ]

    def _close(self) -> Closing:
        """The first block of the next epoch is executed."""
        rules, members, before = Rules(STAKE_MIN), self._sets[self._epoch], self._standings
        measured = self._measured()
        judgement = participation.judge(rules, measured, members, before)
        in_force, registered = self._sets[self._epoch + 1], self._candidates.values()
        weight = sum(item.stake for item in registered)  # each approves itself, and all win
        candidates = [replace(item, backing=ONE * item.stake // weight) for item in registered]
        self._epoch += 1
        following = self._epoch + 1
        election = participation.elect(rules, in_force, judgement.standings, candidates, following)
        self._sets[following] = election.set
        self._standings = dict(election.standings)
        return Closing(measured, members, before, judgement, in_force, candidates, election)
