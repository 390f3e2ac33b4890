"""Trades a part through the aggregator: a fresh route, a simulation, approvals, the transaction."""

from dataclasses import dataclass
from functools import partial

from outcry.client.faults import Reverted
from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.chain import ChainReader, ContractCall
from outcry.routing.contracts.aggregator import Aggregator
from outcry.routing.contracts.allowances import approvals
from outcry.routing.contracts.simulation import balance_changes
from outcry.routing.execution.outbox import Delivery, Draft, Outbox
from outcry.routing.execution.place import PartContext
from outcry.routing.execution.swap import SwapFill, SwapPart
from outcry.routing.faults import BalanceTooLow, PriceBeyondLimit, SimulationFailed, TradeFailed
from outcry.routing.intent import SwapOrder, SwapTerms
from outcry.routing.protection import LEVELS
from outcry.routing.quoting import VenueReader, VenueSnapshot
from outcry.routing.router.route import SwapRoute
from outcry.routing.wallets.manager import Wallets
from outcry.routing.wallets.signers import TransactionSigner

VALID_S = 180  # of a signed swap; if it is held back longer, it reverts
DETOURS_MAX = 8  # other routes that are simulated if the best one fails
SPARE_GAS = 300_000  # for ticks that appear after the estimate; unused gas costs nothing
APPROVALS_GAS = 150_000


@dataclass(frozen=True)
class SimulatedSwap:
    """A call that pays its route's quote to the unit, after these approvals."""

    route: SwapRoute
    approvals: list[ContractCall]
    call: ContractCall


def swap_gas_limit(order: SwapOrder, estimate: int) -> int:
    """The gas to allow. For an exact output, the aggregator may run the route twice."""
    return estimate * (5 if order.is_exact_output else 3) // 2 + SPARE_GAS


def check_price(order: SwapOrder, route: SwapRoute) -> None:
    """Refuse a route whose price is beyond the order's bound. Errors: `PriceBeyondLimit`."""
    if not order.admits(route.sold, route.bought):
        token = order.sell if order.is_exact_output else order.buy
        raise PriceBeyondLimit(
            f"{order.sell.text(route.sold)} bring {order.buy.text(route.bought)} now, and the "
            f"limit is {token.text(order.bound)}"
        )


