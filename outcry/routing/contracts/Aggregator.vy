# pragma version 0.4.3
# pragma evm-version prague
"""
@title One swap over many pools
@license Apache-2.0
@notice It has no owner and no storage, and takes tokens only from its caller.
"""

from ethereum.ercs import IERC20

import pairs
import pool_manager
import transfers

# A hop sells `part / whole` of what the swap holds of `sell` at its turn.
struct Hop:
    kind: uint8
    pool: address
    parameter: uint256
    sell: address
    buy: address
    part: uint256
    whole: uint256

struct Debt:
    pool: address
    token: address
    amount: uint256

struct BalancerSwap:
    pool: bytes32
    kind: uint8
    sell: address
    buy: address
    amount: uint256
    data: Bytes[1]

struct BalancerFunds:
    payer: address
    from_internal: bool
    receiver: address
    to_internal: bool

interface Balancer:
    def swap(
        trade: BalancerSwap, funds: BalancerFunds, bought_min: uint256, deadline: uint256
    ) -> uint256: nonpayable

interface UniswapV3:
    def swap(
        receiver: address, sells_first: bool, amount: int256, limit: uint160, data: Bytes[1]
    ) -> (int256, int256): nonpayable

interface WrappedCoin:
    def deposit(): payable
    def withdraw(amount: uint256): nonpayable

event Swapped:
    payer: indexed(address)
    receiver: address
    sell: address
    buy: address
    sold: uint256
    bought: uint256
    deadline: uint256

HOPS_MAX: constant(uint256) = 32
UNISWAP_V2: constant(uint8) = 0
UNISWAP_V3: constant(uint8) = 1
BALANCER_V2: constant(uint8) = 2
PANCAKESWAP_V3: constant(uint8) = 3
UNISWAP_V4: constant(uint8) = 4
SQRT_PRICE_MIN: constant(uint160) = 4295128740
SQRT_PRICE_MAX: constant(uint160) = 1461446703485210103287273052203988822378723970341

held: transient(HashMap[address, uint256])  # by this swap; gifts to the contract do not count
debt: transient(Debt)
sale: transient(pool_manager.Sale)
coin_sender: transient(address)  # the only contract that may send coins now


@external
@payable
@nonreentrant
def swap(
    sell: address,
    buy: address,
    amount: uint256,
    sold_max: uint256,
    bought_min: uint256,
    receiver: address,
    deadline: uint256,
    hops: DynArray[Hop, HOPS_MAX],
):
    """
    @notice Sell `amount`. If that buys too little, sell more in a second run, up to `sold_max`.
    @dev The zero address is the coin; then the first or last hop names the wrapped coin.
    """
    assert block.timestamp <= deadline, "deadline has passed"
    assert receiver not in [empty(address), self], "wrong receiver"
    assert amount <= sold_max, "amount above the most input"
    assert msg.value == (sold_max if sell == transfers.COIN else 0), "wrong value"
    assert len(hops) > 0 and sell != buy, "wrong route"
    last: address = hops[len(hops) - 1].buy
    assert sell in [transfers.COIN, hops[0].sell] and buy in [transfers.COIN, last], "wrong route"

    sold: uint256 = amount
    bought: uint256 = self._run(sell, amount, hops)
    if 0 < bought and bought < bought_min and sold < sold_max:
        # Half as much again as at the average price, which is better than the marginal one; and a
        # little for the rounding of each hop.
        missing: uint256 = bought_min - bought + len(hops)
        more: uint256 = missing * sold * 3 // (2 * bought) + sold // 10_000 + 1
        sold = min(sold + more, sold_max)
        bought += self._run(sell, sold - amount, hops)
    assert bought >= bought_min, "output below the least amount"

    bought = self._deliver(buy, last, receiver, bought)
    if msg.value > sold:
        transfers.push(transfers.COIN, msg.sender, msg.value - sold)
    log Swapped(
        payer=msg.sender,
        receiver=receiver,
        sell=sell,
        buy=buy,
        sold=sold,
        bought=bought,
        deadline=deadline,
    )


@external
def uniswapV3SwapCallback(first: int256, second: int256, data: Bytes[256]):
    self._pay_pool(max(first, second))


@external
def pancakeV3SwapCallback(first: int256, second: int256, data: Bytes[256]):
    self._pay_pool(max(first, second))


@external
def unlockCallback(data: Bytes[256]) -> Bytes[32]:
    """
    @notice Trade with the manager that is being called, once. `data` is not read.
    """
    sale: pool_manager.Sale = self.sale
    assert msg.sender == sale.manager, "not the pool"
    self.sale.manager = empty(address)
    bought: uint256 = pool_manager.swap(sale, self._price_limit(sale.sell, sale.buy))
    pool_manager.pay(sale)
    if sale.buy == transfers.COIN:
        self.coin_sender = sale.manager
    if bought > 0:  # some tokens refuse to transfer nothing
        pool_manager.take(sale, bought)
    self.coin_sender = empty(address)
    return abi_encode(bought)


@external
@payable
def __default__():
    assert msg.sender == self.coin_sender, "not the wrapped coin"


@internal
def _pay_pool(demanded: int256):
    """
    @notice Pay the pool that is being called, once, from what the swap holds.
    """
    debt: Debt = self.debt
    assert msg.sender == debt.pool, "not the pool"
    assert demanded == convert(debt.amount, int256), "partial fill"
    self.debt.pool = empty(address)
    transfers.push(debt.token, msg.sender, debt.amount)


