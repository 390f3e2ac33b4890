"""`Routing`: quotes and swaps of one wallet on one chain."""

import re
import secrets
import time
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import asynccontextmanager, suppress
from fractions import Fraction
from pathlib import Path
from random import Random, SystemRandom
from typing import Self

import trio

from outcry.client.evm.rpc import Rpc
from outcry.client.markets.nearest_amount import nearest_amount
from outcry.client.prices.price_check import PriceCheck
from outcry.client.store import RecordStore
from outcry.client.trader import Trader
from outcry.client.wallet import Wallet, parse_address
from outcry.routing import faults
from outcry.routing.chain import ChainReader
from outcry.routing.contracts.aggregator import Aggregator
from outcry.routing.execution.controller import SwapController, SwapProgress, split
from outcry.routing.execution.controls import Controls
from outcry.routing.execution.on_chain import VALID_S, ChainExecutor, SimulatedSwap
from outcry.routing.execution.on_outcry import OutcryExecutor
from outcry.routing.execution.outbox import Outbox
from outcry.routing.execution.place import PartExecutor
from outcry.routing.execution.relays import check_simulation, with_fewest_hints
from outcry.routing.execution.strategies import slice_times
from outcry.routing.execution.swap import Place, Swap
from outcry.routing.execution.through_safe import SafeExecutor
from outcry.routing.gas import GasOracle
from outcry.routing.intent import Intent
from outcry.routing.limits import limited_swap
from outcry.routing.price_check import check_swap
from outcry.routing.protection import LEVELS
from outcry.routing.quoting import SwapQuote, VenueReader, VenueSnapshot
from outcry.routing.router.search import SplitRouter, impact_ppm
from outcry.routing.settings import RoutingSettings
from outcry.routing.tokens import UNITS_MAX, ChainToken, TokenList
from outcry.routing.venues.base import OUTCRY, Venue
from outcry.routing.venues.kinds import open_venues
from outcry.routing.venues.outcry import OutcryVenue
from outcry.routing.wallets.manager import Wallets

_SWAP_ID = re.compile(r"[a-z0-9][a-z0-9_-]{0,63}")


