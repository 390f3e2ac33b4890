"""Several replicas in one process, on virtual time, over a network that can misbehave."""

import heapq
import itertools
import random
from dataclasses import dataclass, field

from outcry import consensus
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.validator_set import marked_seed

NETWORK = b"\x07" * 32
GENESIS_CID = cid_of(b"genesis")
START_MS = 1_000_000
ASK_MS = 20
SET_SEED = marked_seed()


def committee_of(count, powers=None, schedule=None, mark=SET_SEED):
    keys = [SigningKey(bytes([index + 1]) * 32) for index in range(count)]
    powers = powers or [1] * count
    members = [
        consensus.Validator(key.public, power) for key, power in zip(keys, powers, strict=True)
    ]
    return keys, consensus.Committee(NETWORK, 1, members, schedule=schedule, mark=mark)


@dataclass
class Member:
    """One validator: its journal, its envelopes and what it committed survive as files would.

    Nodes journal an envelope before a report link that names it leaves: otherwise a blackout
    of everybody could leave a reported envelope that nobody can hand out.
    """

    index: int
    journal: dict = field(default_factory=dict)
    stored: list = field(default_factory=list)
    batches: list = field(default_factory=list)
    envelopes: dict = field(default_factory=dict)
    replica: consensus.Replica | None = None
    checkpoints: list = field(default_factory=list)
    faults: list = field(default_factory=list)
    watched: list = field(default_factory=list)
    lacked: list = field(default_factory=list)
    wake: int | None = None
    fast_ms: int = 0  # its clock before the true one
    reports_later: bool = False  # what arrives is not to be reported yet
    due_ms: int | None = None  # what its execution says of the next block