@internal
def _run(sell: address, amount: uint256, hops: DynArray[Hop, HOPS_MAX]) -> uint256:
    """
    @return What the hops have made of the caller's `amount`.
    """
    if sell == transfers.COIN:
        self._wrap(hops[0].sell, amount)
    else:
        transfers.pull(sell, msg.sender, self, amount)
    self.held[hops[0].sell] = amount
    for hop: Hop in hops:
        share: uint256 = self.held[hop.sell] * hop.part // hop.whole
        if share > 0:
            self.held[hop.sell] -= share
            paid: uint256 = self._trade(hop, share)
            self.held[hop.buy] += paid
    last: address = hops[len(hops) - 1].buy
    bought: uint256 = self.held[last]
    self.held[last] = 0
    for hop: Hop in hops:
        assert self.held[hop.sell] == 0 and self.held[hop.buy] == 0, "route leaves tokens behind"
    return bought


@internal
def _trade(hop: Hop, amount: uint256) -> uint256:
    before: uint256 = transfers.balance_of(hop.buy, self)
    bought: uint256 = 0
    if hop.kind == UNISWAP_V2:
        bought = self._uniswap_v2(hop, amount)
    elif hop.kind in [UNISWAP_V3, PANCAKESWAP_V3]:
        bought = self._uniswap_v3(hop, amount)
    elif hop.kind == UNISWAP_V4:
        bought = self._uniswap_v4(hop, amount)
    else:
        assert hop.kind == BALANCER_V2, "wrong route"
        bought = self._balancer(hop, amount)
    assert transfers.balance_of(hop.buy, self) >= before + bought, transfers.FEE_TAKEN
    return bought


@internal
def _uniswap_v2(hop: Hop, amount: uint256) -> uint256:
    bought: uint256 = pairs.quote(hop.pool, hop.parameter, hop.sell, hop.buy, amount)
    transfers.push(hop.sell, hop.pool, amount)
    if bought > 0:  # a pair refuses to pay nothing, which the dust of a second run may be worth
        pairs.take(hop.pool, hop.sell, hop.buy, bought, b"")
    return bought


@internal
def _uniswap_v3(hop: Hop, amount: uint256) -> uint256:
    sells_first: bool = pairs.is_first(hop.sell, hop.buy)
    limit: uint160 = self._price_limit(hop.sell, hop.buy)
    self.debt = Debt(pool=hop.pool, token=hop.sell, amount=amount)
    first: int256 = 0
    second: int256 = 0
    first, second = extcall UniswapV3(hop.pool).swap(
        self, sells_first, convert(amount, int256), limit, b""
    )
    assert self.debt.pool == empty(address), "partial fill"
    return convert(-min(first, second), uint256)


@internal
def _uniswap_v4(hop: Hop, amount: uint256) -> uint256:
    """
    @dev From its lowest bit, the parameter has 24 bits each for the fee and the tick spacing. If
         the pool holds the coin, the wrapped coin follows, which stands for it in the hop.
    """
    wrapped: address = convert(hop.parameter >> 48, address)
    if hop.sell == wrapped:
        self._unwrap(wrapped, amount)
    coins: uint256 = self.balance
    self.sale = pool_manager.Sale(
        manager=hop.pool,
        sell=transfers.COIN if hop.sell == wrapped else hop.sell,
        buy=transfers.COIN if hop.buy == wrapped else hop.buy,
        fee_ppm=convert(hop.parameter % 2**24, uint24),
        spacing=convert((hop.parameter >> 24) % 2**24, int24),
        amount=amount,
    )
    bought: uint256 = pool_manager.unlock(hop.pool)
    assert self.sale.manager == empty(address), "partial fill"
    if hop.buy == wrapped:
        assert self.balance == coins + bought, "pool has paid another amount"
        self._wrap(wrapped, bought)
    return bought


@internal
def _balancer(hop: Hop, amount: uint256) -> uint256:
    token: IERC20 = IERC20(hop.sell)
    assert extcall token.approve(hop.pool, amount, default_return_value=True), "approval refused"
    pool: bytes32 = convert(hop.parameter, bytes32)
    bought: uint256 = extcall Balancer(hop.pool).swap(
        BalancerSwap(pool=pool, kind=0, sell=hop.sell, buy=hop.buy, amount=amount, data=b""),
        BalancerFunds(payer=self, from_internal=False, receiver=self, to_internal=False),
        0,  # `swap` checks the least amount and the deadline
        max_value(uint256),
    )
    assert staticcall token.allowance(self, hop.pool) == 0, "partial fill"
    return bought


@internal
def _deliver(buy: address, pooled: address, receiver: address, amount: uint256) -> uint256:
    """
    @return By how much the receiver's balance has grown.
    """
    if buy == transfers.COIN:
        self._unwrap(pooled, amount)
    before: uint256 = transfers.balance_of(buy, receiver)
    transfers.push(buy, receiver, amount)
    after: uint256 = transfers.balance_of(buy, receiver)
    assert after >= before + amount, "receiver has got too little"
    return after - before


@internal
def _wrap(wrapped: address, amount: uint256):
    before: uint256 = transfers.balance_of(wrapped, self)
    extcall WrappedCoin(wrapped).deposit(value=amount)
    assert transfers.balance_of(wrapped, self) == before + amount, "not the wrapped coin"


@internal
def _unwrap(wrapped: address, amount: uint256):
    coins: uint256 = self.balance
    self.coin_sender = wrapped
    extcall WrappedCoin(wrapped).withdraw(amount)
    self.coin_sender = empty(address)
    assert self.balance == coins + amount, "not the wrapped coin"


@internal
@pure
def _price_limit(sell: address, buy: address) -> uint160:
    return SQRT_PRICE_MIN if pairs.is_first(sell, buy) else SQRT_PRICE_MAX
