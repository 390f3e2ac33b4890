# pragma version 0.4.3
# pragma evm-version prague
"""
@title Values that share a word of storage, so that a payment touches few words
@license Apache-2.0
@dev Units, times and the chain's block numbers have 64 bits, and numbers of rollup blocks 32.
"""

MASK_32: constant(uint256) = 2**32 - 1
MASK_64: constant(uint256) = 2**64 - 1
MASK_128: constant(uint256) = 2**128 - 1

# By rollup block, a word for each half of its withdrawals, with a bit for each in its lower half.
# The upper half of the first word has the moment of the commit.
_rollups: HashMap[uint256, uint256[2]]


@internal
@view
def now() -> uint256:
    """
    @return The present moment: the time, and below it 64 bits with the chain's block number.
    """
    return block.timestamp << 64 | block.number & MASK_64


@internal
def note_commit(number: uint256):
    self._rollups[number][0] = self.now() << 128


@internal
@view
def commit_moment(number: uint256) -> uint256:
    return self._rollups[number][0] >> 128


@internal
@view
def claimed(number: uint256, count: uint256) -> uint256:
    """
    @return The bits of at least the first `count` withdrawals.
    """
    upper: uint256 = self._rollups[number][1] if count > 128 else 0
    return upper << 128 | self._rollups[number][0] & MASK_128


@internal
@view
def is_claimed(number: uint256, index: uint256) -> bool:
    return (self._rollups[number][index // 128] >> (index % 128)) & 1 == 1


@internal
def note_claims(number: uint256, bits: uint256):
    self._rollups[number][0] |= bits & MASK_128
    if bits > MASK_128:
        self._rollups[number][1] |= bits >> 128
