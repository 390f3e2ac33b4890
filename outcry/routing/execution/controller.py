"""Runs a swap from its stored state to its end: plans a slice, trades its parts, and repeats."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from fractions import Fraction
from random import Random

import msgspec
import trio

from outcry.client.faults import ClientFault
from outcry.client.store import RecordStore
from outcry.routing import faults
from outcry.routing.chain import ChainReader
from outcry.routing.execution.controls import Controls
from outcry.routing.execution.on_chain import check_price
from outcry.routing.execution.outbox import Outbox
from outcry.routing.execution.place import PartContext, PartExecutor
from outcry.routing.execution.strategies import slice_size
from outcry.routing.execution.swap import Place, Swap, SwapPart, SwapState
from outcry.routing.intent import SwapOrder, SwapTerms
from outcry.routing.protection import LEVELS
from outcry.routing.quoting import VenueReader, VenueSnapshot
from outcry.routing.router.route import SwapRoute
from outcry.routing.wallets.manager import Wallets

WAIT_S_MAX = 2.0  # between two looks at the price, the pause and the stop

SwapProgress = Callable[[Swap], None]


def split(terms: SwapTerms, order: SwapOrder, route: SwapRoute) -> dict[Place, SwapOrder]:
    """The order for each place. They share the bound in the proportions of the route. The best
    price is first, so the bound also holds if the other order fails.
    """
    orders, whole = dict[Place, SwapOrder](), terms.sides(route.sold, route.bought)[1]
    parts: dict[Place, SwapRoute] = {"chain": route.on_chain, "outcry": route.on_outcry}
    for place in sorted(parts, key=lambda at: -parts[at].bought / max(1, parts[at].sold)):
        if (part := parts[place]).hops:
            exact, bounded = terms.sides(part.sold, part.bought)
            bound = Fraction(order.bound * bounded, whole)
            orders[place] = terms.order(min(exact, order.amount), bound)
    return orders


@dataclass(frozen=True)
class SwapController:
    """Carries out the swaps of one wallet."""

    chain: ChainReader
    reader: VenueReader
    wallets: Wallets
    outbox: Outbox
    executors: Mapping[Place, PartExecutor]
    controls: Controls
    records: RecordStore
    rng: Random
    retry_s: float

    async def run(self, swap: Swap, progress: SwapProgress) -> None:
        """Go on until the swap has ended; the caller holds its lock. After an error it is open."""

        def notify(reason: str) -> None:
            if reason != swap.reason or swap.code:
                swap.reason, swap.code = reason, ""
                save()

        def save() -> None:
            self.records.put(f"swaps/{swap.id}", swap)
            progress(swap)

        save()
        while swap.state == "open":
            try:
                await self._step(swap, notify)
            except ClientFault as fault:
                if not isinstance(fault, faults.SwapEnding):
                    swap.reason, swap.code = str(fault), fault.code
                is_open = isinstance(fault, faults.INTERRUPTIONS) or self._is_in_flight(swap)
                if not is_open and not isinstance(fault, faults.TEMPORARY):
                    swap.state, swap.parts = "failed", []
                save()
                if is_open:
                    raise
                if swap.state == "open" and not self._end(swap):
                    await trio.sleep(min(WAIT_S_MAX, self.retry_s))
            else:
                save()

    async def _step(self, swap: Swap, notify: Callable[[str], None]) -> None:
        if swap.parts:
            await self._trade(swap, swap.parts[0], notify)
            return
        while not (end := self._end(swap)):
            self.controls.check_pause()
            wait_s = swap.times_s[0] - self.chain.now_s()
            if wait_s <= 0:
                await self._plan(swap)
                return
            await trio.sleep(min(wait_s, WAIT_S_MAX, self.retry_s))
        swap.state = end

    def _end(self, swap: Swap) -> SwapState | None:
        if swap.is_last_slice or not swap.left:  # less than a lot of Outcry may be left
            return "filled"
        if self.controls.is_stopped(swap):
            return "stopped"
        return "expired" if self.chain.now_s() >= swap.deadline_s else None

    async def _plan(self, swap: Swap) -> None:
        """Make the parts of a slice. Together with all fills so far, it keeps the first bound."""
        terms, snapshot = swap.terms, await self.reader.snapshot(swap.terms)
        now_s = self.chain.now_s()
        size = await slice_size(swap, snapshot, self.reader, now_s, self.rng)
        if swap.needs_approvals:
            route = snapshot.on_chain().route(size)
        else:
            size, route = await self._affordable(swap, snapshot, size)
        exact, quoted = terms.sides(route.sold, route.bought)
        done, bounded = terms.sides(swap.sold, swap.bought)
        share = min(Fraction(done + exact, swap.order.amount), Fraction(1))
        order = terms.order(size, swap.order.bound * share - bounded, *terms.bounds(exact, quoted))
        check_price(order, route)
        swap.attempts += 1
        swap.times_s = [now_s, *(time_s for time_s in swap.times_s if time_s > now_s)]
        swap.is_last_slice = size == swap.left
        swap.parts = [
            SwapPart(f"{swap.id}/{swap.attempts}-{at}", "safe" if swap.needs_approvals else at, one)
            for at, one in split(terms, order, route).items()
        ]

    async def _affordable(
        self, swap: Swap, snapshot: VenueSnapshot, size: int
    ) -> tuple[int, SwapRoute]:
        """A slice and its route. It shrinks to what one rotating address can pay."""
        terms = swap.terms
        funds = await self.wallets.funds(msgspec.structs.replace(terms, slices=1), snapshot.block)
        route = snapshot.route(size, funds)
        if funds is None or route.on_chain.sold <= (most := terms.sellable(funds)):
            return size, route
        is_rotating = LEVELS[terms.protection].addresses == "rotating"
        if is_rotating and (smaller := size * most // route.sold):
            return smaller, snapshot.route(smaller, funds)
        if swap.is_quoted_on_outcry:
            raise faults.NoLiquidity(
                "Outcry cannot take this slice now, and the wallet has too little on the chain"
            )
        return size, route  # its part will name the address that lacks the money

    async def _trade(self, swap: Swap, part: SwapPart, notify: Callable[[str], None]) -> None:
        def check() -> None:
            self.controls.check_signing(swap, self.chain.now_s())

        if part.place not in self.executors:
            raise faults.TradePending(
                f"swap {swap.id} has an open part ({part.place}) that cannot be reached; resume "
                "it with the node and the settings that it began with"
            )
        try:
            fill = await self.executors[part.place].trade(PartContext(swap, part, check, notify))
        except faults.TradeFailed:
            self.controls.count_failure()
            self._abandon(swap)
            raise
        except ClientFault as fault:
            if not isinstance(fault, faults.INTERRUPTIONS) and not self._is_in_flight(swap):
                self._abandon(swap)
            raise
        self.controls.count_success()
        swap.gas_wei += self.outbox.gas_wei(part.key)
        swap.fills.append(fill)
        swap.parts, swap.reason, swap.code = swap.parts[1:], "", ""
        if not swap.parts and len(swap.times_s) > 1:  # the last time also serves for any rest
            del swap.times_s[0]

    def _abandon(self, swap: Swap) -> None:
        """Give up the rest of a slice. Parts trade in turn, so the later ones signed nothing."""
        swap.gas_wei += self.outbox.gas_wei(swap.parts[0].key)
        swap.parts, swap.is_last_slice = [], False

    def _is_in_flight(self, swap: Swap) -> bool:
        return any(self.executors[part.place].has_signed(part) for part in swap.parts[:1])
