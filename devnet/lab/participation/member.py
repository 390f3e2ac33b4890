"""One validator of the simulated network: a real replica, and a real execution of its own.

    member = Member(number, habit, foundation)
    member.start(now_ms)
    messages = member.step(events, now_ms)

It does what `node.agreement.driver` and `node.execution.ledger` do, without waiting: what the
replica wants durable goes into a dictionary, committed blocks go through `node.execution.executor`
with this member's own `Exchange` and `Participation`, and roots and computed sets go back to the
replica. A crash loses the replica; journal, stored blocks and execution are what its disk keeps.
"""

from collections import deque
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field

from outcry import consensus
from outcry.consensus.faults import JournalContradiction
from outcry.devnet.lab.participation.profiles import Habit, Setting
from outcry.exchange import Admitted, BlockResult, Exchange, Refused
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.execution.executor import Execution
from outcry.node.execution.state import State, first_upgrades
from outcry.node.validators.participation import Participation
from outcry.primitives import codec
from outcry.primitives.evm.eip712 import Domain

CHAIN_BLOCKS_ITEMS_MAX = (
    128  # blocks in one answer, as in `node.sync.wire`; the rest is asked again
)
EPOCHS_KEPT = 2  # of the journal; what is older is never asked for
_EPOCH_BYTES = 8
_UNSLOTTED = frozenset({"safety"})

Judge = Callable[[bytes], Admitted | Refused]


@dataclass(frozen=True)
class Foundation:
    """The common start of all members. `judge` is pure: its verdicts are the same for everybody."""

    genesis: NetworkGenesis
    agreement: Callable[[], consensus.Genesis]
    timing: consensus.Timing
    domain: Domain
    judge: Judge
    numbers: dict[bytes, int]
    """Members by operator."""


@dataclass(frozen=True, slots=True)
class Heard:
    """A message that came from another member."""

    kind: int
    payload: bytes
    sender: int


@dataclass(frozen=True, slots=True)
class Arrived:
    """Envelopes that came from a trader or another member, in order."""

    wires: tuple[bytes, ...]


@dataclass(frozen=True, slots=True)
class Linked:
    """The event that the link to another member came up."""

    other: int


@dataclass(frozen=True, slots=True)
class Said:
    """A message that leaves to other members."""

    to: tuple[int, ...]
    kind: int
    payload: bytes


@dataclass(frozen=True, slots=True)
class Wanted:
    """A request to the members `of` for blocks above `height`, or for these envelopes."""

    of: tuple[int, ...]
    height: int
    envelopes: tuple[bytes, ...] = ()


@dataclass(slots=True)
class _Disk:
    """The data that survives a crash."""

    journal: dict[str, dict[bytes, bytes]] = field(default_factory=dict)
    blocks: list[bytes] = field(default_factory=list)
    roots: list[bytes] = field(default_factory=list)
    batches: dict[int, tuple[bytes, ...]] = field(default_factory=dict)
    sets: dict[int, bytes] = field(default_factory=dict)


Input = Heard | Arrived | Linked | consensus.Event
Output = Said | Wanted


