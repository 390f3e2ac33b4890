"""The makers' own contracts on a `world`, for tests with the mark `extras("anvil", "venues")`.

    real = RealVenues(world)
    pool = real.concentrated(500, [100, 2_000], ETH=100, USD=300_000)     # in each of two ranges
    real.provide(pool, (-50, 50, 10**15))                                 # ticks from the price
    real.trade(pool, 5_000, "USD", "ETH")
    async with world.routing(venues=real.venues) as routing: ...

A factory is deployed with its first pool. Pools are named by their addresses.
"""

import json
from contextlib import asynccontextmanager
from functools import cache, cached_property

from eth_abi.abi import encode

from outcry.client.faults import Reverted
from outcry.client.store import RecordStore
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.liquidity.arithmetic import amounts_of, liquidity_for, root_of
from outcry.routing.chain import ContractCall, from_hex, to_hex
from outcry.routing.contracts.aggregator import HopCall, SwapCall
from outcry.routing.contracts.simulation import balance_changes
from outcry.routing.settings import VenueSettings
from outcry.routing.venues.base import PoolCall, SwapInterface
from outcry.routing.venues.kinds import KINDS
from tests.conftest import EXTRAS
from tests.routing.world import compiled

ONE, PLENTY, NEVER_S, NOBODY = 10**18, 2**200, 2**40, bytes(20)
BALANCER = "@balancer-labs/v2-deployments/dist/tasks"
FIRST_WEIGHTED = f"{BALANCER}/deprecated/20210418-weighted-pool/artifact"
FACTORIES = {
    "uniswap-v2": "@uniswap/v2-core/build/UniswapV2Factory",
    "uniswap-v3": "@uniswap/v3-core/artifacts/contracts/UniswapV3Factory.sol/UniswapV3Factory",
    "balancer-weighted-1": f"{FIRST_WEIGHTED}/WeightedPoolFactory",
    "balancer-weighted-pairs": f"{FIRST_WEIGHTED}/WeightedPool2TokensFactory",
    "balancer-weighted-2": f"{BALANCER}/20220908-weighted-pool-v2/artifact/WeightedPoolFactory",
    "balancer-weighted-3": f"{BALANCER}/20230206-weighted-pool-v3/artifact/WeightedPoolFactory",
    "balancer-stable": f"{BALANCER}/20220609-stable-pool-v2/artifact/StablePoolFactory",
}
_BALANCES = "(bytes32,address,address,(address[],uint256[],bytes,bool))"


@cache
def artifact(name):
    return json.loads((EXTRAS["venues"] / f"{name}.json").read_bytes())


