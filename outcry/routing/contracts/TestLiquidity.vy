# pragma version 0.4.3
# pragma evm-version prague
"""
@title Opens all pools of a development network in the transaction that creates it
@license Apache-2.0
@notice Its address must have the tokens by then. It wraps the coins that it is paid.
"""

import TestFactory
import TestPair
import TestWrappedCoin
import transfers

struct Pool:
    factory: address
    tokens: address[2]
    amounts: uint256[2]


@deploy
@payable
def __init__(wrapped: address, pools: DynArray[Pool, 16]):
    extcall TestWrappedCoin.__at__(wrapped).deposit(value=msg.value)
    for pool: Pool in pools:
        pair: address = extcall TestFactory.__at__(pool.factory).createPair(
            pool.tokens[0], pool.tokens[1]
        )
        for side: uint256 in range(2):
            transfers.push(pool.tokens[side], pair, pool.amounts[side])
        extcall TestPair.__at__(pair).sync()
