"""Turns the result of a block into the rows that the index keeps of it."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from contextlib import nullcontext
from typing import Any

import msgspec

from outcry import storage
from outcry.answers.blocks import Outcome
from outcry.consensus import Block
from outcry.exchange import Admitted, BlockResult, Refused, Void
from outcry.exchange.money.system_accounts import insurance_address
from outcry.exchange.types.events import (
    ActionRejected,
    Authorized,
    Filled,
    OfferTaken,
    Rejected,
    Resized,
)
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.node.execution.batch import Batch
from outcry.node.execution.flows import flow_rows, has_postings
from outcry.node.execution.history import offer_fills, order_ends, order_rows
from outcry.node.execution.recorder import recorders
from outcry.node.settlement.signers import encode_signers, signers_in
from outcry.node.supervision import Containing
from outcry.primitives import codec
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.evm.anchors import data_hash
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.validator_set import ValidatorSet
from outcry.settlement import publication

EXECUTED: Outcome = "executed"


def outcomes(
    transactions: Iterable[bytes], result: BlockResult
) -> list[tuple[bytes, Outcome, str]]:
    """What became of a block's transactions, in order, and the code of those that were refused."""
    codes = {event.source: event.code for event in result.events if type(event) is Rejected}
    found: list[tuple[bytes, Outcome, str]] = []
    for name in transactions:
        if name in codes:
            found.append((name, "rejected", codes[name]))
        else:
            found.append((name, "sequenced" if name in result.waiting else EXECUTED, ""))
    return found


def refused_whole(
    transactions: Iterable[Admitted | Refused], record: storage.ChainRecord
) -> dict[bytes, bytes]:
    """The account of each transaction that a block refused, by id, unless it could not be read."""
    names = {row.source for row in record.transactions if row.code}
    names.update(row.source for row in record.statuses if row.code)
    if not names:
        return {}
    read = (item.admitted if isinstance(item, Void) else item for item in transactions)
    return {
        item.id: item.transaction.account
        for item in read
        if isinstance(item, Admitted) and item.id in names
    }


def chain_record(
    block: Block,
    batch: Batch,
    network: bytes,
    transactions: Sequence[Admitted | Refused],
    result: BlockResult,
    stake_token: int,
    in_force: ValidatorSet | None,
    containing: Containing = nullcontext,
) -> storage.ChainRecord:
    """Everything that one executed block adds to the index.

    `in_force` is the set of its epoch, None where that never changes.
    """
    data = batch.encode(network)
    batch_cid = cid_of(data)
    height, time_ms = block.height, block.time_ms
    row = storage.BlockRow(height, block.cid, batch_cid, time_ms, result.root)
    blocks = [(block.cid, block.wire), (batch_cid, data)]
    if not transactions and _is_empty(result):
        return storage.ChainRecord(row, blocks, marks=_marks(block))
    day_ms = time_ms - time_ms % storage.DAY_MS
    events: defaultdict[type, list[Any]] = defaultdict(list)
    for event in result.events:
        events[type(event)].append(event)
    orders: Sequence[storage.OrderRow] = []
    flows: Sequence[storage.FlowRow] = []
    with containing("history"):
        orders = order_rows(result.events, events, height)
        if any(map(has_postings, events)):
            fund = insurance_address(network)
            flows = flow_rows(result.events, stake_token, fund, day_ms, height)
    record = storage.ChainRecord(
        block=row,
        blocks=blocks,
        orders=orders,
        trades=[_trade(event, height, time_ms) for event in events[Filled]],
        private_trades=[_private_trade(event, height, time_ms) for event in events[OfferTaken]],
        filled=offer_fills(events),
        closed=order_ends(events),
        resized=[
            storage.OrderResized(event.market, event.order, event.size) for event in events[Resized]
        ],
        transactions=[
            storage.TransactionRow(
                name, height, position, outcome, code, 0 if name in result.waiting else height
            )
            for position, (name, outcome, code) in enumerate(
                outcomes((*(item.id for item in transactions), *result.told), result)
            )
        ],
        statuses=[
            storage.TransactionStatus(name, outcome, height, code)
            for name, outcome, code in (
                outcomes(sorted(result.resumed), result) if result.resumed else ()
            )
        ],
        rejections=[
            storage.RejectionRow(event.source, event.position, event.code, event.client_id)
            for event in events[ActionRejected]
        ],
        keys=[_key(event, network, time_ms, height) for event in events[Authorized]],
        rollups=_rollups(result, in_force),
        unsettled=[] if result.rollup is None else [(result.rollup.number, result.rollup.changes)],
        withdrawals=_withdrawals(result),
        given=_given(result),
        opening_balances=[
            storage.OpeningBalanceRow(day_ms, *item) for item in result.opening_balances
        ],
        marks=_marks(block),
        flows=flows,
    )
    for recorder in recorders():
        with containing(type(recorder).__name__):
            record = recorder.add_block(record, result.events, events)
    return record


