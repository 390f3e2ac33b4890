# pragma version 0.4.3
# pragma evm-version prague
"""
@title Calls that are tried and never made
@license Apache-2.0
@notice It is on no chain: the sender of the calls has this code for one `eth_call`.
"""

import transfers

struct Call:
    to: address
    data: Bytes[8192]
    coins: uint256

struct Holding:
    token: address
    owner: address

ITEMS_MAX: constant(uint256) = 8


@external
def run(
    calls: DynArray[Call, ITEMS_MAX], watched: DynArray[Holding, ITEMS_MAX]
) -> (DynArray[uint256, ITEMS_MAX], DynArray[uint256, ITEMS_MAX]):
    """
    @return The balances before the calls, and those after them.
    """
    before: DynArray[uint256, ITEMS_MAX] = self._balances(watched)
    for one: Call in calls:
        raw_call(one.to, one.data, value=one.coins)
    return before, self._balances(watched)


@external
@payable
def __default__():
    pass


@internal
@view
def _balances(watched: DynArray[Holding, ITEMS_MAX]) -> DynArray[uint256, ITEMS_MAX]:
    found: DynArray[uint256, ITEMS_MAX] = []
    for one: Holding in watched:
        found.append(transfers.balance_of(one.token, one.owner))
    return found
