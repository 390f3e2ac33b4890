"""The devnet's sample shop and the discussions of its listings, on a node in this process."""

from contextlib import AsyncExitStack

import pytest

from outcry.cli.chat.terminal.rooms import PublicRoom, check_room
from outcry.client import RefusedByNode, Trader
from outcry.devnet.live.shop.bots import open_shop, take_turns
from outcry.devnet.live.shop.samples import SAMPLES, WALLPAPER
from outcry.features.marketplace.types.discussions import discussion_room
from tests.client.terms.trusting import accept_any

pytestmark = pytest.mark.outcry(realtime=True)


async def connected(stack, node, **funds):
    trader = await stack.enter_async_context(
        Trader.connect(node.url, node.wallet(**funds), approve_terms=accept_any)
    )
    await trader.confirm(await trader.authorize())
    return trader


@pytest.mark.long
async def test_the_bots_list_once_then_deliver_and_rule(outcry_node, tmp_path):
    async with AsyncExitStack() as stack:
        bots = [await connected(stack, outcry_node, XOM=10_000) for _ in range(3)]
        buyer = await connected(stack, outcry_node, USD=100)
        shop = buyer.marketplace
        await open_shop(bots)
        await open_shop(bots)
        cards = await shop.listings_of(bots[0].address)
        assert sorted(card.title for card in cards) == sorted(one.title for one in SAMPLES)

        [wallpaper] = [card.number for card in cards if card.title == WALLPAPER.title]
        number = (await shop.buy(await shop.quote(wallpaper, arbiter=bots[1].address))).number
        await take_turns(bots)
        await take_turns(bots)
        saved = await shop.download(number, tmp_path)
        assert [path.read_bytes() for path in saved.files] == WALLPAPER.pictures()

        await buyer.confirm(await shop.dispute(number))
        await take_turns(bots)
        ruled = await shop.purchase(number)
        assert (ruled.state, 2 * ruled.ruling) == ("ruled", ruled.total)
        assert ruled.arbiter_fee == 0 < ruled.arbiter_fee_ppm


@pytest.mark.long
async def test_a_listing_has_an_unlisted_discussion_while_it_is_open(outcry_node):
    async with AsyncExitStack() as stack:
        seller, room = await connected(stack, outcry_node, XOM=100), discussion_room(1)
        with pytest.raises(RefusedByNode, match="no room"):
            await seller.history(room)
        number = await seller.marketplace.publish(WALLPAPER.draft([]))
        async with seller.listen(room) as messages:
            await seller.say(room, "ask me")
            assert (await anext(messages)).text == "ask me"
        await check_room(PublicRoom(seller, None, room))
        assert room not in [one.name for one in await seller.rooms()]
        await seller.confirm(await seller.marketplace.close(number))
        with pytest.raises(RefusedByNode, match="no room"):
            await seller.say(room, "too late")
