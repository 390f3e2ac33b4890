"""Futures through the connector, on a node in this process."""

import json
from decimal import Decimal

import pytest

from outcry.client.amounts import text
from tests.connector.bot import events, limit, market, refusal

pytestmark = pytest.mark.long

ORDER, ALGO, BATCH = "/fapi/v1/order", "/fapi/v1/algoOrder", "/fapi/v1/batchOrders"
HOUR_S = 3_600
BTC = {"symbol": "BTCUSD"}
STOP = BTC | {"algoType": "CONDITIONAL", "type": "STOP_MARKET", "side": "BUY"}


async def go_short(bot, maker, size="0.1"):
    await maker.confirm(await maker.buy("BTC-PERP", size, 60_000))
    return await bot.post(ORDER, **market("SELL", size, **BTC))


async def test_a_stop_closes_a_leveraged_short_and_the_income_explains_the_balance(
    bot, maker, outcry_node
):
    await bot.post("/fapi/v1/leverage", **BTC, leverage=5)
    assert (await go_short(bot, maker))["avgPrice"] == "60000"
    [held] = await bot.get("/fapi/v3/positionRisk")
    assert (held["positionAmt"], held["initialMargin"]) == ("-0.100", "1200")
    outcry_node.advance(200, step=5)
    await maker.confirm(await maker.sell("BTC-PERP", "0.1", 60_400))
    async with bot.user_data(futures=True) as socket:
        stop = await bot.post(ALGO, **STOP, triggerPrice=60_300, closePosition="true")
        assert await bot.get("/fapi/v1/openAlgoOrders") == [stop]
        assert await bot.get("/fapi/v1/openOrders") == []
        outcry_node.set_price("BTC", 60_400)
        updates = await events(socket, 5, "ALGO_UPDATE", "ORDER_TRADE_UPDATE")
        while (account := (await events(socket, 1, "ACCOUNT_UPDATE"))[0])["a"]["m"] != "ORDER":
            pass

    assert [one["o"]["X"] for one in updates] == ["NEW", "TRIGGERED", "NEW", "FILLED", "FINISHED"]
    [finished] = await bot.get("/fapi/v1/allAlgoOrders", **BTC)
    [trade] = await bot.get("/fapi/v1/userTrades", **BTC, orderId=finished["actualOrderId"])
    assert trade["realizedPnl"] == updates[3]["o"]["rp"] == "-40"
    assert [one["pa"] for one in account["a"]["P"]] == ["0.000"]
    outcry_node.advance(2 * HOUR_S, step=HOUR_S)  # funding is booked when its hour has ended
    income, [balance] = await bot.get("/fapi/v1/income"), await bot.get("/fapi/v2/balance")
    assert sum(Decimal(one["income"]) for one in income) == Decimal(balance["balance"])
    assert account["a"]["B"][0]["wb"] == balance["balance"]


