"""Spot orders through the connector, on a node in this process."""

from decimal import Decimal

import pytest
import trio

from tests.connector.bot import events, limit, market, refusal

ORDER = "/api/v3/order"
XOM = {"symbol": "XOMUSD"}
OTHER_MODE = {"selfTradePreventionMode": "EXPIRE_BOTH"}


def numbers(row, *names):
    return [float(row[name]) for name in names]


async def test_an_order_trades_rests_and_is_cancelled(bot, maker, owner):
    await maker.confirm(await maker.sell("XOM-USD", 20, "1.01"))
    async with bot.user_data() as socket:
        placed = await bot.post(ORDER, **limit("BUY", 50, "1.02", newClientOrderId="mine"))
        [listed] = await bot.get("/api/v3/openOrders")
        account = await bot.get("/api/v3/account", omitZeroBalances="true")
        cancelled = await bot.delete(ORDER, **XOM, origClientOrderId="mine")
        reports = await events(socket, 3, "executionReport")

    assert placed["status"] == "PARTIALLY_FILLED"
    assert numbers(placed, "executedQty", "cummulativeQuoteQty") == [20, 20.2]
    assert listed.items() <= placed.items()
    assert (cancelled["status"], await owner.orders()) == ("CANCELED", [])
    assert [(one["x"], float(one["z"])) for one in reports] == [
        ("NEW", 0), ("TRADE", 20), ("CANCELED", 20)
    ]  # fmt: skip
    [fill], [trade] = placed["fills"], await bot.get("/api/v3/myTrades", **XOM)
    assert fill["tradeId"] == trade["id"] == reports[1]["t"]
    held = {one["asset"]: one for one in account["balances"]}
    assert Decimal(held["XOM"]["free"]) == 100_020 - Decimal(fill["commission"])
    assert held["USD"]["locked"] == "30.6"


@pytest.mark.long
async def test_a_stop_keeps_its_number_when_it_is_triggered(bot, maker, owner):
    await maker.confirm(await maker.buy("XOM-USD", 30, "0.95"))
    await maker.confirm(await maker.sell("XOM-USD", 30, "1.05"))
    stop = limit("SELL", 50, "0.94", type="STOP_LOSS_LIMIT", stopPrice="0.95")
    waiting = await bot.post(ORDER, **stop)
    name = XOM | {"orderId": waiting["orderId"]}
    assert (waiting["status"], waiting["isWorking"]) == ("NEW", False)

    await bot.post(ORDER, **market("SELL", 10))

    found = await bot.get(ORDER, **name)
    assert (found["type"], found["status"]) == ("STOP_LOSS_LIMIT", "PARTIALLY_FILLED")
    assert [float(one["qty"]) for one in await bot.get("/api/v3/myTrades", **name)] == [20]
    assert (await bot.delete(ORDER, **name))["status"] == "CANCELED"
    listed = await bot.get("/api/v3/allOrders", **XOM)
    assert [one["type"] for one in listed] == ["STOP_LOSS_LIMIT", "MARKET"]
    assert await owner.orders() == []


@pytest.mark.long
@pytest.mark.usefixtures("outcry_node")
async def test_refusals_have_the_codes_and_words_that_clients_match(bot, maker):
    await maker.confirm(await maker.sell("XOM-USD", 50, 1))
    await bot.post(ORDER, **market("BUY", 10, newClientOrderId="taken"))
    for order, code, words in [
        (limit("BUY", 10**6, "0.9"), -2010, "Account has insufficient balance for requested"),
        (limit("BUY", 10, 1, type="LIMIT_MAKER", timeInForce=None), -2010, "Order would imm"),
        (market("SELL", 10, type="STOP_LOSS", stopPrice=2), -2010, "Stop price would trigger"),
        (market("BUY", 11, newClientOrderId="taken"), -2010, "Duplicate order sent."),
        (market("BUY", 10, newClientOrderId="taken", **OTHER_MODE), -2010, "Duplicate order"),
        (limit("BUY", 99, 1, timeInForce="FOK"), -2010, "E206"),
        (limit("BUY", 10, "0.9000000001"), -1013, "Filter failure: PRICE_FILTER"),
        (limit("BUY", "10.000000001", 1), -1013, "Filter failure: LOT_SIZE"),
        (limit("BUY", "1,5", 1), -1130, "Data sent for parameter 'quantity'"),
        (limit("BUY", 10, None), -1102, "Mandatory parameter 'price'"),
        (market("BUY", 10, price=1), -1106, "Parameter 'price' sent when not required."),
        (limit("BUY", 10, 1, icebergQty=1), -1103, "Outcry does not support the parameter"),
        (market("BUY", 10, context=1), -1103, "Outcry does not support the parameter"),
        (market("BUY", 10, "NONE"), -1121, "Invalid symbol."),
    ]:
        error = await refusal(bot.post(ORDER, **order))
        assert (error.status, error.code, error.msg[: len(words)]) == (400, code, words)
    assert len(await bot.get("/api/v3/allOrders", **XOM)) == 1
    assert (await refusal(bot.get(ORDER, **XOM, orderId=999))).code == -2013
    assert (await refusal(bot.delete(ORDER, **XOM, origClientOrderId="taken"))).code == -2011


