"""A proven state as its logs give it. No I/O."""

from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass, field
from itertools import chain
from typing import Final, NamedTuple

from outcry.features.states.settlement.chain import ENTERED, OPENED
from outcry.features.states.settlement.faults import StateLogsIncomplete
from outcry.features.states.types.blocks import AuthorizedSlot, StateBlock
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.pruned_list import PrunedList
from outcry.features.states.types.slots import Slot, Source, StateOrder, Target
from outcry.settlement.reading import BlockId, Event, Log, decoded

PAYING_BLOCKS_MAX: Final = 64  # validators leave payouts of older final blocks to their receivers
OLD_SLOTS_MAX: Final = 10_000  # of a wallet's own accounts; older ones are forgotten

COMMITTED: Final = Event("Committed(uint256 indexed,uint256 indexed,address indexed,bytes)")
_BLOCK = "uint256", "uint256", "uint256", "uint256[]", "uint256[]", "uint256[2][]"


class StateEntry(NamedTuple):
    """An inbox entry, with the new `key` if it changes one. Its deadline is `slot.number`."""

    slot: Slot
    key: int

    def authorized(self, ledger: StateLedger) -> AuthorizedSlot:
        """The slot that consumes it, if that is the ledger's next."""
        if self.slot.target != Target.WALLET:
            return AuthorizedSlot(self.slot, self.key)
        units = ledger.account(self.slot.account).balances[self.slot.sells]
        return AuthorizedSlot(self.slot._replace(sold=units, got=units))


@dataclass
class LoggedBlock:
    """A committed block, with which so many inbox entries are `consumed` in all.

    A payout is the word of a credit to an account's owner; with another target it is the burner's.
    `height` is the chain's block with the commit.
    """

    number: int
    block: StateBlock
    consumed: int
    payouts: list[int] = field(default_factory=list)
    committer: bytes = b""
    prover: bytes = b""
    height: int = 0

    @property
    def is_proved(self) -> bool:
        """Whether anybody has sent its proofs."""
        return bool(self.prover)