class Routing:
    """A session for quoting and executing swaps.

    Its `tokens`, `gas`, `wallets` and `controls` attributes can also be used directly.
    """

    def __init__(
        self,
        settings: RoutingSettings,
        wallet: Wallet,
        records: RecordStore,
        chain: ChainReader,
        private: ChainReader | None = None,
        trader: Trader | None = None,
        rng: Random | None = None,
        simulator: ChainReader | None = None,
    ) -> None:
        self.settings, self.records, self.chain, self.trader = settings, records, chain, trader
        self.tokens = tokens = TokenList.load(settings, trader)
        self.gas = GasOracle(chain)
        self.controls = controls = Controls(records, settings.limits, tokens)
        self.outbox = outbox = Outbox(chain, private, self.gas, records, settings, simulator)
        self.wallets = Wallets(wallet, settings, tokens, chain, self.gas, outbox, records, trader)
        self.aggregator = Aggregator(chain, settings)
        venues = open_venues(settings, chain, records)
        self.reader = reader = VenueReader(
            chain, venues, tokens, self.gas, settings.limits, self.aggregator
        )
        self._on_chain = ChainExecutor(chain, reader, self.aggregator, outbox, self.wallets)
        executors: dict[Place, PartExecutor] = {"chain": self._on_chain}
        if trader is not None and trader.genesis.exchange.chain_id == settings.chain_id:
            self.add_venue(outcry := OutcryVenue(trader, tokens))
            executors["outcry"] = OutcryExecutor(outcry, records)
        if settings.safe is not None:
            executors["safe"] = SafeExecutor(self._on_chain, records, settings)
        self._controller = SwapController(
            chain=chain,
            reader=reader,
            wallets=self.wallets,
            outbox=outbox,
            executors=executors,
            controls=controls,
            records=records,
            rng=rng or SystemRandom(),
            retry_s=settings.retry_s,
        )

    @classmethod
    @asynccontextmanager
    async def connect(
        cls,
        settings: RoutingSettings,
        wallet: Wallet,
        folder: Path | str,
        *,
        trader: Trader | None = None,
        clock: Callable[[], float] = time.time,
        rng: Random | None = None,
    ) -> AsyncIterator[Self]:
        """Open a routing session for a wallet, storing its swap records in `folder`.

        Pass a `trader` to include Outcry as a venue. `clock` and `rng` are intended for tests.

        Errors: `NetworkUnnamed` if only a node has named the trader's network.
        """

        def reader(endpoints: Sequence[str], *, only_sends: bool = False) -> ChainReader:
            rpc = Rpc(endpoints, settings.chain_id, only_sends=only_sends)
            return ChainReader(rpc, settings.chain_id, clock)

        if trader is not None and trader.genesis.exchange.chain_id == settings.chain_id:
            await trader._pin.require(settings.endpoints)  # its genesis names tokens and a vault
        records = RecordStore(Path(folder, f"{settings.chain_id}-{wallet.address}"))
        chain = reader(settings.endpoints)
        relays = [with_fewest_hints(url) for url in settings.private_endpoints]
        simulator = reader(settings.simulation_endpoints) if settings.simulation_endpoints else None
        private = reader(relays, only_sends=simulator is not None) if relays else None
        try:
            if trader is not None and trader.genesis.exchange.chain_id == settings.chain_id:
                await trader._terms.learn_tokens(settings.endpoints)
            yield cls(settings, wallet, records, chain, private, trader, rng, simulator)
        finally:
            with trio.CancelScope(shield=True):
                for one in filter(None, (chain, private, simulator)):
                    await one.rpc.aclose()

    def add_venue(self, venue: Venue) -> None:
        """Add a venue to route through, such as one based on `venues/template.py`."""
        self.reader.venues[venue.name] = venue

    async def price(self, token: ChainToken, unit: ChainToken) -> float | None:
        """Return the price of one unit of `token` in units of `unit`.

        It comes from the pools on the chain, or else from the validators' signed marks. Outcry's
        books count only on a development chain, because a node could invent them. Returns None if
        there is no such price.
        """
        pair = self.tokens.pooled(token), self.tokens.pooled(unit)
        if pair[0] == pair[1]:
            return 1.0
        await self.chain.check_endpoints()
        pools, _ = await self.reader.pools(pair, await self.chain.head())
        price = SplitRouter([pool for pool in pools if pool.venue != OUTCRY]).price(*pair)
        if price or self.trader is None or OUTCRY not in self.reader.venues:
            return price
        trusted = await OutcryVenue(self.trader, self.tokens).trusted_rate(token, unit)
        if trusted and trusted.height is None:
            return SplitRouter(pools).price(*pair)
        return float(trusted.price) if trusted else None

    async def quote(self, intent: Intent) -> SwapQuote:
        """Quote the best route for swapping the whole amount at once.

        Errors: `InvalidIntent`, `NoLiquidity`.
        """
        terms = intent.terms(self.tokens)
        await self.chain.check_endpoints()
        snapshot = await self.reader.snapshot(terms)
        try:
            route = snapshot.route(terms.amount, await self.wallets.funds(terms, snapshot.block))
        except faults.NoLiquidity as fault:
            if not (units := nearest_amount(terms.amount, snapshot.search, UNITS_MAX)):
                raise
            token = terms.buy if terms.is_exact_output else terms.sell
            raise faults.NoLiquidity(f"{fault.sentence}; try {token.text(units)}") from None
        if needs_approvals := await self.needs_approvals(terms.sell, route.sold):
            if LEVELS[terms.protection].is_stealth:
                raise faults.InvalidIntent(
                    "so large a swap trades from the Safe, whose address is public; swap less, or "
                    "choose the protection enhanced"
                )
            snapshot = snapshot.on_chain()
            route = snapshot.route(terms.amount)
        exact, quoted = terms.sides(route.sold, route.bought)
        amount = min(exact, terms.amount)  # Outcry trades whole lots
        gas_wei = route.gas * snapshot.gas_wei
        singles = [snapshot.only(name).search(terms.amount) for name in self.reader.venues]
        quote = SwapQuote(
            terms=terms,
            order=terms.order(amount, *terms.bounds(amount, quoted)),
            route=route,
            block=snapshot.block,
            impact_ppm=impact_ppm(route),
            gas_wei=gas_wei,
            gas_cost=None if snapshot.coin_price is None else round(gas_wei * snapshot.coin_price),
            single=snapshot.best(singles),
            skipped=snapshot.skipped,
            needs_approvals=needs_approvals,
            may_use_outcry=any(pool.call is None for pool in snapshot.pools),
        )
        if self.trader is None:
            return quote
        return await limited_swap(OutcryVenue(self.trader, self.tokens), self.tokens, quote)

    async def check_price(self, quote: SwapQuote) -> PriceCheck:
        """Compare a quote, without its gas, with the reference price of the trader's network."""
        trader, chain_id = self.trader, self.settings.chain_id
        is_same_chain = trader is not None and trader.genesis.exchange.chain_id == chain_id
        return await check_swap(trader if is_same_chain else None, self.tokens, quote)

    async def needs_approvals(self, token: ChainToken, amount: int) -> bool:
        """Return whether a sale is large enough to need approval from the Safe's owners.

        If a Safe is configured, selling a token that has no price always needs approval.
        """
        if (safe := self.settings.safe) is None:
            return False
        unit = self.tokens.find(safe.token)
        price = await self.price(token, unit)
        return price is None or amount * Fraction(price) > unit.units(safe.above)

    async def dry_run(self, quote: SwapQuote) -> SimulatedSwap | None:
        """Validate a swap and simulate its on-chain part, without signing anything.

        Returns None if the swap has no on-chain part, or if its addresses are funded later or only
        need funds for one slice.
        """
        await self._check(quote)
        order = split(quote.terms, quote.order, quote.route).get("chain")
        if order is None:
            return None
        snapshot = await self.reader.snapshot(quote.terms)
        payer = await self._holder(quote, snapshot, order.sold_max)
        if payer is None:
            return None
        expires_s = int(self.chain.now_s()) + VALID_S
        return await self._on_chain.simulate(snapshot, order, payer, expires_s)

    async def swap(
        self, quote: SwapQuote, *, swap_id: str = "", progress: SwapProgress = lambda _: None
    ) -> Swap:
        """Execute a quote. The result's `state` tells you whether it was filled completely.

        If a swap with this `swap_id` already exists, that swap is resumed instead.

        Errors: `LimitExceeded`, `LimitNeeded`, `BalanceTooLow`, and any error from `resume`.
        """
        swap_id = swap_id or secrets.token_hex(6)
        if not _SWAP_ID.fullmatch(swap_id):
            raise faults.InvalidIntent("not an id; use up to 64 small letters, digits, - and _")
        async with self.records.lock(f"swaps/{swap_id}"):
            swap = self.records.get(f"swaps/{swap_id}", Swap) or await self._begin(swap_id, quote)
            await self._controller.run(swap, progress)
        return swap

    async def resume(self, swap_id: str, *, progress: SwapProgress = lambda _: None) -> Swap:
        """Resume a swap after the program that was running it has exited.

        Errors: `UnknownSwap`. After `AlreadyRunning`, `SwapsPaused` or `TradePending`, the swap
        remains open.
        """
        async with self.records.lock(f"swaps/{self.status(swap_id).id}"):
            swap = self.status(swap_id)
            await self._controller.run(swap, progress)
        return swap

    async def stop(self, swap_id: str, *, progress: SwapProgress = lambda _: None) -> Swap:
        """Stop a swap from signing more trades, and wait for those it has already signed.

        If another program is running the swap, that program does the waiting, and the swap returned
        here is still open.
        """
        self.controls.stop(self.status(swap_id))
        with suppress(faults.AlreadyRunning):
            await self.resume(swap_id, progress=progress)
        return self.status(swap_id)

    def status(self, swap_id: str) -> Swap:
        """Return the last saved state of a swap.

        Errors: `UnknownSwap`.
        """
        if _SWAP_ID.fullmatch(swap_id) and (swap := self.records.get(f"swaps/{swap_id}", Swap)):
            return swap
        raise faults.UnknownSwap(f"there is no swap {swap_id[:64]!r}")

    def swaps(self) -> list[Swap]:
        """Return all swaps, oldest first."""
        return sorted(map(self.status, self.records.names("swaps")), key=lambda one: one.begun_s)

    async def _begin(self, swap_id: str, quote: SwapQuote) -> Swap:
        await self._check(quote)
        if quote.needs_limit is not None and self.trader is not None:
            self.trader._limits.confirm(quote.needs_limit)
        begun_s = int(self.chain.now_s())
        return Swap(
            id=swap_id,
            terms=quote.terms,
            order=quote.order,
            quoted_sold=quote.route.sold,
            quoted_bought=quote.route.bought,
            needs_approvals=quote.needs_approvals,
            is_quoted_on_outcry=bool(quote.route.on_outcry.hops),
            begun_s=begun_s,
            times_s=slice_times(quote.terms, begun_s, self._controller.rng),
        )

    async def _check(self, quote: SwapQuote) -> None:
        """Refuse a swap that could not go to its end."""
        self.controls.check_quote(quote)
        terms, head = quote.terms, await self.chain.head()
        vault = self.trader and self.trader.genesis.vault
        if terms.receiver and terms.receiver in {vault, *(token.address for token in self.tokens)}:
            raise faults.InvalidIntent("what is sent to a token or the vault is lost; pay a wallet")
        if order := split(terms, quote.order, quote.route).get("chain"):
            if LEVELS[terms.protection].is_private:
                await check_simulation(self.outbox.simulator(is_private=True))
            await self.aggregator.verify(head)
            if not quote.needs_approvals:
                await self.wallets.check(terms, order.sold_max, head)
            elif terms.receiver:
                await self.wallets.addresses.check_unlinked("main", terms.receiver, head)

    async def _holder(self, quote: SwapQuote, snapshot: VenueSnapshot, amount: int) -> bytes | None:
        if quote.needs_approvals and self.settings.safe is not None:
            return parse_address(self.settings.safe.address)
        return await self.wallets.holder(quote.terms, amount, snapshot.block)
