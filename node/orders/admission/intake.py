"""Where envelopes enter a node: from clients, from other validators, from gossip, by fetching.

Of clients a node takes no more than the network executes soon: `node.orders.backpressure`.
Signatures are checked once, in batches (`screening`); the mempool keeps the verdict.
What a client sends is checked against the state too, so that nothing hopeless is spread; what
a validator pushes was checked there, and is only checked for what everybody computes alike.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import NamedTuple

import structlog
import trio

from outcry.consensus import EnvelopesSeen
from outcry.exchange import Admitted, Refused, SealedEnvelope, Unproved, claimed, judge
from outcry.exchange.envelope import Authorization
from outcry.exchange.types.faults import (
    BadKeys,
    BadSignature,
    Expired,
    MalformedEnvelope,
    OversizedEnvelope,
    StaleAuthorization,
    WrongNetwork,
)
from outcry.exchange.types.receipt import Receipt, sign_receipt, sign_receipts
from outcry.node.agreement.driver import Driver
from outcry.node.agreement.members import Members
from outcry.node.faults import NotReady, ReceiptMissing, TooManyRequests
from outcry.node.orders.admission.arrivals import PackedLine
from outcry.node.orders.admission.lane import Lane
from outcry.node.orders.admission.registering import RegistrationLimiter
from outcry.node.orders.admission.screening import Screened, Screening
from outcry.node.orders.admission.under_way import UnderWay
from outcry.node.orders.admission_state import AdmissionState, Checks
from outcry.node.orders.backpressure.gate import Gate
from outcry.node.orders.mempool.mempool import PUSHED_ITEMS_MAX, TAKEN_ITEMS_MAX, Held, Mempool
from outcry.node.orders.unsealing.unsealing import Unsealing
from outcry.node.sync.wire import TOPIC_ENVELOPES, NodeKind, pack, unpack
from outcry.p2p import GossipMessage, Network
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.faults import RemoteFault
from outcry.primitives.sealing import BadSeal
from outcry.primitives.signer import Signer, SignerAway

log = structlog.get_logger(__name__)

PUSH_PAUSE_MS = 4  # envelopes that come within this time after a push leave in one message
VERIFY_THREADS_MAX = 2  # batches of signatures checked at once; further ones wait
SHUT_AT_ONCE_ITEMS_MAX = 20  # whose boxes are checked without a thread: most are open already
OPENED_AT_ONCE_ITEMS_MAX = 512  # that are checked without a thread if all their boxes are open
GOSSIP_THREADS_MAX = 1  # threads that check what anybody may gossip
REPEATED_ITEMS_MAX = 4_096  # waiting envelopes pushed again to a validator that comes back
PUSH_WAITING_ITEMS_MAX = 20_000  # more: clients are refused with E494
SEAL_LEFT_MS_MIN = 2_000  # what is sealed to the set of the epoch before, and comes when less is
#                           left of this one, might not get its place in time: refused with E020

WRONG = (OversizedEnvelope, MalformedEnvelope, WrongNetwork, BadSignature, BadKeys)
"""Faults of an envelope that are the same on every node: honest nodes do not forward it."""


@dataclass(frozen=True)
class IntakeStatistics:
    """Envelopes with orders and other actions.

    accepted    envelopes that were accepted from clients, since start
    pushed      envelopes that were sent to other nodes, since start
    received    envelopes that came from other nodes, since start
    refused     envelopes that were refused since start, by code: docs/errors.md lists them
    wait_ms     how long a new envelope would wait for those before it
    later       envelopes that are not reported yet, because their owners have many that wait
    workers     processes that check signatures for this node at present
    delegated   envelopes that worker processes have verified, since start
    """

    accepted: int
    pushed: int
    received: int
    refused: dict[str, int]
    wait_ms: int
    later: int
    workers: int
    delegated: int


class Taken(NamedTuple):
    """The contents of a receipt: which envelope was taken, at which height, and when."""

    envelope_id: bytes
    height: int
    time_ms: int


class Intake:
    """Admission for one node; `height` and `now_ms` tell where it stands.

    With `keeps` what it accepts is in its journal before the receipt leaves, whether it is in the
    set at that moment or not. The agreement's epoch lasts until block time `epoch_ends_ms`.
    """

    def __init__(
        self,
        domain: Domain,
        state: AdmissionState,
        mempool: Mempool,
        network: Network,
        key: Signer,
        *,
        members: Members,
        keeps: bool,
        unsealing: Unsealing,
        epoch_ends_ms: Callable[[], int],
        height: Callable[[], int],
        closed: Callable[[], RemoteFault | None],
        own_account: bytes = b"",
    ) -> None:
        self._domain = domain
        self._state = state
        self._mempool = mempool
        self._network = network
        self._key = key
        self._members = members
        self._keeps = keeps
        self._unsealing = unsealing
        self._epoch_ends_ms = epoch_ends_ms
        self._height = height
        self._closed = closed
        self._lane = Lane(VERIFY_THREADS_MAX)
        self._gossiped = Lane(GOSSIP_THREADS_MAX, fatal=WRONG)
        self.screening = Screening(domain, unsealing)
        self._registration_limiter = RegistrationLimiter()
        self._outgoing: list[bytes] = []
        self._wake = trio.Event()
        self._counts = {"accepted": 0, "pushed": 0, "received": 0}
        self._refused: Counter[str] = Counter()
        self.pushes = PackedLine()
        self._gate = Gate(state, mempool, self.pushes.is_behind, own_account)
        mempool.passed = self._on_passed
        self.driver: Driver | None = None

    # From clients

    async def submit(self, wires: list[bytes], checks: Checks) -> list[Receipt | RemoteFault]:
        """Take envelopes from a client; a signed receipt or a fault for each, in order."""
        closed = self._closed()
        if closed is not None:
            return self._refuse_all(wires, closed)
        is_full = self._mempool.is_full or self._mempool.pushed_by(None) >= TAKEN_ITEMS_MAX
        if is_full or len(self._outgoing) >= PUSH_WAITING_ITEMS_MAX:
            full = "this node's queue is full; send the same envelope again soon, or to another one"
            return self._refuse_all(wires, NotReady(full))
        verdicts = await self._let_in(wires, checks)
        answers: list[Taken | RemoteFault] = []
        fresh: list[Held] = []
        for wire, verdict in zip(wires, verdicts, strict=True):
            answer = self._accept(wire, verdict, fresh)
            if isinstance(answer, RemoteFault):
                self._refused[answer.code] += 1
            answers.append(answer)
        self._hand_on(fresh, self._without_part(verdicts))
        taken = [answer for answer in answers if isinstance(answer, Taken)]
        if self.driver is not None and self._keeps and taken:
            await self.driver.durable()  # a receipt is a promise that survives kill -9
        receipts = iter(await self._sign_all(taken) if taken else ())
        return [next(receipts) if isinstance(answer, Taken) else answer for answer in answers]

    async def _sign_all(self, taken: list[Taken]) -> Sequence[Receipt | RemoteFault]:
        if not isinstance(self._key, SigningKey):  # it may be on another machine
            return await self._lane.run_long(self._sign, taken)
        sign = partial(sign_receipts, self._key, self._domain.network)
        return await self._lane.run_batch(sign, taken)

    def _sign(self, taken: Taken) -> Receipt:
        """Sign the receipt for an accepted envelope.

        Errors: `ReceiptMissing`.
        """
        try:
            return sign_receipt(self._key, self._domain.network, *taken)
        except SignerAway as fault:
            raise ReceiptMissing from fault

    def _accept(
        self, wire: bytes, verdict: Admitted | RemoteFault, fresh: list[Held]
    ) -> Taken | RemoteFault:
        if isinstance(verdict, RemoteFault):
            return verdict
        held = self._mempool.add(wire, verdict, self._height())
        if held is not None:
            fresh.append(held)
            self._counts["accepted"] += 1
        now_ms = 0 if self.driver is None else self.driver.now_ms()
        return Taken(verdict.id, self._height(), now_ms)

    def _hand_on(self, fresh: list[Held], shut: Collection[bytes]) -> None:
        if not fresh:
            return
        self._report(fresh, shut, self.driver if self._keeps else None)
        self._outgoing += [held.wire for held in fresh]
        self._wake.set()

    def _report(self, fresh: list[Held], shut: Collection[bytes], driver: Driver | None) -> None:
        """Have envelopes that are new here journaled, and reported now or in their turn."""
        later = self._gate.arrived(fresh, shut)
        if driver is not None:
            arrived = [(held.verdict.id, held.wire) for held in fresh]
            driver.envelopes_arrived(arrived, shut, later)

    def _on_passed(self, batch: Collection[bytes], dropped: Collection[bytes]) -> None:
        """A block was executed: report envelopes whose turn has come."""
        due, shut = self._gate.executed(batch, dropped)
        if due and self.driver is not None:
            self.driver.post(EnvelopesSeen(due, shut))

    def _refuse_all(self, wires: list[bytes], fault: RemoteFault) -> list[Receipt | RemoteFault]:
        self.count_refused(fault.code, len(wires))
        return [fault for _ in wires]

    def count_refused(self, code: str, envelopes: int) -> None:
        """Count envelopes that were refused without a look at them."""
        self._refused[code] += envelopes

    # To others

    async def push(self) -> None:
        """Hand new envelopes on, packed, for ever: validators push, gateways gossip."""
        while True:
            await self._wake.wait()
            self._wake = trio.Event()
            wires, self._outgoing = self._outgoing, []
            for group in pack(wires):
                self._counts["pushed"] += len(group)
                message = codec.encode(group)
                if self._members.is_member:
                    self._network.broadcast(NodeKind.ENVELOPES, message)
                else:
                    await self._network.publish(TOPIC_ENVELOPES, message)
            await trio.sleep(PUSH_PAUSE_MS / 1_000)

    def repeat(self, validator: int) -> None:
        """Push what waits to be executed to a validator whose link came up: it may have missed
        it, and after a restart of this node nobody else may have it."""
        for group in pack(self._mempool.waiting(REPEATED_ITEMS_MAX)):
            self._network.send(validator, NodeKind.ENVELOPES, codec.encode(group))

    def repeat_to_all(self) -> None:
        """Hand on once more what waits to be executed: what was on its way to the others when
        this node left the set may be lost."""
        self._outgoing += self._mempool.waiting(REPEATED_ITEMS_MAX)
        self._wake.set()

    # From others

    async def take(self, given: Mapping[bytes, int]) -> None:
        """Verify what validators have pushed, in one go; each envelope comes with its sender.

        From: validators over their streams, through `pushes`.
        Checks: room, signatures, age, the sender's share.
        Effects: valid envelopes are kept and reported, wrong ones are counted and dropped.
        """
        pushed = {wire: given[wire] for wire in self._fresh(given)}
        if not pushed:
            return
        screened = await self.screening.pushed(pushed, self._lane)
        limited = [
            self._judge_by_sender(verdict, sender)
            for verdict, sender in zip(screened, pushed.values(), strict=True)
        ]
        proved = await self._prove(limited, self._lane)
        verdicts = [self._judge_by_age(verdict) for verdict in proved]
        self._keep(pushed, verdicts, await self._shut(verdicts))

    async def on_gossip(self, message: GossipMessage) -> float:
        """Take envelopes that a gateway hands on, before they go any further.

        Anybody may gossip, so what costs least is checked first: whether the exchange would take
        an envelope if its signature were right. Those that it would not take cost a lookup; of the
        others a wrong one ends the matter. All this has a thread of its own.

        From: anybody.
        Checks: shape, bytes, room, whether the exchange would take each one now, signatures.
        Effects: as `take`. If some were not taken, the others are handed on by this node.
        Errors: `Malformed`, `Oversized`, those of `exchange.admit`: no honest node forwards that.
        """
        fresh = self._fresh(unpack(message.payload))
        if not fresh:
            return 0
        claims = await self._gossiped.run(self._claim, fresh)
        checks = await self._state.checks(fresh)
        pairs = zip(fresh, claims, strict=True)
        hopeful = [wire for wire, claim in pairs if self._is_hopeful(claim, checks)]
        if not hopeful:
            return 0
        screened = await self.screening.gossiped(hopeful, self._gossiped)
        verdicts = await self._welcome(screened, checks, self._gossiped)
        kept = self._keep(dict.fromkeys(hopeful), verdicts, self._without_part(verdicts))
        if len(kept) == len(fresh):
            return 1
        self._outgoing += kept
        self._wake.set()
        return len(kept) / len(fresh)

    def _claim(self, wire: bytes) -> Admitted:
        return claimed(wire, self._domain)

    def _is_hopeful(self, claim: Admitted | RemoteFault, checks: Checks) -> bool:
        """Whether the exchange would take an envelope now, if it is signed."""
        try:
            if isinstance(claim, RemoteFault):
                raise claim
            checks.check(claim, self._height() + 1)
        except RemoteFault as fault:
            self._refused[fault.code] += 1
            return False
        return True

    def _fresh(self, wires: Iterable[bytes]) -> list[bytes]:
        """The envelopes that are not at hand, none while there is no room."""
        fresh = self._missing(wires)
        self._counts["received"] += len(fresh)
        return [] if self._mempool.is_full else fresh

    def _missing(self, wires: Iterable[bytes]) -> list[bytes]:
        return [wire for wire in dict.fromkeys(wires) if not self._mempool.has_wire(wire)]

    async def on_fetched(self, wires: list[bytes]) -> None:
        """Take envelopes that were asked for by id, right or wrong: a batch may hold them."""
        wires = self._missing(wires)  # a push may have brought them meanwhile
        verdicts = await self._lane.run_long(partial(judge, domain=self._domain), wires)
        self._keep(dict.fromkeys(wires), verdicts, await self._shut(verdicts))

    async def _shut(self, verdicts: Iterable[Admitted | Refused | RemoteFault]) -> set[bytes]:
        """The ids of those that this node could not help to open; its report says so."""
        sealed = _sealed(verdicts)
        are_open = all(map(self._unsealing.has_opened_box, sealed))
        at_once_max = OPENED_AT_ONCE_ITEMS_MAX if are_open else SHUT_AT_ONCE_ITEMS_MAX
        groups, judged, helps = self._unsealing.groups, -1, []
        while sealed and judged != groups.newest:  # an epoch may begin meanwhile
            judged = groups.newest
            helps = await self._lane.run(self._helps, sealed, at_once_max)
        pairs = zip(sealed, helps, strict=True)
        return {verdict.id for verdict, is_open in pairs if is_open is not True}

    def _without_part(self, verdicts: Iterable[Admitted | RemoteFault]) -> set[bytes]:
        """`_shut` of what `_welcome` let pass: this node's box was checked there."""
        admitted = (verdict for verdict in verdicts if isinstance(verdict, Admitted))
        epoch = self._unsealing.groups.newest
        return {verdict.id for verdict in admitted if not self._unsealing.has_part(verdict, epoch)}

    def _helps(self, verdict: Admitted) -> bool:
        return self._unsealing.helps(verdict, self._unsealing.groups.newest)

    async def look_again(self) -> None:
        """An epoch has begun: see what this node can help to open now, and report that."""
        waiting = _sealed(held.verdict for held in self._mempool.unexecuted())
        if waiting and self.driver is not None:
            shut = await self._shut(waiting)
            envelope_ids = tuple(verdict.id for verdict in waiting)
            later = self._gate.later(envelope_ids, shut)
            self.driver.post(EnvelopesSeen(envelope_ids, tuple(shut), later))

    def _keep(
        self,
        senders: Mapping[bytes, int | None],
        verdicts: Sequence[Admitted | Refused | RemoteFault],
        shut: Collection[bytes] = (),
    ) -> list[bytes]:
        """Keep envelopes that are right, with the validator that pushed each; those new here."""
        fresh = []
        for (wire, sender), verdict in zip(senders.items(), verdicts, strict=True):
            if isinstance(verdict, RemoteFault):
                self._refused[verdict.code] += 1
            elif held := self._mempool.add(wire, verdict, self._height(), sender):
                fresh.append(held)
        if fresh:
            self._report(fresh, shut, self.driver)
        return [held.wire for held in fresh]

    # What is right

    async def _let_in(self, wires: list[bytes], checks: Checks) -> list[Admitted | RemoteFault]:
        """`_welcome` for those that would not wait for long, a fault for each of the others."""
        with self._gate.entering(wires) as refusals:
            entered = [wire for wire, fault in zip(wires, refusals, strict=True) if fault is None]
            screened = await self.screening.offered(entered, self._lane)
            verdicts = iter(await self._welcome(screened, checks, self._lane, self._gate))
        return [next(verdicts) if fault is None else fault for fault in refusals]

    async def _welcome(
        self, screened: Screened, checks: Checks, lane: Lane, gate: Gate | None = None
    ) -> list[Admitted | RemoteFault]:
        """Verdicts on what anybody may send, after signatures and this node's own box: whether the
        exchange would take each one now, and at last the proofs of registrations."""
        under_way = UnderWay(self._mempool, gate)
        verdicts = [self._judge_by_state(verdict, checks, under_way) for verdict in screened]
        return await self._prove(verdicts, lane)

    async def _prove(
        self, verdicts: list[Admitted | Unproved | RemoteFault], lane: Lane
    ) -> list[Admitted | RemoteFault]:
        """The same verdicts, with registrations proved."""
        unproved = [verdict for verdict in verdicts if isinstance(verdict, Unproved)]
        proved = iter(await lane.run_long(Unproved.prove, unproved) if unproved else ())
        return [next(proved) if isinstance(verdict, Unproved) else verdict for verdict in verdicts]

    def _judge_by_sender(
        self, verdict: Admitted | Unproved | RemoteFault, sender: int
    ) -> Admitted | Unproved | RemoteFault:
        """The verdict, unless validator `sender` pushes too much. The state is not asked: it may be
        behind that of the sender."""
        if isinstance(verdict, Unproved) and not self._registration_limiter.admits_pushed(sender):
            return TooManyRequests("a validator forwards too many registrations")
        if self._mempool.pushed_by(sender) >= PUSHED_ITEMS_MAX or self._exceeds_share(sender):
            return TooManyRequests("too many envelopes of one validator wait")
        return verdict

    def _exceeds_share(self, sender: int) -> bool:
        """A seat can be cheap, so a crowded mempool is shared by power."""
        if not self._mempool.is_crowded or not (found := self._members.set):
            return False
        powers = {member.place: member.power for member in found.members}
        share = powers.get(sender, 0) / sum(powers.values())
        return found.is_by_ballots and self._mempool.share_of(sender) > share

    def _judge_by_age(self, verdict: Admitted | RemoteFault) -> Admitted | RemoteFault:
        """The verdict, unless it can never be executed any more: after so long nobody remembers
        that an envelope had its place, and it must not get another one."""
        if isinstance(verdict, RemoteFault):
            return verdict
        envelope, height = verdict.transaction, self._height()
        if not isinstance(envelope, Authorization):
            expired = envelope.last_valid < height
            return Expired(envelope.last_valid, height) if expired else verdict
        _, sequence = self._state.account(envelope.account)
        if envelope.sequence <= sequence:
            return StaleAuthorization("a later authorization of this account was executed")
        return verdict

    def _judge_by_state(
        self, verdict: Admitted | Unproved | RemoteFault, checks: Checks, under_way: UnderWay
    ) -> Admitted | Unproved | RemoteFault:
        """The verdict, or why the exchange would refuse the envelope now."""
        if isinstance(verdict, RemoteFault):
            return verdict
        admitted = verdict.admitted if isinstance(verdict, Unproved) else verdict
        held = self._mempool.get(admitted.id)
        if held is not None and isinstance(held.verdict, Admitted):
            return held.verdict
        try:
            if isinstance(verdict, Unproved):
                checks.check_registering(admitted, self._height() + 1)
                self._registration_limiter.admit(admitted.transaction.account)
            else:
                self._check_seal_time(admitted)
                under_way.admit(admitted, checks, self._height() + 1)
        except RemoteFault as fault:
            return fault
        return verdict

    def _check_seal_time(self, verdict: Admitted) -> None:
        """Raise `BadSeal` if the envelope's seal might expire before it is sequenced."""
        envelope, groups = verdict.transaction, self._unsealing.groups
        if self.driver is None or not isinstance(envelope, SealedEnvelope):
            return
        is_old = groups.opening(envelope, groups.newest).epoch < groups.newest
        if is_old and self._epoch_ends_ms() - self.driver.now_ms() < SEAL_LEFT_MS_MIN:
            raise BadSeal(groups.newest)

    def statistics(self) -> IntakeStatistics:
        counts, workers = self._counts, self.screening.workers
        return IntakeStatistics(
            counts["accepted"],
            counts["pushed"],
            counts["received"],
            dict(self._refused),
            *self._gate.statistics(),
            workers.running,
            workers.checked,
        )


def _sealed(verdicts: Iterable[Admitted | Refused | RemoteFault]) -> list[Admitted]:
    """The verdicts on sealed envelopes that were admitted."""
    return [
        verdict
        for verdict in verdicts
        if isinstance(verdict, Admitted) and isinstance(verdict.transaction, SealedEnvelope)
    ]
