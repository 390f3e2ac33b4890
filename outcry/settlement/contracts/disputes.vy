# pragma version 0.4.3
# pragma evm-version prague
"""
@title For how long rollup blocks can be disputed, and nothing is paid by them
@license Apache-2.0
@dev Without a window everything is final at once, and all this costs nothing.
"""

window_s: public(immutable(uint256))
payable_from: public(HashMap[uint256, uint256])  # by the number of the rollup block
disputed: public(uint256)  # the lowest number that was; zero when none was
_commits: HashMap[uint256, bytes32]  # hashes of what was before, and of what was committed


@deploy
def __init__(window: uint256):
    window_s = window


@internal
def begin(number: uint256, commit: bytes32):
    self._commits[number] = commit
    self.payable_from[number] = block.timestamp + window_s


@internal
def end(number: uint256, commit: bytes32):
    """
    @notice Note that rollup block `number` does not count, nor any after it.
    """
    assert self._commits[number] == commit, "not committed"
    assert block.timestamp < self.payable_from[number], "final"
    assert self.disputed == 0 or number < self.disputed, "disputed"
    self.disputed = number


@internal
@view
def check_final(number: uint256):
    if window_s > 0:
        assert block.timestamp >= self.payable_from[number], "not final yet"
        assert self.disputed == 0 or number < self.disputed, "disputed"
