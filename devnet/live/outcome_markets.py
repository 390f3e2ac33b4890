"""The outcome markets of a live devnet: one on a price and one on simulated weather, with quotes.

Before they close, the next ones open. So there is always time to trade, also after a restart.
"""

from collections.abc import Awaitable, Callable
from time import gmtime, strftime

import trio

from outcry.client import Trader, Viewer
from outcry.devnet.cluster import Progress
from outcry.exchange.types.actions import Action, Lifetime, Side
from outcry.exchange.types.genesis import MINUTE_MS
from outcry.exchange.types.resolutions import Motion
from outcry.features.feeds.lib.kinds import SIMULATED
from outcry.features.feeds.types.actions import AddFeeds
from outcry.features.feeds.types.records import FeedTerms
from outcry.features.outcomes.types.actions import (
    OpenIndexOutcome,
    OpenOutcome,
    OutcomeAnswer,
    PlaceOutcome,
)
from outcry.features.outcomes.types.responses import OutcomeView
from outcry.primitives.faults import Fault

INDEX = "BTC-PERP"
PERIOD_MS = 30 * MINUTE_MS  # markets are about its multiples
AHEAD_MS_MIN = 20 * MINUTE_MS  # if their time is nearer, the next ones open
LOOK_S = 15.0  # between two looks at the markets and their quotes
WARM_TENTHS = 200  # of a degree: the threshold of the weather's market
WEATHER_CONTRACTS_MAX = 10_000
QUOTE_PRICES = (48, 45, 40)  # of the bids for each answer
QUOTE_CONTRACTS = 100

_ANSWERS: tuple[OutcomeAnswer, ...] = ("yes", "no")

Resolve = Callable[[Motion, Callable[[Viewer], Awaitable[object]]], Awaitable[None]]


async def run_outcomes(maker: Trader, resolve: Resolve, progress: Progress) -> None:
    """Keep the markets open and quoted, until cancelled."""
    told: set[str] = set()
    while True:
        try:
            await renew_outcomes(maker, resolve)
        except Fault as fault:
            if fault.code not in told:
                progress(f"outcome markets are not renewed ({fault.code}): {fault.sentence}")
            told.add(fault.code)
        await trio.sleep(LOOK_S)


async def renew_outcomes(maker: Trader, resolve: Resolve) -> None:
    """Open the markets that are missing, and replace the quotes that were taken."""
    at_ms = (((await maker.status()).time_ms + AHEAD_MS_MIN) // PERIOD_MS + 1) * PERIOD_MS
    fee = (await maker.outcomes.terms()).opening_fee_units
    kinds = {one.feed.kind for one in await _markets(maker) if one.feed.at_ms == at_ms}
    if "index" not in kinds and (market := await maker.perpetuals.market(INDEX)).index:
        await _send(maker, [OpenIndexOutcome(market.id, at_ms, market.index, fee)])
    if SIMULATED not in kinds and (feed := await _weather_feed(maker, resolve, at_ms)):
        await _send(maker, [OpenOutcome(feed, WARM_TENTHS, fee)])
    resting = {(it.outcome, it.answer, it.price) for it in (await maker.outcomes.account()).orders}
    quotes: list[Action] = [
        PlaceOutcome(one.outcome, Side.BUY, answer, price, QUOTE_CONTRACTS, Lifetime.GTC)
        for one in await _markets(maker)
        for answer in _ANSWERS
        for price in QUOTE_PRICES
        if (one.outcome, answer, price) not in resting
    ]
    if quotes:
        await _send(maker, quotes)


async def _weather_feed(maker: Trader, resolve: Resolve, at_ms: int) -> int | None:
    """The number of the feed for this time. The operators add it if it is missing."""

    async def find(viewer: Viewer) -> int | None:
        feeds = await viewer.feeds.list(state="pending")
        return next((it.feed for it in feeds if (it.kind, it.at_ms) == (SIMULATED, at_ms)), None)

    if await find(maker) is None:
        title = strftime("Simulated temperature at %H:%M UTC", gmtime(at_ms // 1_000))
        times = at_ms - MINUTE_MS, at_ms, at_ms + MINUTE_MS, MINUTE_MS
        terms = FeedTerms(title, SIMULATED, (), (), 1, "°C", *times, WEATHER_CONTRACTS_MAX)
        await resolve(AddFeeds([terms]), find)
    return await find(maker)


async def _markets(maker: Trader) -> list[OutcomeView]:
    markets = await maker.outcomes.list(state="open")
    return [one for one in markets if one.opener == maker.wallet.address.lower()]


async def _send(maker: Trader, actions: list[Action]) -> None:
    await maker.confirm(await maker.batch(actions))
