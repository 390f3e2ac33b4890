"""What validators sign with their anchor keys to commit a block of their proven state."""

from typing import Final

from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.evm.anchors import keccak, rollup_digest, word

_DOMAIN: Final = b"outcry/states/commit/1"


class CommitStatement(Record):
    """The contract `operators` may admit this `block` after `commits` with this running hash."""

    chain_id: Unsigned
    operators: Bytes20
    state: Unsigned
    commits: Bytes32
    block: Bytes32

    def digest(self) -> bytes:
        """The 32 bytes to sign. They have a hash where a rollup block has its number, so they are
        neither a rollup block nor evidence, even if `operators` is a vault."""
        content = keccak(word(self.state) + self.commits + self.block)
        domain = int.from_bytes(keccak(_DOMAIN))
        return rollup_digest(self.chain_id, self.operators, domain, content)
