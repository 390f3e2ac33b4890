"""Whatever people do and the network does to them: who reads what is decided by who belongs."""

from dataclasses import dataclass
from random import Random

from hypothesis import given, settings
from hypothesis import strategies as st

from outcry.chat.private import Said
from tests.chat.private.world import DAY_MS, MINUTE_MS, Phone, World

# Long enough for lost keys to be asked for, and for lost invitations to be repeated.
PAUSES_MS = [minutes * MINUTE_MS for minutes in (0, 2, 20, 300, 1_500, 1_500, 2, 20)]
NEWEST_ITEMS = 12  # messages lately sent, which are received or lost more often than others
STEPS = ["wait", "restart", "lose", "leave", "remove", "invite", "receive", "receive", "say", "say"]


@dataclass(frozen=True)
class Fact:
    """What was said, by whom, in which room, and who belonged as its author saw it."""

    said: Said
    author: Phone
    members: set[bytes]
    place: int  # of the message among all that was sent


class Story:
    """One group. Its founder has two devices, which do not know at once what the other one did."""

    def __init__(self, seed: int) -> None:
        self.random = Random(seed)
        self.world = World()
        self.owners = [self.world.phone("alice", number) for number in (1, 2)]
        names = [("bob", 1), ("bob", 2), ("carol", 1), ("dave", 1)]
        self.others = [self.world.phone(name, number) for name, number in names]
        self.facts: list[Fact] = []
        self.gone: set[bytes] = set()  # accounts that went at least once
        self.group = self.owners[0].found()
        self.owners[0].invite(self.group, self.owners[1], *self.others[:2])
        self.world.settle()

    def inside(self, phones: list[Phone]) -> list[Phone]:
        """Those who have the group, even if they were removed and do not know it."""
        return [phone for phone in phones if phone.members(self.group)]

    def newest(self) -> range:
        """The places of what was sent lately."""
        sent = len(self.world.sent)
        return range(max(0, sent - NEWEST_ITEMS), sent)

    # ---- what happens -------------------------------------------------------------------------

    def say(self) -> None:
        author = self.random.choice(self.inside(self.world.phones))
        members = author.members(self.group)
        until_ms = self.random.choice([0, self.world.now_ms + 30 * DAY_MS])
        said = author.say(self.group, f"{len(self.facts)}", until_ms=until_ms)
        self.facts.append(Fact(said, author, members, len(self.world.sent) - 1))

    def invite(self) -> None:
        owner = self.random.choice(self.inside(self.owners))
        owner.invite(self.group, self.random.choice(self.others))

    def remove(self) -> None:
        removed = self.random.choice(self.others)
        self.random.choice(self.inside(self.owners)).remove(self.group, removed)
        self.gone.add(removed.account)

    def leave(self) -> None:
        if others := self.inside(self.others):
            leaving = self.random.choice(others)
            leaving.leave(self.group)
            self.gone.add(leaving.account)

    def restart(self) -> None:
        self.random.choice(self.world.phones).restart()

    def receive(self) -> None:
        """Some messages come to somebody, in any order, perhaps again."""
        phone = self.random.choice(self.world.phones)
        for _ in range(self.random.randint(1, NEWEST_ITEMS)):
            places = self.random.choice([range(len(self.world.sent)), self.newest()])
            phone.receive(self.random.choice(places))
        if self.random.random() < 0.5:
            phone.tend()

    def lose(self) -> None:
        """From now on nobody gets a message any more."""
        self.world.lost.add(self.random.choice(self.newest()))

    def wait(self) -> None:
        self.world.now_ms += self.random.choice([1, 30, 1_500]) * MINUTE_MS

    # ---- what holds in the end ----------------------------------------------------------------

    def end(self) -> None:
        self.world.settle(pauses_ms=PAUSES_MS)
        self.nobody_reads_what_is_not_for_him()
        self.nobody_speaks_for_another()
        self.members_agree()
        self.members_read_what_lasts()
        self.world.betray(self.group)
        self.nobody_reads_what_is_not_for_him()

    def nobody_reads_what_is_not_for_him(self) -> None:
        for fact in self.facts:
            for phone in self.world.phones:
                is_for_him = phone.account in fact.members
                assert is_for_him or fact.said.id not in phone.heard(), (phone, fact)

    def nobody_speaks_for_another(self) -> None:
        told = {fact.said.id: fact.said for fact in self.facts}
        for phone in self.world.phones:
            for found, said in phone.heard().items():
                assert said == told[found]
        for fact in self.facts:
            assert (fact.said.account, fact.said.key) == (fact.author.account, fact.author.key)

    def members_agree(self) -> None:
        members = self.owners[0].members(self.group)
        inside = [one for one in self.inside(self.world.phones) if one.account in members]
        assert {frozenset(phone.members(self.group)) for phone in inside} == {frozenset(members)}
        assert len({phone.device.groups[0].room for phone in inside}) == 1

    def members_read_what_lasts(self) -> None:
        """If neither they nor its author ever went, and they heard of the room and in time."""
        for fact in self.facts:
            if (
                fact.said.until_ms
                or fact.place in self.world.lost
                or fact.author.account in self.gone
            ):
                continue
            room = self.world.sent[fact.place].sealed.room
            for phone in self.inside(self.world.phones):
                is_for_him = phone.account in fact.members - self.gone
                is_in_time = phone.since_ms(self.group) <= fact.said.time_ms
                heard_of_it = room in phone.device.rooms or not self.world.lost
                if phone is not fact.author and is_for_him and is_in_time and heard_of_it:
                    assert fact.said.id in phone.heard(), (phone, fact)


@settings(max_examples=settings.default.max_examples // 3)
@given(st.lists(st.sampled_from(STEPS), min_size=25, max_size=25), st.integers(0, 2**32))
def test_who_reads_what_is_decided_by_who_belongs(steps, seed):
    story = Story(seed)
    for step in steps:
        getattr(story, step)()
    story.end()