def _is_empty(result: BlockResult) -> bool:
    """Whether a result has nothing of which rows are made."""
    sources = result.events, result.told, result.resumed, result.opening_balances
    return result.rollup is None and not any(sources)


def _marks(block: Block) -> list[tuple[str, bytes]]:
    """The certificate of the next set, if this block has one."""
    change = block.change
    return [] if change is None else [(set_mark(change.epoch + 1), codec.encode(change))]


def set_mark(epoch: int) -> str:
    """Under what name the index keeps the certificate of the set that was agreed on for `epoch`."""
    return f"set/{epoch:016}"


def stored_wires(
    index: storage.IndexView, first: int, count: int, *, batches: bool, bytes_max: int = AMOUNT_MAX
) -> list[bytes]:
    """The bytes of up to `count` stored blocks (or their batches) from height `first` on.

    No more are read once they have `bytes_max` together. None where `first` was pruned: nothing is
    left out in between.
    """
    found: list[bytes] = []
    for place, row in enumerate(index.heights(first, first + count - 1, count), first):
        if row.height != place or bytes_max <= 0:
            break
        wire = index.blocks.get(row.batch if batches else row.block)
        if wire is None:
            break
        found.append(wire)
        bytes_max -= len(wire)
    return found


def _trade(event: Filled, height: int, time_ms: int) -> storage.TradeRow:
    return storage.TradeRow(
        market=event.market,
        number=event.trade,
        time_ms=time_ms,
        height=height,
        price=event.price,
        size=event.size,
        side=int(event.side),
        maker_account=event.maker_account,
        taker_account=event.taker_account,
        maker_order=event.maker,
        taker_order=event.taker,
        maker_fee=event.maker_fee,
        taker_fee=event.taker_fee,
    )


def _private_trade(event: OfferTaken, height: int, time_ms: int) -> storage.PrivateTradeRow:
    return storage.PrivateTradeRow(
        offer=event.offer,
        market=event.market,
        time_ms=time_ms,
        height=height,
        price=event.price,
        size=event.size,
        side=int(event.side),
        owner=event.account,
        taker=event.taker_account,
        owner_fee=event.fee,
        taker_fee=event.taker_fee,
    )


def _key(event: Authorized, network: bytes, time_ms: int, height: int) -> storage.KeyRow:
    address = subaccount_address(network, event.account, event.subaccount)
    return storage.KeyRow(address, event.key, time_ms, event.scope, event.expires_ms, height)


def _rollups(result: BlockResult, in_force: ValidatorSet | None) -> list[storage.RollupRow]:
    rollup = result.rollup
    if rollup is None:
        return []
    return [
        storage.RollupRow(
            number=rollup.number,
            height=rollup.height,
            root=result.root,
            balance_root=rollup.balance_root,
            withdrawal_root=rollup.withdrawal_root,
            entries=rollup.entries,
            accumulator=rollup.accumulator,
            data_hash=data_hash(publication.parts(rollup.withdrawals, rollup.changes)),
            signers=b"" if in_force is None else encode_signers(signers_in(in_force)),
            terms=rollup.terms,
        )
    ]


def _withdrawals(result: BlockResult) -> list[storage.WithdrawalRow]:
    rollup = result.rollup
    if rollup is None:
        return []
    return [
        storage.WithdrawalRow(rollup.number, leaf, *msgspec.structs.astuple(item))
        for leaf, item in enumerate(rollup.withdrawals)
    ]


def _given(result: BlockResult) -> list[storage.GivenRow]:
    rollup = result.rollup
    if rollup is None:
        return []
    withdrawals = zip(result.askers, rollup.withdrawals, strict=True)
    return [
        storage.GivenRow(asker, rollup.number, leaf)
        for leaf, (asker, item) in enumerate(withdrawals)
        if asker != item.account
    ]