@pytest.mark.long
async def test_requests_with_one_client_id_trade_once(bot, maker, owner):
    await maker.confirm(await maker.sell("XOM-USD", 500, 1))
    answers = []

    async def place():
        answers.append(await bot.post(ORDER, **market("BUY", 10, newClientOrderId="once")))

    async with trio.open_nursery() as nursery:
        for _ in range(4):
            nursery.start_soon(place)
    await place()

    assert answers == [answers[0]] * 5
    assert len(await owner.fills("XOM-USD")) == 1


@pytest.mark.long
async def test_a_replacement_reports_each_step_and_can_be_repeated(bot):
    def replace(old, quantity, name):
        mode = {"cancelReplaceMode": "STOP_ON_FAILURE", "cancelOrigClientOrderId": old}
        order = limit("BUY", quantity, "0.8", newClientOrderId=name)
        return bot.post(f"{ORDER}/cancelReplace", **mode, **order)

    await bot.post(ORDER, **limit("BUY", 10, "0.9", newClientOrderId="a"))
    assert await replace("a", 20, "b") == await replace("a", 20, "b")
    gone = await refusal(replace("a", 20, "c"))
    assert (gone.code, gone.body["data"]["newOrderResult"]) == (-2022, "NOT_ATTEMPTED")
    assert [one["clientOrderId"] for one in await bot.get("/api/v3/openOrders")] == ["b"]
    unnamed = limit("BUY", 10, "0.8", cancelReplaceMode="ALLOW_FAILURE")
    assert (await refusal(bot.post(f"{ORDER}/cancelReplace", **unnamed))).code == -1102
    half = await refusal(replace("b", 10**6, "c"))
    assert (half.status, half.code, half.body["data"]["cancelResult"]) == (409, -2021, "SUCCESS")


@pytest.mark.long
async def test_lists_begin_at_an_id_or_a_time_or_else_end_with_the_newest(bot, maker, outcry_node):
    await maker.confirm(await maker.sell("XOM-USD", 500, 1))
    for quantity in (10, 11, 12, 13):
        await bot.post(ORDER, **market("BUY", quantity))
        outcry_node.advance(1)
    for route, parameter, field in ("myTrades", "fromId", "id"), ("allOrders",) + ("orderId",) * 2:
        path = f"/api/v3/{route}"
        rows = await bot.get(path, **XOM)
        span = {"startTime": rows[1]["time"], "endTime": rows[2]["time"]}
        assert len(rows) == 4
        assert await bot.get(path, **XOM, limit=2) == rows[2:]
        assert await bot.get(path, **XOM, limit=2, **{parameter: rows[1][field]}) == rows[1:3]
        assert await bot.get(path, **XOM, **{parameter: 0}) == rows
        assert await bot.get(path, **XOM, **{parameter: 10**6}) == []
        assert await bot.get(path, **XOM, **span) == rows[1:3]


@pytest.mark.long
async def test_cancelling_all_includes_stops_and_orders_of_other_programs(bot, owner):
    await owner.confirm(await owner.buy("XOM-USD", 10, "0.5"))
    await bot.post(ORDER, **market("SELL", 10, type="TAKE_PROFIT", stopPrice=2))
    cancelled = await bot.delete("/api/v3/openOrders", **XOM)
    assert [one["type"] for one in cancelled] == ["LIMIT", "TAKE_PROFIT"]
    found = await bot.get(ORDER, **XOM, origClientOrderId=cancelled[0]["clientOrderId"])
    assert found["orderId"] == cancelled[0]["orderId"]
    assert await owner.orders() == await owner.waiting_orders() == []
