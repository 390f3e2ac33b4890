# pragma version 0.4.3
# pragma evm-version prague
"""
@title What a debt comes to after the end, in money or in pledges
@license Apache-2.0
@dev Everything is rounded up, for the lenders.
"""

PLEDGES: constant(uint256) = 4
ONE: constant(uint256) = 2**32  # of the index, of prices, and of parts

struct Loans:
    token: uint256  # that is lent
    shares: uint256  # the token of the lenders' shares, which is on no chain
    supply: uint256  # how many of them accounts and notes hold
    index: uint256  # what a share of debt is in units of `token`
    cash: uint256  # units of `token` that lenders own
    pledged: uint256[PLEDGES]  # the token in each slot of a position
    prices: uint256[PLEDGES]  # of a unit of each, in units of `token`
    seized: uint256[PLEDGES]  # units of each that lenders own, because they were not sold yet


@internal
@pure
def due(loans: Loans, debt: uint256) -> uint256:
    return self._rounded_up(debt * loans.index, ONE)


@internal
@pure
def seizure(loans: Loans, pledges: uint256[PLEDGES], debt: uint256) -> uint256[PLEDGES]:
    """
    @notice The same part of each pledge, worth the debt together; all, if that is not enough.
    """
    worth: uint256 = 0
    for slot: uint256 in range(PLEDGES):
        worth += pledges[slot] * loans.prices[slot]
    need: uint256 = debt * loans.index
    if worth <= need:
        return pledges
    part: uint256 = self._rounded_up(need * ONE, worth)
    taken: uint256[PLEDGES] = empty(uint256[PLEDGES])
    for slot: uint256 in range(PLEDGES):
        taken[slot] = self._rounded_up(pledges[slot] * part, ONE)
    return taken


@internal
@pure
def _rounded_up(dividend: uint256, divisor: uint256) -> uint256:
    return (dividend + divisor - 1) // divisor
