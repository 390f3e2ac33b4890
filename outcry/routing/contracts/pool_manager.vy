# pragma version 0.4.3
# pragma evm-version prague
"""
@title Calls of the pool manager of Uniswap v4, for pools without hooks
@license Apache-2.0
"""

import pairs
import transfers

struct Sale:
    manager: address
    sell: address
    buy: address
    fee_ppm: uint24
    spacing: int24
    amount: uint256

struct PoolKey:
    first: address
    second: address
    fee_ppm: uint24
    spacing: int24
    hooks: address

struct Order:
    sells_first: bool
    amount: int256  # below zero for an exact input
    limit: uint160

interface Manager:
    def unlock(data: Bytes[1]) -> Bytes[32]: nonpayable
    def swap(key: PoolKey, order: Order, data: Bytes[1]) -> int256: nonpayable
    def sync(currency: address): nonpayable
    def settle() -> uint256: payable
    def take(currency: address, receiver: address, amount: uint256): nonpayable


@internal
def unlock(manager: address) -> uint256:
    """
    @return What `unlockCallback` has returned, if the manager is honest.
    """
    return abi_decode(extcall Manager(manager).unlock(b""), uint256)


@internal
def swap(sale: Sale, limit: uint160) -> uint256:
    """
    @return What the manager owes for the whole amount. No tokens move yet.
    """
    sells_first: bool = pairs.is_first(sale.sell, sale.buy)
    key: PoolKey = PoolKey(
        first=sale.sell if sells_first else sale.buy,
        second=sale.buy if sells_first else sale.sell,
        fee_ppm=sale.fee_ppm,
        spacing=sale.spacing,
        hooks=empty(address),
    )
    order: Order = Order(sells_first=sells_first, amount=-convert(sale.amount, int256), limit=limit)
    changes: int256 = extcall Manager(sale.manager).swap(key, order, b"")
    first: int256 = changes >> 128
    second: int256 = (changes << 128) >> 128
    assert (first if sells_first else second) == order.amount, "partial fill"
    return convert(second if sells_first else first, uint256)


@internal
def pay(sale: Sale):
    manager: Manager = Manager(sale.manager)
    extcall manager.sync(sale.sell)  # also for the coin: anybody may have synced a token before
    if sale.sell == transfers.COIN:
        extcall manager.settle(value=sale.amount)
    else:
        transfers.push(sale.sell, sale.manager, sale.amount)
        assert extcall manager.settle() == sale.amount, transfers.FEE_TAKEN


@internal
def take(sale: Sale, bought: uint256):
    extcall Manager(sale.manager).take(sale.buy, self, bought)
