"""What a sandwich bot takes at each level, and how often an observer finds an address' owner.

With `-s` it prints the figures behind docs/internals/routing/protection.md. At full size, in basis
points of the sale, the bot gains 211 and the trader loses 300 at 3% slippage, or 35 and 50 at 0.5%.
The pool's fee is 0.3%. The bot always wins both places, pays that fee but no gas, and attacks only
if it gains. The observer knows the main addresses, and follows transfers and the log of notes.
"""

from collections.abc import Callable
from contextlib import ExitStack
from fractions import Fraction
from functools import partial
from random import Random
from statistics import mean
from typing import NamedTuple

import pytest

from outcry.client import Viewer
from outcry.routing.intent import Intent
from outcry.routing.protection import LEVELS
from outcry.routing.settings import WalletSettings
from outcry.routing.wallets.treasury import Treasury
from tests.providers import provider
from tests.routing.endpoints import Scripted
from tests.routing.wallets.lab import SandwichBot, suspects
from tests.routing.wallets.network import node_on, shield, swap_now, with_pool
from tests.sizes import sized

pytestmark = [pytest.mark.extras("anvil"), pytest.mark.usefixtures("quick_proofs")]

TRADERS = sized(2, 10)


class Case(NamedTuple):
    level: str
    slippage: str = "0.5"
    slices: int = 1
    does_builder_leak: bool = False
    shielded: Callable[[int], int] = lambda _sale: 50_000
    is_hasty: bool = False


CASES = {  # with the least and the most that the bot takes, in basis points, and the share linked
    "naive": (Case("none", slippage="3"), 150, 300, 1),
    "enhanced": (Case("enhanced"), 0, 0, 1),
}
FURTHER_CASES = {
    "none": (Case("none"), 25, 50, 1),
    "basic": (Case("basic"), 25, 50, 1),
    "maximum": (Case("maximum"), 0, 0, 1 / TRADERS),
    "basic in slices": (Case("basic", slices=5), 0, 0, 1),
    "leaking builder": (Case("enhanced", does_builder_leak=True), 25, 50, 1),
    "exact shielding": (Case("maximum", shielded=lambda sale: sale + 1), 0, 0, 1),
    "hasty shielding": (Case("maximum", is_hasty=True), 0, 0, 1),
}
CASES |= sized({}, FURTHER_CASES)


async def sell(world, case, wallet, dollars, **settings):
    """Fund the addresses as the level needs it, and sell."""
    settings |= {"venues": (world.venues["alpha"],), "via": (), "rng": Random(dollars)}
    settings["wallets"] = WalletSettings(addresses=sized(1, 5))
    session = partial(with_pool, world) if world.node else world.routing
    async with session(wallet, **settings) as routing:
        if LEVELS[case.level].addresses == "rotating":
            treasury = Treasury(routing)
            for token, each in (routing.wallets.coin, 1), (routing.tokens.find("USD"), dollars):
                for transfer in await treasury.plan_rebalance(token, token.units(each)):
                    await treasury.send(transfer)
        options = {"slippage_percent": case.slippage, "protection": case.level}
        intent = Intent(dollars, "USD", "ETH", strategy="twap", slices=case.slices, **options)
        swap = await swap_now(routing, intent)
    assert swap.state == "filled", swap.reason
    return swap


@pytest.mark.parametrize("name", CASES)
async def test_each_level_protects_as_much_as_it_says(world, name):
    case, least_bp, most_bp, linked_share = CASES[name]
    rng, bot, pool_log = Random(1), SandwichBot(world), []
    sales = {world.wallet(USD=300_000): rng.randrange(20_000, 40_000) for _ in range(TRADERS)}
    with ExitStack() as stack:
        public = stack.enter_context(provider(world.url, Scripted(bot.on_send)))
        builder = public if case.does_builder_leak else world.url
        endpoints = {"endpoints": (public,), "private_endpoints": (builder,)}
        if LEVELS[case.level].is_stealth:
            stack.enter_context(node_on(world))
            for wallet, sale in sales.items():
                await shield(world, wallet, USD=case.shielded(sale), GAS=1)
        swaps = {}
        for wallet, sale in sales.items():
            if case.is_hasty:
                world.node.advance(4_000, step=4_000)
                await shield(world, wallet, USD=case.shielded(sale))
            swaps[wallet.account] = swap = await sell(world, case, wallet, sale, **endpoints)
            world.trade("alpha", Fraction(swap.bought, 10**18), "ETH", "USD")  # the price returns
        if world.node:
            async with Viewer.connect(world.node.url) as viewer:
                pool_log = await viewer.notes.log()
    guesses = [
        (owner, suspects(world, fill.account, set(swaps), pool_log))
        for owner, swap in swaps.items()
        for fill in swap.fills
    ]
    linked = mean((owner in found) / len(found) for owner, found in guesses)
    watched = mean(fill.account == owner for owner, swap in swaps.items() for fill in swap.fills)
    taken_bp = bot.profit / sum(sales.values()) / 100
    lost_bp = mean(swap.shortfall_ppm for swap in swaps.values()) / 100
    print(f"\n| {name} | {taken_bp:.0f} | {lost_bp:.0f} | {watched:.0%} | {linked:.0%} |")
    assert least_bp <= taken_bp <= most_bp
    assert watched == (case.level == "none")
    assert linked == pytest.approx(linked_share)
