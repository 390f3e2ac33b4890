"""Every balance of the exchange from the chain alone: no node is asked, none has to exist.

    rebuild = Rebuild(web3, deployment, payee=address)
    rebuild.adopt(table)                                # optional: skips the logs up to a table
    for read, committed in rebuild.follow(): ...        # progress, in rollup blocks
    owner, units = rebuild.balances.leaf(7)
    rebuild.balances.proof(7)                           # which the vault checks

Each rollup block published who may withdraw and which balances changed. The withdrawals of each
must have the root that the validators signed. The balances are hashed only once, after the last
one, because the vault pays by that root alone.
"""

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import replace
from functools import partial
from typing import Any

from web3 import Web3

from outcry.primitives.evm.anchors import EMPTY_ACCUMULATOR, data_hash
from outcry.primitives.evm.balance_table import BalanceTable
from outcry.primitives.evm.balances import Balances
from outcry.settlement import publication
from outcry.settlement._claimed import read_claimed
from outcry.settlement._posted import COMMITTED, PostedRollup, read_posted
from outcry.settlement.deployment import Deployment
from outcry.settlement.ending.finality import Finality
from outcry.settlement.faults import ChainContradiction, ChainUnreachable, RootDiffers
from outcry.settlement.inbox import ENTRY, VAULT_HEAD, ChainEntry, check_follows, read_entry
from outcry.settlement.publication import Payout
from outcry.settlement.reading import Event, Log, LogReader, read_block, view
from outcry.settlement.rollups import LAST_ROLLUP
from outcry.settlement.tables.checking import TableCheck

LOG_OVERHEAD_BYTES = 500  # of a rollup block's log, beside what it publishes
IS_PUBLISHED = "is_published(bytes32)(bool)"
PUBLISHED = Event("Published(bytes32 indexed,bytes32,bytes)")


