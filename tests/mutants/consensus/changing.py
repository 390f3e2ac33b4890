"""Real replicas through epochs in which validators come, go and change their keys.

set-in-force  in an epoch those decide, with those keys, whom a block of the epoch before carried
              with the signatures of more than two thirds of the power; without one, those before
no-refusals   what honest validators say is refused by nobody
agreement     all commit the same blocks, and the same order of envelopes
late-votes    a block carries late votes that are new, good, and at most ten rounds old
standing      who enters has no failures as a leader
evidence      who signed two sets for one epoch is accused, once
measured      the witness counts what one finds by counting the committed blocks again
liveness      the epochs go on, and every envelope is executed by the validators of the last one
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from itertools import islice

from outcry import consensus
from outcry.consensus.block import decode_block, make_block
from outcry.consensus.certificate import VOTE_DOMAIN, Vote
from outcry.consensus.evidence import Said, Slot, contradiction, statement
from outcry.consensus.faults import Equivocation, WrongEpoch
from outcry.consensus.late import LateVote, voters_of
from outcry.consensus.participation import Witness
from outcry.consensus.set_agreement import sign_set
from outcry.devnet.lab.simulation.scenario import EAGER
from outcry.devnet.lab.simulation.standin import StandInKey, verify
from outcry.primitives import codec
from outcry.primitives.faults import LocalFault
from outcry.primitives.hashing import digest
from tests.consensus.sets import POLL_MS, SetWorld
from tests.consensus.world import GENESIS_CID, NETWORK, SET_SEED, START_MS
from tests.mutants.engines import BySeed, Finding

EPOCH_MS = 700
LONG_EPOCH_MS = 1_500
PAUSE_MS = 40  # between two envelopes
PATIENCE_MS = 3_000  # beyond the time that the epochs should take
POWER = 100  # of each
SLOW_MS = 400  # how late the votes of the slow one come: more than ten rounds
LATE_ROUNDS_MAX = 10
REPORT_BLOCKS_MAX = 10
BUSY = consensus.Timing(
    idle_interval_ms=60, report_idle_ms=10
)  # a link of everybody in every block
OLD, NEW, ROTATED, FORMER_KEY, NEW_KEY = 0, 6, 2, 2, 7  # see `planned`
SLOW, RESTARTED, EQUIVOCATOR, LIAR = 5, 3, 3, 4
FALSE_ROUND = 10_000  # for proofs of votes that no round saw


def steady(_epoch: int) -> dict[int, tuple[int, int]]:
    """By place: operator and key of who is in the set. Of three all must vote: none is late."""
    return {place: (place, place) for place in range(3)}


def planned(epoch: int) -> dict[int, tuple[int, int]]:
    """Four validators; two more from epoch 3 on; from epoch 5 on operator 6 has the place of
    operator 0, and operator 2 another key."""
    found = {place: (place, place) for place in range(4 if epoch < 3 else 6)}
    if epoch >= 5:
        found |= {OLD: (NEW, NEW), ROTATED: (ROTATED, NEW_KEY)}
    return found


@dataclass(frozen=True)
class Changing(BySeed):
    """`unsure`: in epoch 2 only two validators compute the next set. `liar`: one of the
    validators repeats late votes that are in the chain already. `slow`: in epoch 3, a long one,
    nobody hears proposals of one validator, and its votes come late. `rare`: only a third of
    them get an envelope in epoch 4, which is too few for the others to fetch it. The run ends when
    so many `epochs` have begun."""

    seed: int = 0
    unsure: bool = False
    liar: bool = False
    slow: bool = False
    rare: bool = False
    epochs: int = 6

    @property
    def kind(self) -> str:
        return "sets"

    def run(self) -> Finding | None:
        world = _Sets(8, planned, self)
        return _found(world, self.epochs)

    def calm(self) -> Finding | None:
        return _found(_Sets(3, steady, Changing(self.seed)), 3)


def _found(world: "_Sets", epochs: int) -> Finding | None:
    try:
        world.go_on(epochs)
    except LocalFault as fault:
        return Finding("no-local-fault", str(fault))
    for name, invariant in _INVARIANTS.items():
        for sentence in invariant(world):
            return Finding(name, sentence)
    return None


class _Sets(SetWorld):
    """A world under stand-in signatures that finds validators by their keys."""

    def __init__(
        self, count: int, plan: Callable[[int], dict[int, tuple[int, int]]], given: Changing
    ) -> None:
        self.given, self.wanted_epoch = given, 0
        self.started: list[tuple[int, int, list[consensus.Member], tuple[int, ...]]] = []
        self.submitted: list[bytes] = []
        self.heights: dict[int, int] = {}
        self._half_known = b""
        self.accused: list[tuple[int, int]] = []
        self.changes = plan is planned
        super().__init__(
            count,
            lambda keys, epoch: [
                consensus.Member(bytes([who + 1]) * 20, place, keys[key].public, POWER, 1, b"")
                for place, (who, key) in sorted(plan(epoch).items())
            ],
            epoch_ms=LONG_EPOCH_MS if given.slow else EPOCH_MS,
            timing=EAGER if plan is planned else BUSY,
            seed=given.seed,
        )

    def start(
        self, index: int, voice: consensus.Voice = consensus.Voice.SPEAKING, from_epoch: bool = True
    ) -> None:
        if self.genesis.committee.set is None:
            self.keys = [StandInKey(bytes([number + 1]) * 32) for number in range(len(self.keys))]
            first = consensus.ValidatorSet(1, self.plan(self.keys, 1), SET_SEED)
            committee = consensus.Committee.of(NETWORK, first, verify=verify)
            self.genesis = consensus.Genesis(
                GENESIS_CID, START_MS, committee, self.genesis.epoch_ms
            )
            if self.given.unsure:
                self.computes = lambda who, epoch: who < 2 or epoch != 2
        super().start(index, voice, from_epoch)
        replica = self.members[index].replica
        if self.given.liar and index == LIAR:
            make = replica._proposer.make_block
            replica._proposer.make_block = lambda identity, parent: _repeated(
                make, identity, parent
            )

    # ---- what happens -------------------------------------------------------------------------

    def go_on(self, epochs: int) -> None:
        """Until so many epochs have begun everywhere, or nothing goes on any more."""
        end = self.now + epochs * self.genesis.epoch_ms + PATIENCE_MS
        self.wanted_epoch, happened = epochs, 1
        while self.now < end and min(self.epochs()) < epochs:
            while self.changes and happened < min(self.epochs()):
                happened += 1
                self._happen(happened)
            self.submitted.append(self.submit(b"order %d" % len(self.submitted)))
            self.run_for(PAUSE_MS)
        while self.now < end and not self._is_settled():
            self.run_for(PAUSE_MS)

    def _is_settled(self) -> bool:
        newest = decode_block(self.members[1].stored[-1], NETWORK).epoch
        done = all(len(sequence) >= len(self.submitted) for sequence in self._of_last())
        return done and newest >= self.wanted_epoch

    def _of_last(self) -> list[list[bytes]]:
        """What the validators of the newest set executed."""
        alive = [member for member in self.alive() if member.replica.place is not None]
        return [[name for batch in member.batches for name in batch] for member in alive]

    def _happen(self, epoch: int) -> None:
        if epoch == 2:
            self._equivocate(epoch)
        elif epoch == 4:
            self.crash(OLD)
            self._half_known = b"known to half of them"
            first = (1, ROTATED) if self.given.rare else (1, ROTATED, RESTARTED)
            self.submitted.append(self.submit(self._half_known, to=first))
        elif epoch == 5:
            self._prove_late(epoch - 1)
            self.run_for(60)
            self.crash(RESTARTED)
            self.start(RESTARTED)
            self.compute(self.members[RESTARTED], epoch)
            for some in ((4, 5, NEW) if self.given.rare else (4, 5), (NEW, NEW_KEY)):
                self.submit(self._half_known, to=some)
                self.run_for(200)

    def _equivocate(self, epoch: int) -> None:
        """Somebody signs two other sets, and everybody hears of both."""
        key = self.keys[EQUIVOCATOR]
        self.accused.append((epoch, EQUIVOCATOR))
        for content in (bytes(32), b"\x01" * 32):
            vote = sign_set(key, NETWORK, epoch, content, EQUIVOCATOR)
            for member in self.members:
                if member.index != EQUIVOCATOR:
                    event = consensus.Received(
                        consensus.Kind.SET_VOTE, codec.encode(vote), EQUIVOCATOR
                    )
                    self._later(60, member.index, event)

    def _prove_late(self, epoch: int) -> None:
        """A proof of two votes by the one whose place somebody else has by now."""
        said = []
        for content in (b"one", b"two"):
            body = statement(epoch, FALSE_ROUND, content)
            signed = digest(Slot.VOTE.domain, NETWORK, body)
            said.append(Said(content, self.keys[OLD].sign(signed)))
        proof = contradiction(Slot.VOTE, epoch, FALSE_ROUND, OLD, *said).evidence
        self.accused.append((epoch, OLD))
        for member in self.alive():
            member.replica._pending.note_evidence(proof)

    # ---- who is who ---------------------------------------------------------------------------

    def send(self, sender: int, to: int, kind: int, payload: bytes) -> None:
        """`to` is an index; see `_carry_out`."""
        here, there = (self.members[index].replica for index in (sender, to))
        if here is None or there is None or here.place is None:
            return
        place = there.committee.place_of(self.keys[sender].public)
        if here.committee.place_of(self.keys[to].public) is None:
            return
        slow = self.given.slow and sender == SLOW and here.committee.epoch == 3
        if slow and kind == consensus.Kind.PROPOSAL:
            return
        late = slow and kind == consensus.Kind.VOTE
        delay = self.random.randint(*self.delay_ms) + late * SLOW_MS
        event = consensus.Received(int(kind), payload, here.place if place is None else place)
        self._later(delay, to, event)

    def _later(self, ms: int, index: int, event: object) -> None:
        if isinstance(event, consensus.LinkUp):  # a process that starts is named by its place
            there = self.members[index].replica
            place = there.committee.place_of(self.keys[event.validator].public)
            if place is None:
                return
            event = consensus.LinkUp(place)
        super()._later(ms, index, event)

    def _deliver(self, index: int, event: object) -> None:
        """Who commits nothing asks for blocks, also as a validator: its set may be over."""
        member = self.members[index]
        if event == ("poll",) and member.replica is not None and member.replica.place is not None:
            height = member.replica.height
            if self.heights.get(index) == height:
                super()._carry_out(member, [consensus.FetchChain(1, height)])
            self.heights[index] = height
            self._later(POLL_MS, index, event)
        else:
            super()._deliver(index, event)

    def _index(self, replica: object, place: int) -> int:
        """Who holds a place; somebody else where nobody does in the set that is known here."""
        members = replica.committee.set  # type: ignore[attr-defined]
        found = members.at(place)
        public = b"" if found is None else found.consensus
        return next((i for i, key in enumerate(self.keys) if key.public == public), 1)

    def _carry_out(self, member, effects) -> None:
        replica, translated = member.replica, []
        for effect in effects:
            if isinstance(effect, consensus.FetchChain):
                index = self._index(replica, effect.peer)
                index = 1 if self.members[index].replica is None else index
                effect = replace(effect, peer=index)  # by index from here on
            elif isinstance(effect, consensus.EpochStarted):
                standing = tuple(item.count for item in replica._state._root.standing)
                members = list(effect.set.members)
                self.started.append((member.index, effect.epoch, members, standing))
            elif getattr(effect, "to", None) is not None:
                effect = replace(effect, to=self._index(replica, effect.to))
            translated.append(effect)
        super()._carry_out(member, translated)

    def chain(self) -> list[consensus.Block]:
        """What validator 1 committed: it is in every set."""
        return [decode_block(wire, NETWORK) for wire in self.members[1].stored]

    def sets(self) -> dict[int, consensus.ValidatorSet]:
        """By epoch, those in force, as the chain says."""
        found = {1: self.genesis.committee.set}
        for block in self.chain():
            found.setdefault(block.epoch, found[max(found)].succeeded(block.epoch))
            if block.change is not None:
                found[block.epoch + 1] = block.change.following()
        newest = self.chain()[-1].epoch
        found.setdefault(newest + 1, found[newest].succeeded(newest + 1))
        return found


def _repeated(make, identity, parent) -> consensus.Block:
    """The block that would be built, with late votes that an ancestor carries already."""
    block = make(identity, parent)
    again = [
        LateVote(item.round, voter.voter, voter.signature)
        for item in parent.certified
        if block.qc.round == item.round
        for voter in block.qc.signatures
    ]
    if parent.block is not None and parent.block.qc.round and not parent.ended:
        qc = parent.block.qc
        again = [LateVote(qc.round, item.voter, item.signature) for item in qc.signatures]
    if not again:
        return block
    return make_block(
        identity.key,
        NETWORK,
        round_=block.round,
        height=block.height,
        author=block.author,
        time_ms=block.time_ms,
        qc=block.qc,
        tc=block.tc,
        link_wires=list(block.link_wires),
        late=again,
        checkpoint=block.checkpoint,
        change=block.change,
        evidence=list(block.evidence),
        end=block.end,
        handover=block.handover,
    )


# ---- the invariants -----------------------------------------------------------------------------


def _no_refusals(world: _Sets) -> Iterator[str]:
    for member in world.members:
        for fault in member.faults:
            old = isinstance(fault, WrongEpoch | Equivocation)
            if not old and not world.given.liar:
                yield f"{member.index} refused: {type(fault).__name__}: {fault}"


def _agreement(world: _Sets) -> Iterator[str]:
    first = world.members[1]
    for member in world.members:
        count = min(len(member.stored), len(first.stored))
        if member.stored[:count] != first.stored[:count]:
            yield f"{member.index} has other blocks than 1"
        if member.batches[:count] != first.batches[:count]:
            yield f"{member.index} has another order than 1"


def _set_in_force(world: _Sets) -> Iterator[str]:
    sets = world.sets()
    for block in world.chain():
        members = sets[block.epoch]
        author = members.at(block.author)
        signed = digest(Slot.PROPOSAL.domain, NETWORK, block.body())
        if author is None or not verify(author.consensus, signed, block.signature):
            yield f"block {block.height} is not by a validator of epoch {block.epoch}"
        if block.change is None:
            continue
        following = block.change.following()
        if following.members != world.plan(world.keys, block.epoch + 1):
            yield f"block {block.height} carries a set that nobody computed"
        power = sum(members.at(item.voter).power for item in block.change.signatures)
        if 3 * power <= 2 * sum(members.powers()):
            yield f"block {block.height} carries a set that {power} of the power signed"
    for index, epoch, members, _ in world.started:
        if epoch in sets and members != sets[epoch].members:
            yield f"{index} began epoch {epoch} with a set that is not in force"


def _late_votes(world: _Sets) -> Iterator[str]:
    known: dict[tuple[int, int], int] = {}
    blocks: dict[tuple[int, int], bytes] = {}
    sets = world.sets()
    for block in world.chain():
        if block.qc.round:
            slot = block.epoch, block.qc.round
            known[slot], blocks[slot] = voters_of(block.qc), block.qc.block
        for late in block.late:
            slot = block.epoch, late.round
            if slot not in known or known[slot] >> late.voter & 1:
                yield f"block {block.height} repeats the vote of {late.voter} in {late.round}"
                continue
            if block.round - late.round > LATE_ROUNDS_MAX:
                yield f"block {block.height} of {block.round} counts a vote of {late.round}"
            vote = Vote(*slot, blocks[slot], late.voter, late.signature)
            key = sets[block.epoch].at(late.voter).consensus
            if not verify(key, digest(VOTE_DOMAIN, NETWORK, vote.body()), late.signature):
                yield f"block {block.height} has a late vote that {late.voter} did not sign"
            known[slot] |= 1 << late.voter


def _standing(world: _Sets) -> Iterator[str]:
    sets = world.sets()
    for index, epoch, members, standing in world.started:
        before = {item.consensus for item in sets[epoch - 1].members}
        for member in members:
            if member.consensus not in before and standing[member.place]:
                yield f"{index}: {member.place} enters epoch {epoch} with failures"


def _evidence(world: _Sets) -> Iterator[str]:
    shown = Counter((item.epoch, item.signer) for b in world.chain() for item in b.evidence)
    for (epoch, signer), times in shown.items():
        if times > 1:
            yield f"validator {signer} is accused {times} times for epoch {epoch}"
    for accused in world.accused:
        if accused not in shown:
            yield f"validator {accused[1]} contradicted itself in {accused[0]}, and nobody says so"


def _measured(world: _Sets) -> Iterator[str]:
    witness, sets = Witness.first(world.genesis.committee), world.sets()
    epochs: dict[int, list[consensus.Block]] = defaultdict(list)
    for block in world.chain():
        epochs[block.epoch].append(block)
        found = witness.see(block)
        if found is None:
            continue
        blocks, members = epochs[found.epoch], sets[found.epoch].members
        skipped = blocks[-1].round - len(blocks)
        missed = {
            member.place: found.duties[member.operator]["propose"].chances
            for member in members
            if not found.duties[member.operator]["propose"].hits
        }
        if sum(duty["propose"].chances for duty in found.duties.values()) < blocks[-1].round:
            yield f"epoch {found.epoch}: {skipped} rounds were skipped, others are counted"
        for place, chances in missed.items():
            if abs(chances - blocks[-1].round / len(members)) > 1:
                yield f"epoch {found.epoch}: {place} never led, and {chances} turns are missed"
        for member in members:
            duties = found.duties[member.operator]
            counted = {name: (tally.hits, tally.chances) for name, tally in duties.items()}
            expected = _counted_again(blocks, member.place)
            led = counted.pop("propose")[0]
            if counted != expected or led != sum(b.author == member.place for b in blocks):
                yield f"epoch {found.epoch}, {member.place}: {counted}, not {expected}"
        guilty = {sets[item.epoch].at(item.signer).operator for b in blocks for item in b.evidence}
        if guilty != {item.operator for item in found.convicted}:
            yield f"epoch {found.epoch}: others are convicted than the proofs name"


def _counted_again(blocks: list[consensus.Block], place: int) -> dict[str, tuple[int, int]]:
    """(hits, chances) at voting and reporting."""
    votes: dict[int, bool] = {}
    for block in blocks:
        if block.qc.round:
            votes[block.qc.round] = any(item.voter == place for item in block.qc.signatures)
        for late in block.late:
            votes[late.round] |= late.voter == place
    linked = [any(link.author == place for link in block.links) for block in blocks]
    windows = [
        any(islice(linked, end - REPORT_BLOCKS_MAX, end))
        for end in range(REPORT_BLOCKS_MAX, len(blocks) + 1)
    ]
    return {
        "vote": (sum(votes.values()), len(votes)),
        "report": (sum(windows), len(windows)),
        "open": (0, 0),  # nothing is sealed here
        "store": (0, 0),  # nobody has leased anything
    }


def _liveness(world: _Sets) -> Iterator[str]:
    if min(world.epochs()) < world.wanted_epoch:
        yield f"the network stands still in epoch {min(world.epochs())}"
    missing = max(len(world.submitted) - len(sequence) for sequence in world._of_last())
    if missing > 0:
        yield f"{missing} of {len(world.submitted)} envelopes are not executed"


_INVARIANTS = {
    "set-in-force": _set_in_force,
    "no-refusals": _no_refusals,
    "agreement": _agreement,
    "late-votes": _late_votes,
    "standing": _standing,
    "evidence": _evidence,
    "measured": _measured,
    "liveness": _liveness,
}
