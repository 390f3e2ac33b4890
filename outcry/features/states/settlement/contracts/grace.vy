# pragma version 0.4.3
# pragma evm-version prague
"""
@title The grace period between a missed deadline and its consequence
@license Apache-2.0
@dev A deadline can pass while the chain stands still. An announcement shows that the chain works
    again. It covers all deadlines that the state has missed by then, or an operator could get one
    grace period after another. Without a grace period, no announcement is needed.
"""

struct Moment:
    time: uint256
    height: uint256

event Announced:
    state: indexed(uint256)

NEVER: constant(uint256) = max_value(uint256)
# Without these limits a deployer could keep everybody from leaving.
GRACE_S_MAX: constant(uint256) = 86_400
GRACE_BLOCKS_MAX: constant(uint256) = 7_200

GRACE_S: public(immutable(uint256))
GRACE_BLOCKS: public(immutable(uint256))  # of the chain

_announced: HashMap[uint256, Moment]  # by state


@deploy
def __init__(seconds: uint256, blocks: uint256):
    assert seconds <= GRACE_S_MAX and blocks <= GRACE_BLOCKS_MAX, "grace too long"
    GRACE_S = seconds
    GRACE_BLOCKS = blocks


@internal
def announce(state: uint256, deadline: uint256):
    """
    @param deadline That of what the operator has to serve next.
    """
    assert block.timestamp > deadline, "deadline not missed"
    assert self._announced[state].time <= deadline, "announced already"
    self._announced[state] = Moment(time=block.timestamp, height=block.number)
    log Announced(state=state)


@internal
@view
def check_over(state: uint256, deadline: uint256):
    if GRACE_S != 0 or GRACE_BLOCKS != 0:
        announced: Moment = self._announced[state]
        assert announced.time > deadline, "not announced"
        assert block.timestamp >= announced.time + GRACE_S, "in grace period"
        assert block.number >= announced.height + GRACE_BLOCKS, "too few blocks of grace"


@external
@view
def grace_end(state: uint256, deadline: uint256) -> uint256:
    """
    @return `NEVER` without an announcement. While blocks are missing, it is in the future.
    """
    announced: Moment = self._announced[state]
    if announced.time <= deadline:
        return NEVER
    if block.number < announced.height + GRACE_BLOCKS:
        return max(announced.time + GRACE_S, block.timestamp + 1)
    return announced.time + GRACE_S