class RealVenues:
    """The world's minter provides the liquidity, trades, and governs Balancer."""

    def __init__(self, world):
        self.world, self.me = world, world.minter.address
        self.settings, self.calls, self._allowed = {}, {}, set()

    @property
    def venues(self):
        return tuple(self.settings.values())

    def deploy(self, name, *arguments):
        """A contract whose constructor takes the first of these arguments."""
        [made] = [one for one in artifact(name)["abi"] if one["type"] == "constructor"]
        types = [one["type"] for one in made["inputs"]]
        code = from_hex(artifact(name)["bytecode"])
        return self.world.deploy(code, ",".join(types), *arguments[: len(types)])

    def factory(self, venue):
        if venue not in self.settings:
            arguments = (self.vault, self.fees, "", "") if "balancer" in venue else (NOBODY,)
            address = to_hex(self.deploy(FACTORIES[venue], *arguments))
            if venue == "uniswap-v3":
                self.world.send(from_hex(address), "enableFeeAmount(uint24,int24)", 100, 1)
            code_hash = to_hex(keccak(from_hex(self.world.rpc("eth_getCode", address, "latest"))))
            self.settings[venue] = self.world.venues[venue] = VenueSettings(
                name=venue,
                kind=next(filter(venue.startswith, KINDS)),
                factory=address,
                code_hash=code_hash,
            )
        return from_hex(self.settings[venue].factory)

    # Uniswap

    def pair(self, **amounts):
        """Add liquidity to a pair of v2, which is made if need be."""
        world, factory = self.world, self.factory("uniswap-v2")
        if not any(world.pair("uniswap-v2", *amounts)):
            world.send(factory, "createPair(address,address)", *map(world.address, amounts))
        world.fund(pool := world.pair("uniswap-v2", *amounts), **amounts)
        world.send(pool, "mint(address)", self.me)
        self.calls[pool] = PoolCall(SwapInterface.UNISWAP_V2, pool, 3_000)
        return pool

    def concentrated(self, fee_ppm, widths, **amounts):
        """A pool of v3 at the price of the amounts, with a position of each width in ticks."""
        tokens, units = self._sorted(amounts)
        create = "createPool(address,address,uint24)"
        receipt = self.world.send(self.factory("uniswap-v3"), create, *tokens, fee_ppm)
        pool, root = from_hex(receipt["logs"][0]["data"])[-20:], root_of(*units[::-1])
        self.world.send(pool, "initialize(uint160)", root)
        self.calls[pool] = PoolCall(SwapInterface.UNISWAP_V3, pool)
        ranges = self._around(pool, [(-width, width) for width in widths])
        self.change(pool, [(*ends, liquidity_for(root, *ends, *units)) for ends in ranges])
        return pool

    def provide(self, pool, *positions):
        """Add (lower, upper, liquidity), counted from the present tick; as `change` takes them."""
        ranges = self._around(pool, [one[:2] for one in positions])
        made = [(*ends, one[2]) for ends, one in zip(ranges, positions, strict=True)]
        self.change(pool, made)
        return made

    def change(self, pool, positions):
        """Add (lower, upper, liquidity) to a pool of v3, or below 0 remove it."""
        root = self.world.read(pool, "slot0()")
        for side in (0, 1):
            token = from_hex(self.world.read(pool, f"token{side}()", returns="address"))
            units = sum(amounts_of(root, *one, True)[side] for one in positions if one[2] > 0)
            self.world.mint(self._provider, token, units)
        for start in range(0, len(positions), 50):
            some = positions[start : start + 50]
            self.world.send(self._provider, "change(address,(int24,int24,int128)[])", pool, some)

    # Balancer

    @cached_property
    def vault(self):
        vault = f"{BALANCER}/20210418-vault/artifact/Vault"
        return self.deploy(vault, self._authorizer, self.world.tokens["WGAS"], 90 * 86_400, 0)

    def weighted(self, percents, version="3", fee_ppm=2_000, rates=NOBODY, **amounts):
        """A pool with a weight for each amount. `rates` tells the rate of its first token."""
        weights = dict(zip(map(self.world.address, amounts), percents, strict=True))
        shape = {"uint256[]": [weights[token] * ONE // 100 for token in sorted(weights)]}
        if version in ("2", "3"):
            shape["address[]"] = [rates] + [NOBODY] * (len(weights) - 1)
        shape = [*shape.items(), ("uint256", fee_ppm * 10**12)]
        shape += [("bool", True)] if version == "pairs" else []
        return self._balancer(f"balancer-weighted-{version}", shape, amounts)

    def stable(self, amplification, fee_ppm=400, **amounts):
        shape = [("uint256", amplification), ("uint256", fee_ppm * 10**12)]
        return self._balancer("balancer-stable", shape, amounts)

    def join(self, pool, **amounts):
        """Add liquidity in all tokens of a Balancer pool."""
        tokens, units = self._sorted(amounts)
        for token, amount in zip(tokens, units, strict=True):
            self.supply(token, amount, self.vault)
        kind = int(self.world.read(pool, "totalSupply()") > 0)
        data = encode(["uint256", "uint256[]", "uint256"], [kind, units, 0])
        self._move("joinPool", pool, (tokens, units, data, False))

    def govern(self, contract, signature, *arguments):
        """Call what only Balancer's governance may."""
        selector = calldata(signature, *arguments)[:4]
        role = self.world.read(contract, "getActionId(bytes4)", selector, returns="bytes32")
        self.world.send(self._authorizer, "grantRole(bytes32,address)", role, self.me)
        self.world.send(contract, signature, *arguments)

    # All venues

    def burn(self, pool, percent):
        """Take liquidity out of a pool of v2 or Balancer."""
        shares, call = self.world.balance(self.me, pool) * percent // 100, self.calls[pool]
        if call.interface == SwapInterface.UNISWAP_V2:
            self.world.send(pool, "transfer(address,uint256)", pool, shares)
            self.world.send(pool, "burn(address)", self.me)
        else:
            key = call.parameter.to_bytes(32)
            tokens = self.world.read(self.vault, "getPoolTokens(bytes32)", key, returns="address[]")
            data = encode(["uint256", "uint256"], [1, shares])
            self._move("exitPool", pool, (tokens, [0] * len(tokens), data, False))

    def supply(self, token, units, spender):
        """Give the minter tokens that a contract may take."""
        self.world.mint(self.me, token, units)
        if (token, spender) not in self._allowed:
            self._allowed.add((token, spender))
            self.world.approve(None, token, PLENTY, spender)

    def swap_call(self, pool, units, sell, buy) -> ContractCall:
        hops = (HopCall(*self.calls[pool], sell, buy),)
        return SwapCall(sell, buy, units, units, 0, self.me, NEVER_S, hops).at(
            self.world.aggregator
        )

    def trade(self, pool, amount, sell, buy):
        """Sell to one pool through the aggregator: the units that it pays, and the gas."""
        world = self.world
        units, sell, buy = world.units(amount, sell), world.address(sell), world.address(buy)
        self.supply(sell, units, world.aggregator)
        before = world.balance(self.me, buy)
        receipt = world.transact(self.swap_call(pool, units, sell, buy))
        return world.balance(self.me, buy) - before, int(receipt["gasUsed"], 16)

    @asynccontextmanager
    async def opened(self, *symbols):
        """A `RealView` of the venues so far, among these tokens."""
        for symbol in symbols:
            self.supply(self.world.address(symbol), PLENTY, self.world.aggregator)
        async with self.world.reader() as chain:
            yield RealView(self, chain, list(map(self.world.address, symbols)))

    @cached_property
    def _provider(self):
        return self.world.deploy(compiled("TickProvider"))

    @cached_property
    def _authorizer(self):
        return self.deploy(f"{BALANCER}/20210418-authorizer/artifact/Authorizer", self.me)

    @cached_property
    def fees(self):
        task = f"{BALANCER}/20220725-protocol-fee-percentages-provider/artifact"
        return self.deploy(f"{task}/ProtocolFeePercentagesProvider", self.vault, ONE, ONE)

    def _sorted(self, amounts):
        units = {self.world.address(one): self.world.units(amounts[one], one) for one in amounts}
        return sorted(units), [units[token] for token in sorted(units)]

    def _around(self, pool, ranges):
        tick = self.world.read(pool, "slot0()", returns="uint256,int256")[1]
        step = self.world.read(pool, "tickSpacing()")
        return [((tick + a) // step * step, ((tick + b) // step + 1) * step) for a, b in ranges]

    def _balancer(self, venue, shape, amounts):
        types, values = zip(*shape, strict=True)
        create = f"create(string,string,address[],{','.join(types)},address)"
        arguments = "Pool", "P", self._sorted(amounts)[0], *values, self.me
        receipt = self.world.send(self.factory(venue), create, *arguments)
        pool = from_hex(receipt["logs"][-1]["topics"][1])[-20:]
        key = self.world.read(pool, "getPoolId()")
        self.calls[pool] = PoolCall(SwapInterface.BALANCER_V2, self.vault, key)
        self.join(pool, **amounts)
        return pool

    def _move(self, function, pool, request):
        key = self.calls[pool].parameter.to_bytes(32)
        self.world.send(self.vault, function + _BALANCES, key, self.me, self.me, request)


class RealView:
    """What the connectors read, beside what the contracts pay."""

    def __init__(self, real, chain, tokens):
        self.real, self.chain, self.tokens = real, chain, tokens
        records = RecordStore(real.world.folder / "records")
        self.venues = [KINDS[one.kind](one, chain, records) for one in real.venues]

    async def pools(self):
        self.block = await self.chain.head()
        return [pool for one in self.venues for pool in await one.pools(self.tokens, self.block)]

    async def pays(self, pool, side, units):
        """What a swap brings at the block of the last `pools`; 0 if it reverts."""
        me, sell, buy = self.real.me, pool.tokens[side], pool.tokens[1 - side]
        call = self.real.swap_call(pool.address, units, sell, buy)
        try:
            return (await balance_changes(self.chain, self.block, me, [call], [(buy, me)]))[0]
        except Reverted:
            return 0
