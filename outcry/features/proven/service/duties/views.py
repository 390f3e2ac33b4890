"""What one step knows: the exchange's ledger, the chain's head, and its confirmed part."""

from typing import NamedTuple, Self

from outcry.features.proven.rules.ledger import ProvenLedger
from outcry.features.proven.types.reports import ProvenEntry
from outcry.features.states.types.blocks import AGE_S_MAX, PROVING_S, StateBlock


class LedgerPosition(NamedTuple):
    """The exchange's counts of `final` blocks and consumed `entries`; its cut blocks' `serials`."""

    final: int
    entries: int
    serials: tuple[int, ...]

    @classmethod
    def of(cls, ledger: ProvenLedger) -> Self:
        """The position now."""
        serials = tuple(block.serial for block in ledger.backlog.cut)
        return cls(ledger.backlog.final, ledger.entries, serials)


class BuiltHeader(NamedTuple):
    """A block of the exchange with its roots."""

    serial: int
    number: int
    time_s: int
    parent: int
    root: int
    hash: bytes

    @classmethod
    def of(cls, serial: int, number: int, block: StateBlock) -> Self:
        """The header of a built block."""
        return cls(serial, number, block.time_s, block.parent, block.root, block.hash())

    def is_too_old(self, chain_time_s: int) -> bool:
        """Whether no block of the chain from this time on can commit it."""
        return chain_time_s >= self.time_s + AGE_S_MAX


class StateOutline(NamedTuple):
    """Enough of a state to notice any news.

    `roots` are those of the last `final` block and all later ones, and `unproved` are numbers.
    """

    entries: int
    is_closed: bool
    final: int
    roots: tuple[int, ...]
    unproved: tuple[int, ...]

    @property
    def last(self) -> int:
        """The number of the last committed block."""
        return self.final + len(self.roots) - 1


class UnprovedCommit(NamedTuple):
    """A block whose `committer` risks its bond after `deadline_s`."""

    root: int
    committer: bytes
    deadline_s: int


class HeadView(NamedTuple):
    """The state in the chain's newest block, which may be undone. `unproved` is by number.

    An overdue block can be reverted from `grace_end_s` on, which is None until it is announced.
    """

    time_s: int
    outline: StateOutline
    unproved: dict[int, UnprovedCommit]
    commits: bytes
    has_bond: bool
    grace_end_s: int | None = 0

    def proving_left_s(self, now_s: int) -> int:
        """The time until the first deadline, or that which a new commit would have."""
        return min((one.deadline_s - now_s for one in self.unproved.values()), default=PROVING_S)


class ConfirmedCommit(NamedTuple):
    """A block with the senders of its commit and its proof; `prover` is empty until then."""

    hash: bytes
    committer: bytes
    prover: bytes


class ConfirmedView(NamedTuple):
    """The state in a confirmed block of the chain, from the exchange's `position` on.

    built    the exchange's cut blocks
    commits  the chain's blocks with the same numbers, and at most one more
    entries  the next of the inbox
    paying   the numbers of the newest final blocks with payouts
    reverts  how many there ever were

    It `lacks_entries` if the next block consumes any that are not in the chain's inbox.
    """

    position: LedgerPosition
    time_s: int
    outline: StateOutline
    built: list[BuiltHeader]
    commits: list[ConfirmedCommit]
    entries: list[ProvenEntry]
    paying: list[int]
    reverts: int
    lacks_entries: bool = False

    @property
    def standing(self) -> int:
        """How many of the built blocks the chain has, with every word and root."""
        pairs = zip(self.built, self.commits, strict=False)
        return [*(own.hash == found.hash for own, found in pairs), False].index(False)
