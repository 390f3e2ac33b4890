"""The formulas that the exchange and its contracts must compute alike.

All of them are keccak-256 over 32-byte words as Solidity's `abi.encode` lays them out, so a
contract needs no packing code. `settlement/contracts/Vault.vy` holds the other half; a test
runs both against each other.
"""

from collections.abc import Iterable
from functools import cache
from typing import TYPE_CHECKING, Final

from outcry.primitives import bls

if TYPE_CHECKING:
    from eth_hash.main import Keccak256

WORD_BYTES: Final = 32
EMPTY_ACCUMULATOR: Final = bytes(WORD_BYTES)
WITHDRAWAL_TREE_DEPTH_MAX: Final = 8  # more than 256 withdrawals wait for the next rollup block

PART_BYTES_MAX: Final = 24_000  # what a rollup block publishes is split into such parts; with
#                                 120,000 the memory for one costs every rollup block 46,000 gas
ACTIONS_BYTES_MAX: Final = 1_024  # more cannot be asked for at once through the vault; a flood of
#                                   longer requests could outrun the deadline of those behind it

OBJECTION: Final = b"outcry/objection/1".ljust(WORD_BYTES, b"\x00")
"""The content that validators sign against a forged rollup block. The vault accepts it in a
dispute, but never in a commit, because no rollup block has this hash."""

_LEAF: Final = b"\x00"
_ROLLUP_DOMAIN: Final = b"outcry/rollup/3"


@cache
def _hasher() -> "Keccak256":
    """Loaded with the first hash: it takes longer than a node to answer, and most do without."""
    from eth_hash.auto import keccak

    try:
        from eth_hash.backends.pysha3 import backend
    except ImportError:  # it is installed on Linux only
        return keccak
    # eth-hash prefers pycryptodome, which takes ten times as long for a short input. web3 and the
    # embedded chain hash with this object, too.
    keccak.hasher = backend.keccak256  # type: ignore[assignment]
    return keccak


def keccak(data: bytes) -> bytes:
    """Keccak-256 of `data`, 32 bytes (the EVM's hash, not NIST SHA-3)."""
    return _hasher()(data)


def word(value: int | bytes) -> bytes:
    """`value` as one 32-byte ABI word: integers big-endian, addresses left-padded.

    Errors: OverflowError for integers outside 0..2^256-1, ValueError for more than 32 bytes.
    """
    if isinstance(value, int):
        return value.to_bytes(WORD_BYTES, "big")
    if len(value) > WORD_BYTES:
        raise ValueError(f"{len(value)} bytes do not fit one word")
    return value.rjust(WORD_BYTES, b"\x00")


def entry_accumulator(
    previous: bytes,
    index: int,
    kind: int,
    account: bytes,
    token: int,
    units: int,
    actions: bytes = b"",
) -> bytes:
    """The running hash of the vault's inbox after entry number `index` (from 0).

    `units` are the exchange's units of `token`, not the ERC-20's smallest unit.
    """
    encoded = word(index) + word(kind) + word(account) + word(token) + word(units) + actions
    return keccak(previous + encoded)


def withdrawal_leaf(
    number: int, index: int, account: bytes, token: int, units: int, fee: int = 0
) -> bytes:
    """The leaf of withdrawal `index` in the keccak tree of rollup block `number`.

    `fee` are those of its `units` that go to the sender of the claim. A leaf begins with 0x00
    and an inner node with 0x01, so neither can pass for the other.
    """
    place, paid = word(number) + word(index), word(account) + word(token) + word(units)
    return keccak(_LEAF + place + paid + word(fee))


def data_hash(parts: Iterable[bytes], before: bytes = EMPTY_ACCUMULATOR) -> bytes:
    """The running hash of the parts that a rollup block publishes; `before` is that up to them."""
    for part in parts:
        before = keccak(before + keccak(part))
    return before


def signers_table(signers: Iterable[tuple[bytes, int]]) -> bytes:
    """Who may sign the next rollup block, as the vault reads it: 160 bytes for each signer.

    `signers` are (48-byte BLS key, power) by ascending place in the set. Errors: ValueError for
    a key that is none.
    """
    return b"".join(bls.evm_public(key) + word(power) for key, power in signers)


def signers_hash(signers: Iterable[tuple[bytes, int]]) -> bytes:
    """The hash of `signers_table`, which is all that the vault keeps of a set."""
    return keccak(signers_table(signers))


def encode_rollup(
    height: int,
    state_root: bytes,
    balance_root: bytes,
    withdrawal_root: bytes,
    entries: int,
    accumulator: bytes,
    data: bytes,
    signers: bytes,
    terms: bytes = b"",
) -> bytes:
    """The fields of a rollup block beside its number. Their keccak hash is its *content*.

    `entries` counts those of the inbox that are consumed so far, `data` is the `data_hash`, and
    `signers` the `signers_hash` of the set that signs the next rollup block. `terms` are those of
    `primitives.evm.guard`.
    """
    roots = word(state_root) + word(balance_root) + word(withdrawal_root)
    inbox = word(entries) + word(accumulator)
    return word(height) + roots + inbox + word(data) + word(signers) + terms


def rollup_digest(chain_id: int, vault: bytes, number: int, content: bytes) -> bytes:
    """What validators sign for rollup block `number` of a vault.

    Two contents under one number are proof enough against the signer of both.
    """
    return keccak(keccak(_ROLLUP_DOMAIN) + word(chain_id) + word(vault) + word(number) + content)