class Member:
    """One validator, in the set or not. `on_block` hears of every executed block."""

    def __init__(
        self,
        number: int,
        habit: Habit,
        foundation: Foundation,
        on_block: Callable[[BlockResult], None] | None = None,
    ) -> None:
        self.number = number
        self.habit = habit
        self.replica: consensus.Replica | None = None
        self.wake_at: int | None = None
        self.fetch: Callable[[Iterable[bytes]], dict[bytes, bytes]] = lambda _ids: {}
        self.epoch = 0
        self.doubles = 0
        self.refused = 0
        self._foundation = foundation
        self._disk = _Disk()
        self._held: dict[bytes, bytes] = {}
        self._done: set[bytes] = set()
        self._verdicts: dict[bytes, Admitted | Refused] = {}
        self._places: dict[int, int] = {}
        self._numbers: dict[int, int] = {}
        self._operators: dict[int, bytes] = {}
        genesis, agreement = foundation.genesis, foundation.agreement()
        exchange = Exchange(
            genesis.exchange, foundation.domain.network, genesis.validators, genesis.vault
        )
        self.participation = Participation(genesis, agreement.committee)
        self.execution = Execution(
            State(exchange, self.participation, first_upgrades(genesis, agreement.committee)),
            foundation.domain,
            on_result=on_block or _unheard,
        )
        self._disk.sets[1] = codec.encode(self.participation.in_force)

    # The process

    def start(self, now_ms: int) -> list[Output]:
        """The process starts: the replica is made from what the disk holds."""
        foundation, disk = self._foundation, self._disk
        genesis = foundation.agreement()
        replica = consensus.Replica(
            genesis,
            self.habit.operator.signer,
            self._held.__contains__,
            self.habit.timing(foundation.timing),
        )
        self.replica, self.wake_at = replica, None
        first = self._begin(replica)
        for wire in disk.blocks[first:]:
            replica.replay(wire)
        self._meet()
        events: deque[Input] = deque()
        out = self._carry_out(replica.resume(disk.journal, now_ms), events)
        waiting = tuple(name for name in self._held if name not in self._done)
        events.append(consensus.EnvelopesSeen(waiting))
        if self.execution.next_set is not None:
            events.append(consensus.SetComputed(self.execution.next_set))
        return out + self.step(events, now_ms)

    def _begin(self, replica: consensus.Replica) -> int:
        """Begin with the newest epoch whose start block is stored, as nodes do; its height."""
        disk = self._disk
        for _, wire in sorted(disk.journal.get("epoch", {}).items(), reverse=True):
            height = consensus.decode_epoch_start(wire).height
            if height <= len(disk.blocks):
                known = ((at, name) for at, ids in disk.batches.items() for name in ids)
                return replica.begin_at(wire, [item for item in known if item[0] <= height])
        return 0

    def crash(self) -> None:
        """The process ends: what its memory held is lost."""
        self.replica = self.wake_at = None

    def step(self, events: Iterable[Input], now_ms: int) -> list[Output]:
        """Handle what has come, and all that follows from it at once."""
        out: list[Output] = []
        queue: deque[Input] = deque(events)
        while queue and self.replica is not None:
            event = self._heard(queue.popleft())
            if event is None:
                continue
            try:
                effects = self.replica.handle(event, now_ms)
            except consensus.SENDERS_FAULTS:
                self.refused += 1
                effects = self.replica.handle(consensus.Tick(), now_ms)
            out += self._carry_out(effects, queue)
        return out

    def _heard(self, event: Input) -> consensus.Event | None:
        """The event for the replica; None if it hears nothing of this."""
        if isinstance(event, Heard):
            place = self._places.get(event.sender)
            if place is None or self.replica is None:
                return None  # no stream is open to somebody outside the set
            if self.habit.listens and not self.habit.hears(
                event.kind, event.payload, self._setting(place)
            ):
                return None
            return consensus.Received(event.kind, event.payload, place)
        if isinstance(event, Arrived):
            return consensus.EnvelopesSeen(tuple(self._keep(event.wires)))
        if isinstance(event, Linked):
            place = self._places.get(event.other)
            return None if place is None else consensus.LinkUp(place)
        return event

    def _keep(self, wires: Iterable[bytes]) -> list[bytes]:
        fresh = []
        for wire in wires:
            verdict = self._foundation.judge(wire)
            if isinstance(verdict, Admitted) and verdict.id not in self._held:
                self._held[verdict.id] = wire
                self._verdicts[verdict.id] = verdict
                fresh.append(verdict.id)
        return fresh

    # Effects

    def _carry_out(self, effects: Iterable[consensus.Effect], queue: deque[Input]) -> list[Output]:
        """Do what the replica asks for; what follows for itself goes into `queue`."""
        out: list[Output] = []
        for effect in effects:
            match effect:
                case consensus.Persist(entries):
                    self._write(entries)
                case consensus.Broadcast(kind, payload):
                    others = tuple(n for n in self._places if n != self.number)
                    out += self._say(others, kind, payload)
                case consensus.Send(to, kind, payload):
                    if to in self._numbers:
                        out += self._say((self._numbers[to],), kind, payload)
                case consensus.Finalized():
                    queue.extend(self._execute(effect))
                case consensus.EpochStarted():
                    self._meet()
                    self._prune()
                case consensus.FetchChain(peer, height):
                    if peer in self._numbers:
                        out.append(Wanted((self._numbers[peer],), height))
                case consensus.FetchEnvelopes(ids, reporters):
                    known = tuple(self._numbers[p] for p in reporters if p in self._numbers)
                    out.append(Wanted(known, 0, ids))
                case consensus.DoubleSeen():
                    self.doubles += 1
                case _:
                    pass
        return out

    def _write(self, entries: Iterable[consensus.Entry]) -> None:
        """Write entries to the simulated journal.

        Errors: `JournalContradiction` when something is signed twice in one slot.
        """
        for entry in entries:
            slots = self._disk.journal.setdefault(entry.kind, {})
            if (
                slots.get(entry.key, entry.value) != entry.value
                and entry.kind in consensus.ONCE_KINDS
            ):
                raise JournalContradiction(f"a second {entry.kind} for one slot")
            slots[entry.key] = entry.value

    def _say(self, to: tuple[int, ...], kind: int, payload: bytes) -> list[Output]:
        if not self.habit.speaks or self.replica is None or self.replica.place is None:
            return [Said(to, int(kind), payload)]
        setting = self._setting(self.replica.place)
        outgoing = self.habit.says(int(kind), payload, setting)
        return [Said(to, what, data) for what, data in outgoing]

    def _setting(self, place: int) -> Setting:
        assert self.replica is not None
        return Setting(self._operators.get(place, b""), place, self.replica.committee)

    def _meet(self) -> None:
        """An epoch has begun: its validators are who this member talks with."""
        if self.replica is None or self.replica.committee.set is None:
            return
        numbers = self._foundation.numbers
        found = self.replica.committee.set
        self._operators = {item.place: item.operator for item in found.members}
        self._numbers = {item.place: numbers[item.operator] for item in found.members}
        self._places = {number: place for place, number in self._numbers.items()}
        self.epoch = self.replica.committee.epoch

    def _prune(self) -> None:
        """Forget the slots of epochs that are long over."""
        oldest = (self.epoch - EPOCHS_KEPT + 1).to_bytes(_EPOCH_BYTES, "big")
        for kind, slots in self._disk.journal.items():
            if kind not in _UNSLOTTED:
                for key in [key for key in slots if key[:_EPOCH_BYTES] < oldest]:
                    del slots[key]

    # Execution

    def _execute(self, commit: consensus.Finalized) -> list[consensus.Event]:
        """Record and execute a committed block; return the replica's events for it."""
        disk, block = self._disk, commit.block
        missing = [name for name in commit.batch if name not in self._held]
        if missing:
            self._keep(self.fetch(missing).values())
        verdicts = tuple(self._verdicts[name] for name in commit.batch)
        wires = tuple(self._held[name] for name in commit.batch)
        done = self.execution.execute(commit, wires, verdicts)
        disk.blocks.append(block.wire)
        disk.roots.append(done.result.root)
        if commit.batch:
            disk.batches[block.height] = commit.batch
            self._done.update(commit.batch)
        events: list[consensus.Event] = [
            consensus.Executed(block.height, done.result.root, done.is_checkpoint)
        ]
        if done.next_set is not None:
            in_force = self.participation.in_force
            disk.sets[in_force.epoch] = codec.encode(in_force)
            events.append(consensus.SetComputed(done.next_set))
        return events

    # For others

    @property
    def place(self) -> int | None:
        """Its place in the set; None while it is in none, or does not run."""
        return None if self.replica is None else self.replica.place

    @property
    def height(self) -> int:
        """Blocks executed."""
        return len(self._disk.blocks)

    @property
    def roots(self) -> list[bytes]:
        """State roots by height, from 1 on."""
        return self._disk.roots

    @property
    def sets(self) -> dict[int, bytes]:
        """The sets that were in force, by epoch, as its execution saw them."""
        return self._disk.sets

    @property
    def neighbours(self) -> list[int]:
        """The members of the present set."""
        return list(self._places)

    def chain_above(self, height: int) -> consensus.ChainArrived | None:
        """Blocks for a member that lacks them."""
        if self.replica is None:
            return None
        network = self._foundation.domain.network
        blocks = self._disk.blocks[height : height + CHAIN_BLOCKS_ITEMS_MAX + 1]
        if len(blocks) <= CHAIN_BLOCKS_ITEMS_MAX:
            tail, high_qc = self.replica.tail(height + len(blocks))
            blocks = blocks + tail
            if len(blocks) <= CHAIN_BLOCKS_ITEMS_MAX:
                return consensus.ChainArrived(tuple(blocks), high_qc)
        # The next block carries the certificate of the last one that fits.
        following = consensus.decode_block(blocks[CHAIN_BLOCKS_ITEMS_MAX], network)
        return consensus.ChainArrived(tuple(blocks[:CHAIN_BLOCKS_ITEMS_MAX]), following.qc)

    def decoded_blocks(self) -> list[consensus.Block]:
        """All blocks that it executed."""
        network = self._foundation.domain.network
        return [consensus.decode_block(wire, network) for wire in self._disk.blocks]

    def envelopes(self, ids: Iterable[bytes]) -> dict[bytes, bytes]:
        """The bytes of those envelopes that it holds."""
        return {name: self._held[name] for name in ids if name in self._held}


def _unheard(_result: BlockResult) -> None:
    """Nobody listens."""
