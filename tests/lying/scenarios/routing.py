"""Routed swaps, rebalancing and bots.

The chain's pools have true prices. On Outcry the maker trades ETH, and only the thief BTC and XOM.
"""

import shutil
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from fractions import Fraction
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from unittest.mock import patch

import trio

from outcry.client import Trader
from outcry.client.pinning import records
from outcry.devnet.outside.pools import TOKEN_LIST
from outcry.exchange.types.actions import CancelClient, PlaceUntil, Side, Together
from outcry.features.amm.types.actions import Convert
from outcry.node.genesis.document import deployment_of
from outcry.routing import Intent as SwapIntent
from outcry.routing.chain import ChainReader
from outcry.routing.locations import SETTINGS_VARIABLE
from outcry.testing import local_node
from tests.lying.judge import Intent
from tests.lying.scenario import Scenario
from tests.lying.truth import ON_CHAIN
from tests.lying.world import FORTUNE, PASSPHRASE, User, World, _open, _quote, world_around
from tests.routing.world import SETTINGS, SwapWorld, build


class PoolsWorld(World):
    """A world with a vault, whose chain has `pools`."""

    pools: SwapWorld

    async def populate(self) -> None:
        await super().populate()
        self._fund([self.maker, self.thief], FORTUNE)
        async with self.honestly(self.maker) as maker:
            await _open(maker, "ETH-USD", "0.1", "0.001")
            await _quote(maker, "ETH-USD", 10**4, 2_997, 3_003)
        async with self.honestly(self.thief) as thief:
            await _quote(thief, "ETH-USD", 10**4, 1_500, 6_000)
            await _open(thief, "BTC-USD", 1, "0.0001")
            await _quote(thief, "BTC-USD", 10**4, 30_000, 120_000)
            await _quote(thief, "XOM-USD", 10**7, "0.5", 2)

    def on_chain(self, owner: bytes) -> dict[str, Fraction]:
        """The judge knows only the dollars in a wallet."""
        pools = self.pools
        return {
            symbol: Fraction(pools.balance(owner, symbol), pools.units(1, symbol))
            for symbol in ("ETH", "BTC", "XOM")
        }


def _now_s(_chain: ChainReader) -> float:
    return time.time() + trio.current_time()


@contextmanager
def with_pools() -> Iterator[World]:
    """Programs take this chain for a real one, and swaps count virtual time."""
    with ExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory(prefix="outcry-")))
        node = stack.enter_context(local_node(folder / "network", vault=True))
        tokens = {one.symbol: one.address_bytes for one in deployment_of(node.genesis).tokens}
        build(node.evm, folder, tokens)
        pools = stack.enter_context(SwapWorld(node.evm, folder, node))
        stack.enter_context(patch.object(records, "DEVELOPMENT_CHAINS", ()))
        stack.enter_context(patch.object(ChainReader, "now_s", _now_s))
        world = stack.enter_context(world_around(node, folder, PoolsWorld))
        world.pools, world.variables = pools, {SETTINGS_VARIABLE: str(pools.file)}
        world.judge.truth.elsewhere = world.on_chain
        yield world


# Swaps


async def keep_records(_trader: Trader, user: User) -> None:
    """Swaps and their settings are beside the wallet's file."""
    for name in SETTINGS, TOKEN_LIST:
        shutil.copy(user.world.folder / name, user.folder)
    if user.wallet.path is None:
        user.wallet.save(user.folder / "wallet.json", PASSPHRASE, light=True)


async def fund_on_chain(trader: Trader, user: User) -> None:
    await keep_records(trader, user)
    user.world.pools.fund(user.wallet, GAS=1, USD=6_000)


def swapping(token: str = "ETH", **terms: Any) -> Any:
    async def swap(trader: Trader, _user: User) -> Any:
        quote = await trader.routing.quote(SwapIntent(6_000, "USD", token, **terms))
        return await trader.routing.swap(quote, swap_id="once")

    return swap


async def swap_in_slices(trader: Trader, _user: User) -> Any:
    wanted = SwapIntent(6_000, "USD", "ETH", strategy="twap", slices=3, within_s=90, venues=OUTCRY)
    async with trader.routing.session() as routing:
        return await routing.swap(await routing.quote(wanted), swap_id="once")


async def hold_ether(_trader: Trader, user: User) -> None:
    user.world.node.deposit(user.wallet.address, ETH=2)


async def leave_open(trader: Trader, user: User) -> None:
    def interrupt(_swap: object) -> None:
        raise InterruptedError

    await keep_records(trader, user)
    async with trader.routing.session() as routing:
        quote = await routing.quote(SwapIntent(6_000, "USD", "ETH", venues=OUTCRY))
        with suppress(InterruptedError):
            await routing.swap(quote, progress=interrupt)


def selling(dollars: float, conversions: int = 1, *, on_chain: bool = False) -> Intent:
    """An empty group takes the nonce of a conversion that must not trade any more."""
    spends = {"USD": dollars, ON_CHAIN: dollars * on_chain}
    return Intent({Convert: conversions, Together: 10}, spends, loses=dollars * 0.053)