async def test_a_row_of_funding_is_the_same_in_every_answer(bot, maker, owner, outcry_node):
    def funding(**others):
        return bot.get("/fapi/v1/income", incomeType="FUNDING_FEE", **others)

    await go_short(bot, maker)
    outcry_node.advance(HOUR_S - outcry_node.time_ms // 1_000 % HOUR_S + 5, step=HOUR_S)
    start_ms, answers = outcry_node.time_ms, []
    for seconds in 130, 130, HOUR_S:
        outcry_node.advance(seconds, step=8 if seconds < HOUR_S else HOUR_S)
        answers.append(await funding(startTime=start_ms))

    early, later, [row] = answers
    assert early == later == []
    assert await funding(startTime=row["time"], endTime=row["time"], limit=1) == [row]
    assert await funding(startTime=start_ms, endTime=row["time"] - 1) == []
    hour = {"start_ms": row["time"] - 1_000 * HOUR_S, "end_ms": row["time"]}
    paid = await owner.perpetuals.account_margin_history(owner.address, **hour)
    assert len(paid) > 1
    assert row["income"] == text(sum(one.units for one in paid), owner.grid("BTC-PERP").quote)


async def test_a_stop_that_has_to_wait_for_offers_stays_one_order(bot, maker, outcry_node):
    await go_short(bot, maker)
    await maker.confirm(await maker.sell("BTC-PERP", "0.04", 60_400))
    stop = await bot.post(ALGO, **STOP, triggerPrice=60_300, quantity="0.1", reduceOnly="true")
    async with bot.user_data(futures=True) as socket:
        outcry_node.set_price("BTC", 60_400)
        for _ in range(2):
            await maker.confirm(await maker.sell("BTC-PERP", "0.03", 60_400))
        reports = [one["o"] for one in await events(socket, 4, "ORDER_TRADE_UPDATE")]
    assert [one["z"] for one in reports] == ["0.000", "0.040", "0.070", "0.100"]
    assert ({one["i"] for one in reports}, reports[-1]["X"]) == ({stop["algoId"]}, "FILLED")


async def test_a_liquidation_is_streamed_as_an_order_of_the_exchange(bot, maker, outcry_node):
    await bot.post("/sapi/v1/asset/transfer", type="UMFUTURE_MAIN", asset="USD", amount=99_925)
    await bot.post("/fapi/v1/leverage", symbol="BTCUSD_PERP", leverage=100)
    await go_short(bot, maker)
    await maker.confirm(await maker.sell("BTC-PERP", 1, 60_500))
    async with bot.user_data(futures=True) as socket:
        outcry_node.set_price("BTC", 60_500)
        outcry_node.advance(10)
        _, report = [one["o"] for one in await events(socket, 2, "ORDER_TRADE_UPDATE")]
    [trade] = await bot.get("/fapi/v1/userTrades", **BTC, orderId=report["i"])
    assert report["c"].startswith("autoclose-")
    assert (report["t"], report["rp"]) == (trade["id"], trade["realizedPnl"])


async def test_a_margin_call_comes_before_the_liquidation(bot, maker, outcry_node):
    await bot.post("/sapi/v1/asset/transfer", type="UMFUTURE_MAIN", asset="USD", amount=99_925)
    await bot.post("/fapi/v1/leverage", **BTC, leverage=100)
    await go_short(bot, maker)
    async with bot.user_data(futures=True) as socket:
        outcry_node.set_price("BTC", 60_350)
        [call] = await events(socket, 1, "MARGIN_CALL")
    [held] = call["p"]
    assert (held["s"], held["pa"], held["mt"]) == ("BTCUSD", "-0.100", "CROSSED")
    assert 1 < (float(call["cw"]) + float(held["up"])) / float(held["mm"]) < 1.5


async def test_a_retry_places_nothing_after_a_trigger_or_an_amendment(bot, maker, outcry_node):
    stop = STOP | {"triggerPrice": 60_300, "quantity": "0.1", "clientAlgoId": "stop"}
    bid = limit("BUY", 1, 59_000, **BTC, newClientOrderId="bid")
    await maker.confirm(await maker.sell("BTC-PERP", 1, 60_400))
    first = await bot.post(ALGO, **stop)
    outcry_node.set_price("BTC", 60_400)
    await bot.post(ORDER, **bid)
    await bot.put(ORDER, **BTC, origClientOrderId="bid", side="BUY", quantity=1, price=59_100)

    again = await bot.post(ALGO, **stop)

    assert (again["algoId"], again["algoStatus"]) == (first["algoId"], "FINISHED")
    assert (await refusal(bot.post(ORDER, **bid))).code == -4116
    assert len(await bot.get("/fapi/v1/allOrders", **BTC)) == 2


async def test_an_amended_order_keeps_its_number_and_its_fills(bot, maker):
    await maker.confirm(await maker.sell("BTC-PERP", "0.1", 60_000))
    await maker.confirm(await maker.sell("BTC-PERP", "0.1", 60_100))
    name = BTC | {"orderId": (await bot.post(ORDER, **limit("BUY", 1, 60_000, **BTC)))["orderId"]}

    await bot.put(ORDER, **name, side="BUY", quantity=1, price=60_100)
    amended = await bot.put(ORDER, **name, side="BUY", quantity="0.5", price=60_100)

    assert [amended[field] for field in ("orderId", "origQty", "executedQty", "avgPrice")] == [
        name["orderId"], "0.500", "0.200", "60050"
    ]  # fmt: skip
    assert await bot.get("/fapi/v1/allOrders", **BTC) == [amended]
    assert len(await bot.get("/fapi/v1/userTrades", **name)) == 2
    assert (await bot.delete(ORDER, **name))["status"] == "CANCELED"


async def test_each_order_of_a_batch_has_its_own_result(bot, outcry_node):
    expiry = {"timeInForce": "GTD", "goodTillDate": outcry_node.time_ms + 600_000}
    orders = [limit("BUY", size, "59000", **BTC, **expiry) for size in ("0.1", "0.00001", "0.2")]
    first, refused, last = await bot.post(BATCH, batchOrders=json.dumps(orders))
    assert (first.items() >= expiry.items(), refused["code"]) == (True, -1111)
    done, unknown = await bot.delete(BATCH, **BTC, orderIdList=f"[{first['orderId']},999]")
    assert (done["status"], unknown["code"]) == ("CANCELED", -2011)
    assert await bot.get("/fapi/v1/openOrders") == [last]


async def test_cancelling_all_orders_leaves_the_stops(bot, owner):
    await bot.post(ORDER, **limit("BUY", "0.1", 59_000, **BTC))
    await bot.post(ALGO, **STOP, triggerPrice=61_000, quantity="0.1", clientAlgoId="stop")
    await bot.delete("/fapi/v1/allOpenOrders", **BTC)
    assert (await owner.orders(), len(await owner.waiting_orders())) == ([], 1)
    await bot.delete(ALGO, clientAlgoId="stop")
    assert (await bot.get(ALGO, clientAlgoId="stop"))["algoStatus"] == "CANCELED"


async def test_the_brackets_give_the_maintenance_margin_of_the_exchange(bot, maker):
    await go_short(bot, maker, 2)
    [held], [tiers] = [
        await bot.get(f"/fapi/{path}", **BTC) for path in ("v2/positionRisk", "v1/leverageBracket")
    ]
    [tier] = [it for it in tiers["brackets"] if it["notionalFloor"] <= 120_000 < it["notionalCap"]]
    assert tier["cum"] > 0
    assert float(held["maintMargin"]) == 120_000 * tier["maintMarginRatio"] - tier["cum"]


async def test_a_transfer_moves_money_between_spot_and_margin(bot):
    await bot.post("/sapi/v1/asset/transfer", type="MAIN_UMFUTURE", asset="USD", amount=30)
    await bot.post("/sapi/v1/asset/transfer", type="UMFUTURE_MAIN", asset="USD", amount="0.5")
    assert (await bot.get("/fapi/v3/account"))["totalWalletBalance"] == "100029.5"


async def test_what_futures_cannot_do_is_refused(bot, maker):
    await maker.confirm(await maker.sell("BTC-PERP", "0.1", 60_000))
    await bot.post("/fapi/v1/leverage", **BTC, leverage=1)
    stop = STOP | {"quantity": "0.1", "triggerPrice": 61_000}
    for path, parameters, code in [
        (ORDER, limit("BUY", 5, 59_000, **BTC), -2019),
        (ORDER, limit("BUY", 1, 60_000, **BTC, timeInForce="GTX"), -5022),
        (ORDER, limit("BUY", 1, 60_000, **BTC, timeInForce="FOK"), -5021),
        (ORDER, market("BUY", 1, **BTC, reduceOnly="true"), -2022),
        (ORDER, market("BUY", 1, **BTC, positionSide="LONG"), -4061),
        (ORDER, market("BUY", 1, **BTC, type="STOP_MARKET", stopPrice=61_000), -4120),
        (ALGO, stop | {"triggerPrice": 59_000}, -2021),
        (ALGO, stop | {"workingType": "CONTRACT_PRICE"}, -1020),
        (ALGO, stop | {"type": "TRAILING_STOP_MARKET"}, -1130),
        ("/fapi/v1/leverage", BTC | {"leverage": 125}, -4028),
        ("/fapi/v1/marginType", BTC | {"marginType": "ISOLATED"}, -1020),
        ("/fapi/v1/positionSide/dual", {"dualSidePosition": "true"}, -1020),
        ("/fapi/v1/countdownCancelAll", BTC | {"countdownTime": 9_000}, -1020),
        ("/sapi/v1/capital/withdraw/apply", {"coin": "USD", "amount": 1}, -1020),
    ]:
        assert (await refusal(bot.post(path, **parameters))).code == code, parameters
    assert await bot.get("/fapi/v1/allOrders", **BTC) == []
