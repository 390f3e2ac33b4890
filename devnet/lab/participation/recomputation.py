"""A benchmark of computing a whole epoch's participation again from its blocks.

    found = measure_recomputation()
    found.seconds, found.blocks, found.validators

Counted is what every validator does with committed blocks: `Witness` over all of them (votes in
certificates, late votes, report links, skipped leaders), `judge`, and `elect` after a count that
replaces all voters. Not counted are reading the blocks and decoding them, which execution does
anyway. The blocks are made up: of the right shape and number, without signatures that anybody could
check, since the witness checks none.
"""

import time
from dataclasses import dataclass

from outcry.consensus import Block, Committee, Member, QuorumCertificate, ValidatorSet
from outcry.consensus.certificate import VoteSignature
from outcry.consensus.late import LateVote
from outcry.consensus.participation import (
    POWER_TOTAL,
    SCORE_ONE,
    Candidate,
    Rules,
    Witness,
    elect,
    judge,
)
from outcry.consensus.report import ReportLink
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.validator_set import marked_seed

EPOCH_BLOCKS = 10_000
RECOMPUTATION_SECONDS_MAX = 1.0
REPETITIONS = 3  # the fastest counts: others share the machine
SEATS = 32  # as a new network has
VOTERS = 24  # signatures of a certificate
LATE_VOTES = 6  # in each block, for its parent
LINKS_EVERY_BLOCKS = 3  # each validator has a link in every third block
SKIPPED_EVERY_BLOCKS = 50  # a leader fails now and then
_STAKE = 1_000_000
_NETWORK = bytes(32)
_SIGNATURE = bytes(64)


@dataclass(frozen=True, slots=True)
class Recomputation:
    """Processor seconds for one epoch, the fastest of some repetitions."""

    seconds: float
    blocks: int
    validators: int
    candidates: int
    links: int
    votes: int


def measure_recomputation(blocks: int = EPOCH_BLOCKS) -> Recomputation:
    """Make an epoch of `blocks` blocks up and compute it again."""
    members = [
        Member(_operator(place), place, _key(place), POWER_TOTAL // SEATS, 0, b"")
        for place in range(SEATS)
    ]
    in_force = ValidatorSet(1, members, marked_seed())
    candidates = [
        Candidate(
            _operator(number), _key(number), _STAKE, False, False, b"", _backing(number), SCORE_ONE
        )
        for number in range(2 * SEATS)
    ]
    made = _blocks(blocks)
    taken = min(_recompute(in_force, candidates, made) for _ in range(REPETITIONS))
    return Recomputation(
        seconds=round(taken, 3),
        blocks=blocks,
        validators=len(members),
        candidates=len(candidates),
        links=sum(len(block.links) for block in made),
        votes=sum(len(block.qc.signatures) + len(block.late) for block in made),
    )


def _recompute(in_force: ValidatorSet, candidates: list[Candidate], blocks: list[Block]) -> float:
    rules = Rules(stake_min=1)
    started = time.process_time()
    witness = Witness.first(Committee.of(_NETWORK, in_force))
    measured = None
    for block in blocks:
        measured = witness.see(block)
    if measured is None:
        raise ValueError("the last block does not begin an epoch")
    judgement = judge(rules, measured, in_force, {})
    elect(rules, witness.in_force, judgement.standings, candidates, in_force.epoch + 2)
    return time.process_time() - started


def _operator(number: int) -> bytes:
    return number.to_bytes(20, "big")


def _backing(number: int) -> int:
    return 0 if number < SEATS else SCORE_ONE // SEATS


def _key(number: int) -> bytes:
    return number.to_bytes(32, "big")


def _blocks(count: int) -> list[Block]:
    """The blocks of an epoch, and the first of the next one."""
    places = range(SEATS)
    links = [ReportLink(1, place, 1, bytes(32), [], 0, b"", _SIGNATURE) for place in places]
    cid = cid_of(b"")
    blocks: list[Block] = []
    round_ = 0
    for height in range(1, count + 2):
        first = height in (1, count + 1)
        parent_round = 0 if first else round_
        epoch = 1 if height <= count else 2
        skipped = not first and height % SKIPPED_EVERY_BLOCKS == 0
        round_ = parent_round + 1 + skipped
        voters = sorted((height + place) % SEATS for place in range(VOTERS))
        late = sorted((height + VOTERS + place) % SEATS for place in range(LATE_VOTES))
        signatures = [] if first else [VoteSignature(place, _SIGNATURE) for place in voters]
        reporting = [links[p] for p in places if (p + height) % LINKS_EVERY_BLOCKS == 0]
        blocks.append(
            Block(
                cid=cid,
                wire=b"",
                epoch=epoch,
                round=round_,
                height=height,
                parent=cid,
                author=round_ % SEATS,
                time_ms=0,
                qc=QuorumCertificate(epoch, parent_round, cid, signatures),
                tc=None,
                late=()
                if first
                else tuple(LateVote(parent_round, place, _SIGNATURE) for place in late),
                links=tuple(reporting),
                link_wires=(b"",) * len(reporting),
                checkpoint=None,
                change=None,
                evidence=(),
                end=None,
                handover=None,
                seed=None,
                signature=_SIGNATURE,
                content=bytes(32),
            )
        )
    return blocks
