"""A small crowd that holds positions through a crash, so that each stage of a liquidation shows.

    async with gather(cluster, market, losing_side, size, progress): ...

The losers have different leverages, and two winners hold the other side. A market maker takes a
little of each liquidation in the book, and a backstop offer the first of what is left; the rest is
deleveraged. Afterwards all close their positions against each other.
"""

from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Sequence
from contextlib import asynccontextmanager, suppress
from functools import partial
from itertools import cycle, islice
from typing import NamedTuple, TypeVar

import trio

from outcry.client import ClientFault, Trader
from outcry.devnet.cluster import Cluster, Progress
from outcry.devnet.faults import PriceNotGood
from outcry.devnet.live.perpetuals import Index, PerpetualMaker, fill_margin, lots_held
from outcry.devnet.oracle import why_not_good
from outcry.devnet.outcomes import Outcomes
from outcry.devnet.traders import open_traders
from outcry.exchange.types.actions import (
    Action,
    CancelAll,
    Fence,
    Lifetime,
    Place,
    Reduce,
    SelfTrade,
    Side,
)
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.types.actions import AddMargin, Backstop, RemoveMargin, SetLeverage
from outcry.features.perpetuals.types.responses import PerpetualView

LEVERAGES = (50, 20, 10, 5, 3, 2)  # of the losers, in turn; no more than the market allows
WINNERS = (15, 2)  # likewise
POSITION_DOLLARS = 20_000  # of each loser
BACKSTOP_DOLLARS = 20_000
OTHERS_DOLLARS = 10_000  # of open interest below the threshold, left to other traders
SPARE_PPM = 5_000  # of a position, beside its initial margin: for the fee, and a price that moves
OPENING_S_MAX = 90.0  # then `PriceNotGood`
LEAVING_S_MAX = 20.0  # what is still open then is closed before the next crash
AGAIN_S = 0.5  # between two tries
MAKER, BACKSTOP = "crowd maker", "crowd backstop"

T = TypeVar("T")


class Holder(NamedTuple):
    """A member that wants a position of `lots`, short below 0."""

    name: str
    lots: int
    leverage: int


def crowd_names(size: int) -> list[str]:
    """Those of all members, if `size` of them lose."""
    losers = [f"crowd loser {number + 1}" for number in range(size)]
    winners = [f"crowd winner {number + 1}" for number in range(len(WINNERS))]
    return [*losers, *winners, MAKER, BACKSTOP]


def holders(size: int, lots: int, leverage_max: int) -> list[Holder]:
    """`size` losers with `lots` each, and the winners, who share the other side."""
    half = size * lots // 2
    sizes = [*[lots] * size, -half, half - size * lots]
    leverages = [*islice(cycle(LEVERAGES), size), *WINNERS]
    return [
        Holder(name, held, min(leverage, leverage_max))
        for name, held, leverage in zip(crowd_names(size), sizes, leverages, strict=False)
    ]


