"""Reads the venues at one block, and finds routes there that count the price of gas."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

import trio

from outcry.client.faults import ClientFault, LimitNeeded
from outcry.routing.chain import ChainReader, EvmBlock
from outcry.routing.contracts.aggregator import Aggregator
from outcry.routing.faults import InvalidIntent, NoLiquidity
from outcry.routing.gas import GasFees, GasOracle
from outcry.routing.intent import SwapOrder, SwapTerms
from outcry.routing.protection import LEVELS
from outcry.routing.router.route import SwapRoute
from outcry.routing.router.search import SplitRouter
from outcry.routing.settings import SwapLimits
from outcry.routing.tokens import TokenList
from outcry.routing.venues.base import OUTCRY, Venue, VenuePool
from outcry.routing.venues.outcry import with_room

HOP_BYTES, HOP_GAS = 200, 100_000  # of a usual hop: they turn a rollup's data fee into gas


@dataclass(frozen=True)
class SwapQuote:
    """The best route as of one block, and the `order` that sets the limits for the whole swap.

    `gas_cost` is denominated in the token being bought, and is None if no pool prices the native
    coin. `single` is the best route that uses only one venue. `skipped` gives the reason for each
    venue that was left out. If it `needs_limit`, only a node vouches for the part on Outcry.
    """

    terms: SwapTerms
    order: SwapOrder
    route: SwapRoute
    block: EvmBlock
    impact_ppm: int
    gas_wei: int
    gas_cost: int | None
    single: SwapRoute | None
    skipped: dict[str, str]
    needs_approvals: bool
    may_use_outcry: bool
    needs_limit: LimitNeeded | None = None


@dataclass(frozen=True)
class VenueSnapshot:
    """The pools that one swap may use, at one block. One gas costs `gas_wei`, with its data."""

    terms: SwapTerms
    block: EvmBlock
    sell: bytes
    buy: bytes
    pools: Sequence[VenuePool]
    fees: GasFees
    gas_wei: int
    coin_price: float | None
    gas_max: int
    skipped: dict[str, str]

    @cached_property
    def router(self) -> SplitRouter:
        """The router over these pools."""
        return SplitRouter(self.pools)

    def only(self, venue: str) -> "VenueSnapshot":
        """The pools of one venue."""
        return replace(self, pools=[pool for pool in self.pools if pool.venue == venue])

    def on_chain(self, without: Collection[bytes] = ()) -> "VenueSnapshot":
        """The pools on the chain, except those at some addresses."""
        return replace(self, pools=[p for p in self.pools if p.call and p.address not in without])

    def search(self, amount: int) -> SwapRoute | None:
        """The best route for an amount on the swap's exact side, if there is one."""
        search = self.router.buy if self.terms.is_exact_output else self.router.sell
        return search(self.sell, self.buy, amount, self._gas_price, self.gas_max)

    def route(self, amount: int, funds: int | None = None) -> SwapRoute:
        """The same. What the `funds` on the chain cannot pay goes to Outcry, if that can take it.

        Errors: `NoLiquidity`.
        """
        route = self.search(amount)
        if route is None:
            token = self.terms.buy if self.terms.is_exact_output else self.terms.sell
            reasons = "".join(f" ({name}: {why})" for name, why in self.skipped.items())
            pair = f"{self.terms.sell.symbol} to {self.terms.buy.symbol}"
            raise NoLiquidity(f"no route from {pair} trades {token.text(amount)}{reasons}")
        if funds is None or route.on_chain.sold <= (funds := self.terms.sellable(funds)):
            return route
        return self.best([self.only(OUTCRY).search(amount), self._spending(funds, amount)]) or route

    def best(self, routes: Sequence[SwapRoute | None]) -> SwapRoute | None:
        """The route with the best price after gas."""
        return max(
            filter(None, routes),
            key=lambda route: (route.bought - route.gas * self._gas_price) / route.sold,
            default=None,
        )

    def _spending(self, funds: int, amount: int) -> SwapRoute | None:
        """A route that sells `funds` on the chain, and the rest on Outcry."""
        router = self.on_chain().router
        first = funds and router.sell(self.sell, self.buy, funds, self._gas_price, self.gas_max)
        if not first or (rest := amount - self.terms.sides(first.sold, first.bought)[0]) <= 0:
            return None
        second = self.only(OUTCRY).search(rest)
        return second and replace(first, hops=first.hops + second.hops)

    @property
    def _gas_price(self) -> float:
        return self.gas_wei * (self.coin_price or 0.0)


