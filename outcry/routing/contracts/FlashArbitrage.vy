# pragma version 0.4.3
# pragma evm-version prague
"""
@title An example: arbitrage between two pairs of Uniswap v2's kind, with no money but gas
@license Apache-2.0
@notice The first pair pays before it is paid (a flash swap). The caller gets the profit.
"""

import pairs
import transfers

struct Leg:
    pair: address
    fee_ppm: uint256

lender: transient(address)


@external
@nonreentrant
def arbitrage(
    token: address,
    other: address,
    amount: uint256,
    first: Leg,
    second: Leg,
    profit_min: uint256,
    deadline: uint256,
):
    """
    @notice Buy `other` from the first pair for `amount` of `token`, and sell it to the second.
    """
    assert block.timestamp <= deadline, "deadline has passed"
    borrowed: uint256 = pairs.quote(first.pair, first.fee_ppm, token, other, amount)
    proceeds: uint256 = pairs.quote(second.pair, second.fee_ppm, other, token, borrowed)
    assert proceeds >= amount + profit_min, "profit below the least amount"
    self.lender = first.pair
    plan: Bytes[160] = abi_encode(token, other, second.pair, proceeds, amount)
    pairs.take(first.pair, token, other, borrowed, plan)
    self.lender = empty(address)
    transfers.push(token, msg.sender, proceeds - amount)


@external
def uniswapV2Call(sender: address, out0: uint256, out1: uint256, plan: Bytes[160]):
    assert msg.sender == self.lender and sender == self, "not the pair"
    token: address = empty(address)
    other: address = empty(address)
    second: address = empty(address)
    proceeds: uint256 = 0
    owed: uint256 = 0
    token, other, second, proceeds, owed = abi_decode(
        plan, (address, address, address, uint256, uint256)
    )
    transfers.push(other, second, out0 + out1)
    pairs.take(second, other, token, proceeds, b"")
    transfers.push(token, msg.sender, owed)