def within_limits(wanted: Sequence[Holder], room: int, leverage: int) -> list[Holder]:
    """Let the first holders keep more than this `leverage`, as long as their lots fit the `room`.

    The winners complete their positions last, so they keep it only if the whole crowd fits.
    """
    losers, winners = wanted[: -len(WINNERS)], wanted[-len(WINNERS) :]
    if sum(abs(holder.lots) for holder in losers) <= room:
        return list(wanted)
    leveraged = [holder for holder in losers if holder.leverage > leverage]
    kept = leveraged[: max(0, room) // abs(losers[0].lots)]
    return [
        holder if holder in kept else holder._replace(leverage=min(holder.leverage, leverage))
        for holder in (*losers, *winners)
    ]


def margin_for(holder: Holder, view: PerpetualView, price: int) -> int:
    """The units with which a position can just be opened."""
    value, tiered, below = abs(holder.lots) * price * view.tick_units, 0, 0
    for tier in view.tiers:
        tiered += max(0, value - tier.from_units) * (tier.initial_ppm - below)
        below = tier.initial_ppm
    return max(tiered // PPM, value // holder.leverage) + value * SPARE_PPM // PPM + 1


@asynccontextmanager
async def gather(
    cluster: Cluster, view: PerpetualView, losing: Side, size: int, progress: Progress
) -> AsyncIterator[None]:
    """Inside, `size` traders hold positions on the `losing` side of a market that has a mark.

    Errors: `PriceNotGood`, `NotReadyInTime`, and those of `client`.
    """
    names = crowd_names(size)
    needs = dict.fromkeys(names, (view.quote_token,))
    async with open_traders(cluster, needs, progress, sealed=False) as traders:
        crowd = _Crowd(dict(zip(names, traders, strict=True)), view, losing)
        try:
            progress(f"a crowd of {size} and their counterparties open positions in {view.symbol}")
            await crowd.open(size)
            async with trio.open_nursery() as nursery:
                nursery.start_soon(crowd.make_market)
                yield
                nursery.cancel_scope.cancel()
        finally:
            progress("the crowd cancels its orders, and closes what it can among itself")
            with trio.move_on_after(LEAVING_S_MAX) as leaving, suppress(ClientFault):
                leaving.shield = True
                await crowd.leave()


class _Crowd:
    """The members by name. Each step looks at what is there, so it can be done again."""

    def __init__(self, members: dict[str, Trader], view: PerpetualView, losing: Side) -> None:
        self._members = members
        self._viewer = members[MAKER]
        self._view = view
        self._losing = losing
        self._outcomes = Outcomes()

    async def open(self, size: int) -> None:
        """Close the crowd's positions and open new ones.

        Errors: `PriceNotGood`.
        """
        await self._close()
        sign = 1 if self._losing is Side.BUY else -1
        wanted = holders(size, sign * self._lots(POSITION_DOLLARS), self._view.leverage_max)
        stages = [wanted]
        if (limits := self._view.limits) is not None:
            room = limits.threshold - self._view.open_interest - self._lots(OTHERS_DOLLARS)
            wanted = within_limits(wanted, room, limits.leverage)
            leveraged = [holder for holder in wanted[:size] if holder.leverage > limits.leverage]
            stages = [[*leveraged, *wanted[size:]], wanted]  # the first is below the threshold
        steps = [partial(self._prepare, holder) for holder in wanted]
        steps += [partial(fill_margin, self._members[one], self._view) for one in (MAKER, BACKSTOP)]
        await _each(lambda step: step(), steps)
        with trio.move_on_after(OPENING_S_MAX):
            for stage in stages:
                while not await self._trade(stage):
                    await trio.sleep(AGAIN_S)
            while not await self._offer():
                await trio.sleep(AGAIN_S)
            return
        why = f"orders were refused with {', '.join(self._outcomes.refused) or 'no code'}"
        if self._view.state != "good":
            why = await why_not_good(self._viewer, self._view)
        raise PriceNotGood(f"the crowd could not open its positions in {OPENING_S_MAX:g} s: {why}")

    async def make_market(self) -> None:
        """Quote until cancelled, or until the network has not answered for a minute."""
        with suppress(ClientFault):
            await PerpetualMaker(self._members[MAKER], Index(self._view)).quote()

    async def leave(self) -> None:
        """Take all orders back, also those under way, and close what can be closed."""
        await _each(partial(self._act, actions=[Fence()]), self._members)
        await self._close()

    async def _prepare(self, holder: Holder) -> None:
        view, token = self._view, self._view.quote_token
        units = margin_for(holder, view, self._mark())
        actions = RemoveMargin(token, 0), AddMargin(token, units)
        trader = self._members[holder.name]
        await Outcomes().act(trader, [*actions, SetLeverage(view.id, holder.leverage)])

    async def _trade(self, wanted: Sequence[Holder]) -> bool:
        """Let all meet at the mark with the lots that they lack; whether one side has all."""
        self._view = await self._viewer.perpetuals.market(self._view.symbol)
        if self._view.state != "good":
            return False
        missing = await self._lacking(wanted)
        await self._meet({name: self._order(Place, lots) for name, lots in missing.items()})
        return len({lots > 0 for lots in (await self._lacking(wanted)).values()}) <= 1

    async def _lacking(self, wanted: Sequence[Holder]) -> dict[str, int]:
        found = {}
        for name, lots, _ in wanted:
            found[name] = lots - lots_held(
                await self._members[name].perpetuals.margin(), self._view.symbol
            )
        return {name: lots for name, lots in found.items() if lots}

    async def _offer(self) -> bool:
        """Whether the backstop offer stands."""
        lots, mode = self._lots(BACKSTOP_DOLLARS), SelfTrade.CANCEL_RESTING
        order = Place(self._view.id, self._losing, 0, lots, Lifetime.GTC, mode, "")
        await self._act(BACKSTOP, [CancelAll(self._view.id), Backstop(order)])
        return bool((await self._members[BACKSTOP].perpetuals.margin()).backstops)

    async def _close(self) -> None:
        """Close positions against each other, in whichever market they are."""
        margins = {name: await trader.perpetuals.margin() for name, trader in self._members.items()}
        for view in await self._viewer.perpetuals():
            if view.id == self._view.id:
                self._view = view
            held = {name: lots_held(margin, view.symbol) for name, margin in margins.items()}
            orders = {name: self._order(Reduce, -lots, view) for name, lots in held.items() if lots}
            await self._meet(orders)

    async def _meet(self, orders: dict[str, Place]) -> None:
        """Place an order for each, and then cancel what is left of all."""
        await _each(lambda name: self._act(name, [orders[name]]), orders)
        await _each(lambda name: self._act(name, [CancelAll(orders[name].market)]), orders)

    async def _act(self, name: str, actions: Sequence[Action]) -> None:
        await self._outcomes.act(self._members[name], actions)

    def _order(self, kind: type[Place], lots: int, view: PerpetualView | None = None) -> Place:
        view, side = view or self._view, Side.BUY if lots > 0 else Side.SELL
        mode = SelfTrade.CANCEL_RESTING
        return kind(view.id, side, view.mark or 1, abs(lots), Lifetime.GTC, mode, "")

    def _mark(self) -> int:
        return self._view.mark or 1

    def _lots(self, dollars: int) -> int:
        decimals = self._viewer.genesis.exchange.tokens[self._view.quote_token].decimals
        units: int = dollars * 10**decimals
        return max(2, units // (self._mark() * self._view.tick_units))


async def _each(work: Callable[[T], Awaitable[object]], items: Iterable[T]) -> None:
    """Do the work for all items at once. Errors: the first `ClientFault`, when all have ended."""
    faults: list[ClientFault] = []

    async def one(item: T) -> None:
        try:
            await work(item)
        except ClientFault as fault:
            faults.append(fault)

    async with trio.open_nursery() as nursery:
        for item in items:
            nursery.start_soon(one, item)
    if faults:
        raise faults[0]
