"""A refused order is no executed one, and its refusal says what to do."""

import pytest
import trio
from msgspec.structs import replace

from outcry import client
from outcry.client.orders import outcomes


@pytest.fixture
def wallet():
    return client.Wallet.create()


@pytest.mark.parametrize(
    ("side", "price", "told", "advice"),
    [
        ("buy", "1000", "needs 100 USD, and 0.0005 USD are free", "wallet deposit 99.9995 USD"),
        ("sell", "1000", "needs 0.1 BTC, and 0 BTC are free", "wallet deposit 0.1 BTC"),
        (
            "buy",
            None,
            "account's free balance does not cover",
            "deposit more, or cancel orders",
        ),
    ],
)
async def test_an_order_beyond_the_funds_says_what_is_missing(
    serve_node, wallet, side, price, told, advice
):
    node = await serve_node()
    node.outcome = {"state": "executed", "code": "", "rejections": [(0, "E105")]}
    async with client.Trader.connect(node.url, wallet) as trader:
        order = trader.order("BTC-USD", side, "0.1", price)
        sent = await trader.batch([replace(order, lifetime=client.Lifetime.GTC)])  # gets no limit
        assert (await trader.wait_executed(sent.id)).state == "executed", "as old programs know it"
        with pytest.raises(client.OrderRejected, match=told) as caught:
            await trader.confirm(sent)
    assert (caught.value.code, caught.value.rejections) == ("E105", [(0, "E105")])
    assert advice in caught.value.advice


@pytest.mark.parametrize(
    ("token", "advice"),
    [("USD", "withdraw at most 0.0005 USD"), ("BTC", "find your money with: outcry portfolio")],
)
async def test_too_large_a_withdrawal_does_not_ask_for_a_deposit(serve_node, wallet, token, advice):
    node = await serve_node()
    node.outcome = {"state": "executed", "code": "", "rejections": [(0, "E105")]}
    async with client.Trader.connect(node.url, wallet) as trader:
        sent = await trader.withdraw(token, "100", fee="0")
        with pytest.raises(client.OrderRejected) as caught:
            await trader.confirm(sent)
    assert caught.value.advice == advice


async def test_orders_that_hold_the_money_are_named_with_the_command_that_ends_them(
    serve_node, wallet
):
    node = await serve_node()
    node.outcome = {"state": "executed", "code": "", "rejections": [(1, "E105")]}
    node.reserved = 70_000
    async with client.Trader.connect(node.url, wallet) as trader:
        orders = [trader.order("BTC-USD", client.Side.BUY, "0.1", price) for price in ("1", "50")]
        with pytest.raises(
            client.OrderRejected, match=r"action 2 .* needs 5 USD.* reserve 7 USD"
        ) as told:
            await trader.subaccount(3).confirm(await trader.subaccount(3).batch(orders))
    assert "outcry order cancel-all --account 3" in told.value.advice


@pytest.mark.parametrize(
    ("code", "command"),
    [
        ("E205", "outcry book BTC-USD --depth 1"),
        ("E204", "outcry order list"),
        ("E999", "newest release"),
    ],
)
async def test_another_refusal_names_the_command_that_shows_why(serve_node, wallet, code, command):
    node = await serve_node()
    node.outcome = {"state": "executed", "code": "", "rejections": [(0, code)]}
    async with client.Trader.connect(node.url, wallet) as trader:
        with pytest.raises(client.OrderRejected) as told:
            await trader.confirm((await trader.buy("BTC-USD", "0.1", "5")).id)
    assert command in told.value.advice


async def test_a_key_without_the_scope_hears_which_command_gives_it(serve_node, wallet):
    """Nodes cannot say so earlier: nobody reads what is sealed before it has its place."""
    node = await serve_node()
    node.trading, node.scope = wallet.trading.public, int(client.Scope.TRADE | client.Scope.CHAT)
    node.outcome = {"state": "rejected", "code": "E109", "rejections": []}
    async with client.Trader.connect(node.url, wallet) as trader:
        with pytest.raises(client.RefusedByNode) as told:
            await trader.confirm(await trader.batch([trader.withdrawal("USD", "5")]))
    assert told.value.advice == "outcry wallet authorize --scope trade,withdraw,chat"


@pytest.mark.parametrize(
    "fault",
    [
        client.NodeUnreachable("http://127.0.0.1:1", "it is away"),
        client.NodeMisbehaved("http://127.0.0.1:1", "a page"),
        client.RefusedByNode("E429", "too fast", status=429),
        None,
    ],
)
async def test_a_refused_action_comes_out_even_if_no_node_explains_it(
    serve_node, wallet, monkeypatch, fault
):
    """The other actions of the envelope were carried out: nobody must believe that none was."""

    async def away(_):
        if fault is None:
            await trio.sleep_forever()
        raise fault

    node = await serve_node()
    node.outcome = {"state": "executed", "code": "", "rejections": [(1, "E105")]}
    monkeypatch.setattr(outcomes, "EXPLAINED_DEADLINE_S", 0.1, raising=False)
    async with client.Trader.connect(node.url, wallet) as trader:
        sent = await trader.batch([trader.order("BTC-USD", client.Side.BUY, "1", "9")] * 2)
        monkeypatch.setattr(trader, "account", away)
        with (
            trio.fail_after(5),
            pytest.raises(client.OrderRejected, match="does not cover") as caught,
        ):
            await trader.confirm(sent)
    assert (caught.value.code, caught.value.rejections) == ("E105", [(1, "E105")])
    assert "deposit more" in caught.value.advice


@pytest.mark.parametrize(
    "fault",
    [
        client.RefusedByNode("E429", "too fast", status=429),
        client.NodeMisbehaved("http://127.0.0.1:1", "a page"),
    ],
)
async def test_a_question_that_is_refused_is_no_refusal_of_the_order(
    serve_node, wallet, monkeypatch, fault
):
    node = await serve_node()
    async with client.Trader.connect(node.url, wallet) as trader:
        sent, ask, faults = await trader.cancel_all(), trader.envelope, [fault, fault]

        async def busy(identity, **_):
            if faults:
                raise faults.pop()
            return await ask(identity)

        monkeypatch.setattr(trader, "envelope", busy)
        assert (await trader.confirm(sent)).state == "executed"
