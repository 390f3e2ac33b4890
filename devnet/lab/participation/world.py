"""The simulated network: members on virtual time, a network with delays, operators who ask.

    world = World(full_cast(), blocks=24, seed=1)
    for epoch in world.run(epochs=200): ...
    history = world.history()

Every member has a replica, an exchange and an account of participation of its own; they share
nothing but verdicts on envelopes, which are a pure function of their bytes. Chance comes from the
seed alone. An epoch's habits, outages and requests begin when the first member executes its first
block.
"""

import heapq
import random
from collections.abc import Iterable, Iterator
from enum import Enum
from functools import lru_cache

import structlog

from outcry.consensus import Committee, Genesis, Observed, Tick, Timing
from outcry.consensus.participation import POWER_TOTAL
from outcry.devnet.faults import ParticipationStalled
from outcry.devnet.lab.participation.cast import RESERVE, STAKE_UNITS_MIN, Cast
from outcry.devnet.lab.participation.history import History, MemberTrace
from outcry.devnet.lab.participation.member import (
    Arrived,
    Foundation,
    Heard,
    Input,
    Judge,
    Linked,
    Member,
    Output,
    Said,
    Wanted,
)
from outcry.devnet.lab.participation.recorder import Recorder
from outcry.devnet.lab.simulation import standin
from outcry.exchange import Admitted, BlockResult, Entry, Observation, Refused, judge
from outcry.exchange.money.inbox import deposited
from outcry.exchange.money.system_accounts import reserve_address
from outcry.exchange.types.actions import Action, Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.block import ENTRIES_PER_OBSERVATION_ITEMS_MAX
from outcry.exchange.types.faults import StateCorrupt
from outcry.exchange.types.genesis import (
    DEVELOPMENT_CHAINS,
    FEE_SHARE_DEFAULT_PPM,
    INFLATION_DEFAULT_PPM,
    NO_VAULT,
    ExchangeGenesis,
    Market,
    OperatorGenesis,
    StakingGenesis,
    Token,
)
from outcry.exchange.types.network import NetworkGenesis, TokenContract
from outcry.primitives import codec
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.protocol_versions import PROTOCOL_VERSION

EPOCH_MS = 60_000  # as in a devnet; virtual, so it costs nothing
log = structlog.get_logger(__name__)

START_MS = 1_700_000_000_000
QUANTUM_MS = 5  # messages arrive in these steps, and a member takes all that have come at once
DELAY_QUANTA = (1, 8)  # what a message takes
FETCH_QUANTA = 4  # what an answer with blocks or envelopes takes
POLL_BLOCKS = 2  # a member outside the set asks for new blocks every N idle intervals
ORDERED_BLOCKS = 5  # extra blocks that an epoch's orders bring: they do not wait
STALLED_MS = 5 * EPOCH_MS  # no new epoch for so long: the chain stands, and the run ends with E925
VERDICTS_ITEMS_MAX = 4_096  # verdicts on envelopes kept; older ones are computed again
AUTHORIZE_EPOCH = 2  # when owners authorise their trading keys: their deposits are there by then
TRADING_EPOCH = 3  # from when on the traders trade, once an epoch
UNBONDING_EPOCHS = 4
ORDER_LOTS = 1_000
ORDER_TICKS = 10_000
_NO_NETWORK = bytes(32)


class _Turn(Enum):
    """An event of a member's process."""

    START = "start"
    CRASH = "crash"
    WAKE = "wake"
    POLL = "poll"


Happening = Input | _Turn


