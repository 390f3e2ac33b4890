"""The replica's intervals and timeouts, in milliseconds."""

from dataclasses import dataclass

BLOCK_INTERVAL_MS = 25  # limits that count blocks are sized for it, those of clients too
ROUND_TIMEOUT_MS_MAX = 30_000  # back-off stops growing here
RIDE_MS_MAX = 100  # what is to be reported waits no longer for the next vote
REST_MS_MAX = 20_000  # then blocks are made: 30 s without one count as a stalled network


@dataclass(frozen=True, slots=True)
class Timing:
    """A validator's intervals and timeouts; validators with different ones still agree.

    block_interval_ms   least time between two proposals seen: on average, since blocks come in
                        pairs, or between any two if it is longer than usual
    idle_interval_ms    a leader without anything to order waits this long
    report_interval_ms  least time between two links of the own report that leave by themselves;
                        most leave with a vote or a proposal
    report_idle_ms      a link is made at least this often, so that block time goes on
    round_timeout_ms    patience with a leader; grows by half with each round given up; see
                        `consensus.replica.patience` for a leader that has work
    resend_ms           a timeout is repeated this often while its round lasts
    ride_ms             a link waits this long for a vote that is expected, to leave with it
    rest_ms             longest time without a block while nothing is due; 0: it never rests
    awake_rounds        no rest for so many rounds after anything new: enough for a checkpoint,
                        and to judge an epoch's votes
    """

    block_interval_ms: int = BLOCK_INTERVAL_MS
    idle_interval_ms: int = 500
    report_interval_ms: int = 20
    report_idle_ms: int = 1_000
    round_timeout_ms: int = 1_500
    resend_ms: int = 1_000
    ride_ms: int = RIDE_MS_MAX
    rest_ms: int = REST_MS_MAX
    awake_rounds: int = 16

    def patience(self, rounds_given_up: int) -> int:
        """How long to wait in a round after this many consecutive rounds were given up."""
        growth = min(rounds_given_up, 16)
        grown: int = self.round_timeout_ms * 3**growth // 2**growth
        return min(grown, ROUND_TIMEOUT_MS_MAX)
