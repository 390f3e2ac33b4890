"""The seller and the arbiters of the sample shop. They buy nothing, and write no reviews."""

from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

import trio

from outcry.client import Trader, text
from outcry.devnet.cluster import Progress
from outcry.devnet.live.shop.samples import SAMPLES, WALLPAPER
from outcry.features.marketplace.types.responses import PurchaseView
from outcry.primitives.faults import RemoteFault

SHOP_BOTS: Final = ("sample_shop", "sample_arbiter_1", "sample_arbiter_2")
LOOK_S: Final = 3.0  # between two looks for purchases that wait for a bot
ARBITER_FEE_PERCENT: Final = 1
ABOUT: Final = "A bot that sells samples on this development network. It reads no messages."


async def run_shop(bots: Sequence[Trader], progress: Progress) -> None:
    """Open the shop with the traders of `SHOP_BOTS`, and serve it until cancelled."""
    try:
        await open_shop(bots)
    except RemoteFault as fault:  # such as a network without a marketplace
        progress(f"the sample shop stays closed ({fault.code}): {fault.sentence}")
        return
    progress("the sample shop is open")
    while True:
        with suppress(RemoteFault):  # a node restarts: the next look finds the same purchases
            await take_turns(bots)
        await trio.sleep(LOOK_S)


async def open_shop(bots: Sequence[Trader]) -> None:
    """Register the arbiters and publish the samples, as far as an earlier run has not."""
    seller, *arbiters = bots
    shop = seller.marketplace
    terms = await shop.overview()
    active = {one.address for one in await shop.arbiters() if one.is_active}
    bond = text(terms.arbiter_bond_min, seller.stake_token)
    for bot in arbiters:
        if f"0x{bot.address.hex()}" not in active:
            await bot.confirm(
                await bot.marketplace.register_arbiter(bond, ARBITER_FEE_PERCENT, ["en"])
            )
    # A search may miss listings just after a restart; their bonds are in the state.
    if sum(one.reserved for one in await seller.balances()) < len(SAMPLES) * terms.listing_bond:
        await _publish(seller, [bot.address for bot in arbiters])
    if (await shop.member(seller.address)).profile is None:
        await seller.confirm(await shop.set_profile(about=ABOUT))
        for bot, name in zip(bots, SHOP_BOTS, strict=True):
            await bot.names.take(name)


async def _publish(seller: Trader, arbiters: Sequence[bytes]) -> None:
    shop, actions = seller.marketplace, []
    listed = {card.title for card in await shop.listings_of(seller.address)}
    for sample in SAMPLES:
        if sample.title not in listed:
            draft = await trio.to_thread.run_sync(sample.draft, arbiters)
            actions.append(await shop.upload(await shop.plan(draft)))
    await seller.confirm(await seller.batch(actions))


async def take_turns(bots: Sequence[Trader]) -> None:
    """Take one step in each purchase that waits for a bot."""
    for bot in bots:
        waiting = await bot.marketplace.purchases_of(bot.address, only="turn")
        for purchase in waiting.purchases:
            with suppress(RemoteFault):  # such as a cancelled purchase: it holds up no other
                await _step(bot, purchase)


async def _step(bot: Trader, purchase: PurchaseView) -> None:
    shop = bot.marketplace
    match shop.role_in(purchase), purchase.state:
        case "seller", "paid":
            await bot.confirm(await shop.accept(purchase.number))
        case "seller", "accepted":
            await _ship(bot, purchase)
        case "arbiter", "disputed":
            half = text(purchase.total // 2, bot.known_tokens.find(purchase.token)[1])
            await bot.confirm(await shop.rule(purchase.number, half))


async def _ship(seller: Trader, purchase: PurchaseView) -> None:
    ship = partial(seller.marketplace.ship, purchase.number)
    if purchase.kind != "digital":
        await seller.confirm(await ship("This is a sample: nothing is on its way."))
        return
    with TemporaryDirectory(prefix="outcry-") as folder:
        [picture] = await trio.to_thread.run_sync(WALLPAPER.pictures)
        path = Path(folder, "sample-wallpaper.jpg")
        await trio.Path(path).write_bytes(picture)
        await seller.confirm(await ship("Here is your sample.", [path]))
