"""Collectors of the proposals, votes and timeouts of open rounds, and of equivocation evidence."""

from collections.abc import Iterable, Iterator, Set

from outcry.consensus.block import Block
from outcry.consensus.certificate import (
    VOTE_DOMAIN,
    QuorumCertificate,
    Timeout,
    TimeoutCertificate,
    TimeoutSignature,
    Vote,
    VoteSignature,
)
from outcry.consensus.committee import Committee
from outcry.consensus.evidence import Evidence, Slot, contradiction
from outcry.consensus.faults import (
    BadBlock,
    BadVoteSignature,
    Equivocation,
    RoundTooFar,
    UnknownValidator,
)
from outcry.consensus.late import Certified, LateVote, late_votes_max

ROUNDS_AHEAD_MAX = 256  # votes and timeouts further ahead are refused with E304
ROUNDS_BEHIND_MAX = 16  # older ones are of no use
EVIDENCE_ITEMS_MAX = 256  # proofs kept; beyond that the oldest is forgotten


class ProposalCollector:
    """The first proposal of each author in a round."""

    def __init__(self) -> None:
        self._first: dict[tuple[int, int], Block] = {}

    def note(self, block: Block) -> Block:
        """The first proposal of the block's author in its round, which may be this one."""
        return self._first.setdefault((block.round, block.author), block)

    def check(self, block: Block) -> None:
        """A validator signs one proposal a round. Of a second one only the certified is ever
        needed, and that comes with the chain.

        Errors: `Equivocation`; `BadBlock` for two signatures under one proposal.
        """
        first = self.note(block)
        if first.content == block.content and first.cid != block.cid:
            raise BadBlock(f"validator {block.author} signed one proposal in two ways")
        if first.content != block.content:
            raise contradiction(
                Slot.PROPOSAL, block.epoch, block.round, block.author, first.said(), block.said()
            )

    def forget_below(self, round_: int) -> None:
        for old in [slot for slot in self._first if slot[0] < round_]:
            del self._first[old]


class VoteCollector:
    """Verified votes by round; a validator has one vote a round."""

    def __init__(self, committee: Committee) -> None:
        self._committee = committee
        self._rounds: dict[int, dict[int, Vote]] = {}
        self._late: dict[int, dict[int, Vote]] = {}
        self._oldest = 0  # round that is remembered

    def knows(self, round_: int, block: bytes, voter: int, signature: bytes) -> bool:
        """Whether this very vote was verified before."""
        vote = self._rounds.get(round_, {}).get(voter)
        return vote is not None and vote.block == block and vote.signature == signature

    def of(self, round_: int, voter: int) -> Vote | None:
        """A validator's vote in a round, if it was seen and is not forgotten."""
        return self._rounds.get(round_, {}).get(voter)

    def add(self, vote: Vote) -> QuorumCertificate | None:
        """Count a verified vote; a certificate when its block has a quorum.

        Errors: `Equivocation` for a second block in one round.
        """
        votes = self._rounds.setdefault(vote.round, {})
        first = votes.setdefault(vote.voter, vote)
        if first.block != vote.block:
            raise _two_votes(first, vote)
        agreeing = [other for other in votes.values() if other.block == vote.block]
        weights = self._committee.weights
        if not self._committee.is_quorum(sum([weights[other.voter] for other in agreeing])):
            return None
        agreeing.sort(key=lambda other: other.voter)
        signatures = [VoteSignature(other.voter, other.signature) for other in agreeing]
        return QuorumCertificate(vote.epoch, vote.round, vote.block, signatures)

    def learn(self, qc: QuorumCertificate) -> list[Equivocation]:
        """Take the votes in a checked certificate as if their authors had sent them.

        Returns the faults of signers that also voted for another block; the certificate is valid
        all the same. A late vote that was not checked yet is checked now. Forgotten rounds stay
        forgotten, also if their certificates are shown again.
        """
        if qc.round < self._oldest:
            return []
        votes, late = self._rounds.setdefault(qc.round, {}), self._late.get(qc.round, {})
        found = []
        for item in qc.signatures:
            vote = Vote(qc.epoch, qc.round, qc.block, item.voter, item.signature)
            other = late.pop(item.voter, vote)
            if other.block != qc.block and self._is_signed(other):
                votes.setdefault(item.voter, other)
            first = votes.setdefault(item.voter, vote)
            if first.block != qc.block:
                found.append(_two_votes(first, vote))
        return found

    def keep_late(self, vote: Vote) -> None:
        """Keep a vote that came after its certificate; it is checked when it is wanted.

        Errors: `Equivocation` when its author signed another one for the round, late as well.
        """
        first = self._late.setdefault(vote.round, {}).setdefault(vote.voter, vote)
        if first.block == vote.block:
            return
        for item in (first, vote):
            self._committee.check(item.voter, VOTE_DOMAIN, item.body(), item.signature)
        raise _two_votes(first, vote)

    def late(self, slots: Iterable[Certified], author: int) -> list[LateVote]:
        """Votes at hand that certificates lack, for a block of `author`, whose own do not count:
        ascending, at most `late_votes_max`."""
        found: list[LateVote] = []
        for slot in sorted(slots, key=lambda item: item.round):
            votes = self._late.get(slot.round, {}) | self._rounds.get(slot.round, {})
            for voter in sorted(votes):
                vote = votes[voter]
                lacks = vote.block == slot.block and not slot.voters >> voter & 1
                if lacks and voter != author and self._is_good(vote):
                    found.append(LateVote(slot.round, voter, vote.signature))
        return found[: late_votes_max(self._committee)]

    def _is_good(self, vote: Vote) -> bool:
        """Check a late vote once; a wrong one is dropped."""
        if self.knows(vote.round, vote.block, vote.voter, vote.signature):
            return True
        self._late[vote.round].pop(vote.voter)
        if not self._is_signed(vote):
            return False
        self._rounds.setdefault(vote.round, {}).setdefault(vote.voter, vote)
        return True

    def _is_signed(self, vote: Vote) -> bool:
        try:
            self._committee.check(vote.voter, VOTE_DOMAIN, vote.body(), vote.signature)
        except (BadVoteSignature, UnknownValidator):
            return False
        return True

    def forget_below(self, round_: int) -> None:
        self._oldest = round_ - ROUNDS_BEHIND_MAX
        for votes in (self._rounds, self._late):
            for old in [r for r in votes if r < self._oldest]:
                del votes[old]


