"""A perpetual market whose book changes with every block, for measuring what follows it.

    with busy_market(node, "BTC-PERP", maker_secret, taker_secret):
        ...

The two traders run in a process of their own, so that they slow down no measurement in this one.
"""

import multiprocessing
import random
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count
from multiprocessing.synchronize import Event

import trio

from benchmarks.support.logs import quiet_logs
from outcry.client import Trader, Wallet
from outcry.devnet.live.perpetuals import Index, fill_margin
from outcry.devnet.oracle import perpetuals_of
from outcry.exchange.types.actions import (
    Action,
    CancelAll,
    CancelClient,
    Lifetime,
    Place,
    SelfTrade,
    Side,
)

CHANGES_HZ = 22  # some share a block, and a block is one update
TRADES_HZ = 2
LEVELS = 40  # of each side
RENEWED_LEVELS = 3  # in one change
STEP_PPM = 50  # between two levels
QUOTE_DOLLARS = (300, 6_000)
TAKEN_DOLLARS = (60, 1_500)
READY_S_MAX = 120
LEAVING_S_MAX = 20
POLL_S = 0.25
_PPM = 1_000_000


@contextmanager
def busy_market(node: str, symbol: str, maker: str, taker: str) -> Iterator[None]:
    """Keep a market busy with the accounts of two secret keys, which need dollars.

    Raises `RuntimeError` if the traders do not begin, or end before the block does.
    """
    context = multiprocessing.get_context("spawn")
    ready, done = context.Event(), context.Event()
    process = context.Process(target=_main, args=[node, symbol, (maker, taker), ready, done])
    process.start()
    try:
        for _ in range(round(READY_S_MAX / POLL_S)):
            if ready.wait(POLL_S) or not process.is_alive():
                break
        if not ready.is_set():
            raise RuntimeError(f"the traders of {symbol} did not begin")
        yield
        if not process.is_alive():
            raise RuntimeError(f"the traders of {symbol} have ended too early")
    finally:
        done.set()
        process.join(LEAVING_S_MAX)
        process.kill()


def _main(node: str, symbol: str, secrets: tuple[str, str], ready: Event, done: Event) -> None:
    quiet_logs()
    trio.run(_trade, node, symbol, secrets, ready, done)


async def _trade(
    node: str, symbol: str, secrets: tuple[str, str], ready: Event, done: Event
) -> None:
    first, second = (Trader.connect(node, Wallet.from_hex(key), sealed=False) for key in secrets)
    async with first as maker, second as taker:
        index = Index((await perpetuals_of(maker, [symbol]))[0])
        for trader in (maker, taker):
            await trader.confirm(await trader.authorize())
            await fill_margin(trader, index.view)
        while not index.is_good:
            await trio.sleep(POLL_S)
            index.view = await maker.perpetuals.market(symbol)
        flow = _Flow(index, maker.grid(symbol).quote.decimals)
        for side in Side:
            await maker.confirm(await maker.batch([flow.quote(side, at) for at in range(LEVELS)]))
        async with maker.switch(), trio.open_nursery() as nursery:
            nursery.start_soon(_send, maker, flow.changes(), CHANGES_HZ)
            nursery.start_soon(_send, taker, flow.takings(), TRADES_HZ)
            ready.set()
            while not done.is_set():
                await trio.sleep(POLL_S)
                index.view = await taker.perpetuals.market(symbol)
            nursery.cancel_scope.cancel()
        await maker.confirm(await maker.batch([CancelAll(None)]))


async def _send(trader: Trader, envelopes: Iterator[list[Action]], rate_hz: int) -> None:
    """Keep a beat; one that was missed is not made up for."""
    for actions in envelopes:
        due = trio.current_time() + 1 / rate_hz
        await trader.batch(actions)
        await trio.sleep_until(due)


class _Flow:
    """Orders around the index of a market."""

    def __init__(self, index: Index, decimals: int) -> None:
        self._index = index
        self._dollar = 10**decimals
        self._random = random.Random(1)

    def quote(self, side: Side, level: int) -> Place:
        """The maker's order so many steps from the index."""
        steps = -(level + 1) if side is Side.BUY else level + 1
        return self._order(side, steps, QUOTE_DOLLARS, Lifetime.GTC, f"{side.name}-{level}")

    def changes(self) -> Iterator[list[Action]]:
        """Each quote is renewed in its turn, so the book follows the index."""
        places = [(side, level) for side in Side for level in range(LEVELS)]
        self._random.shuffle(places)
        for first in count(step=RENEWED_LEVELS):
            turn = range(first, first + RENEWED_LEVELS)
            quotes = [self.quote(*places[at % len(places)]) for at in turn]
            yield [*(CancelClient(one.market, one.client_id) for one in quotes), *quotes]

    def takings(self) -> Iterator[list[Action]]:
        """The taker's orders, of which each could reach the last level."""
        while True:
            side, steps = self._random.choice([(Side.BUY, LEVELS), (Side.SELL, -LEVELS)])
            yield [self._order(side, steps, TAKEN_DOLLARS, Lifetime.IOC, "")]

    def _order(
        self, side: Side, steps: int, dollars: tuple[int, int], lifetime: Lifetime, name: str
    ) -> Place:
        view, middle = self._index.view, self._index.price()
        price = middle + steps * max(1, middle * STEP_PPM // _PPM)
        lots = self._random.randint(*dollars) * self._dollar // (price * view.tick_units)
        return Place(view.id, side, price, max(1, lots), lifetime, SelfTrade.CANCEL_RESTING, name)
