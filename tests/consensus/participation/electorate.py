"""Repeated elections by the real count and the real `elect`, without an exchange or blocks."""

from random import Random

from msgspec.structs import replace

from outcry.consensus.participation import (
    CHANGE_POWER_MAX,
    POWER_TOTAL,
    SCORE_ONE,
    Measurement,
    Tally,
    elect,
    judge,
)
from outcry.consensus.participation.seats import capped_shares
from outcry.primitives.election.phragmen import Ballot, count, finished
from outcry.primitives.validator_set import check_validator_set
from tests.consensus.participation import registry
from tests.consensus.participation.registry import RULES, STAKE, operator
from tests.consensus.world import SET_SEED

OWNER = 10_000  # the validators from this number on belong to one owner


def ballot(choices, weight=STAKE):
    return Ballot(weight, tuple(map(operator, dict.fromkeys(choices))))


def informed(validators, known, *, idle=0, seed=1):
    """Ballots for oneself and 15 of the `known` candidates; the last `idle` ones name no others."""
    rng = Random(seed)
    return {
        one: ballot([one, *rng.sample(known, 15 * (one < validators - idle))])
        for one in range(validators)
    }


def owned(others, share, validators, first=OWNER):
    """The ballots of an owner of this `share` of all weight, split evenly among `validators`."""
    weight = int(sum(one.weight for one in others.values()) * share / (1 - share))
    own = list(range(first, first + validators))
    return {
        one: ballot((own[at:] + own[:at])[:16], weight // validators) for at, one in enumerate(own)
    }


class Electorate:
    """A set and the `ballots` of validators by number. Each election checks its invariants.

    `changes` are the fields in which candidates differ from the usual, and the `silent` never vote.
    """

    def __init__(self, founders, seats, ballots):
        self.set, self.seats, self.ballots = registry.founded(founders), seats, ballots
        self.standings = registry.of_score(range(founders))
        self.changes, self.silent, self.backing = {}, set(), {}

    @property
    def members(self):
        return registry.numbers(self.set)

    @property
    def powers(self):
        return {one: registry.power(self.set, one) for one in self.members}

    @property
    def owner_share(self):
        return sum(power for one, power in self.powers.items() if one >= OWNER) / POWER_TOTAL

    def poll(self):
        """The arguments of a count."""
        standing = [operator(one) for one in self.ballots if self._may_sit(one)]
        sitting = set(map(operator, self.backing or self.members))
        return list(self.ballots.values()), standing, sitting, self.seats

    def _may_sit(self, number):
        changes, known = self.changes.get(number, {}), self.standings.get(operator(number))
        until = known.jailed_until if known else 0
        is_free = not until or (changes.get("unjail") and until <= self.set.epoch + 1)
        return is_free and not changes.get("leaving")

    def step(self, *, may_change=True, is_agreed=True, is_counted=True):
        """Elect the next set, and judge the epoch of the one in force."""
        if is_counted:
            weight = sum(one.weight for one in self.ballots.values())
            self.backing = {
                int.from_bytes(name): max(1, SCORE_ONE * part // weight)
                for name, part in finished(count(*self.poll())).items()
            }
        jailed = {int.from_bytes(name) for name, one in self.standings.items() if one.jailed_until}
        roster = [
            registry.candidate(one, backing=self.backing.get(one, 0), **self.changes.get(one, {}))
            for one in sorted(self.members | jailed | self.backing.keys())
        ]
        before, epoch = self.set, self.set.epoch
        election = elect(RULES, before, self.standings, roster, epoch + 1, may_change=may_change)
        self._check(election, may_change)
        duties = {
            operator(one): {"vote": Tally(99 * (one not in self.silent), 99)}
            for one in self.members
        }
        measured = Measurement(epoch, duties, ())
        self.standings = judge(RULES, measured, before, election.standings).standings
        self.set = election.set if is_agreed else replace(before, epoch=epoch + 1)
        return election

    def _check(self, election, may_change):
        check_validator_set(replace(election.set, seed=SET_SEED))
        after = {int.from_bytes(one.operator): one.power for one in election.set.members}
        assert sum(after.values()) == POWER_TOTAL
        assert len(after) <= max(len(self.backing), len(self.members), 2)
        assert after.keys() - self.members <= self.backing.keys()
        old = {
            one: power
            for one, power in self.powers.items()
            if self._may_sit(one) and operator(one) not in election.released
        }
        if not old:
            return
        old = {one: power * POWER_TOTAL / sum(old.values()) for one, power in old.items()}
        rounding = 2 * len(old)
        gained = sum(max(0, power - old.get(one, 0)) for one, power in after.items())
        seats = [old.get(one) or election.targets[operator(one)] for one in old.keys() ^ after]
        assert gained <= may_change * max([CHANGE_POWER_MAX, *seats]) + rounding
        unproven = [one for one in after if one not in old or self.standings[operator(one)].idle]
        doubtful = sum(after[one] for one in unproven)
        assert 3 * doubtful < POWER_TOTAL or gained <= rounding

    def settle(self, elections_max=120):
        """Elect until the winners have their seats and powers; return the owner's peak share."""
        peak, unchanged = self.owner_share, 0
        for _ in range(elections_max):
            before = self.powers
            self.step()
            peak = max(peak, self.owner_share)
            shares = capped_shares({operator(one): part for one, part in self.backing.items()})
            is_same = before == self.powers == {int.from_bytes(one): shares[one] for one in shares}
            unchanged = unchanged + 1 if is_same else 0
            if unchanged == 2:
                return peak
        raise AssertionError(f"the set still changes after {elections_max} elections")
