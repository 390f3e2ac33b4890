"""Rollup blocks as they were posted to the vault, out of its logs."""

import msgspec

from outcry.primitives.evm.anchors import data_hash, rollup_content
from outcry.settlement.reading import Event, Log

COMMITTED = Event(
    "RollupCommitted(uint256 indexed,uint256,bytes32,bytes32,bytes32,uint256,bytes32,bytes32,"
    "bytes32,bytes)"
)


class PostedRollup(msgspec.Struct, frozen=True):
    """A rollup block in the vault's log. `before` is the running hash of what was published ahead
    of `data`."""

    number: int
    height: int
    state_root: bytes
    balance_root: bytes
    withdrawal_root: bytes
    entries: int
    accumulator: bytes
    signers_hash: bytes
    before: bytes
    data: bytes

    @property
    def content(self) -> bytes:
        """What was signed besides its number, in 32 bytes."""
        return rollup_content(
            self.height,
            self.state_root,
            self.balance_root,
            self.withdrawal_root,
            self.entries,
            self.accumulator,
            data_hash([self.data], self.before),
            self.signers_hash,
        )


def read_posted(log: Log) -> PostedRollup:
    """Decode a rollup block from the vault's log. Errors: `ChainContradiction`."""
    return PostedRollup(*COMMITTED.read(log))
