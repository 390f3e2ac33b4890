"""Where envelopes enter a node: from clients, from other validators, from gossip, by fetching.

Each entrance takes the same steps, as far as its source needs them:

    backpressure   is there room? Asked for clients only
    screening      the signatures, checked once and in batches, and this node's box in each seal
    rules          would the exchange take it? Does its sender push too much?
    keeping        into the mempool and the journal, and into this validator's report
    forwarding     to the validators, unless one of them has sent it
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import repeat
from math import inf
from typing import NamedTuple

from outcry.consensus import EnvelopesSeen
from outcry.exchange import Admitted, Refused, SealedEnvelope, Unproved, claimed, judge
from outcry.exchange.types.faults import (
    BadKeys,
    BadSignature,
    MalformedEnvelope,
    OversizedEnvelope,
    WrongNetwork,
)
from outcry.exchange.types.receipt import Receipt, sign_receipt, sign_receipts
from outcry.node.agreement.driver import Driver
from outcry.node.agreement.members import Members
from outcry.node.faults import NotReady, ReceiptMissing
from outcry.node.orders.admission.arrivals import PackedLine
from outcry.node.orders.admission.forwarding import Forwarder
from outcry.node.orders.admission.lane import Lane
from outcry.node.orders.admission.rules import AdmissionRules
from outcry.node.orders.admission.screening import Screened, Screening
from outcry.node.orders.admission_state import AdmissionState, Checks
from outcry.node.orders.backpressure.gate import Gate
from outcry.node.orders.mempool.mempool import TAKEN_ITEMS_MAX, Held, Mempool
from outcry.node.orders.unsealing.unsealing import Unsealing
from outcry.node.sync.wire import unpack
from outcry.p2p import GossipMessage, Network
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.faults import RemoteFault
from outcry.primitives.signer import Signer, SignerAway

VERIFY_THREADS_MAX = 2  # batches of signatures checked at once; further ones wait
GOSSIP_THREADS_MAX = 1  # threads that check what anybody may gossip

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
    """Admission for one node; `height` tells where it stands.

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
        self._key = key
        self._keeps = keeps
        self._epoch_ends_ms = epoch_ends_ms
        self._height = height
        self._closed = closed
        self._lane = Lane(VERIFY_THREADS_MAX)
        self._gossiped = Lane(GOSSIP_THREADS_MAX, fatal=WRONG)
        self._accepted = self._received = 0
        self._refused: Counter[str] = Counter()
        self.pushes = PackedLine()
        self._gate = Gate(state, mempool, self.pushes.is_behind, own_account)
        self.screening = Screening(domain, unsealing)
        self._rules = AdmissionRules(
            state, mempool, members, unsealing, height=height, epoch_left_ms=self._epoch_left_ms
        )
        self.forwarder = Forwarder(mempool, network, members)
        mempool.passed = self._on_passed
        self.driver: Driver | None = None

    def _epoch_left_ms(self) -> float:
        return inf if self.driver is None else self._epoch_ends_ms() - self.driver.now_ms()

    # From clients

    async def submit(self, wires: list[bytes], checks: Checks) -> list[Receipt | RemoteFault]:
        """Take envelopes from a client; a signed receipt or a fault for each, in order."""
        if (refusal := self._closed() or self._overflow()) is not None:
            self.count_refused(refusal.code, len(wires))
            return [refusal] * len(wires)
        verdicts = await self._let_in(wires, checks)
        fresh = self._keep(wires, verdicts)
        self._report(fresh, self.screening.without_part(verdicts), is_journaled=self._keeps)
        self.forwarder.add(held.wire for held in fresh)
        self._accepted += len(fresh)
        receipts = iter(
            await self._receipts([one for one in verdicts if isinstance(one, Admitted)])
        )
        return [next(receipts) if isinstance(one, Admitted) else one for one in verdicts]

    def _overflow(self) -> NotReady | None:
        is_full = self._mempool.is_full or self._mempool.pushed_by(None) >= TAKEN_ITEMS_MAX
        if not (is_full or self.forwarder.is_full):
            return None
        return NotReady(
            "this node's queue is full; send the same envelope again soon, or to another one"
        )

    async def _let_in(self, wires: list[bytes], checks: Checks) -> list[Admitted | RemoteFault]:
        """The verdicts on those that would not wait for long, a fault for each of the others."""
        with self._gate.entering(wires) as refusals:
            entered = [wire for wire, fault in zip(wires, refusals, strict=True) if fault is None]
            screened = await self.screening.offered(entered, self._lane)
            judged = self._rules.judge_offered(screened, checks, self._gate)
            verdicts = iter(await _prove(judged, self._lane))
        return [next(verdicts) if fault is None else fault for fault in refusals]

    async def _receipts(self, admitted: list[Admitted]) -> Sequence[Receipt | RemoteFault]:
        if not admitted:
            return []
        height, now_ms = self._height(), 0 if self.driver is None else self.driver.now_ms()
        taken = [Taken(verdict.id, height, now_ms) for verdict in admitted]
        if self.driver is not None and self._keeps:
            await self.driver.durable()  # a receipt is a promise that survives kill -9
        if not isinstance(self._key, SigningKey):  # it may be on another machine
            return await self._lane.run_long(self._sign, taken)
        sign = partial(sign_receipts, self._key, self._domain.network)
        return await self._lane.run_batch(sign, taken)

    def _sign(self, taken: Taken) -> Receipt:
        """Sign the receipt for an accepted envelope. Errors: `ReceiptMissing`."""
        try:
            return sign_receipt(self._key, self._domain.network, *taken)
        except SignerAway as fault:
            raise ReceiptMissing from fault

    def count_refused(self, code: str, envelopes: int) -> None:
        """Count envelopes that were refused without a look at them."""
        self._refused[code] += envelopes

    # From other nodes

    async def take(self, given: Mapping[bytes, int]) -> None:
        """Verify what validators have pushed, in one go; each envelope comes with its sender.

        From: validators over their streams, through `pushes`.
        Checks: room, signatures, age, the sender's share.
        Effects: valid envelopes are kept and reported, wrong ones are counted and dropped.
        """
        if not (wires := self._fresh(given)):
            return
        senders = [given[wire] for wire in wires]
        screened = await self.screening.pushed(wires, self._lane)
        verdicts = await _prove(self._rules.judge_pushed(screened, senders), self._lane)
        shut = await self.screening.shut(verdicts, self._lane)
        self._report(self._keep(wires, verdicts, senders), shut)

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
        if not (wires := self._fresh(unpack(message.payload))):
            return 0
        claims = await self._gossiped.run(partial(claimed, domain=self._domain), wires)
        checks = await self._state.checks(wires)
        pairs = zip(wires, claims, strict=True)
        if not (hopeful := [wire for wire, claim in pairs if self._is_hopeful(claim, checks)]):
            return 0
        screened = await self.screening.gossiped(hopeful, self._gossiped)
        verdicts = await _prove(self._rules.judge_offered(screened, checks, None), self._gossiped)
        fresh = self._keep(hopeful, verdicts)
        self._report(fresh, self.screening.without_part(verdicts))
        if len(fresh) < len(wires):
            self.forwarder.add(held.wire for held in fresh)
        return len(fresh) / len(wires)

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

    async def on_fetched(self, wires: list[bytes]) -> None:
        """Take envelopes that were asked for by id, right or wrong: a batch may hold them."""
        wires = self._missing(wires)  # a push may have brought them meanwhile
        verdicts = await self._lane.run_long(partial(judge, domain=self._domain), wires)
        shut = await self.screening.shut(verdicts, self._lane)
        self._report(self._keep(wires, verdicts), shut)

    def _fresh(self, wires: Iterable[bytes]) -> list[bytes]:
        """The envelopes that are not at hand, none while there is no room."""
        fresh = self._missing(wires)
        self._received += len(fresh)
        return [] if self._mempool.is_full else fresh

    def _missing(self, wires: Iterable[bytes]) -> list[bytes]:
        return [wire for wire in dict.fromkeys(wires) if not self._mempool.has_wire(wire)]

    # Keeping and reporting

    def _keep(
        self,
        wires: Iterable[bytes],
        verdicts: Iterable[Admitted | Refused | RemoteFault],
        senders: Iterable[int | None] = repeat(None),
    ) -> list[Held]:
        """Count the faults, and keep the other envelopes; return those that are new here."""
        fresh, height = [], self._height()
        for wire, verdict, sender in zip(wires, verdicts, senders, strict=False):
            if isinstance(verdict, RemoteFault):
                self._refused[verdict.code] += 1
            elif held := self._mempool.add(wire, verdict, height, sender):
                fresh.append(held)
        return fresh

    def _report(
        self, fresh: list[Held], shut: Collection[bytes], *, is_journaled: bool = True
    ) -> None:
        """Have envelopes that are new here journaled, and reported now or in their turn."""
        if not fresh:
            return
        later = self._gate.arrived(fresh, shut)
        if self.driver is not None and is_journaled:
            arrived = [(held.verdict.id, held.wire) for held in fresh]
            self.driver.envelopes_arrived(arrived, shut, later)

    def _on_passed(self, batch: Collection[bytes], dropped: Collection[bytes]) -> None:
        """A block was executed: report envelopes whose turn has come."""
        due, shut = self._gate.executed(batch, dropped)
        if due and self.driver is not None:
            self.driver.post(EnvelopesSeen(due, shut))

    async def look_again(self) -> None:
        """An epoch has begun: see what this node can help to open now, and report that."""
        waiting = [held.verdict for held in self._mempool.unexecuted() if _is_sealed(held)]
        if waiting and self.driver is not None:
            shut = await self.screening.shut(waiting, self._lane)
            envelope_ids = tuple(verdict.id for verdict in waiting)
            later = self._gate.later(envelope_ids, shut)
            self.driver.post(EnvelopesSeen(envelope_ids, tuple(shut), later))

    def statistics(self) -> IntakeStatistics:
        workers = self.screening.workers
        return IntakeStatistics(
            self._accepted,
            self.forwarder.sent,
            self._received,
            dict(self._refused),
            *self._gate.statistics(),
            workers.running,
            workers.checked,
        )


async def _prove(verdicts: Screened, lane: Lane) -> list[Admitted | RemoteFault]:
    """The same verdicts, with registrations proved; that comes last, since it costs most."""
    unproved = [verdict for verdict in verdicts if isinstance(verdict, Unproved)]
    proved = iter(await lane.run_long(Unproved.prove, unproved) if unproved else ())
    return [next(proved) if isinstance(verdict, Unproved) else verdict for verdict in verdicts]


def _is_sealed(held: Held) -> bool:
    verdict = held.verdict
    return isinstance(verdict, Admitted) and isinstance(verdict.transaction, SealedEnvelope)