def _two_votes(first: Vote, other: Vote) -> Equivocation:
    return contradiction(
        Slot.VOTE, first.epoch, first.round, first.voter, first.said(), other.said()
    )


class TimeoutCollector:
    """Verified timeouts by round, and what was signed in those of rounds lately over."""

    def __init__(self, committee: Committee) -> None:
        self._committee = committee
        self._rounds: dict[int, dict[int, Timeout]] = {}
        self._signed: dict[int, dict[int, TimeoutSignature]] = {}
        self._oldest = 0  # round of which signatures are remembered

    def add(self, timeout: Timeout) -> int:
        """Count a verified timeout; the power that gave up its round so far.

        Errors: `Equivocation` for a second one that names another certificate's round.
        """
        fault = self._compare(timeout.epoch, timeout.round, timeout.signed())
        if fault is not None:
            raise fault
        timeouts = self._rounds.setdefault(timeout.round, {})
        timeouts.setdefault(timeout.voter, timeout)
        return sum(self._committee.power(voter) for voter in timeouts)

    def learn(self, tc: TimeoutCertificate) -> list[Equivocation]:
        """Look at the signatures in a checked certificate; returns the faults of signers that also
        signed another timeout for its round. Forgotten rounds stay forgotten."""
        if tc.round < self._oldest:
            return []
        found = (self._compare(tc.epoch, tc.round, item) for item in tc.signatures)
        return [fault for fault in found if fault is not None]

    def _compare(self, epoch: int, round_: int, item: TimeoutSignature) -> Equivocation | None:
        """Whether a validator has signed another timeout for the round."""
        first = self._signed.setdefault(round_, {}).setdefault(item.voter, item)
        if first.qc_round == item.qc_round:
            return None
        return contradiction(Slot.TIMEOUT, epoch, round_, item.voter, first.said(), item.said())

    def knows(self, timeout: Timeout) -> bool:
        return self._rounds.get(timeout.round, {}).get(timeout.voter) == timeout

    def is_denied(self, timeout: Timeout) -> bool:
        """Whether its author is known to have signed another timeout for the round."""
        first = self._signed.get(timeout.round, {}).get(timeout.voter)
        return first is not None and first.qc_round != timeout.high_qc.round

    def certificate(self, round_: int) -> TimeoutCertificate:
        """The certificate over all timeouts of a round; the caller has seen the quorum."""
        timeouts = sorted(self._rounds[round_].values(), key=lambda timeout: timeout.voter)
        high = max((timeout.high_qc for timeout in timeouts), key=lambda qc: qc.round)
        signatures = [timeout.signed() for timeout in timeouts]
        return TimeoutCertificate(timeouts[0].epoch, round_, signatures, high)

    def forget_below(self, round_: int) -> None:
        for old in [r for r in self._rounds if r < round_]:
            del self._rounds[old]
        self._oldest = round_ - ROUNDS_BEHIND_MAX
        for old in [r for r in self._signed if r < self._oldest]:
            del self._signed[old]


def check_distance(round_: int, current: int) -> None:
    """Raise `RoundTooFar` for a round more than `ROUNDS_AHEAD_MAX` ahead."""
    if round_ > current + ROUNDS_AHEAD_MAX:
        raise RoundTooFar(f"the message is of round {round_}, and this node is in round {current}")


class EvidencePool:
    """The first proof against each validator and epoch, for the blocks to come."""

    def __init__(self) -> None:
        self._proofs: dict[tuple[int, int], Evidence] = {}

    def __len__(self) -> int:
        return len(self._proofs)

    def __iter__(self) -> Iterator[Evidence]:
        return iter(self._proofs.values())

    def add(self, evidence: Evidence) -> None:
        """Keep a checked proof, unless there is one against the same validator and epoch."""
        self._proofs.setdefault((evidence.epoch, evidence.signer), evidence)
        if len(self._proofs) > EVIDENCE_ITEMS_MAX:
            del self._proofs[next(iter(self._proofs))]

    def beyond(self, accused: Set[tuple[int, int]], oldest_epoch: int) -> list[Evidence]:
        """Proofs from `oldest_epoch` on against (epoch, validator) pairs that are not `accused`."""
        return [
            evidence
            for pair, evidence in self._proofs.items()
            if pair[0] >= oldest_epoch and pair not in accused
        ]