class VenueReader:
    """Reads all venues of a chain. A venue that fails is left out, unless all do."""

    def __init__(
        self,
        chain: ChainReader,
        venues: Sequence[Venue],
        tokens: TokenList,
        gas: GasOracle,
        limits: SwapLimits,
        aggregator: Aggregator,
    ) -> None:
        self.venues = {venue.name: venue for venue in venues}
        self._chain, self._tokens, self._gas, self._limits = chain, tokens, gas, limits
        self._aggregator = aggregator

    async def pools(
        self, tokens: Sequence[bytes], block: EvmBlock
    ) -> tuple[list[VenuePool], dict[str, ClientFault]]:
        """The pools among these tokens and those that routes may pass, and the venues' errors."""
        tokens = list(dict.fromkeys([*tokens, *self._tokens.via]))
        found, faults = dict[str, list[VenuePool]](), dict[str, ClientFault]()

        async def read(venue: Venue) -> None:
            try:
                found[venue.name] = await venue.pools(tokens, block)
            except ClientFault as fault:
                faults[venue.name] = fault

        async with trio.open_nursery() as nursery:
            for venue in self.venues.values():
                nursery.start_soon(read, venue)
        pools = [pool for name in self.venues for pool in found.get(name, ())]
        if faults and not pools:
            raise faults[min(faults)]
        return pools, faults

    async def snapshot(self, terms: SwapTerms) -> VenueSnapshot:
        """A swap's pools at the newest block. Errors: `InvalidIntent`, `AggregatorOutdated`."""
        allowed = self._allowed(terms)
        sell, buy = self._tokens.pooled(terms.sell), self._tokens.pooled(terms.buy)
        block = await self._chain.head()
        await self._tokens.verify(self._chain, block, terms.sell, terms.buy)
        pools, faults = await self.pools([sell, buy], block)
        unsupported = await self._aggregator.unsupported(pools, block)
        if demanded := unsupported.keys() & terms.venues:
            raise unsupported[min(demanded)]
        usable = allowed - unsupported.keys()
        reasons = {name: fault.told()[0] for name, fault in faults.items()}
        reasons |= {name: " until you ".join(fault.told()) for name, fault in unsupported.items()}
        fees = await self._gas.fees(terms.urgency, block)
        data_wei = await self._gas.data_fee(HOP_BYTES, block) // HOP_GAS
        return VenueSnapshot(
            terms=terms,
            block=block,
            sell=sell,
            buy=buy,
            pools=[with_room(pool, terms) for pool in pools if pool.venue in usable],
            fees=fees,
            gas_wei=fees.base + fees.tip + data_wei,
            coin_price=SplitRouter(pools).price(self._tokens.wrapped, buy),
            gas_max=self._limits.gas_max // (4 if terms.is_exact_output else 2),
            skipped={name: reason for name, reason in reasons.items() if name in allowed},
        )

    async def volume(self, snapshot: VenueSnapshot, since_s: float) -> int:
        """How much of the sold token a snapshot's pools have traded after a time."""
        total = 0
        for name, venue in self.venues.items():
            if pools := [one for one in snapshot.only(name).pools if snapshot.sell in one.tokens]:
                total += await venue.volume(pools, snapshot.sell, since_s, snapshot.block)
        return total

    def _allowed(self, terms: SwapTerms) -> set[str]:
        for name in terms.venues:
            if name not in self.venues:
                known = ", ".join(self.venues)
                raise InvalidIntent(f"there is no venue {name[:40]!r}; choose among {known}")
        allowed = set(terms.venues or self.venues)
        is_hiding = terms.protection != "none" and OUTCRY not in terms.venues
        if terms.receiver or is_hiding or LEVELS[terms.protection].is_stealth:
            allowed.discard(OUTCRY)  # a part there pays the trader's own, public account
        return allowed
