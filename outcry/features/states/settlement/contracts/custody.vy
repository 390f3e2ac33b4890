# pragma version 0.4.3
# pragma evm-version prague
"""
@title The tokens of each proven state, and how many units of them it holds
@license Apache-2.0
@dev A token's scale turns units into its smallest unit.
"""

import layout

interface Registry:
    def token(id: uint256) -> (address, uint256): view
    def burn_ppm(id: uint256) -> uint256: view

struct Amount:
    contract: address
    value: uint256

event TokenListed:
    state: indexed(uint256)
    token: uint256
    id: uint256

REGISTRY: public(immutable(Registry))

ids: HashMap[uint256, DynArray[uint256, 256]]  # in the registry
held: public(HashMap[uint256, uint256[256]])


@deploy
def __init__(registry: Registry):
    REGISTRY = registry


@external
@view
def tokens(state: uint256) -> DynArray[uint256, 256]:
    return self.ids[state]


@external
@view
def burn_ppm(state: uint256, token: uint256) -> uint256:
    return staticcall REGISTRY.burn_ppm(self.ids[state][token])


@internal
def add_token(state: uint256, id: uint256):
    assert (staticcall REGISTRY.token(id))[1] != 0, "token not registered"
    assert id not in self.ids[state], "token listed"
    log TokenListed(state=state, token=len(self.ids[state]), id=id)
    self.ids[state].append(id)


@internal
def hold(state: uint256, token: uint256, units: uint256):
    """
    @dev Every balance must fit into the slot of a forced withdrawal.
    """
    self.held[state][token] += units
    assert self.held[state][token] <= layout.UNITS, "state full"


@internal
def release(state: uint256, token: uint256, units: uint256):
    assert units <= self.held[state][token], "more than the state holds"
    self.held[state][token] = unsafe_sub(self.held[state][token], units)


@internal
@view
def amount(state: uint256, token: uint256, units: uint256) -> Amount:
    found: (address, uint256) = staticcall REGISTRY.token(self.ids[state][token])
    return Amount(contract=found[0], value=units * found[1])
