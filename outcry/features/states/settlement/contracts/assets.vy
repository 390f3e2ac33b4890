# pragma version 0.4.3
# pragma evm-version prague
"""
@title Transfers of ERC-20 tokens and the coin, exact to the smallest unit
@license Apache-2.0
"""

from ethereum.ercs import IERC20

COIN: constant(address) = empty(address)
BURNT: constant(address) = 0x000000000000000000000000000000000000dEaD


@internal
def take(token: address, payer: address, receiver: address, amount: uint256):
    erc20: IERC20 = IERC20(token)
    before: uint256 = staticcall erc20.balanceOf(receiver)
    extcall erc20.transferFrom(payer, receiver, amount, default_return_value=True)
    assert staticcall erc20.balanceOf(receiver) == before + amount, "other amount taken"


@internal
def pay(token: address, receiver: address, amount: uint256):
    if token == COIN:
        raw_call(receiver, b"", value=amount)
        return
    erc20: IERC20 = IERC20(token)
    before: uint256 = staticcall erc20.balanceOf(self)
    extcall erc20.transfer(receiver, amount, default_return_value=True)
    assert staticcall erc20.balanceOf(self) == before - amount, "other amount paid"