class StateHistory:
    """A state up to the chain's block `head`.

    token_ids  the registry's id of each token
    owners     of each account
    inbox      all entries
    orders     the registered ones whose hash is right, by head
    blocks     all that are not reverted; the one with the number 1 is the first
    final      how many of them are final
    ledger     the accounts after those; do not change it
    payouts    of the newest final blocks that have any, by number
    reverts    how many there were

    If its follower takes snapshots, it lacks old blocks, their entries, and expired orders.

    old_payouts  of dropped blocks, by number, unless all are known to be claimed
    old_slots    words of dropped blocks that name a wallet's own accounts; the list is shared
    is_copied    whether it began from another's snapshot, and so has not counted all reverts
    """

    def __init__(self, domain: int) -> None:
        self.domain, self.head = domain, BlockId(0, b"")
        self.token_ids: list[int] = []
        self.owners: list[bytes] = []
        self.inbox = PrunedList[StateEntry]()
        self.orders: dict[int, StateOrder] = {}
        self.blocks = PrunedList[LoggedBlock]()
        self.payouts: dict[int, list[int]] = {}
        self.ledger = StateLedger()
        self.final = self.reverts = 0
        self.old_payouts: dict[int, list[int]] = {}
        self.old_slots: list[int] = []
        self.is_closed = self.is_copied = False

    @property
    def pending(self) -> list[LoggedBlock]:
        """The blocks that are not final."""
        return self.blocks[self.final :]

    @property
    def consumed(self) -> int:
        """How many inbox entries are in committed blocks."""
        return self.blocks[-1].consumed if self.blocks else 0

    @property
    def finally_consumed(self) -> int:
        """How many inbox entries are in final blocks."""
        return self.blocks[self.final - 1].consumed if self.final else 0

    def accounts_of(self, owner: bytes) -> list[int]:
        """The numbers of an owner's accounts."""
        return [number for number, one in enumerate(self.owners) if one == owner]

    def committed_ledger(self) -> StateLedger:
        """A new ledger after all blocks. Pending ones may be false, and have other roots."""
        ledger = self.ledger.copy()
        replay(ledger, self.pending)
        return ledger

    def final_payouts(self) -> dict[int, list[int]]:
        """The payouts of all final blocks that may have unclaimed ones, by number."""
        blocks = self._kept_before(self.final)
        return self.old_payouts | {one.number: one.payouts for one in blocks if one.payouts}

    def final_slots(self, accounts: Collection[int]) -> Iterator[Slot]:
        """The final slots of these accounts that are still known, the oldest first."""
        words = chain(self.old_slots, *(one.block.words for one in self._kept_before(self.final)))
        return (slot for slot in map(Slot.of, words) if slot.account in accounts)

    def prune(self, final: int, accounts: Collection[int] = ()) -> None:
        """Drop the blocks before the final one of this number, and the entries up to its last.

        Their payouts stay, as do the slots of these `accounts`.
        """
        if not final:
            return
        dropped = self._kept_before(final - 1)
        self.old_payouts |= {one.number: one.payouts for one in dropped if one.payouts}
        if accounts:
            words = (word for one in dropped for word in one.block.words)
            own = [word for word in words if word and Slot.of(word).account in accounts]
            self.old_slots = (self.old_slots + own)[-OLD_SLOTS_MAX:]
        self.inbox.drop_before(self.blocks[final - 1].consumed)
        self.blocks.drop_before(final - 1)

    def apply(self, log: Log) -> None:
        """Take the state's next log. Errors: `StateLogsIncomplete`, `ChainContradiction`."""
        expect("events", bool(log.topics) and log.topics[0] in EVENTS)
        event, handle = EVENTS[log.topics[0]]
        handle(self, *event.read(log)[1:])
        if event is COMMITTED:
            self.blocks[-1].height = log.block

    def _kept_before(self, index: int) -> list[LoggedBlock]:
        return self.blocks[self.blocks.kept[0] : index]

    def _on_token(self, _token: int, token_id: int) -> None:
        self.token_ids.append(token_id)

    def _on_account(self, owner: str, account: int) -> None:
        expect("accounts", account == len(self.owners))
        self.owners.append(bytes.fromhex(owner[2:]))

    def _on_entry(self, index: int, word: int, key: int) -> None:
        expect("inbox entries", index == len(self.inbox))
        self.inbox.append(StateEntry(Slot.of(word), key))

    def _on_order(self, head: int, terms: int, order_hash: int) -> None:
        order = StateOrder.of(head, terms)
        if (order.head, order.hash(self.domain)) == (head, order_hash):
            self.orders[head] = order

    def _on_closed(self) -> None:
        self.is_closed = True

    def _on_committed(self, number: int, sender: str, data: bytes) -> None:
        domain, time_s, parent, words, extras, ends = decoded(_BLOCK, data.hex())
        slots = [*map(Slot.of, words)]
        expect("blocks", number == len(self.blocks) + 1 and bool(ends))
        expect("second words", sum(slot.has_extra for slot in slots) <= len(extras))
        block = StateBlock(domain, time_s, parent, [*words], [*extras], [*ends])
        entries = sum(slot.source == Source.INBOX for slot in slots)
        consumed, committer = self.consumed + entries, bytes.fromhex(sender[2:])
        self.blocks.append(LoggedBlock(number, block, consumed, committer=committer))

    def _on_payout(self, word: int) -> None:
        expect("blocks", bool(self.pending))
        self.blocks[-1].payouts.append(word)

    def _on_proved(self, number: int, final: int, sender: str) -> None:
        expect("blocks", self.final < number <= len(self.blocks) and final <= len(self.blocks))
        self.blocks[number - 1].prover = bytes.fromhex(sender[2:])
        expect("proofs", final >= self.final)
        blocks = self.blocks[self.final : final]
        replay(self.ledger, blocks)
        payouts = self.payouts | {one.number: one.payouts for one in blocks if one.payouts}
        self.payouts = {
            at: words for at, words in payouts.items() if at > final - PAYING_BLOCKS_MAX
        }
        self.final = final

    def _on_reverted(self, number: int, _operator: str) -> None:
        expect("proofs", number == self.final + 1)
        self.blocks.truncate(self.final)
        self.reverts += 1


def expect(what: str, is_right: bool) -> None:
    """Raise `StateLogsIncomplete` unless the logs are right in this."""
    if not is_right:
        raise StateLogsIncomplete(f"the endpoint's logs have other {what} than the contracts")


def replay(ledger: StateLedger, blocks: list[LoggedBlock]) -> None:
    """Apply the words of blocks to a ledger."""
    for logged in blocks:
        for slot, extra in logged.block.slots():
            ledger.apply(slot, extra)


_HANDLERS: dict[Event, Callable[..., None]] = {
    Event("TokenListed(uint256 indexed,uint256,uint256)"): StateHistory._on_token,
    OPENED: StateHistory._on_account,
    ENTERED: StateHistory._on_entry,
    Event("OrderRegistered(uint256 indexed,uint256,uint256,uint256)"): StateHistory._on_order,
    Event("Closed(uint256 indexed)"): StateHistory._on_closed,
    COMMITTED: StateHistory._on_committed,
    Event("Payout(uint256 indexed,uint256)"): StateHistory._on_payout,
    Event("Proved(uint256 indexed,uint256,uint256,address)"): StateHistory._on_proved,
    Event("Reverted(uint256 indexed,uint256,address)"): StateHistory._on_reverted,
}
EVENTS = {event.topic: (event, handle) for event, handle in _HANDLERS.items()}
