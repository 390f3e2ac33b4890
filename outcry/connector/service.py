"""Starts the parts of a connector, and stops them together."""

from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager, closing
from dataclasses import dataclass
from functools import partial

import trio

from outcry.answers.accounts import KeyView
from outcry.client.background import beside
from outcry.client.faults import AlreadyRunning
from outcry.client.trader import Trader
from outcry.connector import market_data
from outcry.connector.account.follower import Follower
from outcry.connector.account.intents import Intents
from outcry.connector.account.journal import Journal
from outcry.connector.account.mirror import Mirror
from outcry.connector.account.outbox import Outbox
from outcry.connector.account.sender import Sender
from outcry.connector.account.switch import Switch
from outcry.connector.api import Api, Context, Json, now_ms
from outcry.connector.credentials import Credentials
from outcry.connector.faults import ConnectorPortTaken
from outcry.connector.keys import Profile, check_key, watch_key
from outcry.connector.server.dispatch import Dispatcher
from outcry.connector.server.http import Server
from outcry.connector.trading import balances, futures, history, income, positions, spot, user_data
from outcry.connector.trading.context import AccountContext
from outcry.connector.trading.market_orders import MarketOrders, PriceRanges

HOST = "127.0.0.1"
JOIN_S = 0.01  # between two envelopes that are not full, while a bot's requests overlap

API = Api(
    market_data.API,
    balances.API,
    futures.API,
    history.API,
    income.API,
    positions.API,
    spot.API,
    user_data.API,
)


@API.public("GET /api/v3/ping", "GET /fapi/v1/ping", method="ping")
async def ping(_context: Context) -> Json:
    return {}


@API.public("GET /api/v3/time", "GET /fapi/v1/time", method="time")
async def server_time(_context: Context) -> Json:
    return {"serverTime": now_ms()}


@API.public("GET /sapi/v1/system/status")
async def system_status(context: Context) -> Json:
    status = await context.trader.status()
    is_down = not status.ready or status.stalled_s > 0
    return {"status": int(is_down), "msg": "system_maintenance" if is_down else "normal"}


@dataclass(frozen=True)
class Connector:
    """A running connector: how bots reach it, and the authorization of its key."""

    url: str
    credentials: Credentials
    key: KeyView


def url_of(port: int) -> str:
    return f"http://{HOST}:{port}"


@asynccontextmanager
async def open_connector(
    trader: Trader,
    profile: Profile,
    warn: Callable[[str], None],
    *,
    port: int = 0,
    cancel_after_s: float = 0,
    price_ranges: PriceRanges | None = None,
) -> AsyncIterator[Connector]:
    """Serve Binance's API for the trader's account while the body runs.

    Connect the trader with `join=True` and `JOIN_S`, and with a key that no other program uses.
    Unless `cancel_after_s` is 0, all orders are cancelled after so long without a sign of a bot.
    In the markets that `price_ranges` names, these are the limits of market orders.

    Errors: `AlreadyRunning`, `RecordUnusable`, those of `faults` and those of the node.
    """
    await _check_node(trader, warn)
    key, credentials = await check_key(trader, warn), profile.credentials()
    async with AsyncExitStack() as stack:
        held = stack.enter_context(ExitStack())
        if not profile.store.acquire(f"{profile.name}/journal", held):
            raise AlreadyRunning("a connector already serves this account; use it, or stop it")
        listener = await stack.enter_async_context(await _listen(port))
        path = profile.store.prepared_path(f"{profile.name}/{trader.address.hex()}.sqlite")
        journal = stack.enter_context(closing(Journal(path)))
        intents = stack.enter_context(closing(Intents(path.with_suffix(".intents.sqlite"))))
        publisher = user_data.Publisher(trader, journal)
        mirror = Mirror(journal, publisher.symbol_of, publisher.on_order, intents.request)
        follower = Follower(trader, mirror, publisher.on_block, warn)
        sender = Sender(trader, mirror, Outbox(trader, intents), warn)
        switch = Switch(sender, cancel_after_s, warn)
        if intents.pending():  # their orders may be placed now, with no bot left to cancel them
            switch.note_life()
        market_orders = MarketOrders(trader, price_ranges or {}, lambda: publisher.balances)
        context = partial(AccountContext, trader, mirror, sender, switch, market_orders)
        dispatcher = Dispatcher(
            API,
            credentials,
            context(publisher.spot, credentials.sign("spot"), is_futures=False),
            context(publisher.futures, credentials.sign("futures"), is_futures=True),
        )
        for task in (
            follower.run,
            follower.run_clock,
            sender.run,
            publisher.run,
            publisher.run_margin_calls,
            switch.run_heartbeat,
            switch.run_countdowns,
            partial(watch_key, trader, warn),
            partial(trio.serve_listeners, Server(dispatcher).serve, [listener]),
        ):
            await stack.enter_async_context(beside(task))
        await sender.wait_ready()
        yield Connector(url_of(listener.socket.getsockname()[1]), credentials, key)


async def check_port(port: int) -> None:
    """Check that a connector could listen on this port now. Errors: `ConnectorPortTaken`."""
    listener = await _listen(port)
    await listener.aclose()


async def _check_node(trader: Trader, warn: Callable[[str], None]) -> None:
    """Warn if the start has to wait for the node."""
    status = await trader.status()
    if status.stalled_s or not status.ready:
        warn("waiting for the node to get new blocks; see outcry status, or name another in --node")


async def _listen(port: int) -> trio.SocketListener:
    try:
        return (await trio.open_tcp_listeners(port, host=HOST))[0]
    except OSError as error:
        raise ConnectorPortTaken(f"cannot listen on port {port}: {error.strerror}") from None
