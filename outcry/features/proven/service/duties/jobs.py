"""Decides which block a validator signs, what it sends, and how long it waits for its turn.

A validator signs only the block that follows the last one at the chain's head. If the parent's root
is also that of an earlier block to which a revert could return, it waits until the parent is final;
otherwise its signature could admit a void block. Two signatures for one commit cost no stake, so
they need no journal.

Turns rotate with the block's number. They are shortened so that every validator has one within 10
minutes, and begins a missing proof within 30 minutes of the commit.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from outcry.features.proven.service.duties.views import (
    BuiltHeader,
    ConfirmedView,
    HeadView,
    UnprovedCommit,
)
from outcry.features.states.types.blocks import PROVING_S

OWN_UNPROVED_BLOCKS_MAX: Final = 2  # then others commit, so that slow provers do not cost the bond
CHECKED_BLOCKS_MAX: Final = 3  # after the last commit; later ones are not checked yet
TURNS_S_MAX: Final = 600  # turns are shortened so that all validators have one in this time
TAKEOVERS_S_MAX: Final = PROVING_S // 2  # likewise for proofs, from the commit on


@dataclass(frozen=True)
class CheckJob:
    """Check a block against the circuit, so that its commit need not wait for that."""

    block: BuiltHeader


@dataclass(frozen=True)
class CommitJob:
    """Commit a block after the `commits` with this running hash."""

    block: BuiltHeader
    commits: bytes


@dataclass(frozen=True)
class ProveJob:
    """Prove a committed block."""

    block: BuiltHeader
    commit: UnprovedCommit


@dataclass(frozen=True)
class AnnounceJob:
    """Begin the grace period of an overdue block."""

    number: int


@dataclass(frozen=True)
class RevertJob:
    """Revert a block whose grace period is over."""

    number: int


@dataclass(frozen=True)
class PayJob:
    """Claim the payouts of a final block, and forward the fees."""

    number: int


@dataclass(frozen=True)
class CloseJob:
    """Close the state, because the vault has stopped."""


ChainJob = CheckJob | CommitJob | ProveJob | AnnounceJob | RevertJob | PayJob | CloseJob


def next_commit(head: HeadView, built: Sequence[BuiltHeader]) -> CommitJob | None:
    """The only commit that a validator may sign now.

    If an earlier block has its parent's root too, it waits until the parent is final: after a
    revert it would be void, but its signature would still admit it.
    """
    *earlier, root = head.outline.roots
    if head.outline.is_closed or root in earlier:
        return None
    for block in built:
        if (block.number, block.parent) == (head.outline.last + 1, root):
            return None if block.is_too_old(head.time_s) else CommitJob(block, head.commits)
    return None


def proofs_due(head: HeadView, built: Sequence[BuiltHeader]) -> Iterator[ProveJob]:
    """A job for each built block that is committed and unproved."""
    for block in built:
        if (commit := head.unproved.get(block.number)) and commit.root == block.root:
            yield ProveJob(block, commit)


def proving_jobs(head: HeadView, built: Sequence[BuiltHeader], own: bytes) -> Iterator[ChainJob]:
    """The jobs of a validator with provers, which sends from the address `own`."""
    yield from proofs_due(head, built)
    owed = sum(commit.committer == own for commit in head.unproved.values())
    if head.has_bond and owed < OWN_UNPROVED_BLOCKS_MAX and (job := next_commit(head, built)):
        yield job


def checks_due(head: HeadView, built: Sequence[BuiltHeader]) -> Iterator[CheckJob]:
    """A job for each of the next blocks, if this validator can commit."""
    for block in built if head.has_bond and not head.outline.is_closed else ():
        if 0 < block.number - head.outline.last <= CHECKED_BLOCKS_MAX:
            yield CheckJob(block)


def is_own_proof(job: ChainJob, own: bytes) -> bool:
    """Whether the bond of `own` depends on a job, which it therefore does even outside the set."""
    return isinstance(job, ProveJob) and job.commit.committer == own


def upkeep_jobs(head: HeadView, confirmed: ConfirmedView) -> Iterator[ChainJob]:
    """The jobs of every validator."""
    first = head.outline.final + 1
    if first in head.unproved and head.time_s > head.unproved[first].deadline_s:
        if head.grace_end_s is None:
            yield AnnounceJob(first)
        elif head.time_s >= head.grace_end_s:
            yield RevertJob(first)
    yield from map(PayJob, confirmed.paying)


def turn_wait_s(senders: Sequence[bytes], own: bytes, number: int, turn_s: float) -> float:
    """How long `own` leaves a job to other senders. Who is first rotates with the number."""
    ring = sorted({own, *senders})
    return (ring.index(own) - number) % len(ring) * min(turn_s, TURNS_S_MAX / len(ring))


def takeover_wait_s(
    senders: Sequence[bytes], own: bytes, commit: UnprovedCommit, turn_s: float, now_s: int
) -> float:
    """How long `own` leaves a proof to its committer, and to those that follow it.

    The committer's turn is never shortened, because its pay depends on finishing within it.
    """
    ring = sorted({own, commit.committer, *senders})
    before = (ring.index(own) - ring.index(commit.committer)) % len(ring)
    later_s = min(turn_s, (TAKEOVERS_S_MAX - turn_s) / max(1, len(ring) - 2))
    wait_s = turn_s + (before - 1) * later_s if before else 0
    return max(0, commit.deadline_s - PROVING_S + wait_s - now_s)
