"""Statistics for operators: the replica's state and work, and its rounds since start."""

from collections.abc import Mapping
from dataclasses import dataclass

from outcry.consensus.certificate import QuorumCertificate
from outcry.consensus.committee import Committee
from outcry.consensus.late import LATE_ROUNDS_MAX

ROUNDS_KEPT_MAX = 64  # rounds whose proposals are remembered for their delay


@dataclass(frozen=True)
class RoundStatistics:
    """Rounds since start, seen from here.

    certified              rounds that ended with a quorum certificate
    timed_out              rounds that ended with a timeout certificate
    certified_timed        certified rounds whose quorum delay was measured
    quorum_delay_ms_last   the time from the last proposal's arrival to its certificate
    quorum_delay_ms_max    the longest time from a proposal's arrival to its certificate
    quorum_delay_ms_total  the sum of these times over all measured rounds
    missed_votes           by validator: certified rounds in which its vote did not come, even late
    rounds_behind          by validator: how far its newest vote is behind the newest certificate
    """

    certified: int
    timed_out: int
    certified_timed: int
    quorum_delay_ms_last: int
    quorum_delay_ms_max: int
    quorum_delay_ms_total: int
    missed_votes: Mapping[str, int]
    rounds_behind: Mapping[str, int]


@dataclass(frozen=True)
class ReplicaStatistics:
    """What the replica knows and did, at one instant.

    epoch               the present epoch
    round               the present round
    height              the height of the newest committed block
    high_qc_round       the round of the newest quorum certificate
    high_tc_round       the round of the newest timeout certificate
    last_voted_round    the last round in which this validator voted
    one_chain_round     the newest round of a certificate in a block that it voted for
    leader              the index of the present round's leader
    passed_over         the validators that do not lead at present
    silent              1 while nothing is signed
    tree_blocks         blocks in the replica's tree
    pending_envelopes   reported envelopes that have no place yet
    sequenced           envelopes that have got their place
    waiting_for_report  envelopes that this validator has yet to report
    votes               votes signed since start
    proposals           proposals signed since start
    timeouts            timeouts signed since start
    checkpoint_height   the height of the newest checkpoint
    evidence            proofs of double signing that this node holds
    accused             validators that committed blocks prove to have signed twice
    refused             messages refused since start, by code
    clock_ahead_ms      this machine's clock before the median of the other validators' clocks
    """

    epoch: int
    round: int
    height: int
    high_qc_round: int
    high_tc_round: int
    last_voted_round: int
    one_chain_round: int
    leader: int | None
    passed_over: tuple[int, ...]
    silent: bool
    tree_blocks: int
    pending_envelopes: int
    sequenced: int
    waiting_for_report: int
    links_ahead: tuple[int, ...]
    votes: int
    proposals: int
    timeouts: int
    checkpoint_height: int
    evidence: int
    accused: int
    refused: Mapping[str, int]
    rounds: RoundStatistics
    clock_ahead_ms: int | None = None


class Meter:
    """Measures rounds from proposals, votes and certificates; it applies no consensus rules."""

    def __init__(self, committee: Committee) -> None:
        self._proposed: dict[int, int] = {}
        self._heard: dict[int, int] = {}
        self._certified: dict[int, int] = {}
        self._holders: dict[int, bytes] = {}
        self._newest: dict[int, int] = {}
        self._missed: dict[int, int] = {}
        self.start_epoch(committee)
        self._counts = {"certified": 0, "timed_out": 0, "timed": 0}
        self._delay_last = self._delay_max = self._delay_total = 0

    def start_epoch(self, committee: Committee) -> None:
        """Rounds begin again at 1. What a validator missed stays with it, not with its place."""
        self._proposed.clear()
        self._heard.clear()
        self._certified.clear()
        missed = {self._holders[place]: count for place, count in self._missed.items()}
        self._holders = {place: committee.holders[place] for place in committee.members}
        self._newest = dict.fromkeys(self._holders, 0)
        self._missed = {place: missed.get(who, 0) for place, who in self._holders.items()}
        self._round = 0

    def proposed(self, round_: int, now_ms: int) -> None:
        """A proposal arrived."""
        self._proposed.setdefault(round_, now_ms)
        while len(self._proposed) > ROUNDS_KEPT_MAX:
            del self._proposed[min(self._proposed)]

    def heard(self, voter: int, round_: int) -> None:
        """A vote of `voter`, who sent it itself."""
        if round_ + LATE_ROUNDS_MAX < self._round or round_ > self._round + ROUNDS_KEPT_MAX:
            return
        self._heard[round_] = self._heard.get(round_, 0) | 1 << voter
        self._newest[voter] = max(self._newest[voter], round_)

    def certified(self, qc: QuorumCertificate, now_ms: int) -> None:
        """The highest certificate so far."""
        mask = self._heard.get(qc.round, 0)
        for item in qc.signatures:
            mask |= 1 << item.voter
            self._newest[item.voter] = max(self._newest[item.voter], qc.round)
        self._heard[qc.round] = mask
        self._certified[qc.round] = mask
        self._round = qc.round
        self._counts["certified"] += 1
        began_ms = self._proposed.pop(qc.round, None)
        if began_ms is not None:
            self._counts["timed"] += 1
            self._delay_last = max(0, now_ms - began_ms)
            self._delay_max = max(self._delay_max, self._delay_last)
            self._delay_total += self._delay_last
        self._judge()

    def timed_out(self) -> None:
        """A timeout certificate ended a round."""
        self._counts["timed_out"] += 1

    def _judge(self) -> None:
        """Count who missed the rounds for which it is too late now."""
        due = [r for r in self._certified if r + LATE_ROUNDS_MAX < self._round]
        for round_ in due:
            del self._certified[round_]
            mask = self._heard.get(round_, 0)
            for voter in self._missed:
                self._missed[voter] += not mask >> voter & 1
        for round_ in [r for r in self._heard if r + LATE_ROUNDS_MAX < self._round]:
            del self._heard[round_]

    def statistics(self) -> RoundStatistics:
        return RoundStatistics(
            certified=self._counts["certified"],
            timed_out=self._counts["timed_out"],
            certified_timed=self._counts["timed"],
            quorum_delay_ms_last=self._delay_last,
            quorum_delay_ms_max=self._delay_max,
            quorum_delay_ms_total=self._delay_total,
            missed_votes={str(place): missed for place, missed in self._missed.items()},
            rounds_behind={
                str(place): max(0, self._round - newest) for place, newest in self._newest.items()
            },
        )
