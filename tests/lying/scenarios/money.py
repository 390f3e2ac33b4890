"""Payments, withdrawals, deposits and the rights of keys."""

from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from outcry.client import Scope, Trader, Wallet
from outcry.client.faults import ClientFault
from outcry.exchange.envelope import Authorization
from outcry.exchange.types.actions import Pay
from tests.lying.judge import Intent
from tests.lying.scenario import Scenario, both, confirmed
from tests.lying.world import PASSPHRASE, User

PROGRAM = "11" * 32
OTHER_KEY = Wallet.from_hex(PROGRAM).trading.public


async def pay_friend(trader: Trader, user: User) -> Any:
    return await trader.pay("USD", 100, user.friend)


async def pay_by_name(trader: Trader, _user: User) -> Any:
    return await trader.pay("USD", 100, await trader.names.account_of("friend"))


async def send_signed(trader: Trader, user: User) -> None:
    wire = await trader.sign([Pay(1, 100 * 10**6, user.friend)])
    for _ in range(2):  # the same bytes may be sent again
        await trader.send_many([wire])


async def withdraw_once(trader: Trader, _user: User) -> None:
    async with trader.withdrawing(trader.withdrawal("USD", 100)) as sent:
        await trader.confirm(sent)


async def order_once(trader: Trader, _user: User) -> None:
    async with trader.once([trader.order("XOM-USD", "buy", 100, "1.01")]) as sent:
        await trader.confirm(sent)


async def order_twice_with_one_nonce(trader: Trader, _user: User) -> Any:
    orders = [trader.order("XOM-USD", "buy", 100, "1.01")]
    with suppress(ClientFault):
        return await confirmed(trader, trader.batch_with_nonce(orders, 0))
    return await trader.batch_with_nonce(orders, 0)


async def open_subaccount(trader: Trader, _user: User) -> Any:
    return await trader.transfer("USD", 500, 1)


async def let_key_expire(trader: Trader, user: User) -> None:
    await confirmed(trader, trader.authorize(Scope.TRADE, valid_s=1))
    user.world.node.advance(2, step=2)


async def revoke_own_key(trader: Trader, _user: User) -> Any:
    return await trader.authorize(Scope(0))


async def authorize_other(trader: Trader, _user: User) -> Any:
    return await trader.authorize(Scope.TRADE, 86_400, OTHER_KEY)


async def save_program(_trader: Trader, user: User) -> None:
    Wallet.from_hex(PROGRAM).save(user.folder / "program.json", PASSPHRASE, light=True)


async def rest_an_order(trader: Trader, _user: User) -> Any:
    return await trader.buy("XOM-USD", 100, "0.4")


def revokes(executed: Sequence[Any]) -> str | None:
    return next((f"{one} grants a scope" for one in executed if one.scope), None)


SCENARIOS = [
    Scenario("pay", pay_friend, is_resumed=True, is_proved=True),
    Scenario("pay (unsealed)", pay_friend, options={"sealed": False}),
    Scenario("account transfer", "account transfer 100 USD --to {friend}", is_proved=True),
    Scenario("once", order_once, is_resumed=True),
    Scenario(
        "authorize_if_new (revoked)",
        lambda t, _: t.authorize_if_new(),
        before=revoke_own_key,
        intent=Intent({}),
    ),
    *both("pay (by name)", pay_by_name, "account transfer", "100 USD --to friend"),
    *both("transfer (own)", open_subaccount, "account transfer", "500 USD --to 1", is_resumed=True),
    Scenario("wallet api-key", "wallet api-key {folder}/program.json", before=save_program),
    Scenario("batch_with_nonce", order_twice_with_one_nonce),
    Scenario("send_many", send_signed),
    *both("refer", lambda t, user: t.refer(user.friend), "fees refer", "friend"),
    *both("withdraw", lambda t, _: t.withdraw("USD", 100), "withdraw", "100 USD"),
    *both(
        "withdraw (to another)",
        lambda t, user: t.withdraw("USD", 100, user.friend),
        "withdraw",
        "100 USD --to {friend} --yes",
    ),
    Scenario("withdrawing", withdraw_once, is_resumed=True),
    *both(
        "request_full_rollup",
        lambda t, _: t.request_full_rollup("USD", 100),
        "wallet expedite",
        "100 USD",
    ),
    *both(
        "close_account",
        lambda t, _: t.subaccount(1).close_account(),
        "account close",
        "--account 1 --yes",
        before=open_subaccount,
    ),
    *both(
        "authorize",
        authorize_other,
        "wallet authorize",
        f"--scope trade --days 1 --key {OTHER_KEY.hex()}",
    ),
    *both(
        "authorize (revoking)",
        lambda t, _: t.authorize(Scope(0), key=OTHER_KEY),
        "wallet revoke",
        OTHER_KEY.hex(),
        before=authorize_other,
        intent=Intent({Authorization: 1}, condition=revokes),
        is_proved=True,
    ),
    *both(
        "buy (with an expired key)",
        rest_an_order,
        "order place",
        "XOM-USD buy 100 0.4 --yes",
        before=let_key_expire,
    ),
    Scenario(
        "pay (with a revoked key)",
        pay_friend,
        before=revoke_own_key,
        intent=Intent({}),
        may_fail=True,
    ),
]
