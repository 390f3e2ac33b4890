# pragma version 0.4.3
# pragma evm-version prague
"""
@title When rollup blocks are final, and which of them were dropped
@license Apache-2.0
@dev The shared `purse` imports this module in place of the second vault's module of the same name.
    Rollup blocks become final in order, and a final one stays final.
"""

import packed

uses: packed

NUMBER_BITS: constant(uint256) = 32

window_s: public(immutable(uint256))
blocks_min: public(immutable(uint256))  # of the chain, that a window or a grace period lasts

# `extended_until`, and below it 32 bits with `disputed`: most payments need both.
_status: uint256

# A Fenwick tree of maxima over the ends of extended windows, by number. With a list, an attacker
# could extend so many windows that no transaction reaches the forged rollup block.
_extensions: HashMap[uint256, uint256]


@deploy
def __init__(window: uint256, blocks: uint256):
    window_s = window
    blocks_min = blocks


@internal
@view
def end_of(moment: uint256, seconds: uint256) -> uint256:
    """
    @return When a period from that moment on ends. That is in the future while blocks are missing.
    """
    end: uint256 = (moment >> 64) + seconds
    if block.number < (moment & packed.MASK_64) + blocks_min:
        return max(end, block.timestamp + 1)
    return end


@internal
def extend(number: uint256, seconds: uint256) -> uint256:
    """
    @notice Let the window of a rollup block last `seconds` in all. Later ones wait behind it.
    @return Its new end. A wait for missing blocks does not count, or an alarm would come too late
        after a long outage of the chain.
    """
    until: uint256 = self.end_of(packed.commit_moment(number), window_s) - window_s + seconds
    self._status = max(self._status, until << NUMBER_BITS | self.first_dropped())
    node: uint256 = number
    for _: uint256 in range(NUMBER_BITS):
        self._extensions[node] = max(self._extensions[node], until)
        node = (node | (node - 1)) + 1
        if node > packed.MASK_32:
            break
    return until


@internal
def drop(number: uint256):
    self._status = self._status & ~packed.MASK_32 | number


@internal
@view
def first_dropped() -> uint256:
    return self._status & packed.MASK_32


@internal
@view
def _extension(number: uint256) -> uint256:
    until: uint256 = 0
    node: uint256 = number
    for _: uint256 in range(NUMBER_BITS):
        if node == 0:
            break
        until = max(until, self._extensions[node])
        node &= node - 1
    return until


@internal
@view
def is_over(number: uint256) -> bool:
    """
    @return Whether the windows of a committed rollup block and of all before it are over.
    """
    if number == 0:
        return True
    if block.timestamp < self.end_of(packed.commit_moment(number), window_s):
        return False
    is_calm: bool = block.timestamp >= self._status >> NUMBER_BITS
    return is_calm or block.timestamp >= self._extension(number)


@internal
@view
def is_dropped(number: uint256) -> bool:
    first: uint256 = self._status & packed.MASK_32
    return first != 0 and number >= first


@internal
@view
def check_final(number: uint256):
    assert not self.is_dropped(number), "disputed"
    assert self.is_over(number), "not final yet"


@external
@view
def disputed() -> uint256:
    """
    @return The lowest number that was dropped; zero if none was.
    """
    return self.first_dropped()


@external
@view
def extended_until() -> uint256:
    """
    @return The latest end of any extended window.
    """
    return self._status >> NUMBER_BITS


@external
@view
def committed_at(number: uint256) -> uint256:
    """
    @return Zero if there is no such rollup block, and for number 0 the time of the founding.
    """
    return packed.commit_moment(number) >> 64


@external
@view
def payable_from(number: uint256) -> uint256:
    """
    @return When a rollup block is final, unless it is dropped; zero if there is none. Until then
        the answer can grow, by an alarm or because the chain has made too few blocks.
    """
    moment: uint256 = packed.commit_moment(number)
    if number == 0 or moment == 0:
        return 0
    return max(self.end_of(moment, window_s), self._extension(number))
