# pragma version 0.4.3
# pragma evm-version prague
"""
@title Operators of proven states by a list, which each state's owner keeps
@license Apache-2.0
"""

interface States:
    def states(state: uint256) -> address: view  # the first field is the owner

event OperatorSet:
    state: indexed(uint256)
    operator: address
    is_listed: bool

_STATES: immutable(States)

may_commit: public(HashMap[uint256, HashMap[address, bool]])


@deploy
def __init__(states: States):
    _STATES = states


@external
def set_operator(state: uint256, operator: address, is_listed: bool):
    assert msg.sender == staticcall _STATES.states(state), "not the list's owner"
    self.may_commit[state][operator] = is_listed
    log OperatorSet(state=state, operator=operator, is_listed=is_listed)


@external
@view
def admits(state: uint256, sender: address, hash: bytes32, credential: Bytes[1_024]) -> bool:
    return self.may_commit[state][sender]
