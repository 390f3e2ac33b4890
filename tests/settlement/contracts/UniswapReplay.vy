# pragma version 0.4.3
# pragma evm-version prague
# Runs a history in a new pool of Uniswap v3, pays for it, and tells the result of each operation.

from ethereum.ercs import IERC20

interface Pool:
    def initialize(root: uint160): nonpayable
    def mint(to: address, lower: int24, upper: int24, liquidity: uint128, data: Bytes[1]) -> int256[2]: nonpayable
    def burn(lower: int24, upper: int24, liquidity: uint128) -> int256[2]: nonpayable
    def collect(to: address, lower: int24, upper: int24, base: uint128, quote: uint128) -> int256[2]: nonpayable
    def swap(to: address, is_falling: bool, amount: int256, limit: uint160, data: Bytes[1]) -> int256[2]: nonpayable
    def slot0() -> int256[2]: view
    def liquidity() -> int256: view
    def feeGrowthGlobal0X128() -> int256: view
    def feeGrowthGlobal1X128() -> int256: view
    def token0() -> IERC20: view
    def token1() -> IERC20: view

# With a `limit` it is a swap. Otherwise `amount` is liquidity to add, or below 0 to remove.
struct Operation:
    amount: int256
    limit: uint160
    lower: int24
    upper: int24


@external
def replay(pool: Pool, root: uint160, history: DynArray[Operation, 64]) -> DynArray[int256[7], 64]:
    extcall pool.initialize(root)
    results: DynArray[int256[7], 64] = []
    price: int256[2] = staticcall pool.slot0()
    for one: Operation in history:
        paid: int256[2] = [0, 0]
        if one.limit != 0:
            paid = extcall pool.swap(self, convert(one.limit, int256) < price[0], one.amount, one.limit, b"")
        elif one.amount > 0:
            paid = extcall pool.mint(self, one.lower, one.upper, convert(one.amount, uint128), b"")
        else:
            extcall pool.burn(one.lower, one.upper, convert(-one.amount, uint128))
            paid = extcall pool.collect(self, one.lower, one.upper, max_value(uint128), max_value(uint128))
        price = staticcall pool.slot0()
        results.append([
            paid[0], paid[1], price[0], price[1], staticcall pool.liquidity(),
            staticcall pool.feeGrowthGlobal0X128(), staticcall pool.feeGrowthGlobal1X128(),
        ])
    return results


@external
def uniswapV3MintCallback(base: uint256, quote: uint256, data: Bytes[1]):
    self._pay(base, quote)


@external
def uniswapV3SwapCallback(base: int256, quote: int256, data: Bytes[1]):
    self._pay(convert(max(base, 0), uint256), convert(max(quote, 0), uint256))


@internal
def _pay(base: uint256, quote: uint256):
    if base != 0:
        extcall (staticcall Pool(msg.sender).token0()).transfer(msg.sender, base)
    if quote != 0:
        extcall (staticcall Pool(msg.sender).token1()).transfer(msg.sender, quote)
