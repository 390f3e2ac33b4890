# pragma version 0.4.3
# pragma evm-version prague
"""
@title The parts of a rollup block's published data, and their running hash
@license Apache-2.0
"""

event Published:
    hash: indexed(bytes32)
    before: bytes32
    part: Bytes[BYTES_MAX]

BYTES_MAX: constant(uint256) = 24_000  # anchors.PART_BYTES_MAX

is_published: public(HashMap[bytes32, bool])


@external
def publish(before: bytes32, part: Bytes[BYTES_MAX]):
    """
    @notice Put a part of what a rollup block publishes into the logs, before its `commit`.
    @param before The running hash of the parts before it, zero for the first. There can be any
        number of them, so an attacker cannot prevent a commit by changing many balances.
    """
    hash: bytes32 = self.running_hash(before, keccak256(part))
    self.is_published[hash] = True
    log Published(hash=hash, before=before, part=part)


@internal
@view
def running_hash(before: bytes32, part_hash: bytes32) -> bytes32:
    assert before == empty(bytes32) or self.is_published[before], "part not published"
    return keccak256(abi_encode(before, part_hash))
