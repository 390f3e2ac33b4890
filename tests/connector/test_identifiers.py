"""Which market has a symbol, and how fills outside the book are found."""

import pytest

from outcry.client import Side
from outcry.exchange.types.actions import Accept
from tests.connector.bot import events, limit, market, refusal, running

pytestmark = pytest.mark.long

ORDER, TRADES = "/api/v3/order", "/api/v3/myTrades"
DAY_S = 86_400


async def open_market(trader, name):
    await trader.confirm(await trader.listings.open_market(name, price_step="0.01", size_step=1))
    await trader.markets()


async def test_a_closed_market_leaves_its_symbol_to_the_next_one(
    outcry_node, profile, maker, owner
):
    async def bid(bot):
        [row] = (await bot.get("/api/v3/exchangeInfo", symbol="USDXOM"))["symbols"]
        assert row["status"] == "TRADING"
        await bot.post(ORDER, **limit("BUY", 10, 1, "USDXOM"))
        return [one.market for one in await owner.orders()]

    for name in "USD-XOM", "USD-XOM2":
        await open_market(maker, name)
        await owner.markets()
        await owner.accept_terms(name)
    async with running(outcry_node.url, profile) as bot:
        assert await bid(bot) == ["USD-XOM"]
        outcry_node.advance(4 * DAY_S, step=DAY_S / 2)
        await maker.confirm(await maker.listings.close_market("USD-XOM"))
        await bot.get("/api/v3/exchangeInfo")
        assert await bid(bot) == ["USD-XOM2"]
    async with running(outcry_node.url, profile) as bot:
        assert await bid(bot) == ["USD-XOM2"] * 2


async def test_a_later_market_takes_orders_once_the_owner_has_accepted_its_terms(bot, maker, owner):
    await open_market(maker, "USD-XOM")
    await bot.get("/api/v3/exchangeInfo")
    order = limit("BUY", 10, 1, "USDXOM", newClientOrderId="later")
    refused = await refusal(bot.post(ORDER, **order))
    assert (refused.code, "outcry terms accept USD-XOM" in refused.msg) == (-2010, True)
    await owner.markets()
    await owner.accept_terms("USD-XOM")
    assert (await bot.post(ORDER, **order))["status"] == "NEW"


async def test_paging_by_id_goes_on_after_a_fill_outside_the_book(bot, maker, owner):
    await maker.confirm(await maker.sell("XOM-USD", 500, 1))
    for size in 10, 20:
        await bot.post(ORDER, **market("BUY", size))
        await maker.confirm(await maker.offer("XOM-USD", Side.SELL, size + 1, 1, to=owner.address))
        await owner.confirm(await owner.accept((await owner.offers())[0]))

    rows = await bot.get(TRADES, symbol="XOMUSD")

    assert [float(one["qty"]) for one in rows] == [10, 11, 20, 21]
    for index, row in enumerate(rows):
        page = await bot.get(TRADES, symbol="XOMUSD", fromId=row["id"] + 1, limit=2)
        assert page == rows[index + 1 : index + 3]


@pytest.mark.usefixtures("outcry_node")
async def test_fills_outside_two_books_in_one_block_each_have_their_order(bot, maker, owner):
    await open_market(maker, "USD-XOM")
    for name in "XOM-USD", "USD-XOM":
        await maker.confirm(await maker.offer(name, Side.SELL, 10, 1, to=owner.address))
    accepts = [
        Accept(maker.grid(it.market).market, it.offer, it.left) for it in await owner.offers()
    ]
    async with bot.user_data() as socket:
        await owner.confirm(await owner.batch(accepts))
        reports = await events(socket, 2, "executionReport")
    for report in reports:
        name = {"symbol": report["s"], "orderId": report["i"]}
        found, [trade] = await bot.get(ORDER, **name), await bot.get(TRADES, **name)
        assert (found["status"], found["cummulativeQuoteQty"]) == ("FILLED", "10")
        assert trade["id"] == report["t"]
