# pragma version 0.4.3
# pragma evm-version prague
"""
@title Limit orders that makers sign (EIP-712), and anybody fills
@license Apache-2.0
@notice It has no owner and takes no fee. Tokens go straight from one side to the other.
"""

import transfers

struct Order:
    maker: address
    sell: address
    buy: address
    sold: uint256
    bought: uint256
    expiry: uint256
    salt: uint256

event Filled:
    order: indexed(bytes32)
    maker: indexed(address)
    taker: indexed(address)
    sold: uint256
    bought: uint256

event Cancelled:
    order: indexed(bytes32)
    maker: indexed(address)

DOMAIN_TYPE: constant(bytes32) = keccak256(
    "EIP712Domain(string name,uint256 chainId,address verifyingContract)"
)
ORDER_TYPE: constant(bytes32) = keccak256(
    "Order(address maker,address sell,address buy,uint256 sold,uint256 bought,uint256 expiry,uint256 salt)"
)

used: HashMap[bytes32, uint256]  # of `sold`, by the order's digest; a cancellation uses all


@external
@nonreentrant
def fill(order: Order, v: uint8, r: bytes32, s: bytes32, amount: uint256, deadline: uint256):
    """
    @notice Take `amount` of what the order sells, at its price, rounded up for the maker.
    """
    assert block.timestamp <= deadline, "deadline has passed"
    assert block.timestamp <= order.expiry, "order has expired"
    digest: bytes32 = self._digest(order)
    signer: address = ecrecover(digest, v, r, s)
    assert signer != empty(address) and signer == order.maker, "not signed by the maker"
    assert msg.sender != order.maker, "own order"
    assert 0 < amount and amount <= order.sold - self.used[digest], "amount is not open"
    self.used[digest] += amount
    cost: uint256 = (amount * order.bought + order.sold - 1) // order.sold
    transfers.pull(order.buy, msg.sender, order.maker, cost)
    transfers.pull(order.sell, order.maker, msg.sender, amount)
    log Filled(order=digest, maker=order.maker, taker=msg.sender, sold=amount, bought=cost)


@external
def cancel(order: Order):
    assert msg.sender == order.maker, "not the maker"
    digest: bytes32 = self._digest(order)
    self.used[digest] = order.sold
    log Cancelled(order=digest, maker=order.maker)


@external
@view
def remaining(order: Order) -> uint256:
    if block.timestamp > order.expiry:
        return 0
    return order.sold - self.used[self._digest(order)]


@internal
@view
def _digest(order: Order) -> bytes32:
    name: bytes32 = keccak256("Outcry limit orders")
    domain: bytes32 = keccak256(abi_encode(DOMAIN_TYPE, name, chain.id, self))
    return keccak256(concat(x"1901", domain, keccak256(abi_encode(ORDER_TYPE, order))))
