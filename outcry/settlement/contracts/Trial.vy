# pragma version 0.4.3
# pragma evm-version prague
"""
@title A transfer that is tried and never made
@license Apache-2.0
@notice It is on no chain: a call for which some owner of tokens has this code leaves no trace.
"""

from ethereum.ercs import IERC20


@external
def move(token: address, receiver: address, amount: uint256) -> (uint256, uint256):
    """
    @return What the receiver has got, and what this address has lost.
    """
    erc20: IERC20 = IERC20(token)
    got: uint256 = staticcall erc20.balanceOf(receiver)
    held: uint256 = staticcall erc20.balanceOf(self)
    assert extcall erc20.transfer(receiver, amount, default_return_value=True), "transfer refused"
    got = staticcall erc20.balanceOf(receiver) - got
    return got, held - staticcall erc20.balanceOf(self)
