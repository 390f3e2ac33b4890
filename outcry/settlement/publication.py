"""The data that a rollup block publishes on chain: who may withdraw, and which balances changed.

    parts = publication.parts(rollup.withdrawals, rollup.changes)     # what validators send
    found = publication.read(parts)                                   # what anybody reads

The chain keeps only the roots of both. Without these bytes nobody could prove a withdrawal, or a
balance, once the nodes are gone. `changes` are those of `primitives.evm.balances`; before them
stand the withdrawals in the order of their tree:

    varint(count) || each: 20 bytes account || varint(token) || varint(units) || varint(fee)

The parts are in the events `Published`, and the last one in `RollupCommitted`; each names the hash
of the one before. They are logs, because a sender could hide input data behind a contract, and
blobs are gone after some weeks. The exit kit's `exit.py` reads this format independently.
"""

from collections.abc import Iterable, Sequence
from typing import Final, Protocol

import msgspec

from outcry.primitives.evm import keccak_tree
from outcry.primitives.evm.anchors import PART_BYTES_MAX, WITHDRAWAL_TREE_DEPTH_MAX, withdrawal_leaf
from outcry.primitives.ipfs import varint
from outcry.settlement.faults import PublicationInvalid

_WITHDRAWALS_ITEMS_MAX: Final = 2**WITHDRAWAL_TREE_DEPTH_MAX
_ACCOUNT_BYTES: Final = 20


class Payment(Protocol):
    """A withdrawal as the exchange has it."""

    @property
    def account(self) -> bytes:
        """The 20-byte address that is paid."""

    @property
    def token(self) -> int:
        """The token's number in the vault."""

    @property
    def units(self) -> int:
        """How much, in exchange units."""

    @property
    def fee(self) -> int:
        """How much of it goes to the sender of the claim."""


class PublishedWithdrawal(msgspec.Struct, frozen=True):
    """One leaf of a rollup block's withdrawal tree; its index is its position."""

    account: bytes
    token: int
    units: int
    fee: int = 0


class Payout(msgspec.Struct, frozen=True):
    """Withdrawal `index` of rollup block `number`, with the proof that the vault asks for."""

    number: int
    index: int
    account: bytes
    token: int
    units: int
    fee: int
    proof: list[bytes]


class Publication(msgspec.Struct, frozen=True):
    """What one rollup block published; `changes` is for `Balances.apply`."""

    withdrawals: list[PublishedWithdrawal]
    changes: bytes


def withdrawal_tree(number: int, withdrawals: Sequence[Payment]) -> keccak_tree.KeccakTree:
    """Return the tree over the withdrawals of rollup block `number`."""
    leaves = (
        withdrawal_leaf(number, index, item.account, item.token, item.units, item.fee)
        for index, item in enumerate(withdrawals)
    )
    tree = keccak_tree.KeccakTree()
    tree.update(dict(enumerate(leaves)))
    return tree


def payouts_to(payee: bytes | None, number: int, withdrawals: Sequence[Payment]) -> list[Payout]:
    """Return the withdrawals of rollup block `number` that pay this address."""
    if all(item.account != payee for item in withdrawals):
        return []
    tree = withdrawal_tree(number, withdrawals)
    return [
        Payout(number, index, item.account, item.token, item.units, item.fee, tree.proof(index))
        for index, item in enumerate(withdrawals)
        if item.account == payee
    ]


def parts(withdrawals: Sequence[Payment], changes: bytes) -> list[bytes]:
    """What to publish, in parts of at most `PART_BYTES_MAX`; at least one.

    There can be any number, so nobody can block a rollup block by changing many balances.
    """
    data = bytearray(varint.encode(len(withdrawals)))
    for item in withdrawals:
        data += item.account
        for number in (item.token, item.units, item.fee):
            data += varint.encode(number)
    data += changes
    return [bytes(data[at : at + PART_BYTES_MAX]) for at in range(0, len(data), PART_BYTES_MAX)]


def read(published: Iterable[bytes]) -> Publication:
    """What these parts say. Whether it is true, the roots on chain tell.

    Errors: `PublicationInvalid`.
    """
    data = b"".join(published)
    try:
        count, at = varint.decode(data, 0)
        if count > _WITHDRAWALS_ITEMS_MAX:
            raise PublicationInvalid(f"{count} withdrawals")
        withdrawals = []
        for _ in range(count):
            account = data[at : at + _ACCOUNT_BYTES]
            token, at = varint.decode(data, at + _ACCOUNT_BYTES)
            units, at = varint.decode(data, at)
            fee, at = varint.decode(data, at)
            withdrawals.append(PublishedWithdrawal(account, token, units, fee))
    except ValueError as error:
        raise PublicationInvalid(str(error)) from None
    return Publication(withdrawals, data[at:])
