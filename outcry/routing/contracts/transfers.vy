# pragma version 0.4.3
# pragma evm-version prague
"""
@title Transfers that arrive in full, also of tokens that return nothing
@license Apache-2.0
"""

from ethereum.ercs import IERC20

COIN: constant(address) = empty(address)
FEE_TAKEN: constant(String[31]) = "token takes a fee of transfers"


@internal
@view
def balance_of(token: address, owner: address) -> uint256:
    if token == COIN:
        return owner.balance
    return staticcall IERC20(token).balanceOf(owner)


@internal
def push(token: address, receiver: address, amount: uint256):
    """
    @notice Pay from this contract. The receiver or the caller must check what arrives.
    """
    if token == COIN:
        raw_call(receiver, b"", value=amount)
        return
    assert extcall IERC20(token).transfer(
        receiver, amount, default_return_value=True
    ), "transfer refused"


@internal
def pull(token: address, owner: address, receiver: address, amount: uint256):
    """
    @notice Pay from an allowance. Both balances must change by exactly `amount`.
    """
    owned: uint256 = self.balance_of(token, owner)
    before: uint256 = self.balance_of(token, receiver)
    assert extcall IERC20(token).transferFrom(
        owner, receiver, amount, default_return_value=True
    ), "transfer refused"
    assert self.balance_of(token, owner) + amount == owned, FEE_TAKEN
    assert self.balance_of(token, receiver) == before + amount, FEE_TAKEN
