"""The pacemaker: when a leader proposes, when a link is made, and when a round is given up."""

from outcry.consensus.replica.pairs import Pairs
from outcry.consensus.replica.patience import Patience
from outcry.consensus.timing import BLOCK_INTERVAL_MS, Timing

GATHER_MS_MAX = 20  # a leader's wait for a quorum to report what some have, if rounds are quick
FORWARD_QC_MS = (
    40  # a leader that is this late is sent the certificate on which it should have proposed
)
LINGER_MS_MAX = 2  # a leader waits this long for the links that follow its certificate
_LINGERS_A_ROUND = 8  # and for no more than this part of a usual round
_QUICK_TIMEOUTS_A_TIMEOUT = 6  # an operator's longer timeout lengthens the quick one, too
_PAUSES_A_TIMEOUT = 4  # a leader's pause must leave it most of its time
REFRESH_MS_MAX = 250  # after a rest, a leader waits no longer for fresh links
_IDLE_RIDES = 5  # links without content go with votes this much more often than by themselves
_PAIRED_IDLE_RIDES = 6  # a pair may come early, and one of any ten blocks must have a link


class Pacemaker:
    """Follows the events of a round, and computes its deadlines in local milliseconds.

    Patience grows with each round in a row that ended without a quorum certificate. Blocks and
    links that leave by themselves are `pause_ms` further apart than `timing` says. A node that
    `is_occupied` keeps to pairs.
    """

    def __init__(self, timing: Timing) -> None:
        self._timing = timing
        # An operator's longer interval holds between any two blocks, so they form no pairs.
        self._is_paired = timing.block_interval_ms <= BLOCK_INTERVAL_MS
        self.pause_ms = 0
        self.is_occupied = False
        self.pause_ms_max = timing.round_timeout_ms // _PAUSES_A_TIMEOUT
        self._pairs = Pairs(2 * timing.block_interval_ms)
        self.patience = Patience()
        self.woke_ms = 0  # when the last rest ended
        self._entered_ms = 0
        self._last_block_ms = 0
        self._last_link_ms = 0
        self._next_vote_ms = 0
        self._news_ms: int | None = None
        self._timeout_sent_ms: int | None = None
        self._failed_rounds = 0

    @property
    def is_after_gap(self) -> bool:
        """Whether the block of this round follows a gap, at whose end all validators report."""
        return self._pairs.is_first_round and self._pairs.has_gap

    def start(self, now_ms: int) -> None:
        """Begin with the first round of an epoch, or with the process."""
        self.patience = Patience(self._timing.round_timeout_ms // _QUICK_TIMEOUTS_A_TIMEOUT)
        self._failed_rounds = 0
        self._last_block_ms = now_ms
        self.advance(1, now_ms)

    def advance(self, round_: int, now_ms: int) -> None:
        """A higher round begins."""
        self.enter(now_ms)
        if self._is_paired:
            pause_ms = min(2 * self.pause_ms, self.pause_ms_max)
            self._pairs.enter(round_, now_ms, pause_ms, is_occupied=self.is_occupied)
        if self.is_after_gap:
            self.will_not_vote()

    def enter(self, now_ms: int) -> None:
        """A round begins, or patience with it begins again."""
        self._entered_ms = now_ms
        self._news_ms = None
        self._timeout_sent_ms = None

    def succeeded(self) -> None:
        """A quorum certificate ended a round."""
        self._failed_rounds = 0

    def failed(self) -> None:
        """A timeout certificate ended a round."""
        self._failed_rounds += 1
        self.patience.failed()

    def proposed(self, now_ms: int) -> None:
        """A block was proposed, here or by another validator."""
        self._last_block_ms = now_ms

    def reported(self, now_ms: int) -> None:
        """A link of the own report leaves."""
        self._last_link_ms = now_ms

    def reported_news(self, now_ms: int) -> None:
        """That link is worth a block. A node that is short of time makes no second one for the
        same pair, because every voter would have to verify it."""
        self.heard_news(now_ms)
        if self.is_after_gap and (self.is_occupied or self.pause_ms):
            self.will_vote(now_ms)

    def heard_news(self, now_ms: int) -> None:
        """There is a link that is worth a block, this validator's or another's."""
        if self._news_ms is None:
            self._news_ms = now_ms

    def will_vote(self, now_ms: int) -> None:
        """The next block follows at once on the one that gets a vote now."""
        self._next_vote_ms = now_ms + self._timing.ride_ms + self.pause_ms

    def will_not_vote(self) -> None:
        """No block follows at once, so links have no vote to wait for."""
        self._next_vote_ms = 0

    def gave_up(self, now_ms: int) -> None:
        """A timeout for the current round leaves, for the first time or again."""
        self._timeout_sent_ms = now_ms

    @property
    def has_given_up(self) -> bool:
        """Whether a timeout for the current round has left."""
        return self._timeout_sent_ms is not None

    @property
    def timeout_due_ms(self) -> int:
        """When to give up the round, or to repeat the timeout."""
        if self._timeout_sent_ms is not None:
            return self._timeout_sent_ms + self._timing.resend_ms
        return max(self._entered_ms, self.woke_ms) + self._timing.patience(self._failed_rounds)

    # Rests

    @property
    def entered_ms(self) -> int:
        """When the current round began."""
        return self._entered_ms

    @property
    def leader_late_ms(self) -> int:
        """When even an idle leader should have proposed; it has half of its time left at least."""
        late_ms = self._timing.idle_interval_ms + FORWARD_QC_MS
        return self._entered_ms + min(late_ms, self._timing.round_timeout_ms // 2)

    @property
    def refreshed_ms(self) -> int:
        """When to propose after a rest if fresh links are missing."""
        return self.woke_ms + min(REFRESH_MS_MAX, self._timing.round_timeout_ms // 4)

    # Proposals

    @property
    def unpaused_ms(self) -> int:
        """When to propose if a pause would make no batch larger."""
        if self._is_paired:
            return self._pairs.earliest_ms if self.is_after_gap else self._entered_ms
        return max(self._last_block_ms + self._timing.block_interval_ms, self._entered_ms)

    @property
    def proposal_due_ms(self) -> int:
        """When to propose if there is something to order or to finish."""
        if self._is_paired:
            return self._pairs.due_ms if self.is_after_gap else self._entered_ms
        interval_ms = self._timing.block_interval_ms + self.pause_ms
        return max(self._last_block_ms + interval_ms, self._entered_ms)

    @property
    def lingered_ms(self) -> int:
        """When to propose on a block with work.

        The first quorum of votes includes the last leader's, whose link is a trip older than the
        others. Without one more link, the newest envelopes would wait for another block.
        """
        if self._pairs.has_gap:
            return self.proposal_due_ms
        linger_ms = min(LINGER_MS_MAX, self.patience.usual_ms // _LINGERS_A_ROUND)
        return max(self.proposal_due_ms, self._entered_ms + linger_ms)

    @property
    def latest_ordering_ms(self) -> int:
        """When a leader with the longest pause proposes what a quorum has reported."""
        return self.unpaused_ms + (0 if self._is_paired else self.pause_ms_max)

    @property
    def latest_finishing_ms(self) -> int:
        """When a leader with the longest pause proposes if there is only something to finish."""
        is_second = self._is_paired and not self._pairs.is_first_round
        return self.unpaused_ms + (0 if is_second else self.pause_ms_max)

    @property
    def gathered_ms(self) -> int:
        """When to propose if a few report something new, and the others soon will."""
        since_ms = self._entered_ms if self._news_ms is None else self._news_ms
        gather_ms = max(GATHER_MS_MAX, min(2 * self.patience.usual_ms // 3, self.pause_ms_max))
        if self.is_after_gap:  # the pauses of the others may be longer
            return max(self._pairs.due_ms + self.pause_ms + GATHER_MS_MAX, since_ms + gather_ms)
        return max(self.proposal_due_ms, since_ms + gather_ms)

    @property
    def idle_proposal_due_ms(self) -> int:
        """When to propose if there is nothing."""
        return max(self.proposal_due_ms, self._entered_ms + self._timing.idle_interval_ms)

    @property
    def forward_earliest_ms(self) -> int:
        """A lower bound of `forward_due_ms` that needs no look at any link."""
        return self.unpaused_ms + FORWARD_QC_MS

    def forward_due_ms(self, proposal_due_ms: int) -> int:
        """When to send the certificate to a leader that should have proposed by `proposal_due_ms`:
        not at once if it was idle, and has just learned why it should."""
        return max(proposal_due_ms, self._news_ms or 0, self.woke_ms) + FORWARD_QC_MS

    # Links

    @property
    def link_due_ms(self) -> int:
        """When to make a link by itself if there is something to report."""
        interval_ms = self._timing.report_interval_ms + self.pause_ms
        return max(self._last_link_ms + interval_ms, self._next_vote_ms, self._pairs.due_ms)

    @property
    def may_ride(self) -> bool:
        """Whether news leaves with a vote or a proposal: in a pair after a gap, only if this
        validator has not reported for it."""
        return not self._pairs.has_gap or self._last_link_ms < self._pairs.entered_ms

    @property
    def idle_link_due_ms(self) -> int:
        """When to make a link by itself if there is nothing; what ended a rest may yet arrive."""
        return max(self._last_link_ms + self._timing.report_idle_ms, self.woke_ms + GATHER_MS_MAX)

    @property
    def idle_ride_due_ms(self) -> int:
        """When to send one with a vote if there is nothing to report."""
        rides = _PAIRED_IDLE_RIDES if self._is_paired else _IDLE_RIDES
        return self._last_link_ms + self._timing.report_idle_ms // rides