class World:
    """The simulated network of a participation run; an epoch has about `blocks` blocks."""

    def __init__(self, cast: Cast, *, blocks: int, seed: int) -> None:
        self._cast = cast
        self._seed = seed
        self._random = random.Random(f"participation/{seed}")
        self.now = START_MS
        self._block_ms = EPOCH_MS // max(1, blocks - ORDERED_BLOCKS) // QUANTUM_MS * QUANTUM_MS
        self._times: list[int] = []
        self._due: dict[int, list[tuple[int, Happening]]] = {}
        self._messages = 0
        genesis = self._genesis()
        self._domain = genesis.domain()
        self._deposits = self._deposited()
        self._observed = 0
        self._begun = 0
        self._outages: dict[int, int] = {}
        numbers = {part.operator.address: number for number, part in enumerate(cast.parts)}
        foundation = Foundation(
            genesis=genesis,
            agreement=lambda: _agreement(genesis),
            timing=self._timing(),
            domain=self._domain,
            judge=self._judged(),
            numbers=numbers,
        )
        self.members = {
            number: Member(number, part.habit, foundation, self._on_block if number == 0 else None)
            for number, part in enumerate(cast.parts)
            if part.has_node
        }
        for member in self.members.values():
            member.fetch = self._fetch
        first = self.members[0]
        self._recorder = Recorder(cast, first.execution.exchange, first.participation)
        self._recorder.begin()

    # The start

    def _timing(self) -> Timing:
        """Idle intervals fill an epoch with the wanted number of blocks; patience goes beyond."""
        return Timing(
            idle_interval_ms=self._block_ms,
            report_idle_ms=3 * self._block_ms,
            round_timeout_ms=2 * self._block_ms,
            resend_ms=2 * self._block_ms,
        )

    def _genesis(self) -> NetworkGenesis:
        """A network with a seat for each node, whose limits count in epochs instead of days."""
        founders = self._cast.founders
        share, rest = divmod(POWER_TOTAL, len(founders))
        powers = [share + (place < rest) for place in range(len(founders))]
        staking = StakingGenesis(
            token=0,
            stake_min=STAKE_UNITS_MIN,
            operators=[
                OperatorGenesis(part.operator.address, part.operator.stake) for part in founders
            ],
            inflation_ppm=INFLATION_DEFAULT_PPM,
            fee_share_ppm=FEE_SHARE_DEFAULT_PPM,
            unbonding_epochs=UNBONDING_EPOCHS,
            seats=sum(part.has_node for part in self._cast.parts),
        )
        exchange = ExchangeGenesis(
            chain_id=min(DEVELOPMENT_CHAINS),
            tokens=[Token("XOM", 8), Token("USD", 6)],
            markets=[Market("XOM-USD", 0, 1, 10**6, 1, 1_000, 2_000)],
            fee_account=digest("outcry/simulated-fees/1", _NO_NETWORK)[:20],
            powers=powers,
            rollup_interval_ms=EPOCH_MS,
            staking=staking,
            vault_version=NO_VAULT,
        )
        return NetworkGenesis(
            name="participation",
            time_ms=START_MS,
            exchange=exchange,
            validators=[
                part.operator.validator(power) for part, power in zip(founders, powers, strict=True)
            ],
            vault=b"\x01" * 20,
            vault_block=1,
            contracts=[TokenContract(b"\x02" * 20, 1), TokenContract(b"\x03" * 20, 1)],
            epoch_ms=EPOCH_MS,
            version=PROTOCOL_VERSION,
        )

    def _judged(self) -> Judge:
        domain = self._domain

        @lru_cache(VERDICTS_ITEMS_MAX)
        def judged(wire: bytes) -> Admitted | Refused:
            return judge(wire, domain)

        return judged

    def _deposited(self) -> list[Entry]:
        """The deposits before the first block: stakes, funds, and the reserve."""
        network = self._domain.network
        wanted = [(part.operator.address, 0, part.operator.funds) for part in self._cast.parts]
        wanted.append((reserve_address(network), 0, RESERVE))
        for trader in self._cast.traders:
            wanted += [(trader.address, token, trader.funds) for token in (0, 1)]
        return deposited(wanted)

    # Time

    def run(self, epochs: int) -> Iterator[int]:
        """Let time pass until epoch `epochs` has begun everywhere; yields each one that begins.

        Errors: `ParticipationStalled`.
        """
        for number, member in self.members.items():
            if member.habit.runs(1):
                self._carry_out(number, member.start(self.now))
            self._later(self._block_ms, number, _Turn.POLL)
        self._epoch_begins(1)
        self._begun = 1
        yield 1
        last_ms = self.now
        while not self._is_over(epochs):
            self._pass()
            if self._recorder.epochs[-1].epoch > self._begun:
                self._begun = self._recorder.epochs[-1].epoch
                last_ms = self.now
                self._epoch_begins(self._begun)
                yield self._begun
            if self.now > last_ms + STALLED_MS:
                raise ParticipationStalled(self._begun, self.members[0].height)

    def _is_over(self, epochs: int) -> bool:
        if self._begun < epochs:
            return False
        running = [member for member in self.members.values() if member.place is not None]
        return min(member.participation.epoch for member in running) >= epochs

    def _pass(self) -> None:
        """The next instant at which something happens."""
        self.now = heapq.heappop(self._times)
        by_member: dict[int, list[Happening]] = {}
        for number, event in self._due.pop(self.now):
            by_member.setdefault(number, []).append(event)
        for number, events in by_member.items():
            self._happen(number, events)

    def _later(self, ms: int, number: int, event: Happening) -> None:
        at_ms = self.now + max(QUANTUM_MS, -(-ms // QUANTUM_MS) * QUANTUM_MS)
        due = self._due.get(at_ms)
        if due is None:
            self._due[at_ms] = due = []
            heapq.heappush(self._times, at_ms)
        due.append((number, event))

    def _happen(self, number: int, events: list[Happening]) -> None:
        member = self.members[number]
        inputs: list[Input] = []
        for event in events:
            if event is _Turn.POLL:
                self._poll(member)
            elif event is _Turn.CRASH:
                member.crash()
            elif event is _Turn.START:
                self._start(number)
            elif event is _Turn.WAKE:
                if member.wake_at == self.now:
                    member.wake_at = None
                    inputs.append(Tick())
            else:
                inputs.append(event)
        if inputs and member.replica is not None:
            self._carry_out(number, member.step(inputs, self.now))

    def _poll(self, member: Member) -> None:
        """A member outside the set asks one inside for new blocks."""
        self._later(POLL_BLOCKS * self._block_ms, member.number, _Turn.POLL)
        others = [other for other in member.neighbours if other != member.number]
        if member.replica is not None and member.place is None and others:
            peer = self._random.choice(others)
            self._answer(member.number, Wanted((peer,), member.height))

    # Processes

    def _start(self, number: int) -> None:
        member = self.members[number]
        if member.replica is not None or not member.habit.runs(self._begun):
            return
        self._carry_out(number, member.start(self.now))
        for other in self.members:
            if other != number:
                self._later(QUANTUM_MS, other, Linked(number))
                self._later(QUANTUM_MS, number, Linked(other))

    def _epoch_begins(self, epoch: int) -> None:
        """Habits, processes and operators go by the epoch of the first member."""
        for number, member in self.members.items():
            habit = member.habit
            habit.begin(epoch, self._random)
            if not habit.runs(epoch):
                member.crash()
                continue
            self._start(number)
            outage = habit.outage(epoch)
            if outage is not None:
                self._later(int(outage[0] * EPOCH_MS), number, _Turn.CRASH)
                self._later(int(outage[1] * EPOCH_MS), number, _Turn.START)
        self._observe()
        self._ask(epoch)

    # Operators, traders and the chain

    def _observe(self) -> None:
        """Every member sees the vault's deposits on its own EVM node, and reports the next."""
        next_index = self.members[0].execution.exchange.inbox.next_index
        shown = self._deposits[next_index : next_index + ENTRIES_PER_OBSERVATION_ITEMS_MAX]
        if not shown:
            return
        last = shown[-1]
        # The vault has every rollup block at once: what it lacks holds up no stake.
        fields = 1 + next_index, bytes(32), last.index + 1, last.accumulator, shown
        seen = Observation(*fields, AMOUNT_MAX)
        for number in self.members:
            self._later(QUANTUM_MS, number, Observed(codec.encode(seen)))
        self._observed = last.index + 1

    def _on_block(self, result: BlockResult) -> None:
        self._recorder.see(result)
        next_index = self.members[0].execution.exchange.inbox.next_index
        if self._observed == next_index < len(self._deposits):
            self._observe()

    def _ask(self, epoch: int) -> None:
        """Send the operators' requests for this epoch, and the epoch's trade."""
        exchange, network = self.members[0].execution.exchange, self._domain.network
        wires: list[bytes] = []
        operators = [part.operator for part in self._cast.parts]
        if epoch == AUTHORIZE_EPOCH:
            everybody = (*operators, *self._cast.traders)
            wires += [item.authorization(self._domain, self.now) for item in everybody]
        if epoch > AUTHORIZE_EPOCH:
            for part in self._cast.parts:
                seen = self._recorder.registration(part.operator.address)
                actions = part.habit.wishes(epoch, seen, network)
                if actions:
                    wires.append(part.operator.envelope(self._domain, exchange.height, actions))
        if epoch >= TRADING_EPOCH:
            sides = (Side.BUY, Side.SELL) if epoch % 2 else (Side.SELL, Side.BUY)
            for trader, side in zip(self._cast.traders, sides, strict=True):
                order: list[Action] = [_order(side)]
                wires.append(trader.envelope(self._domain, exchange.height, order))
        if wires:
            for number in self.members:
                self._later(self._delay_ms(), number, Arrived(tuple(wires)))

    def _fetch(self, ids: Iterable[bytes]) -> dict[bytes, bytes]:
        """Envelopes of a committed batch, from the members that hold them."""
        wanted = list(ids)
        found: dict[bytes, bytes] = {}
        for member in self.members.values():
            found.update(member.envelopes(name for name in wanted if name not in found))
        return found

    # The network

    def _delay_ms(self) -> int:
        return QUANTUM_MS * self._random.randint(*DELAY_QUANTA)

    def _carry_out(self, number: int, outputs: list[Output]) -> None:
        member = self.members[number]
        late_ms = member.habit.delay_blocks() * self._block_ms
        for output in outputs:
            if isinstance(output, Said):
                heard = Heard(output.kind, output.payload, number)
                self._messages += len(output.to)
                for other in output.to:
                    if other in self.members:
                        self._later(late_ms + self._delay_ms(), other, heard)
            else:
                self._answer(number, output)
        if member.replica is None:
            return
        wake = max(self.now + QUANTUM_MS, member.replica.wake_ms())
        wake = -(-wake // QUANTUM_MS) * QUANTUM_MS
        if wake < self.now + STALLED_MS and (member.wake_at is None or wake < member.wake_at):
            member.wake_at = wake
            self._later(wake - self.now, number, _Turn.WAKE)

    def _answer(self, number: int, wanted: Wanted) -> None:
        for other in wanted.of:
            peer = self.members.get(other)
            if peer is None or peer.replica is None:
                continue
            if wanted.envelopes:
                wires = tuple(peer.envelopes(wanted.envelopes).values())
                self._later(FETCH_QUANTA * QUANTUM_MS, number, Arrived(wires))
                if len(wires) == len(wanted.envelopes):
                    return
                continue
            chain = peer.chain_above(wanted.height)
            if chain is not None and chain.blocks:
                self._later(FETCH_QUANTA * QUANTUM_MS, number, chain)

    # The results

    def history(self) -> History:
        """The history of the run; every member's books are audited for it."""
        parts = self._cast.parts
        return History(
            seed=self._seed,
            profiles={
                profile: tuple(part.operator.name for part in self._cast.of(profile))
                for profile in self._cast.profiles
            },
            epochs=tuple(self._recorder.epochs),
            members=tuple(
                MemberTrace(
                    parts[number].operator.name,
                    {epoch: wire.hex() for epoch, wire in member.sets.items()},
                    tuple(root.hex() for root in member.roots),
                    _audited(member),
                )
                for number, member in self.members.items()
            ),
            sybils_held=self._recorder.sybils_held,
            blocks=self.members[0].height,
            messages=self._messages,
            virtual_ms=self.now - START_MS,
            inflation_ppm=INFLATION_DEFAULT_PPM,
            deposited=sum(item.units for item in self._deposits if item.token == 0),
            doubles=sum(member.doubles for member in self.members.values()),
        )


def _agreement(genesis: NetworkGenesis) -> Genesis:
    """The genesis of consensus, with stand-in signatures."""
    found = genesis.first_set()
    if found is None:
        raise ValueError("a genesis without stakes")
    committee = Committee.of(genesis.network_id(), found, verify=standin.verify)
    return Genesis(cid_of(genesis.block()), genesis.time_ms, committee, genesis.epoch_ms)


def _audited(member: Member) -> bool:
    """Whether all of its accounts add up."""
    try:
        member.execution.exchange.audit()
    except StateCorrupt as fault:
        log.error("books_do_not_add_up", member=member.number, reason=str(fault))
        return False
    return True


def _order(side: Side) -> Place:
    return Place(
        market=0,
        side=side,
        price=ORDER_TICKS,
        size=ORDER_LOTS,
        lifetime=Lifetime.GTC,
        self_trade=SelfTrade.CANCEL_RESTING,
        client_id="",
    )
