"""Checks a stranger's snapshot against the contracts. Only their present storage is read.

The root covers the accounts alone. Owners, inbox entries, registered orders and payouts are
compared with the storage, and pending blocks with their logs. What cannot be checked is dropped.
"""

from collections import Counter
from dataclasses import replace
from typing import Final

from outcry.features.states.settlement.deployment import Progress
from outcry.features.states.settlement.faults import StateSnapshotInvalid
from outcry.features.states.settlement.history import COMMITTED, StateEntry, StateHistory
from outcry.features.states.settlement.messages import running_hash
from outcry.features.states.settlement.snapshot import StateSnapshot
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import StateBlock
from outcry.features.states.types.pruned_list import PrunedList
from outcry.features.states.types.slots import Slot
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.reading import LogReader, read_block

PENDING_BLOCKS_MAX: Final = 64  # the contract allows no more


def checked_snapshot(
    state: StateContract, given: StateSnapshot, on_progress: Progress | None = None
) -> StateSnapshot:
    """Return the part of a snapshot that the chain confirms.

    It may still omit something: follow it to the head, and then call `check_complete`.
    Errors: `StateSnapshotInvalid`, `ChainFault`.
    """
    claimed, history = given.history, StateHistory(state.domain)
    _confirm("height", state.chain.deployment.block <= given.last <= state.chain.head().number)
    head = read_block(state.chain.web3, hex(given.last))
    history.token_ids, history.is_closed = [*claimed.token_ids], claimed.is_closed
    history.is_copied = True
    try:
        _take_final_block(state, claimed, history)
        _take_pending_blocks(state, claimed, history, given.last)
        _take_inbox(state, claimed, history)
        _take_owners_and_orders(state, claimed, history)
        _take_payouts(state, claimed, history)
        history.ledger = claimed.ledger.rehashed(on_progress)
        root = history.blocks[history.final - 1].block.root if history.final else None
        _confirm("balances", history.ledger.root == root if root else not history.ledger.accounts)
    except (ValueError, OverflowError, *UNDECODABLE):
        raise StateSnapshotInvalid("the snapshot has a value that is out of range") from None
    return StateSnapshot(history, given.last, head)


def check_complete(state: StateContract, history: StateHistory) -> None:
    """Check that a history conceals no payout: it must account for all that the contract holds.

    Errors: `StateSnapshotInvalid`, `ChainFault`.
    """
    head, owed = history.head, Counter[int]()
    records = state.block_records([one.number for one in history.pending], head)
    for logged, record in zip(history.pending, records, strict=True):
        found = logged.block.root, logged.block.time_s, running_hash(logged.payouts)
        _confirm("pending blocks", found == (record.root, record.time_s, record.payouts))
    held = state.read_all("held", range(len(history.token_ids)), head)
    words = state.read_all("entries", range(history.finally_consumed, len(history.inbox)), head)
    payouts = history.final_payouts()
    for number, indexes in state.all_unpaid(payouts, head).items():
        words += [payouts[number][index] for index in indexes]
    for slot in map(Slot.of, words):
        owed[slot.buys] += slot.got
    balances = history.ledger.balances()
    exited = state.all_exited([*balances], head) if history.is_closed else set()
    for (account, token), units in balances.items():
        if (account, token) not in exited:
            owed[token] += units
    _confirm("unclaimed payouts", owed == Counter(dict(enumerate(held))))
    _check_payouts(state, history)  # cached logs may count as checked for another snapshot


def _confirm(what: str, is_right: bool) -> None:
    if not is_right:
        raise StateSnapshotInvalid(f"the chain does not confirm the snapshot's {what}")


def _take_final_block(state: StateContract, claimed: StateHistory, history: StateHistory) -> None:
    """Take the last final block as the contract has it, which is without its words."""
    final, first = claimed.final, claimed.blocks.kept[0]
    _confirm("blocks", 0 <= final <= state.final() and first == max(0, final - 1))
    _confirm("blocks", 0 <= len(claimed.blocks) - final <= PENDING_BLOCKS_MAX)
    if final:
        record, logged = state.block(final), claimed.blocks[first]
        block = StateBlock(state.domain, record.time_s, 0, [], [], [(record.root, 0)])
        logged = replace(logged, number=final, block=block, consumed=record.consumed)
        history.final, history.blocks = final, PrunedList(first, [logged])


def _take_pending_blocks(
    state: StateContract, claimed: StateHistory, history: StateHistory, last: int
) -> None:
    """Compare them with their logs, because a revert may have replaced their records."""
    reader = LogReader(state.chain.web3, checksum_address(state.chain.blocks.address))
    for number, logged in enumerate(claimed.pending, claimed.final + 1):
        _confirm("pending blocks", 0 <= logged.height <= last)
        topics = COMMITTED.topic, f"0x{state.number:064x}", f"0x{number:064x}"
        _, logs = next(reader.spans(topics, logged.height, logged.height))
        _confirm("pending blocks", bool(logs))
        history.apply(logs[-1])
        _confirm("pending blocks", history.blocks[-1].block == logged.block)
        history.blocks[-1].payouts = [Slot.of(word).word for word in logged.payouts]


def _take_inbox(state: StateContract, claimed: StateHistory, history: StateHistory) -> None:
    """Read the entries from the storage, where a refunded one is empty."""
    first, end = history.finally_consumed, len(claimed.inbox)
    _confirm("inbox", history.consumed <= end <= state.standing().entries)
    words, keys = (state.read_all(name, range(first, end)) for name in ("entries", "entry_keys"))
    history.inbox = PrunedList(first, map(StateEntry, map(Slot.of, words), keys))


def _take_owners_and_orders(
    state: StateContract, claimed: StateHistory, history: StateHistory
) -> None:
    _confirm("owners", claimed.owners == state.owners()[: len(claimed.owners)])
    hashes = [order.hash(state.domain) for order in claimed.orders.values()]
    _confirm("registered orders", hashes == state.read_all("orders", claimed.orders))
    history.owners, history.orders = [*claimed.owners], dict(claimed.orders)


def _take_payouts(state: StateContract, claimed: StateHistory, history: StateHistory) -> None:
    _confirm("payouts", all(0 < number < claimed.final for number in claimed.old_payouts))
    history.old_payouts = dict(claimed.old_payouts)
    _check_payouts(state, history)


def _check_payouts(state: StateContract, history: StateHistory) -> None:
    payouts = history.final_payouts()
    hashes = [record.payouts for record in state.block_records([*payouts])]
    _confirm("payouts", [*map(running_hash, payouts.values())] == hashes)
