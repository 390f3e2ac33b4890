"""The rollup block that validators sign for the vault.

    statement = RollupStatement(chain_id, vault, 1, height, state_root, balance_root, ...)
    signature = bls.aggregate([key.sign(statement.digest()) for key in anchor_keys])

Its digest binds the chain and the vault, so a signature is of no use anywhere else. Who signs is
what the rollup block before said: `signers_hash` names those of the next one.
"""

from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.evm import anchors

LAST_ROLLUP = "last_rollup()(uint256,uint256,bytes32,bytes32,uint256,bytes32,uint256)"
"""The vault answers this with a `VaultRollup`."""

Signer = tuple[bytes, int]
"""A validator's anchor key (48 bytes) and its power; a set is a list of them by place."""


class RollupStatement(Record):
    """Rollup block `number`: the exchange after `height`, and what may be withdrawn.

    `entries` counts those of the vault's inbox that the exchange has consumed so far;
    `accumulator` is the running hash of exactly those. `number` counts from 1 without gaps.
    `data_hash` and `signers_hash` are those of `primitives.evm.anchors`. Only the third vault takes
    `terms`, which are those of `primitives.evm.guard`.
    """

    later = 1

    chain_id: Unsigned
    vault: Bytes20
    number: Unsigned
    height: Unsigned
    state_root: Bytes32
    balance_root: Bytes32
    withdrawal_root: Bytes32
    entries: Unsigned
    accumulator: Bytes32
    data_hash: Bytes32
    signers_hash: Bytes32
    terms: bytes = b""

    def digest(self) -> bytes:
        """The 32 bytes that the validators' anchor keys sign."""
        return anchors.rollup_digest(self.chain_id, self.vault, self.number, self.content())

    def content(self) -> bytes:
        """What it says beside its number, in 32 bytes."""
        return anchors.keccak(self.encode())

    def encode(self) -> bytes:
        """The bytes whose hash is its `content`."""
        return anchors.encode_rollup(
            self.height,
            self.state_root,
            self.balance_root,
            self.withdrawal_root,
            self.entries,
            self.accumulator,
            self.data_hash,
            self.signers_hash,
            self.terms,
        )


class VaultRollup(Record):
    """What the vault keeps of the last rollup block, and since when (unix time).

    Before the first one `number` and `height` are zero, and `time_s` is the vault's creation.
    `signers_hash` names those who sign the next one.
    """

    number: Unsigned
    height: Unsigned
    state_root: Bytes32
    balance_root: Bytes32
    entries: Unsigned
    signers_hash: Bytes32
    time_s: Unsigned