class Rebuild:
    """The exchange's balances after rollup block `number`, 0 before the first.

    `entries` of the inbox were read, `waiting` are those that it did not consume; `payouts` are all
    withdrawals up to it that pay the payee, claimed or not. `block`, `unchecked` and `withdrawals`
    are as in a `BalanceTable`, and `log_bytes` counts the rollup blocks' logs that were read.
    """

    def __init__(
        self,
        web3: Web3,
        deployment: Deployment,
        payee: bytes | None = None,
        until: int | None = None,
    ) -> None:
        """`payee` is a 20-byte address; None: nobody's payouts are kept.

        The logs of rollup blocks after `until` are ignored. The vault confirms no earlier balances.
        """
        self.web3 = web3
        self.deployment = deployment
        self.finality = Finality(web3, deployment.vault)
        self._payee, self._until = payee, until
        self._logs = LogReader(web3, deployment.vault)
        self.on_page: Callable[[], None] = lambda: None
        """Called after each page of logs, when `table` may be saved."""
        self._forget()

    def _forget(self) -> None:
        self.block = self._next_block = self._sure_block = self.deployment.block
        self._doubted: tuple[int, int] | None = None
        self.entries = 0
        self._accumulator = EMPTY_ACCUMULATOR
        self.number = self.unchecked = self.log_bytes = 0
        self._state_root = bytes(32)
        self.balances = Balances(len(self.deployment.tokens))
        self._signed_root = self.balances.root
        self.waiting: list[ChainEntry] = []
        self.payouts: list[Payout] = []
        self.withdrawals: dict[int, bytes] = {}

    def unread(self) -> int:
        """Return how many of the vault's rollup blocks follow `number`. Errors: `ChainFault`."""
        return int(self._view(VAULT_HEAD, "latest")[2]) - self.number

    def forget_dropped(self) -> None:
        """Begin anew if the vault no longer has all that was read. Errors: `ChainFault`."""
        if self.number and self.unread() < 0:
            self._forget()

    def table(self) -> BalanceTable:
        """Return all that was read, for any payee."""
        return BalanceTable(
            self.number,
            self._state_root,
            self.block,
            self._next_block if self._until is None else self.block,
            self.unchecked,
            self.balances.as_changes(),
            [(one.kind, one.account, one.token, one.units, one.actions) for one in self.waiting],
            dict(self.withdrawals),
        )

    def adopt(self, table: BalanceTable) -> None:
        """Check a table against the vault, and continue from it.

        The payee's unpaid withdrawals that are known already stay, even if the table omits them.

        Errors: `TableUnusable`, `ChainFault`; then nothing has changed.
        """
        numbers = (one.number for one in self.unpaid() if one.number <= table.number)
        known = {number: self.withdrawals[number] for number in numbers}
        table = replace(table, withdrawals=table.withdrawals | known)
        check = TableCheck(self.web3, self.deployment, table)
        rollup = check.rollup()
        waiting, accumulator = check.waiting(rollup.entries)
        balances, payouts = check.balances(rollup.balance_root), check.payouts(self._payee)
        self._forget()
        self.number, self.unchecked = table.number, table.unchecked
        self.block = self._sure_block = table.block
        self._next_block = table.next_block
        self._state_root, self._signed_root = rollup.state_root, rollup.balance_root
        self.entries, self._accumulator = rollup.entries + len(waiting), accumulator
        self.balances, self.waiting, self.payouts = balances, waiting, payouts
        self.withdrawals = dict(table.withdrawals)

    def unpaid(self) -> list[Payout]:
        """Return the `payouts` that nobody has claimed. Errors: `ChainFault`."""
        numbers = {one.number for one in self.payouts}
        claimed = read_claimed(self.web3, self.deployment.vault, numbers)
        return [one for one in self.payouts if not claimed[one.number] >> one.index & 1]

    def follow(self) -> Iterator[tuple[int, int]]:
        """Read on up to the chain's newest block; yields (rollup blocks read, committed ones).

        Errors: `ChainContradiction`, `ChainUnreachable`, after which the next call goes on;
        `RootDiffers`, `PublicationInvalid`, `ChangesInvalid`, after which it begins anew.
        """
        head = read_block(self.web3)
        committed, _, _, balance_root, *_ = self._view(LAST_ROLLUP, head.exactly)
        entries, accumulator, _ = self._view(VAULT_HEAD, head.exactly)
        if committed < self.number:  # the last ones were disputed, or the chain took them back
            self._forget()
        if self._until is not None and self._until < committed:
            committed, balance_root = max(self._until, self.number), None
        with ExitStack() as unless_followed:
            unless_followed.callback(self._forget)
            try:
                for end, logs in self._read(head.number, (entries, committed)):
                    for log in logs:
                        if log.topics[:1] == [ENTRY.topic]:
                            self._enter(read_entry(log))
                        elif self.number < (posted := read_posted(log)).number <= committed:
                            self._replay(posted, log.block)
                            yield self.number, committed
                        self._sure_block = log.block
                    self._next_block = end + 1
                    self.on_page()
                if self.balances.root != self._signed_root:
                    raise RootDiffers(self.number, "balances")
                # The rest binds what came before: a log that was left out, or made up, shows.
                if self.number != committed or balance_root not in (None, self.balances.root):
                    what = f"{self.number} rollup blocks in the logs, not {committed}"
                    raise ChainContradiction(what)
                if (self.entries, self._accumulator) != (entries, accumulator):
                    raise ChainContradiction(f"{self.entries} entries in the logs, not {entries}")
            except ChainContradiction:
                if self._doubted != (self.number, self.entries):  # else it is not what was left out
                    self._doubted = self.number, self.entries
                    self._next_block = self._sure_block
                    unless_followed.pop_all()
                raise
            except (ChainUnreachable, GeneratorExit):
                unless_followed.pop_all()
                raise
            self._next_block = head.number + 1
            unless_followed.pop_all()

    def _read(self, last: int, total: tuple[int, int]) -> Iterator[tuple[int, list[Log]]]:
        """The logs of entries and rollup blocks since the last time, without dropped ones."""
        _, committed = total

        def counters_at(block: str) -> tuple[int, int]:
            entries, _, number = self._view(VAULT_HEAD, block)
            return entries, min(number, committed)

        events = [ENTRY.topic, COMMITTED.topic]
        pages = self._logs.news(
            [events],
            self._next_block,
            last,
            total,
            read_counters=lambda: (self.entries, self.number),
            counters_at=counters_at,
        )
        for page in pages:
            yield page
            if self.number == committed:  # there can be any number of dropped ones
                events[:] = [ENTRY.topic]

    def _enter(self, entry: ChainEntry) -> None:
        if entry.index < self.entries:
            return  # it stands in a block that was read before
        check_follows(entry, self.entries, self._accumulator)
        self.entries, self._accumulator = entry.index + 1, entry.accumulator
        self.waiting.append(entry)

    def _replay(self, posted: PostedRollup, block: int) -> None:
        if posted.number != self.number + 1:
            raise ChainContradiction(f"rollup block {self.number + 1} is missing in the logs")
        data = b"".join(reversed([posted.data, *self.parts(posted.before, block)]))
        published = publication.read([data])
        withdrawals = published.withdrawals
        if publication.withdrawal_tree(posted.number, withdrawals).root != posted.withdrawal_root:
            raise RootDiffers(posted.number, "withdrawals")
        self.balances.advance(published.changes)
        self.number, self.block = posted.number, block
        self._state_root, self._signed_root = posted.state_root, posted.balance_root
        self.waiting = [entry for entry in self.waiting if entry.index >= posted.entries]
        self.payouts += publication.payouts_to(self._payee, posted.number, withdrawals)
        if withdrawals:
            self.withdrawals[posted.number] = data[: len(data) - len(published.changes)]
        self.log_bytes += LOG_OVERHEAD_BYTES + len(data)

    def parts(self, last: bytes, block: int) -> Iterator[bytes]:
        """Yield what was published ahead of the rollup block in `block`, the `last` part first."""
        while last != EMPTY_ACCUMULATOR:
            topics = [PUBLISHED.topic, "0x" + last.hex()]
            was_published = partial(self._was_published, last)
            log = self._logs.newest(topics, self.deployment.block, block, was_published)
            _, before, part = PUBLISHED.read(log)
            if data_hash([part], before) != last:
                raise ChainContradiction("a part of a rollup block differs from what was published")
            yield part
            last, block = before, log.block

    def _was_published(self, part: bytes, block: str) -> bool:
        vault = self.deployment.vault
        return bool(view(self.web3, vault, IS_PUBLISHED, part, at=block))

    def _view(self, function: str, at: Any) -> Any:
        return view(self.web3, self.deployment.vault, function, at=at)
