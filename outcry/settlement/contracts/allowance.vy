# pragma version 0.4.3
# pragma evm-version prague
"""
@title What the pool can have the vault pay
@license Apache-2.0
@dev Nothing before the end, and then what is no account's. This holds whatever the pool does.
"""

import purse

uses: purse

CODE_BYTES_MAX: constant(uint256) = 24_576

pool: public(immutable(address))
hidden: public(HashMap[uint256, uint256])  # by token, what is left of it
_is_granted: bool


@deploy
def __init__(pool_code: Bytes[CODE_BYTES_MAX]):
    pool = raw_create(pool_code)


@internal
def grant(hidden: DynArray[uint256, purse.TOKENS_MAX]):
    assert msg.sender == pool, "not the pool"
    assert not self._is_granted, "open already"
    self._is_granted = True
    for token: uint256 in range(len(hidden), bound=purse.TOKENS_MAX):
        self.hidden[token] = hidden[token]


@external
@nonreentrant
def release(account: address, token: uint256, units: uint256):
    """
    @notice For the pool: pay out of what was set aside.
    """
    assert msg.sender == pool, "not the pool"
    self.hidden[token] -= units
    purse.pay(account, token, units)


@external
@payable
@nonreentrant
def take_in(payer: address, token: uint256, units: uint256):
    """
    @notice For the pool: add a debt that its caller, the `payer`, pays to what was set aside.
    """
    assert msg.sender == pool, "not the pool"
    purse.take(payer, token, units)
    self.hidden[token] += units
