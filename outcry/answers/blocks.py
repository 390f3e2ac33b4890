"""Responses about committed blocks, and what became of their transactions."""

from typing import Annotated, Literal

import msgspec

from outcry.answers.accounts import RootSignatureView
from outcry.answers.texts import Cid, Hex, Hex32, Number, one_of

Outcome = Literal["sequenced", "executed", "rejected"]
"""Of a transaction that has its place; "sequenced" while an action of it waits for its turn."""


class BlockView(msgspec.Struct, frozen=True):
    """A committed and executed block. `root` is the state root after it, and `batch` the CID of its
    orders."""

    height: Number
    cid: Cid
    batch: Cid
    time_ms: Number
    root: Hex32


class Blocks(msgspec.Struct, frozen=True):
    """A list of committed blocks, oldest first."""

    blocks: list[BlockView]


class TransactionView(msgspec.Struct, frozen=True):
    """A transaction of a block. `code` says why it was rejected, and is empty if it was not.

    It stays sequenced, and is executed later, while a market waits for committed orders to be
    revealed.
    """

    id: Hex32
    position: Number
    status: Annotated[str, one_of(Outcome)]
    code: str


class BlockDetail(msgspec.Struct, frozen=True):
    """A block and its transactions, in their order. For more of them, ask again with `after` = the
    last position."""

    height: Number
    cid: Cid
    batch: Cid
    time_ms: Number
    root: Hex32
    transactions: list[TransactionView]


class NewBlock(msgspec.Struct, frozen=True, omit_defaults=True):
    """A new block. Updates have its `transactions`, in their order; snapshots do not."""

    height: Number
    cid: Cid
    time_ms: Number
    root: Hex32
    transactions: list[TransactionView] | msgspec.UnsetType = msgspec.UNSET


class BlocksData(msgspec.Struct, frozen=True):
    """A stream message with blocks, oldest first. The state up to the height `committed` is on the
    EVM chain, and up to `final` it can no longer be undone there."""

    blocks: list[NewBlock]
    committed: Number
    final: Number


class SignedEventsView(msgspec.Struct, frozen=True):
    """Consecutive blocks, and the validators' signatures of the state root after the last one,
    whose height is `height`.

    Each block is a msgpack array that begins with its height, time, transaction ids, observations
    and events. The history after it is the digest, under "outcry/history/1" and the network, of the
    history before it and these bytes. `ProofView` and `SignedProofView` explain the rest.
    """

    history_before: Hex32
    blocks: list[Hex]
    height: Number
    accounts_root: Hex32
    counters: Hex
    epoch: Number
    signatures: list[RootSignatureView]
