"""The shielded pool's part of rollup blocks: each entry once, and its commitment every time.

The log grows no faster than the chain takes it. A rollup block is committed only behind all its
entries, so a flood of them would keep the next one out until anybody may stop the vault.
"""

from collections.abc import Iterable
from operator import add
from typing import Final, Protocol

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.rollups import Rollups
from outcry.features.notes.rules.log import Log
from outcry.features.notes.types.errors import PoolBusy
from outcry.primitives.evm.pool_commitment import Loans, PoolCommitment
from outcry.primitives.notes.claims import vault_keys_hash
from outcry.primitives.notes.keys import VerifyingKeys

UNPUBLISHED_WANTED_ITEMS: Final = 500  # with this many entries in no rollup block, the next is due
BACKLOG_ITEMS_MAX: Final = 20_000  # entries that the vault may lack; one more is E130


class Lending(Protocol):
    """The feature whose lenders own a part of the pool."""

    def owned(self) -> list[int]:
        """The units that lenders own, by token."""

    def for_vault(self) -> Loans | None:
        """What the vault needs to settle loans; None while nobody has lent."""


class Publisher:
    """The publisher of the shielded pool's log and its commitment in rollup blocks.

    Rollup blocks have the first `published` entries of the log, and the last one has `commitment`.
    `unsettled` are those that the vault lacked then: the number of each, and its count of entries.
    """

    def __init__(self, context: ExchangeContext, log: Log) -> None:
        self._context = context
        self._log = log
        self.keys: VerifyingKeys | None = None
        self.lending: Lending | None = None
        self.commitment: PoolCommitment | None = None
        self.published = 0
        self.unsettled: list[tuple[int, int]] = []

    def held(self) -> list[int]:
        """By token, the units that are no account's: in notes, in positions, and with lenders."""
        hidden = self._log.hidden
        return list(hidden if self.lending is None else map(add, hidden, self.lending.owned()))

    def check_backlog(self, spare: int = 0) -> None:
        """Raise `PoolBusy` if the log must wait for the chain, even with entries to `spare`."""
        backlog = self._unpublished + sum(count for _, count in self._lacking())
        if backlog >= BACKLOG_ITEMS_MAX + spare:
            raise PoolBusy("the vault lacks too much of the pool's log; wait for a rollup block")

    def wants_rollup(self) -> bool:
        """Whether so much is unpublished that the next rollup block is due."""
        return self._unpublished >= UNPUBLISHED_WANTED_ITEMS

    def publish(self) -> list[bytes]:
        """Bring the `commitment` up to date for a rollup block; the entries that it adds."""
        log, fresh = self._log, self._log.entries[self.published :]
        if self.keys is not None and log.entries:
            loans = None if self.lending is None else self.lending.for_vault()
            hidden = self.held() if loans is None else [*self.held(), loans.supply]
            roots = log.root, log.hash_nullifiers()
            self.commitment = PoolCommitment(
                *roots, vault_keys_hash(self.keys), hidden, loans=loans
            )
        if fresh:
            self.published = len(log.entries)
            number = self._context.the(Rollups).number + 1
            self.unsettled = [*self._lacking(), (number, len(fresh))]
        return fresh

    def restore(
        self,
        log: Log,
        published: int,
        unsettled: Iterable[tuple[int, int]],
        commitment: PoolCommitment | None,
    ) -> None:
        """Go on with a log that was restored."""
        self._log, self.published, self.commitment = log, published, commitment
        self.unsettled = list(unsettled)

    @property
    def _unpublished(self) -> int:
        return len(self._log.entries) - self.published

    def _lacking(self) -> list[tuple[int, int]]:
        """The rollup blocks with entries that the vault does not have yet."""
        settled = self._context.the(Inbox).settled
        return [(number, count) for number, count in self.unsettled if number > settled]