class World:
    def __init__(
        self, count=5, seed=0, powers=None, timing=None, delay_ms=(1, 8), epoch_ms=0, **committee
    ):
        self.keys, self.committee = committee_of(count, powers, **committee)
        self.genesis = consensus.Genesis(GENESIS_CID, START_MS, self.committee, epoch_ms)
        self.random = random.Random(seed)
        self.anchored_height = 0
        self.timing = timing or consensus.Timing()
        self.delay_ms = delay_ms
        self.now = START_MS
        self.drop = lambda _a, _b, _kind: False
        self.signed = []
        self._queue = []
        self._order = itertools.count()
        self.members = [Member(index) for index in range(count)]
        for member in self.members:
            self.start(member.index)

    # Processes

    def start(self, index, voice=consensus.Voice.SPEAKING, from_epoch=True):
        member = self.members[index]
        key = self.keys[index]
        member.replica = consensus.Replica(
            self.genesis, key, member.envelopes.__contains__, self.timing
        )
        first = self._begin(member) if from_epoch else 0
        del member.batches[first:]
        for wire in member.stored[first:]:
            commit = member.replica.replay(wire)
            member.batches.append(commit.batch)
        now = self.now + member.fast_ms
        self._carry_out(member, member.replica.resume(member.journal, now, voice))
        if voice is consensus.Voice.ASKING:
            self._later(ASK_MS, index, ("ask",))
        for other in self.members:
            if other.index != index and other.replica is not None:
                self._later(1, other.index, consensus.LinkUp(index))

    def _begin(self, member):
        """Begin with the newest epoch whose start block is stored, as nodes do; its height."""
        for _, wire in sorted(member.journal.get("epoch", {}).items(), reverse=True):
            height = consensus.decode_epoch_start(wire).height
            if height <= len(member.stored):
                placed = enumerate(member.batches[:height], 1)
                sequenced = [(above, name) for above, batch in placed for name in batch]
                return member.replica.begin_at(wire, sequenced)
        return 0

    def crash(self, index):
        self.members[index].replica = None

    def submit(self, envelope, to=None):
        """A trader hands `envelope` to some validators; each passes it on as nodes do."""
        name = digest("outcry/test/1", NETWORK, envelope)
        for index in to if to is not None else range(len(self.members)):
            self._later(self.random.randint(*self.delay_ms), index, ("envelope", name, envelope))
        return name

    def post(self, index, event):
        self._later(0, index, event)

    # Time

    def run_for(self, ms):
        end = self.now + ms
        while self._queue and self._queue[0][0] <= end:
            self.now, _, index, event = heapq.heappop(self._queue)
            self._deliver(index, event)
        self.now = end

    def run_until(self, condition, ms=60_000):
        end = self.now + ms
        while not condition() and self.now < end:
            self.run_for(5)
        assert condition(), "the condition was not reached in virtual time"

    def _later(self, ms, index, event):
        heapq.heappush(self._queue, (self.now + ms, next(self._order), index, event))

    def _deliver(self, index, event):
        member = self.members[index]
        if member.replica is None:
            return
        if event == ("ask",):
            event = self._ask(member)
        elif isinstance(event, tuple):
            _, name, envelope = event
            if name in member.envelopes:
                return
            member.envelopes[name] = envelope
            later = frozenset([name]) if member.reports_later else frozenset()
            event = consensus.EnvelopesSeen((name,), later=later)
        if isinstance(event, consensus.Tick):
            if member.wake != self.now:
                return
            member.wake = None
        replica, now = member.replica, self.now + member.fast_ms
        try:
            if not replica.take(event, now):
                assert max(self.now, replica.wake_ms() - member.fast_ms) >= member.wake
                return
            effects = replica.handle(consensus.Tick(), now)
        except consensus.SENDERS_FAULTS as fault:
            member.faults.append(fault)
            effects = replica.handle(consensus.Tick(), now)
        self._carry_out(member, effects)

    # Effects

    def _carry_out(self, member, effects):
        for effect in effects:
            match effect:
                case consensus.Persist(entries):
                    for entry in entries:
                        kept = member.journal.setdefault(entry.kind, {})
                        if entry.kind in consensus.ONCE_KINDS:
                            assert kept.get(entry.key, entry.value) == entry.value, entry.kind
                        kept[entry.key] = entry.value
                case consensus.Broadcast(kind, payload):
                    for other in self.members:
                        if other.index != member.index:
                            self.send(member.index, other.index, kind, payload)
                case consensus.Send(to, kind, payload):
                    self.send(member.index, to, kind, payload)
                case consensus.Finalized(block):
                    member.stored.append(block.wire)
                    member.batches.append(effect.batch)
                    root = digest("outcry/test-root/1", NETWORK, block.cid)
                    executed = consensus.Executed(block.height, root, True, member.due_ms)
                    self.post(member.index, executed)
                case consensus.FetchEnvelopes(ids, reporters):
                    for name in ids:
                        for reporter in reporters:
                            held = self.members[reporter].envelopes.get(name)
                            if held is not None and not self.drop(reporter, member.index, "fetch"):
                                self._later(5, member.index, ("envelope", name, held))
                                break
                case consensus.FetchChain(peer, height):
                    self._answer_chain(member, self.members[peer], height)
                case consensus.CheckpointReached(certificate):
                    member.checkpoints.append(certificate)
                case consensus.WatchBegan(mark):
                    member.lacked.append(mark)
                case consensus.WatchEnded():
                    member.watched.append(self.now)
        wake = max(self.now, member.replica.wake_ms() - member.fast_ms)
        if member.wake is None or wake < member.wake:
            member.wake = wake
            self._later(wake - self.now, member.index, consensus.Tick())

    def send(self, sender, to, kind, payload):
        self.signed.append((sender, kind, payload))
        if not self.drop(sender, to, kind):
            delay = self.random.randint(*self.delay_ms)
            self._later(delay, to, consensus.Received(int(kind), payload, sender))

    def _ask(self, member):
        """What others heard this validator sign, as far as they can be reached."""
        if member.replica.is_asking:
            self._later(ASK_MS, member.index, ("ask",))
        key = self.keys[member.index].public
        asked = (m for m in self.alive() if m is not member)
        heard = [m for m in asked if not self.drop(m.index, member.index, "marks")]
        answers = tuple((m.index, m.replica.marks_of(key)) for m in heard)
        return consensus.MarksArrived(answers, member.replica.committee.epoch, self.anchored_height)

    def _answer_chain(self, member, peer, height):
        if peer.replica is None or self.drop(peer.index, member.index, "chain"):
            return
        tail, high_qc = peer.replica.tail(len(peer.stored))
        blocks = tuple(peer.stored[height:] + tail)
        self._later(10, member.index, consensus.ChainArrived(blocks, high_qc))

    # What tests ask

    def alive(self):
        return [member for member in self.members if member.replica is not None]

    def height(self):
        return min(len(member.stored) for member in self.alive())

    def sequences(self):
        return [[name for batch in m.batches for name in batch] for m in self.alive()]

    def assert_agreement(self):
        shortest = self.height()
        chains = [member.stored[:shortest] for member in self.alive()]
        assert all(chain == chains[0] for chain in chains)
        length = min(len(sequence) for sequence in self.sequences())
        assert len({tuple(sequence[:length]) for sequence in self.sequences()}) == 1
