"""Market orders have a limit, and one for an amount of the quote token keeps to that amount."""

from decimal import Decimal

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.client.prices.signed import SignedPrices
from outcry.connector.trading.market_orders import lots_to_buy, lots_to_sell
from tests.connector.bot import limit, market, refusal, running

ORDER = "/api/v3/order"
BOOKS = st.lists(st.tuples(st.integers(0, 200), st.integers(0, 1_000)), max_size=6)


@given(st.integers(0, 10**5), BOOKS, st.integers(1, 200))
def test_no_book_makes_a_sale_worth_more_at_its_limit_than_was_asked_for(ticks, bids, worst):
    assert 0 <= lots_to_sell(ticks, bids, worst) * worst <= ticks


def test_a_purchase_takes_the_most_lots_that_one_price_pays_for():
    asks = [(100, 5), (101, 5), (104, 100), (200, 100)]
    sizes = [lots_to_buy(ticks, asks, 105) for ticks in (99, 400, 1_030, 2_080, 20_800)]
    assert sizes == [0, 4, 10, 20, 200]


@pytest.mark.long
@pytest.mark.parametrize("side", ["BUY", "SELL"])
async def test_an_order_for_100_dollars_trades_nearly_so_much_and_no_more(bot, maker, side):
    offer, prices = (maker.sell, (50, 51)) if side == "BUY" else (maker.buy, (51, 50))
    for size, price in zip((1, 200), prices, strict=True):
        await maker.confirm(await offer("XOM-USD", size, price))
    order = market(side, None, quoteOrderQty=100, newClientOrderId="cost")

    placed = await bot.post(ORDER, **order)

    assert 98 <= Decimal(placed["cummulativeQuoteQty"]) <= 100
    assert [placed[name] for name in ("type", "status", "origQuoteOrderQty")] == [
        "MARKET", "FILLED", "100"
    ]  # fmt: skip
    assert await bot.post(ORDER, **order) == placed
    assert (await refusal(bot.post(ORDER, **order | {"quoteOrderQty": 99}))).code == -2010


@pytest.mark.long
async def test_an_amount_that_cannot_be_an_order_is_refused(bot, maker, owner):
    await maker.confirm(await maker.sell("XOM-USD", 200, 50))
    for order, code in [
        (market("BUY", 1, quoteOrderQty=100), -1106),
        (limit("BUY", None, 50, quoteOrderQty=100), -1106),
        (market("BUY", None, quoteOrderQty=100, type="STOP_LOSS", stopPrice=60), -1106),
        (market("BUY", None), -1102),
        (market("BUY", None, quoteOrderQty="0.01"), -1013),
        (market("BUY", None, quoteOrderQty=0), -1111),
    ]:
        assert (await refusal(bot.post(ORDER, **order))).code == code, order
    assert await owner.orders(closed=True) == []


@pytest.mark.long
async def test_a_market_order_stops_at_its_limit(bot, maker):
    for price in 1, 100:
        await maker.confirm(await maker.sell("XOM-USD", 10, price))
    placed = await bot.post(ORDER, **market("BUY", 20))
    shown = [placed[name] for name in ("type", "status", "cummulativeQuoteQty")]
    assert (shown, float(placed["price"])) == (["MARKET", "EXPIRED", "10"], 0)


@pytest.mark.long
async def test_outside_a_devnet_the_signed_price_limits_a_purchase_for_an_amount(
    node, profile, maker
):
    await maker.confirm(await maker.sell("XOM-USD", 200, 50))
    async with running(node.url, profile, knows_network=False) as bot:
        placed = await bot.post(ORDER, **market("BUY", None, quoteOrderQty=100))
    assert (placed["status"], placed["cummulativeQuoteQty"]) == ("EXPIRED", "0")


@pytest.mark.long
async def test_a_market_order_can_spend_nearly_all_that_is_free(bot, maker, owner):
    await maker.confirm(await maker.sell("XOM-USD", 2_000, 1))
    await owner.confirm(await owner.perpetuals.add_margin("USD", 99_000))
    assert "insufficient" in (await refusal(bot.post(ORDER, **market("BUY", 1_001)))).msg
    assert (await bot.post(ORDER, **market("BUY", 990)))["status"] == "FILLED"


@pytest.mark.long
async def test_a_market_without_a_signed_price_needs_the_operators_range(
    node, profile, maker, monkeypatch
):
    monkeypatch.setattr(SignedPrices, "covers", lambda *_: False)
    for price in 1, "1.2", "1.3":
        await maker.confirm(await maker.sell("XOM-USD", 10, price))
    async with running(node.url, profile, knows_network=False) as bot:
        for order in market("BUY", 30), market("BUY", None, quoteOrderQty=30):
            assert "--price-range" in (await refusal(bot.post(ORDER, **order))).msg
    ranges = {"XOM-USD": ("0.8", "1.25")}
    async with running(node.url, profile, knows_network=False, price_ranges=ranges) as bot:
        assert (await bot.post(ORDER, **market("BUY", 30)))["cummulativeQuoteQty"] == "22"
