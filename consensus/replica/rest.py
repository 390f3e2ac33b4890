"""When a validator rests: it makes no link, proposes nothing, and gives up no round.

Source: docs/internals/consensus.md, Rest.

A rest only delays timers, so safety does not depend on it. Each validator decides by itself. One
that expects a block says so before it gives up the round, and all others wake.

A validator is awake for `Timing.awake_rounds` after an envelope, an observation of the vault, an
epoch's beginning, a new connection, a price that has moved, or a client's wish. It is also awake
while an envelope that it has reported has no place, and whenever execution has something due.

Wake messages are unsigned, and each validator that wakes sends one, so nobody can wake all but the
leader. Anybody can keep a network awake, which costs two empty blocks a second.
"""

from outcry.consensus.effects import Broadcast, Effect, Kind
from outcry.consensus.replica.pacemaker import Pacemaker
from outcry.consensus.replica.proposer import Proposer
from outcry.consensus.replica.state import ENDLESS_MS, ReplicaState
from outcry.consensus.replica.tree import Node
from outcry.consensus.report import ReportLink
from outcry.consensus.timing import Timing
from outcry.primitives import codec
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.prices import is_price_report

WAKE_BYTES_MAX = 64  # larger: E002
_IDLE_INTERVALS_MIN = 2  # a shorter rest would save no block, and does not begin


class Wake(Record):
    """A validator's notice that it expects a block in this round."""

    epoch: Unsigned
    round: Unsigned


class Rest:
    """Begins and ends the rests of one validator.

    `due_ms` is the block time at which execution needs a block; None if it allows no rest.
    """

    def __init__(
        self, state: ReplicaState, proposer: Proposer, pacemaker: Pacemaker, timing: Timing
    ) -> None:
        self._state = state
        self._proposer = proposer
        self._pacemaker = pacemaker
        self._timing = timing
        self._shortest_ms = _IDLE_INTERVALS_MIN * timing.idle_interval_ms
        self.due_ms: int | None = None
        self.start_epoch()

    def start_epoch(self) -> None:
        """Rounds begin again at 1, and places may have changed hands."""
        self.is_resting = False
        self._awake_round = self._timing.awake_rounds  # there is no rest up to this one
        self._wanted_round = 0  # up to this one, for a reason that the others do not know
        self._woken_round: int | None = None
        self._announced_round = 0
        # By place, the local time at which the newest link came, and the newest one with prices
        self._linked_ms: dict[int, int] = {}
        self._priced_ms: dict[int, int] = {}

    # Reasons to be awake

    def stay_awake(self) -> None:
        """Do not rest in this round and the next ones: something is new."""
        self._stay_through(self._state.safety.round + self._timing.awake_rounds)

    def want_blocks(self) -> None:
        """Stay awake, and wake the others in each of these rounds before its block is late."""
        self.stay_awake()
        self._wanted_round = self._awake_round

    def finish_round(self) -> None:
        """Do not rest in this round: somebody has spoken in it."""
        self._stay_through(self._state.safety.round)

    def _stay_through(self, round_: int) -> None:
        self._awake_round = max(self._awake_round, round_)

    def hear_wake(self, wake: Wake) -> None:
        """Do not rest in the sender's round; if that is far ahead, in this one and the next."""
        self._stay_through(min(wake.round, self._state.safety.round + 1))

    def hear_link(self, link: ReportLink, now_ms: int) -> None:
        """Note a new link, this validator's or another's."""
        self._linked_ms[link.author] = now_ms
        if is_price_report(link.answer):
            self._priced_ms[link.author] = now_ms
        if link.is_worth_a_block:
            self.stay_awake()

    # The clock

    def update(self, now_ms: int) -> list[Effect]:
        """Begin or end a rest; wake the others at its end, and if the leader is late."""
        round_, was_resting = self._state.safety.round, self.is_resting
        least_ms = 0 if was_resting else self._shortest_ms
        self.is_resting = self._may_rest(now_ms + least_ms)
        if self.is_resting or not (was_resting or now_ms >= self.notice_due_ms):
            return []
        if was_resting:
            self._woken_round = round_
            self._pacemaker.woke_ms = now_ms
        self.finish_round()
        self._announced_round = round_
        return [Broadcast(Kind.WAKE, codec.encode(Wake(self._state.committee.epoch, round_)))]

    @property
    def until_ms(self) -> int:
        """When a rest ends: something falls due, the epoch is over, or it has lasted too long."""
        state = self._state
        since_ms = min(state.tree.tip.time_ms, self._pacemaker.entered_ms)
        return min(self.due_ms or 0, state.epoch_ends_ms, since_ms + self._timing.rest_ms)

    @property
    def notice_due_ms(self) -> int:
        """When to wake the others because no block has come: the leader may be resting."""
        round_, pacemaker = self._state.safety.round, self._pacemaker
        if self.due_ms is None or self._announced_round == round_:
            return ENDLESS_MS
        if round_ <= self._wanted_round:
            return (pacemaker.entered_ms + pacemaker.leader_late_ms) // 2
        return pacemaker.leader_late_ms

    def _may_rest(self, time_ms: int) -> bool:
        """Whether this validator knows of nothing that needs a block up to this time."""
        state, proposer = self._state, self._proposer
        if state.safety.round <= self._awake_round or time_ms >= self.until_ms:
            return False
        parent = state.tree.get(state.safety.high_qc.block)
        if parent is None or state.reporter is None or not state.reporter.is_done:
            return False
        return not (proposer.has_work_on(parent) or proposer.news_on(parent))

    # The first blocks after a rest

    def proposal_due_ms(self, parent: Node, usual_ms: int) -> int:
        """When to propose on `parent`, if it would be at `usual_ms` without a rest.

        The first block waits for fresh links. The second one makes the new time final at once.
        """
        round_ = self._state.safety.round
        if self._woken_round == round_ and not self._has_fresh_links(parent):
            return max(usual_ms, self._pacemaker.refreshed_ms)
        gap_ms = parent.time_ms - self._state.tree.tip.time_ms
        if self._woken_round == round_ - 1 and gap_ms >= self._shortest_ms:
            return min(usual_ms, self._pacemaker.proposal_due_ms)
        return usual_ms

    def _has_fresh_links(self, parent: Node) -> bool:
        """Whether a block would have the present time and prices.

        Unless somebody waits for it, it takes all links: who is left out would miss a duty.
        """
        committee = self._state.committee
        linked, priced = self._fresh_power(self._linked_ms), self._fresh_power(self._priced_ms)
        if linked == sum(committee.weights):
            return True
        is_enough = committee.is_quorum(priced if committee.has_honest(priced) else linked)
        return is_enough and self._proposer.news_on(parent) > 0

    def _fresh_power(self, heard_ms: dict[int, int]) -> int:
        since_ms = self._pacemaker.woke_ms - self._timing.report_idle_ms
        power = self._state.committee.power
        return sum(power(place) for place, time_ms in heard_ms.items() if time_ms >= since_ms)