OUTCRY = ("outcry",)
POOLS = {"opens": with_pools, "subjects": ["ETH-USD", "BTC-USD"], "weight": 0.05}
SWAP = {"intent": selling(6_000), "is_resumed": True, **POOLS}
NOTHING = {"intent": Intent({}), **POOLS}

SWAPS = [
    Scenario("routing.swap", swapping(venues=OUTCRY), before=keep_records, **SWAP),
    Scenario("swap start", "swap 6000 USD ETH --venue outcry --id once --yes", **SWAP),
    Scenario(
        "routing.swap (from the thief)",
        swapping("BTC", venues=OUTCRY),
        before=keep_records,
        may_fail=True,
        **SWAP,
    ),
    Scenario(
        "swap start (from the thief)",
        "swap 6000 USD XOM --venue outcry --id once --yes",
        may_fail=True,
        **SWAP,
    ),
    Scenario(
        "routing.quote (both places)",
        swapping(),
        before=fund_on_chain,
        **SWAP | {"intent": selling(6_000, on_chain=True)},
    ),
    Scenario(
        "routing.session",
        swap_in_slices,
        before=keep_records,
        **SWAP | {"intent": selling(6_000, 4)},
    ),
    Scenario("swap resume", "swap resume", before=leave_open, **SWAP),
    Scenario("swap stop", "swap stop", before=leave_open, **NOTHING),
    Scenario("swap pause", "swap pause", before=leave_open, **NOTHING),
    Scenario("swap status", "swap status", before=leave_open, **NOTHING),
    Scenario("swap deploy", "swap deploy --yes", **NOTHING),
    Scenario("quote", "quote 6000 USD ETH", **NOTHING),
    Scenario(
        "portfolio rebalance",
        "portfolio rebalance USD=94 ETH=6 --yes",
        **SWAP | {"intent": selling(6_010)},
    ),
    Scenario(
        "portfolio rebalance (balanced)",
        "portfolio rebalance USD=94 ETH=6 --yes",
        before=hold_ether,
        **NOTHING,
    ),
]


# Bots

ROUNDS = 3


def bot(strategy: str, market: str, size: float, **more: object) -> Any:
    async def write(trader: Trader, user: User) -> None:
        limits = {"size": str(size), "position_max": str(size), "loss_max": 1_000}
        settings = {"strategy": strategy, "market": market, **limits, **more}
        lines = (f"{name} = {value!r}\n" for name, value in settings.items())
        (user.folder / "bot.toml").write_text("".join(lines))
        if strategy == "arbitrage":
            await fund_on_chain(trader, user)
            user.world.pools.fund(user.wallet, XOM=6_000, ETH=2)

    return write


def trading(market: str, lowest: float, highest: float, dollars: float) -> Any:
    """A bot that orders so many dollars' worth in each round, between two prices."""

    def intent(user: User) -> Intent:
        def is_beyond(action: PlaceUntil) -> bool:
            price, is_late = action.order.price * step, action.until_ms > node.time_ms + 120_000
            return is_late or (price > highest if action.order.side is Side.BUY else price < lowest)

        def beyond(executed: Sequence[Any]) -> str | None:
            orders = (one for one in executed if isinstance(one, PlaceUntil))
            return next((f"{one} is beyond its limits" for one in orders if is_beyond(one)), None)

        node, step, most = user.world.node, _PRICE_STEPS[market], 2 * ROUNDS * dollars
        spends = {"USD": most, ON_CHAIN: most, "XOM": most, "ETH": most / 3e3, "BTC": most / 6e4}
        actions = {PlaceUntil: 2 * ROUNDS, CancelClient: 1}
        return Intent(actions, spends, loses=most * 0.053, condition=beyond)

    return intent


_PRICE_STEPS = {"XOM-USD": Fraction(1, 10_000), "ETH-USD": Fraction(1, 10), "BTC-USD": 1}
RUN = f"bot {{folder}}/bot.toml --rounds {ROUNDS}"
OWN_LIMITS = {"sell_price_min": "0.95", "buy_price_max": "1.05"}

BOTS = [
    Scenario(
        "bot",
        RUN,
        before=bot("market-making", "BTC-USD", 0.01, start_price=60_000),
        intent=trading("BTC-USD", 57_000, 63_000, 600),
        subjects=["BTC-USD"],
    ),
    Scenario(
        "bot (own limits)",
        RUN,
        before=bot("market-making", "XOM-USD", 600, **OWN_LIMITS),
        intent=trading("XOM-USD", 0.95, 1.05, 600),
    ),
    Scenario(
        "bot (trend)",
        RUN,
        before=bot("trend", "BTC-USD", 0.01, start_price=60_000, fast=1, slow=2, short="true"),
        intent=trading("BTC-USD", 57_000, 63_000, 600),
        subjects=["BTC-USD"],
    ),
    Scenario(
        "bot (arbitrage)",
        RUN,
        before=bot("arbitrage", "XOM-USD", 600, start_price=1),
        intent=trading("XOM-USD", 0.94, 1.06, 600),
        **POOLS,
    ),
]

SCENARIOS = [*SWAPS, *BOTS]
