"""Which envelopes a node keeps of those whose signatures are right.

What anybody may send is checked against the state, so that nothing hopeless is spread. What a
validator pushes was checked there, against a state that may be ahead of this node's, so only its
sender's share and its age count.
"""

from collections import Counter
from collections.abc import Callable, Collection

from outcry.exchange import Admitted, SealedEnvelope, Unproved
from outcry.exchange.envelope import Authorization
from outcry.exchange.types.faults import Expired, StaleAuthorization
from outcry.exchange.work.pacing import LargeEnvelopes, check_pace, is_large, is_paced
from outcry.node.agreement.members import Members
from outcry.node.faults import TooManyRequests
from outcry.node.orders.admission.registering import RegistrationLimiter
from outcry.node.orders.admission.screening import Screened, Verdict
from outcry.node.orders.admission_state import AdmissionState, Checks
from outcry.node.orders.backpressure.gate import Gate
from outcry.node.orders.mempool.mempool import PUSHED_ITEMS_MAX, Mempool
from outcry.node.orders.unsealing.unsealing import Unsealing
from outcry.primitives.faults import RemoteFault
from outcry.primitives.sealing import BadSeal

SEAL_LEFT_MS_MIN = 2_000  # of an epoch; with less left, seals to the set before it get E020


class AdmissionRules:
    """Turns the verdicts of screening into faults where a rule says so.

    `height` is the executed one, and `epoch_left_ms` how long the agreement's epoch still lasts.
    """

    def __init__(
        self,
        state: AdmissionState,
        mempool: Mempool,
        members: Members,
        unsealing: Unsealing,
        *,
        height: Callable[[], int],
        epoch_left_ms: Callable[[], float],
    ) -> None:
        self._state = state
        self._mempool = mempool
        self._members = members
        self._unsealing = unsealing
        self._height = height
        self._epoch_left_ms = epoch_left_ms
        self._registrations = RegistrationLimiter()

    def judge_offered(self, screened: Screened, checks: Checks, gate: Gate | None) -> Screened:
        """Refuse what the exchange would refuse now, with all that is under way.

        Envelopes from gossip pass no `gate`: a gateway has applied its windows, and given receipts.
        """
        under_way = _UnderWay(self._mempool, checks, gate, self._height() + 1)
        return [self._judge_offered(verdict, checks, under_way) for verdict in screened]

    def _judge_offered(self, verdict: Verdict, checks: Checks, under_way: "_UnderWay") -> Verdict:
        if isinstance(verdict, RemoteFault):
            return verdict
        admitted = verdict.admitted if isinstance(verdict, Unproved) else verdict
        held = self._mempool.get(admitted.id)
        if held is not None and isinstance(held.verdict, Admitted):
            return held.verdict
        try:
            if isinstance(verdict, Unproved):
                checks.check_registering(admitted, self._height() + 1)
                self._registrations.admit(admitted.transaction.account)
            else:
                self._check_seal_time(admitted)
                under_way.admit(admitted)
        except RemoteFault as fault:
            return fault
        return verdict

    def _check_seal_time(self, verdict: Admitted) -> None:
        """Raise `BadSeal` if the envelope's seal might expire before it is sequenced."""
        envelope, groups = verdict.transaction, self._unsealing.groups
        if not isinstance(envelope, SealedEnvelope):
            return
        is_old = groups.opening(envelope, groups.newest).epoch < groups.newest
        if is_old and self._epoch_left_ms() < SEAL_LEFT_MS_MIN:
            raise BadSeal(groups.newest)

    def judge_pushed(self, screened: Screened, senders: Collection[int]) -> Screened:
        """Refuse what is too old, and all of a validator that pushes too much.

        `senders` has the validator of each verdict.
        """
        height, flooding = self._height(), set(filter(self._pushes_too_much, set(senders)))
        judged: Screened = []
        for verdict, sender in zip(screened, senders, strict=True):
            if isinstance(verdict, Unproved) and not self._registrations.admits_pushed(sender):
                judged.append(TooManyRequests("a validator forwards too many registrations"))
            elif sender in flooding:
                judged.append(TooManyRequests("too many envelopes of one validator wait"))
            else:
                judged.append(self._judge_age(verdict, height))
        return judged

    def _pushes_too_much(self, sender: int) -> bool:
        """A seat can be cheap, so a crowded mempool is shared by power."""
        if self._mempool.pushed_by(sender) >= PUSHED_ITEMS_MAX:
            return True
        if not self._mempool.is_crowded or not (found := self._members.set):
            return False
        powers = {member.place: member.power for member in found.members}
        share = powers.get(sender, 0) / sum(powers.values())
        return found.is_by_ballots and self._mempool.share_of(sender) > share

    def _judge_age(self, verdict: Verdict, height: int) -> Verdict:
        """The verdict, unless it can never be executed any more: after so long nobody remembers
        that an envelope had its place, and it must not get another one."""
        if isinstance(verdict, RemoteFault):
            return verdict
        envelope = (verdict.admitted if isinstance(verdict, Unproved) else verdict).transaction
        if not isinstance(envelope, Authorization):
            return Expired(envelope.last_valid, height) if envelope.last_valid < height else verdict
        _, sequence = self._state.account(envelope.account)
        if envelope.sequence <= sequence:
            return StaleAuthorization("a later authorization of this account was executed")
        return verdict


class _UnderWay:
    """Checks envelopes that came together, against the mempool and against each other."""

    def __init__(self, mempool: Mempool, checks: Checks, gate: Gate | None, height: int) -> None:
        self._mempool = mempool
        self._checks = checks
        self._gate = gate
        self._height = height
        self._large = LargeEnvelopes(mempool.large.owner_of)
        self._sealed: Counter[bytes] = Counter()  # by account

    def admit(self, verdict: Admitted) -> None:
        """Check and count an envelope. Errors: `Overdrawn`, `Busy`, those of `Checks`."""
        account = verdict.transaction.account
        sealed = self._mempool.sealed_by(account) + self._sealed[account]
        self._checks.check(verdict, self._height, sealed)
        if is_paced(verdict) and (pace := self._checks.pace(account)):
            is_on_credit = check_pace(verdict, pace, self._mempool.large, self._large)
            if self._gate is not None:
                self._gate.take_place(verdict, pace, sealed, is_on_credit=is_on_credit)
        if is_large(verdict):
            self._large.add(verdict.id, account)
        self._sealed[account] += isinstance(verdict.transaction, SealedEnvelope)
