"""An Outcry node on the chain of a `world`, and swaps that do not wait for their slices."""

import time
from contextlib import asynccontextmanager, contextmanager
from unittest.mock import patch

from msgspec.structs import replace

from outcry.client import Trader
from outcry.devnet import creation
from outcry.devnet.layout import Layout
from outcry.devnet.plan import DAY_S, Plan
from outcry.exchange.types.genesis import Token
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import TokenDeployment, TokenPlan
from outcry.testing import LocalNode


@contextmanager
def node_on(world, *, takes_coin=True):
    """Unlike a devnet's, its vault can take the coin, and payouts have a fee."""
    count = len(creation.PLANS) + takes_coin
    plans = [
        TokenDeployment(p.symbol, checksum_address(world.tokens[p.symbol]), p.decimals, p.scale)
        for p in [*creation.PLANS, TokenPlan("GAS", "", 18, 10**10)][:count]
    ]
    tokens = [
        replace(token, payout_fee_units=token.void_bond_units)
        for token in [*creation.TOKENS, Token("GAS", 8, 400, 0)][:count]
    ]
    layout = Layout(world.folder / "network")
    plan = Plan(1, traders=0, epoch_ms=DAY_S * 1_000, rollup_interval_ms=100, insurance_usd=0)
    with patch.multiple(creation, PLANS=plans, TOKENS=tokens, _FUNDS_TOKENS=[10**7] * count):
        creation.create(layout, plan, world.url)
    config = layout.node("v0") / "config.toml"
    with LocalNode(config, layout.passphrase.read_text(), realtime=True) as world.node:
        world.node.wait_for_vault()
        yield world.node


async def shield(world, wallet, **amounts):
    """Turn these amounts of the main address into notes."""
    async with Trader.connect(world.node.url, wallet, evm=world.url, sealed=False) as trader:
        deposits = [await trader.deposit(symbol, amount + 1) for symbol, amount in amounts.items()]
        await trader.wait_credited(deposits[-1])
        await trader.confirm(await trader.authorize())
        for symbol, amount in amounts.items():
            await trader.confirm(await trader.notes.shield(symbol, amount))


@asynccontextmanager
async def with_pool(world, wallet=None, **changes):
    """A new session that is connected to the node."""
    async with (
        Trader.connect(world.node.url, wallet or world.alice) as trader,
        world.routing(wallet, trader=trader, **changes) as routing,
    ):
        yield routing


async def swap_now(routing, intent, progress=lambda _: None):
    """Swap, and move the session's clock on to each slice."""

    def skip_wait(swap):
        if swap.times_s and not swap.parts:
            ahead_s = max(swap.times_s[0], routing.chain.now_s()) - time.time()
            routing.chain._clock = lambda: time.time() + ahead_s
        progress(swap)

    return await routing.swap(await routing.quote(intent), progress=skip_wait)
