"""Protocol upgrades: the version in force and the next one, as committed blocks decide them.

    upgrades = Upgrades(first_record(committee, notice_epochs(epoch_ms, chain_id)))
    version = upgrades.see(block, committee)        # of each final block, in order
    upgrades.following                              # what comes, when, and who is for it
    Upgrades(upgrades.record())                     # goes on as the first one would

Every member announces once an epoch which versions its program knows. With the beginning of the
next epoch those are counted, by their powers then. Once members with four fifths of the power know
the same rules for the next version, it is certain: nothing takes it back. It starts `notice` epochs
later, which are at least a day. A fix (`primitives.fix_mark`) has only one epoch of notice,
in which the release before it learns where to stop.

Versions start one by one, at most one an epoch. So the state of a network only ever goes from the
form of one version to that of the next, and each such step is the same everywhere. Several can be
certain at once, then they follow each other from epoch to epoch: who knows version 5 has announced
2, 3 and 4 with it. A network may also begin with a later version than the first.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from msgspec.structs import replace

from outcry.consensus.announcement import (
    VERSIONS_ITEMS_MAX,
    Announcement,
    Start,
    decode_announcement,
)
from outcry.consensus.block import Block
from outcry.consensus.committee import Committee
from outcry.primitives import codec
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.fix_mark import is_fix
from outcry.primitives.sections import Form, Section, decode

FIRST_VERSION: Final = 1  # what every program knows
NOTICE_MS: Final = 24 * 3_600_000  # of block time, at least, between certain and in force
DEVELOPMENT_CHAINS: Final = frozenset({1_337, 31_337})  # networks on them wait for one epoch


class Voter(Record):
    """A validator of the current epoch, with its announcement of versions.

    holder   its operator, or its key where the set never changes
    aware    whether it is to know the version in force: it has announced it in the epoch before
             that started, or came later
    epoch    in which it made the announcement `said`: this one, or the one before
    """

    place: Unsigned
    holder: bytes
    power: Unsigned
    aware: bool = True
    epoch: Unsigned = 0
    said: Announcement | None = None


class UpgradesRecord(Record):
    """The stored state of protocol upgrades.

    epoch    of the newest block; 0 before the first
    notice   epochs between certain and in force
    starts   of versions 2, 3 and so on, as far as they are certain
    voters   in ascending order of place
    """

    epoch: Unsigned
    notice: Unsigned
    starts: list[Start]
    voters: list[Voter]


class _RecordVersion1(UpgradesRecord):
    """It also said whether the node had counted announcements since the genesis."""

    is_whole: bool


def _from_version_1(kept: Mapping[str, Section]) -> UpgradesRecord:
    old = decode(kept["upgrades"].data, _RecordVersion1)
    return UpgradesRecord(old.epoch, old.notice, old.starts, old.voters)


UPGRADES: Final = Form("upgrades", 2, UpgradesRecord, older={1: _from_version_1})


@dataclass(frozen=True, slots=True)
class Following:
    """The version after the one in force.

    epoch   with which it starts; 0 while that is not certain
    power   of the members that have announced it, in this epoch or the one before, of `total`
    """

    version: int
    rules: bytes
    epoch: int
    power: int
    total: int


def is_enough(power: int, total: int) -> bool:
    """Whether so much of the power makes a version certain that it has announced: four fifths."""
    return 5 * power >= 4 * total


def notice_epochs(epoch_ms: int, chain_id: int) -> int:
    """How many epochs there are between certain and in force."""
    return 1 if chain_id in DEVELOPMENT_CHAINS else max(1, -(-NOTICE_MS // epoch_ms))


def first_record(committee: Committee, notice: int, rules: Sequence[bytes] = ()) -> UpgradesRecord:
    """The record before any block.

    `rules` are those of versions 2, 3 and so on that the genesis puts in force. They start with
    epoch 0: so they are new in no epoch, and nobody is unaware of them.
    """
    starts = [Start(item, 0) for item in rules]
    return UpgradesRecord(0, notice, starts, _voters_of(committee))


def _voters_of(committee: Committee) -> list[Voter]:
    holders, powers = committee.holders, committee.weights
    return [Voter(place, holders[place], powers[place]) for place in committee.members]


class Upgrades:
    """The protocol versions of one network, as of the last block that was processed."""

    def __init__(self, record: UpgradesRecord) -> None:
        self.epoch = record.epoch
        self.notice = record.notice
        self._starts = list(record.starts)
        self._voters = {voter.place: voter for voter in record.voters}

    def record(self) -> UpgradesRecord:
        """What another one goes on from."""
        voters = [self._voters[place] for place in sorted(self._voters)]
        return UpgradesRecord(self.epoch, self.notice, list(self._starts), voters)

    # What follows from blocks

    def see(self, block: Block, committee: Committee | None = None) -> int:
        """The next final block; the version by which it is executed.

        `committee` is that of its epoch, None where the validators never change.
        """
        if block.epoch > self.epoch:
            self._begin(block.epoch, committee)
        for link in block.links:
            announcement = decode_announcement(link.answer) if link.answer else None
            voter = self._voters.get(link.author)
            if announcement is not None and voter is not None:
                self._voters[link.author] = replace(voter, epoch=block.epoch, said=announcement)
        return self.version

    def _begin(self, epoch: int, committee: Committee | None) -> None:
        """Count what was announced in the epoch that is over, and go on to the next."""
        voters = list(self._voters.values())
        total = sum(voter.power for voter in voters)
        announcers = [
            voter for voter in voters if voter.said is not None and voter.epoch == self.epoch
        ]
        while len(self._starts) < VERSIONS_ITEMS_MAX:
            rules, power = self._next_rules(announcers, len(self._starts))
            if not rules or not is_enough(power, total):
                break
            latest = self._starts[-1].epoch if self._starts else 0
            notice = 1 if is_fix(rules) else self.notice
            self._starts.append(Start(rules, max(epoch + notice, latest + 1)))
        over, self.epoch = self.epoch, epoch
        is_new = self.version > self.version_in(over)
        known = {
            voter.holder: replace(
                voter, aware=self._knows(voter, over) or (voter.aware and not is_new)
            )
            for voter in voters
        }
        present = voters if committee is None else _voters_of(committee)
        self._voters = {
            voter.place: _carried(voter, known.get(voter.holder), over) for voter in present
        }

    def _next_rules(self, announcers: Iterable[Voter], certain: int) -> tuple[bytes, int]:
        """The rules that most of the power has announced for the version after the first `certain`
        of those that followed version 1, and that power; no rules if nobody has.

        Who means other rules by an earlier version does not count.
        """
        settled = [start.rules for start in self._starts[:certain]]
        powers: Counter[bytes] = Counter()
        for voter in announcers:
            rules = [] if voter.said is None else voter.said.rules
            if len(rules) > certain and rules[:certain] == settled:
                powers[rules[certain]] += voter.power
        return max(powers.items(), key=lambda item: (item[1], item[0]), default=(b"", 0))

    def _knows(self, voter: Voter, epoch: int) -> bool:
        """Whether a member has announced in `epoch` that it knows the version in force now."""
        if voter.said is None or voter.epoch != epoch:
            return False
        settled = [start.rules for start in self._starts[: self.version - 1]]
        return voter.said.rules[: len(settled)] == settled

    # Questions

    @property
    def version(self) -> int:
        """The one in force in the epoch of the newest block."""
        return self.version_in(self.epoch)

    def version_in(self, epoch: int) -> int:
        """The one in force in an epoch, as far as that is certain."""
        return FIRST_VERSION + sum(start.epoch <= epoch for start in self._starts)

    @property
    def starts(self) -> tuple[Start, ...]:
        """Of versions 2, 3 and so on, as far as they are certain."""
        return tuple(self._starts)

    @property
    def following(self) -> Following | None:
        """The version after the one in force; None while nobody has announced any."""
        certain = self.version - FIRST_VERSION
        voters = list(self._voters.values())
        total = sum(voter.power for voter in voters)
        rules, power = self._next_rules(voters, certain)
        if certain < len(self._starts):
            start = self._starts[certain]
            power = sum(v.power for v in voters if _names(v.said, certain, start.rules))
            return Following(self.version + 1, start.rules, start.epoch, power, total)
        return Following(self.version + 1, rules, 0, power, total) if rules else None

    @property
    def unaware(self) -> frozenset[bytes]:
        """Who holds a place and may not know the version in force; nobody under version 1."""
        if self.version == FIRST_VERSION:
            return frozenset()
        return frozenset(
            voter.holder
            for voter in self._voters.values()
            if not voter.aware and not self._knows(voter, self.epoch)
        )

    def announcement(self, rules: Sequence[bytes]) -> bytes:
        """What a node whose program knows `rules` of versions 2, 3 and so on says in this epoch;
        empty while that is nothing."""
        if not rules and not self._starts:
            return b""
        return codec.encode(Announcement(list(rules[:VERSIONS_ITEMS_MAX]), self._starts))


def first_unknown(starts: Iterable[Start], rules: Sequence[bytes]) -> tuple[int, int] | None:
    """The first version, and the epoch with which it starts, whose rules are not those that a
    program knows for it; None if it knows all that is certain."""
    for place, start in enumerate(starts):
        if place >= len(rules) or rules[place] != start.rules:
            return FIRST_VERSION + 1 + place, start.epoch
    return None


def _names(announcement: Announcement | None, place: int, rules: bytes) -> bool:
    return (
        announcement is not None
        and len(announcement.rules) > place
        and announcement.rules[place] == rules
    )


def _carried(voter: Voter, known: Voter | None, over: int) -> Voter:
    """A member of the epoch that begins, with what it said in the one that is over."""
    fresh = Voter(voter.place, voter.holder, voter.power, known is None or known.aware)
    if known is None or known.epoch < over:
        return fresh
    return replace(fresh, epoch=known.epoch, said=known.said)