@dataclass(frozen=True)
class ChainExecutor:
    """Trades from the wallet's addresses."""

    chain: ChainReader
    reader: VenueReader
    aggregator: Aggregator
    outbox: Outbox
    wallets: Wallets

    def has_signed(self, part: SwapPart) -> bool:
        """Whether the part has a transaction."""
        return self.outbox.find(f"{part.key}/swap") is not None

    async def trade(self, context: PartContext) -> SwapFill:
        """See `PartExecutor`. Each retry has a fresh route, and the part's first bound."""
        terms, order, key = context.swap.terms, context.part.order, f"{context.part.key}/swap"
        delivery = Delivery(terms.urgency, LEVELS[terms.protection].is_private, context.notify)
        signed = self.outbox.find(key)
        payer = self.wallets.signer(signed.sender) if signed else await self._payer(context)

        async def prepare() -> Draft:
            snapshot = await self.reader.snapshot(terms)
            expires_s = self._expiry_s(context)
            simulated = await self.simulate(snapshot, order, payer.address, expires_s)
            context.check()
            return Draft(simulated.call, expires_s, partial(swap_gas_limit, order))

        async with self.outbox.allowances(payer.address):
            if not signed:
                await self._approve(context, payer, delivery)
            outcome = await self.outbox.send(key, payer, prepare, delivery)
        if outcome.state != "succeeded":
            raise TradeFailed(outcome.describe())
        sold, bought = self.aggregator.result(outcome.logs, payer.address)
        return SwapFill("chain", payer.address, sold, bought, outcome.tx, outcome.time_s)

    async def simulate(
        self, snapshot: VenueSnapshot, order: SwapOrder, payer: bytes, expires_s: int
    ) -> SimulatedSwap:
        """The best route that works. If one fails, routes without its pools are tried.

        Errors: `BalanceTooLow`, `NoLiquidity`, `PriceBeyondLimit`, `SimulationFailed`.
        """
        await self.aggregator.verify(snapshot.block)
        held = await self.chain.balance(snapshot.block, order.sell.address, payer)
        if held < order.sold_max:
            raise BalanceTooLow(
                f"{checksum_address(payer)} has {order.sell.text(held)} on the chain, and needs "
                f"{order.sell.text(order.sold_max)}"
            )
        best = snapshot.on_chain().route(order.amount)
        check_price(order, best)
        attempt = partial(self._simulate, snapshot, order, payer, expires_s)
        try:
            return await attempt(best)
        except SimulationFailed:
            used = [hop.pool.address for hop in best.hops]
            for without in [*([one] for one in used[: DETOURS_MAX - 1]), used]:
                route = snapshot.on_chain(without).search(order.amount)
                if route and order.admits(route.sold, route.bought):
                    try:
                        return await attempt(route)
                    except SimulationFailed:
                        continue
            raise

    async def _simulate(
        self,
        snapshot: VenueSnapshot,
        order: SwapOrder,
        payer: bytes,
        expires_s: int,
        route: SwapRoute,
    ) -> SimulatedSwap:
        block, receiver = snapshot.block, snapshot.terms.receiver or payer
        endpoints = self._endpoints(snapshot.terms)
        sell, spender = order.sell.address, self.aggregator.address
        before = await approvals(endpoints, block, sell, payer, spender, order.sold_max)
        call = self.aggregator.swap(order, route, receiver, expires_s)
        watched = [(sell, payer), (order.buy.address, receiver)]
        venues = ", ".join(dict.fromkeys(hop.pool.venue for hop in route.hops))
        try:
            lost, got = await balance_changes(endpoints, block, payer, [*before, call], watched)
        except Reverted as fault:
            reason = fault.reason[:100].replace(";", ",") or "no reason given"
            raise SimulationFailed(f"the swap over {venues} reverts: {reason!r}") from None
        if (-lost, got) != (route.sold, route.bought):
            raise SimulationFailed(
                f"the swap over {venues} pays {order.buy.text(got)} for {order.sell.text(-lost)}, "
                f"but its quote is {order.buy.text(route.bought)}"
            )
        return SimulatedSwap(route, before, call)

    async def _payer(self, context: PartContext) -> TransactionSigner:
        """An address that has the part's tokens and gas."""
        swap, order = context.swap, context.part.order
        context.check()
        snapshot = await self.reader.snapshot(swap.terms)
        gas = swap_gas_limit(order, snapshot.on_chain().route(order.amount).gas) + APPROVALS_GAS
        return await self.wallets.payer(context, gas * snapshot.fees.fee_max)

    async def _approve(
        self, context: PartContext, payer: TransactionSigner, delivery: Delivery
    ) -> None:
        """Let the aggregator take the part's tokens, if the swap works in a simulation."""
        swap, order = context.swap, context.part.order
        snapshot = await self.reader.snapshot(swap.terms)
        simulated = await self.simulate(snapshot, order, payer.address, self._expiry_s(context))
        calls = simulated.approvals
        if calls and swap.terms.protection == "none":  # one approval serves all slices
            rest = order.sell.address, payer.address, self.aggregator.address
            calls = await approvals(self.chain, snapshot.block, *rest, self._rest(context))
        for number, call in enumerate(calls, start=-len(calls)):
            key = f"{context.part.key}/approval{number}"
            draft = Draft(call, self._expiry_s(context))
            await self.outbox.call(key, payer, draft, delivery, context.check)

    @staticmethod
    def _rest(context: PartContext) -> int:
        """The most that this part and later slices sell."""
        swap, order = context.swap, context.part.order
        return order.sold_max if swap.is_last_slice else swap.order.sold_max - swap.sold

    def _endpoints(self, terms: SwapTerms) -> ChainReader:
        return self.outbox.simulator(LEVELS[terms.protection].is_private)

    def _expiry_s(self, context: PartContext) -> int:
        return min(context.swap.deadline_s, int(self.chain.now_s()) + VALID_S)
