"""Builds an operator's blocks, and compares the stored ones with the chain's.

A block is void if it is reverted, or cannot be committed any more: it is an hour old, another
operator's block came first, the state is closed, or a reorganisation has removed its deposits. All
later blocks are void too.
"""

from collections.abc import Iterable, Sequence

from outcry.features.states.api import FillState
from outcry.features.states.lib.faults import BlockUnprovable
from outcry.features.states.lib.provers import check_block
from outcry.features.states.operator.store import OwnBlock
from outcry.features.states.rules.netting import BlockDraft
from outcry.features.states.settlement.history import StateEntry, StateHistory
from outcry.features.states.types.blocks import AGE_S_MAX, AuthorizedSlot, BuiltBlock, build_block
from outcry.features.states.types.keys import StateKeys
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.slots import HEAD, Source, Target, pack


def build_checked(
    ledger: StateLedger, domain: int, keys: StateKeys, draft: BlockDraft
) -> BuiltBlock:
    """Apply a draft to the ledger, and check it by the circuit. Errors: `BlockUnprovable`."""
    size = keys.piece_size(len(draft.slots))
    try:
        built = build_block(ledger, domain, draft.time_s, draft.slots, size)
    except ValueError as error:
        raise BlockUnprovable(f"block {draft.number} cannot be built: {error}") from error
    check_block(draft.number, built)
    return built


def changed_states(history: StateHistory, blocks: Sequence[OwnBlock]) -> dict[OwnBlock, FillState]:
    """The blocks that the chain has in another state. If it has lost one, that is a draft again."""
    changed = {}
    for block in reversed(blocks):
        state = _state(history, block)
        if state != block.state:
            changed[block] = state
        elif state == "final":
            break
    return changed


def _state(history: StateHistory, block: OwnBlock) -> FillState:
    for logged in history.blocks[block.number - 1 : block.number]:
        if block.hash and block.hash == logged.block.hash():
            if block.number <= history.final:
                return "final"
            return "proved" if logged.is_proved else "committed"
    return "void" if block.state == "void" else "matched"


def last_root(history: StateHistory) -> int:
    """The root on which the next block builds."""
    return history.blocks[-1].block.root if history.blocks else history.ledger.root


def are_next(history: StateHistory, drafts: Sequence[OwnBlock], now_s: int) -> bool:
    """Whether there are drafts, and they can follow the chain's last block."""
    earliest_s = max([now_s - AGE_S_MAX + 1, *(one.block.time_s for one in history.blocks[-1:])])
    for number, draft in enumerate(drafts, len(history.blocks) + 1):
        if draft.number != number or (draft.slots and draft.time_s < earliest_s):
            return False
    return bool(drafts) and drafts[0].parent == hex(last_root(history))


def entries_of(slots: Iterable[AuthorizedSlot]) -> list[StateEntry]:
    """The inbox entries that slots consume."""
    return [
        StateEntry(slot._replace(sold=0, got=0) if slot.target == Target.WALLET else slot, key)
        for slot, key, *_ in slots
        if slot.source == Source.INBOX
    ]


def are_backed(history: StateHistory, slots: Sequence[AuthorizedSlot]) -> bool:
    """Whether the chain has the entries and registered orders of these uncommitted slots."""
    for one in slots:
        if one.slot.source == Source.REGISTERED:
            order = history.orders.get(pack(one.slot, HEAD))
            if order is None or order.terms != one.terms:
                return False
    entries = entries_of(slots)
    return entries == history.inbox[history.consumed :][: len(entries)]
