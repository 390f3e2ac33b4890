"""The simulated operators: who they are, whom they approve, and when they come and go.

Five founders begin, and each validator stakes 1,000 XOM. In a run, a quarter of them are replaced,
and eight voters have an outage. Operators choose again about every 90 days, and all at once halfway
through.
"""

from dataclasses import dataclass
from enum import StrEnum
from random import Random

from outcry.consensus.participation import Tally
from outcry.devnet.lab.elections.chain import STAKE, Chain, keys_of
from outcry.exchange.types.network import FIRST_EPOCH
from outcry.features.staking.types.actions import Join, Leave, Unjail
from outcry.features.staking.types.ballots import CHOICES_ITEMS_MAX, SetBallot
from outcry.primitives.text.intervals import HOUR_MS

FOUNDERS = 5
CHURN_PERCENT = 25  # of all validators are replaced in a run, whatever its length
BALLOT_DAYS = 90  # the mean time after which an operator chooses again
CARTEL_MOVES = 12  # in a run, each time to other validators of its own
OUTAGES = 8  # in a run, each of one voter
OUTAGE_EPOCHS = 5
VOTES, VOTES_MISSED_MAX = 1_000, 20  # of a voter in an epoch


class Profile(StrEnum):
    """How a validator behaves.

    DILIGENT        answers each check, and approves 15 of the candidates and founders
    CANDIDATE       also stands for a seat
    CARTEL          approves 2, 6 or 16 of its own, and chooses others twelve times
    WHOLE, SPLIT    the same sum and the same ballot, in one validator or in many
    NO_BALLOT       casts no ballot
    SELFISH         approves nobody else
    LAZY            answers half of its checks
    COPYING, LATE   sends another attester's answer, or its own after the deadline
    SNAPSHOT        computes its answer from the state just after the check's block
    """

    FOUNDER = "founders"
    CANDIDATE = "candidates"
    DILIGENT = "diligent"
    CARTEL = "cartel"
    WHOLE = "one stake, whole"
    SPLIT = "one stake, split"
    NO_BALLOT = "no ballot"
    SELFISH = "only itself"
    LAZY = "lazy"
    COPYING = "copying"
    LATE = "late"
    SNAPSHOT = "from snapshots"


PERCENTS = {  # of all validators; the rest are diligent
    Profile.CANDIDATE: 10,
    Profile.CARTEL: 20,
    Profile.SPLIT: 2,
    Profile.NO_BALLOT: 5,
    Profile.SELFISH: 3,
    Profile.LAZY: 5,
    Profile.COPYING: 2,
    Profile.LATE: 2,
    Profile.SNAPSHOT: 2,
}
STANDING = (Profile.FOUNDER, Profile.CANDIDATE)  # the only ones that others approve


