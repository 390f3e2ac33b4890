# pragma version 0.4.3
# pragma evm-version prague
"""
@title A constant-product pool for development networks, which trades as Uniswap v2's do
@license Apache-2.0
@notice It has no shares: liquidity is a gift, followed by `sync`.
"""

import transfers

interface Borrower:
    def uniswapV2Call(sender: address, out0: uint256, out1: uint256, data: Bytes[1024]): nonpayable

event Swap:
    sender: indexed(address)
    in0: uint256
    in1: uint256
    out0: uint256
    out1: uint256
    receiver: indexed(address)

event Sync:
    reserve0: uint112
    reserve1: uint112

BPS: constant(uint256) = 10_000

factory: public(address)
token0: public(address)
token1: public(address)
fee_bps: uint256
reserves: uint256[2]


@external
def initialize(token0: address, token1: address, fee_bps: uint256):
    assert self.factory == empty(address), "initialized"
    self.factory = msg.sender
    self.token0 = token0
    self.token1 = token1
    self.fee_bps = fee_bps


@external
@view
def getReserves() -> (uint256, uint256, uint32):
    return self.reserves[0], self.reserves[1], 0


@external
@nonreentrant
def swap(out0: uint256, out1: uint256, receiver: address, data: Bytes[1024]):
    old: uint256[2] = self.reserves
    assert out0 + out1 > 0 and out0 < old[0] and out1 < old[1], "wrong output"
    if out0 > 0:
        transfers.push(self.token0, receiver, out0)
    if out1 > 0:
        transfers.push(self.token1, receiver, out1)
    if len(data) > 0:
        extcall Borrower(receiver).uniswapV2Call(msg.sender, out0, out1, data)
    new: uint256[2] = self._sync()
    in0: uint256 = new[0] + out0 - old[0]
    in1: uint256 = new[1] + out1 - old[1]
    product: uint256 = (new[0] * BPS - in0 * self.fee_bps) * (new[1] * BPS - in1 * self.fee_bps)
    assert product >= old[0] * old[1] * BPS * BPS, "input too small"
    log Swap(sender=msg.sender, in0=in0, in1=in1, out0=out0, out1=out1, receiver=receiver)


@external
@nonreentrant
def sync():
    self._sync()


@internal
def _sync() -> uint256[2]:
    new: uint256[2] = [
        transfers.balance_of(self.token0, self), transfers.balance_of(self.token1, self)
    ]
    self.reserves = new
    log Sync(reserve0=convert(new[0], uint112), reserve1=convert(new[1], uint112))
    return new
