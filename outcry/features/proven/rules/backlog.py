"""The blocks of the proven ledger that are not final."""

from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Self

from outcry.exchange.due import NEVER
from outcry.exchange.types.events import NO_SOURCE, Event
from outcry.exchange.types.scopes import NOBODY
from outcry.features.proven.types.actions import PackedSignature, pack_signature, unpack_signature
from outcry.features.proven.types.events import ProvenBlockChanged
from outcry.features.proven.types.terms import BLOCK_S_MAX, ProvenBlockState
from outcry.features.states.rules.netting import BlockDraft, Netting
from outcry.features.states.types.blocks import AuthorizedSlot
from outcry.features.states.types.slots import Slot
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned


class SlotRecord(Record):
    """A stored `AuthorizedSlot`."""

    word: Bytes32
    extra: Bytes32
    terms: Bytes32
    signature: PackedSignature
    may_move: bool

    @classmethod
    def of(cls, one: AuthorizedSlot) -> Self:
        """The record of a slot."""
        word, extra, terms = (part.to_bytes(32) for part in (one.slot.word, one.extra, one.terms))
        return cls(word, extra, terms, pack_signature(one.signature), one.may_move)

    def authorized(self) -> AuthorizedSlot:
        """The slot of this record."""
        word, extra, terms = map(int.from_bytes, (self.word, self.extra, self.terms))
        signature = unpack_signature(self.signature)
        return AuthorizedSlot(Slot.of(word), extra, terms, signature, self.may_move)


class PendingBlockRecord(Record):
    """A stored `PendingBlock`."""

    serial: Unsigned
    time_s: Unsigned
    slots: list[SlotRecord]
    state: ProvenBlockState
    senders: list[Bytes20]


class BacklogRecord(Record):
    """The stored `Backlog`. The last of the `blocks` is the open one."""

    final: Unsigned
    blocks: list[PendingBlockRecord]
    netted: list[Unsigned]


@dataclass(eq=False)
class PendingBlock:
    """A block with the `senders` of its commit and its proof, as far as they are agreed.

    It gets its `records` when it is cut, so that a snapshot need not pack the whole backlog.
    """

    serial: int
    draft: BlockDraft
    state: ProvenBlockState = "matched"
    senders: tuple[bytes, ...] = ()
    records: list[SlotRecord] | None = None

    @cached_property
    def slots_by_account(self) -> dict[int, list[Slot]]:
        """The slots of a block that is cut."""
        found: dict[int, list[Slot]] = {}
        for one in self.draft.slots:
            found.setdefault(one.slot.account, []).append(one.slot)
        return found


