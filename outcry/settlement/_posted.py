"""Rollup blocks as they were posted to the vault, out of its logs."""

from collections.abc import Iterable

import msgspec

from outcry.primitives.evm.anchors import data_hash, encode_rollup, keccak
from outcry.settlement.faults import ChainContradiction
from outcry.settlement.reading import Event, Log

COMMITTED = Event(
    "RollupCommitted(uint256 indexed,uint256,bytes32,bytes32,bytes32,uint256,bytes32,bytes32,"
    "bytes32,bytes)"
)
TERMS_CHANGED = Event("TermsChanged(uint256 indexed,bytes)")


class PostedRollup(msgspec.Struct, frozen=True):
    """A rollup block in the vault's log. `before` is the running hash of what was published ahead
    of `data`. The `terms` have a log of their own; see `read_with_terms`."""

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
    terms: bytes = b""

    @property
    def content(self) -> bytes:
        """What was signed besides its number, in 32 bytes."""
        encoded = encode_rollup(
            self.height,
            self.state_root,
            self.balance_root,
            self.withdrawal_root,
            self.entries,
            self.accumulator,
            data_hash([self.data], self.before),
            self.signers_hash,
            self.terms,
        )
        return keccak(encoded)


def read_posted(log: Log) -> PostedRollup:
    """Decode a rollup block from the vault's log. Errors: `ChainContradiction`."""
    return PostedRollup(*COMMITTED.read(log))


def read_with_terms(logs: Iterable[Log]) -> PostedRollup:
    """Decode a rollup block from all logs under its number. Errors: `ChainContradiction`."""
    by_event = {log.topics[0].lower(): log for log in logs if log.topics}
    if COMMITTED.topic not in by_event:
        raise ChainContradiction("the log of a rollup block is missing")
    changed = by_event.get(TERMS_CHANGED.topic)
    terms = b"" if changed is None else TERMS_CHANGED.read(changed)[1]
    return msgspec.structs.replace(read_posted(by_event[COMMITTED.topic]), terms=terms)