@dataclass(frozen=True, slots=True)
class Settings:
    """The size of a simulation. The same settings give the same report."""

    validators: int
    seats: int
    days: int
    epoch_hours: int
    seed: int

    @property
    def epochs(self) -> int:
        """The number of epochs that cover the days."""
        return -(-24 * self.days // self.epoch_hours)

    @property
    def epoch_ms(self) -> int:
        """The length of an epoch."""
        return self.epoch_hours * HOUR_MS


class Population:
    """The `profiles` of all operators so far, and the `stakes` of those that have not left."""

    def __init__(self, settings: Settings, rng: Random) -> None:
        self._settings, self._rng = settings, rng
        size, profiles = settings.validators, [*[Profile.FOUNDER] * FOUNDERS, Profile.WHOLE]
        for profile, percent in PERCENTS.items():
            profiles += [profile] * (size * percent // 100)
        profiles += [Profile.DILIGENT] * (size - len(profiles))
        self._churn = size * CHURN_PERCENT // 100
        operators = [(1 + number).to_bytes(20) for number in range(size + self._churn)]
        self._newcomers = operators[size:]
        self.profiles = dict(zip(operators[:size], profiles, strict=True))
        self.stakes = dict.fromkeys(self.profiles, STAKE)
        self.stakes[operators[FOUNDERS]] *= profiles.count(Profile.SPLIT)
        self._down_until: dict[bytes, int] = {}
        self.chain = Chain(operators[:FOUNDERS], settings.seats, settings.epoch_ms)
        self.chain.fund(dict.fromkeys(self._newcomers, STAKE) | self.stakes)
        for operator in operators[FOUNDERS:size]:
            self.chain.send(operator, Join(keys_of(operator), self.stakes[operator]))
            self.chain.run_block()
        for operator in self.stakes:
            self._cast_ballot(operator)
            self.chain.run_block()
        self._move_cartel()

    def act(self) -> None:
        """Send what the operators do in this epoch. Halfway through a run, all choose again."""
        rng, epoch = self._rng, self.chain.in_force.epoch
        for operator in [one for one, until in self._down_until.items() if until <= epoch]:
            del self._down_until[operator]
            self.chain.send(operator, Unjail())
        if self._due(OUTAGES):
            voter = rng.choice(self.chain.in_force.members)
            self._down_until[voter.operator] = epoch + OUTAGE_EPOCHS
        for _ in range(self._due(self._churn)):
            self._replace(rng.choice(self._having(Profile.CANDIDATE, Profile.DILIGENT)))
        if self._due(CARTEL_MOVES):
            self._move_cartel()
        chance = self._settings.epoch_hours / (24 * BALLOT_DAYS)
        for operator in self.stakes:
            if epoch == self._settings.epochs // 2 or rng.random() < chance:
                self._cast_ballot(operator)
        self.chain.run_block()

    def votes(self) -> dict[bytes, Tally]:
        """The votes of each voter in this epoch."""
        voters = [member.operator for member in self.chain.in_force.members]
        hits = {one: VOTES - self._rng.randint(0, VOTES_MISSED_MAX) for one in voters}
        return {one: Tally(0 if self.is_down(one) else hits[one], VOTES) for one in voters}

    def is_down(self, operator: bytes) -> bool:
        """Whether an operator's node has an outage."""
        return operator in self._down_until

    def _due(self, total: int) -> int:
        """How many of `total` evenly spaced events of a run fall into this epoch."""
        epoch, epochs = self.chain.in_force.epoch - FIRST_EPOCH, self._settings.epochs
        return total * epoch // epochs - total * (epoch - 1) // epochs

    def _having(self, *profiles: Profile) -> list[bytes]:
        return [operator for operator in self.stakes if self.profiles[operator] in profiles]

    def _replace(self, operator: bytes) -> None:
        newcomer = self._newcomers.pop()
        self.profiles[newcomer] = self.profiles[operator]
        self.stakes[newcomer] = self.stakes.pop(operator)
        self.chain.send(operator, Leave())
        self.chain.send(newcomer, Join(keys_of(newcomer), self.stakes[newcomer]))
        self.chain.run_block()
        self._cast_ballot(newcomer)

    def _cast_ballot(self, operator: bytes) -> None:
        profile = self.profiles[operator]
        if profile is Profile.SELFISH:
            self.chain.send(operator, SetBallot([operator]))
        elif profile not in (Profile.NO_BALLOT, Profile.CARTEL, Profile.SPLIT):
            choices = self._rng.sample(self._having(*STANDING), CHOICES_ITEMS_MAX - 1)
            own = [operator] if profile in STANDING else []
            self.chain.send(operator, SetBallot(choices + own))
            if profile is Profile.WHOLE:  # the split stake must differ in nothing else
                for part in self._having(Profile.SPLIT):
                    self.chain.send(part, SetBallot(choices))

    def _move_cartel(self) -> None:
        """Back few or many other validators, in the hope that the old ones keep their power."""
        cartel = self._having(Profile.CARTEL)
        choices = self._rng.sample(cartel, self._rng.choice((2, 6, CHOICES_ITEMS_MAX)))
        for operator in cartel:
            self.chain.send(operator, SetBallot(choices))
