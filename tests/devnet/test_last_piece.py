"""The marketplace on a real cluster."""

from contextlib import AsyncExitStack, suppress
from dataclasses import replace

import pytest
import trio

from outcry.client import RefusedByNode, Trader, Wallet
from outcry.client.transport.polling import poll
from outcry.devnet.traders import fund
from outcry.features.marketplace.client import DraftVariant
from outcry.features.marketplace.lib.faults import BundleUnreadable
from tests.features.amm.traders import USD, XOM
from tests.features.marketplace.shoppers import LAMP
from tests.waiting import WAIT_S

pytestmark = pytest.mark.cluster


async def arrived(read, *arguments):
    """The result of `read`, as soon as its node has what another one was sent."""

    async def attempt():
        with suppress(RefusedByNode, BundleUnreadable):
            return await read(*arguments)

    return await poll(attempt, WAIT_S)


async def test_of_four_buyers_through_four_validators_one_gets_the_last_piece(outcry_cluster):
    quotes, purchases, refusals = {}, {}, []

    async def authorize(trader):
        await arrived(trader.account, trader.address)
        await trader.confirm(await trader.authorize())

    async def prepare(buyer):
        await authorize(buyer)
        quotes[buyer] = await arrived(buyer.marketplace.quote, listing)

    async def race(buyer):
        try:
            bought = await buyer.marketplace.buy(quotes[buyer], address=buyer.wallet.address)
            purchases[buyer] = bought.number
        except RefusedByNode as fault:
            funds = {one.symbol: one.free for one in await buyer.balances()}
            refusals.append((fault.code, funds["USD"]))

    async with AsyncExitStack() as stack:
        urls = [outcry_cluster.node(name).api for name in ("g0", "v0", "v1", "v2", "v3")]
        seller, *buyers = [
            await stack.enter_async_context(Trader.connect(url, Wallet.create())) for url in urls
        ]
        for symbol, units, traders in ("USD", 30 * USD, buyers), ("XOM", 100 * XOM, [seller]):
            token, _ = seller.known_tokens.find(symbol)
            deposits = [(one.address, units) for one in traders]
            fund(outcry_cluster.state.evm, seller.genesis, token, deposits)
        await authorize(seller)
        listing = await seller.marketplace.publish(replace(LAMP, variants=[DraftVariant("", 20)]))
        for work in prepare, race:
            async with trio.open_nursery() as nursery:
                for buyer in buyers:
                    nursery.start_soon(work, buyer)
        [(winner, number)] = purchases.items()
        assert refusals == [("E364", 30 * USD)] * 3
        assert (
            await arrived(seller.marketplace.order_note, number)
        ).address == winner.wallet.address
        await winner.confirm(await winner.marketplace.cancel(number))
        await seller.confirm(await seller.marketplace.close(listing))