class Backlog:
    """The blocks after the `final` ones: those that are `cut`, and the `open` one, maybe empty.

    Those up to `proved_serial` are proved at the chain's head, and have `proved_slots` in all.
    """

    def __init__(self, netting: Netting, emit: Callable[[Event], None]) -> None:
        self._netting, self._emit = netting, emit
        self.final = self._cut_slots = self.proved_serial = self.proved_slots = 0
        self.cut: list[PendingBlock] = []
        self.open = PendingBlock(1, netting.draft)

    @property
    def blocks(self) -> list[PendingBlock]:
        """All that have slots, the oldest first."""
        return [block for block in (*self.cut, self.open) if block.draft.slots]

    @property
    def slots(self) -> int:
        """How many slots are not final."""
        return self._cut_slots + len(self.open.draft.slots)

    @property
    def unproved_slots(self) -> int:
        """How many slots a revert can undo without a reorganisation."""
        return self.slots - self.proved_slots

    def slots_of(self, accounts: Collection[int]) -> Iterator[Slot]:
        """The slots of some accounts, without a pass over those of all others."""
        for block in self.cut:
            for account in accounts:
                yield from block.slots_by_account.get(account, ())
        yield from (one.slot for one in self.open.draft.slots if one.slot.account in accounts)

    def age_s(self, now_s: int) -> int:
        """How long the oldest slot has waited."""
        oldest = (self.cut[0] if self.cut else self.open).draft
        return now_s - oldest.time_s if oldest.slots else 0

    def serial_of(self, draft: BlockDraft) -> int:
        """The serial of a draft that has just got slots."""
        return self.open.serial + draft.number - self.open.draft.number

    def cut_ms(self, block_s: int) -> int:
        """When the open block is due. While others wait for a commit, it takes slots for longer."""
        if not self.open.draft.slots:
            return NEVER
        is_behind = bool(self.cut) and self.cut[-1].state == "matched"
        return 1_000 * (self.open.draft.time_s + (BLOCK_S_MAX if is_behind else block_s))

    def follow(self) -> None:
        """Cut the open block if it is full, and take over all that the netting has cut."""
        if len(self._netting.draft.slots) >= self._netting.slots_max:
            self._netting.cut()
        for draft in self._netting.drain():
            if draft is not self.open.draft:
                self.open.records = _records_of(self.open)
                self.cut.append(self.open)
                self._cut_slots += len(self.open.draft.slots)
                self.change(self.open, "matched")
                self.open = PendingBlock(self.open.serial + 1, draft)

    def change(self, block: PendingBlock, state: ProvenBlockState) -> None:
        """Give a block its next state. Effects: `ProvenBlockChanged`."""
        block.state = state
        fields = block.serial, block.draft.number, state, len(block.draft.slots)
        self._emit(ProvenBlockChanged(NO_SOURCE, NOBODY, *fields))

    def mark_proved(self, serial: int) -> None:
        """Count the blocks up to this serial as proved at the head, and no later one."""
        self.proved_serial = serial
        self.proved_slots = _slots_in([block for block in self.cut if block.serial <= serial])

    def finalize(self) -> list[PendingBlock]:
        """Remove the blocks that are proved with all before them."""
        final = []
        while self.cut and self.cut[0].state == "proved":
            final.append(self.cut.pop(0))
            self.change(final[-1], "final")
            self.final += 1
        self._cut_slots -= _slots_in(final)
        self.mark_proved(self.proved_serial)
        return final

    def drop(self, first: PendingBlock) -> list[PendingBlock]:
        """Remove a block and all later ones. The next block gets its number."""
        place = first.draft.number - self.final - 1
        void, self.cut = self.blocks[place:], self.cut[:place]
        self._cut_slots = _slots_in(self.cut)
        self.mark_proved(self.proved_serial)
        for block in void:
            self.change(block, "void")
        self.open = PendingBlock(void[-1].serial + 1, BlockDraft(first.draft.number))
        self._netting.restore(self.open.draft)
        return void

    def record(self) -> BacklogRecord:
        """All that it remembers."""
        blocks = [
            PendingBlockRecord(
                block.serial,
                block.draft.time_s,
                block.records or _records_of(block),
                block.state,
                list(block.senders),
            )
            for block in (*self.cut, self.open)
        ]
        return BacklogRecord(self.final, blocks, self._netting.netted)

    def restore(self, record: BacklogRecord) -> None:
        """Remember what a record says."""
        self.final = record.final
        for number, block in enumerate(record.blocks, record.final + 1):
            draft = BlockDraft(number, block.time_s, [one.authorized() for one in block.slots])
            fields = block.state, tuple(block.senders), block.slots
            self.cut.append(PendingBlock(block.serial, draft, *fields))
        self.open = self.cut.pop()
        self.open.records = None
        self._cut_slots = _slots_in(self.cut)
        self._netting.restore(self.open.draft, record.netted)


def _slots_in(blocks: list[PendingBlock]) -> int:
    return sum(len(block.draft.slots) for block in blocks)


def _records_of(block: PendingBlock) -> list[SlotRecord]:
    return [SlotRecord.of(one) for one in block.draft.slots]
