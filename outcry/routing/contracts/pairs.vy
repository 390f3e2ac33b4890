# pragma version 0.4.3
# pragma evm-version prague
"""
@title Calls of a pair of Uniswap v2, or of a fork
@license Apache-2.0
"""

interface Pair:
    def getReserves() -> (uint256, uint256): view
    def swap(out0: uint256, out1: uint256, receiver: address, data: Bytes[256]): nonpayable

PPM: constant(uint256) = 1_000_000


@internal
@pure
def is_first(token: address, other: address) -> bool:
    return convert(token, uint256) < convert(other, uint256)


@internal
@view
def quote(pair: address, fee_ppm: uint256, sell: address, buy: address, amount: uint256) -> uint256:
    """
    @return What the pair pays, rounded down. Its reserves count, and gifts to it do not.
    """
    first: uint256 = 0
    second: uint256 = 0
    first, second = staticcall Pair(pair).getReserves()
    net: uint256 = amount * (PPM - fee_ppm)
    if self.is_first(sell, buy):
        return net * second // (first * PPM + net)
    return net * first // (second * PPM + net)


@internal
def take(pair: address, sell: address, buy: address, bought: uint256, data: Bytes[256]):
    """
    @notice Let the pair pay this contract. With `data` it calls back, and can be paid then.
    """
    second: uint256 = bought if self.is_first(sell, buy) else 0
    extcall Pair(pair).swap(bought - second, second, self, data)
