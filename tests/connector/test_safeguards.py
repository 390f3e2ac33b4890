"""The connector's key, its dead man's switch, and what keeps it from starting."""

import pytest
import trio
from msgspec.structs import replace

from outcry.client import RefusedByNode, Scope, Trader
from outcry.client.faults import AlreadyRunning, NodeUnreachable
from outcry.connector.faults import ConnectorKeyInvalid, ConnectorKeyTooStrong, ConnectorPortTaken
from outcry.connector.keys import check_key
from outcry.exchange.types.actions import Withdraw
from tests.connector.bot import events, limit, refusal, running
from tests.waiting import WAIT_S

pytestmark = pytest.mark.long


async def start(node, profile, **options):
    async with running(node.url, profile, **options):
        pass


async def test_the_key_cannot_withdraw(node, profile):
    key = profile.key()
    async with Trader.connect(node.url, key.wallet(), sealed=False) as own:
        with pytest.raises(RefusedByNode) as refused:
            await own.acting_for(key.account).batch([Withdraw(0, 10**6, own.address)])
    assert refused.value.code == "E109"


async def test_a_key_that_can_withdraw_is_refused(owner, maker):
    await owner.confirm(await owner.authorize(key=maker.wallet.trading.public))
    for trader in owner, maker.acting_for(owner.address):
        with pytest.raises(ConnectorKeyTooStrong):
            await check_key(trader, print)


async def test_the_key_warns_before_it_expires_and_is_renewed_while_in_use(
    outcry_node, profile, owner
):
    await profile.authorize(owner, 120)
    async with running(outcry_node.url, profile) as bot:
        assert any("expires in" in warning for warning in bot.warnings)
        outcry_node.advance(130, step=130)
        assert (await refusal(bot.post("/api/v3/order", **limit("BUY", 10, 1)))).code == -2015
        await profile.authorize(owner, 120)
        assert (await bot.post("/api/v3/order", **limit("BUY", 10, 1)))["status"] == "NEW"


async def test_a_revoked_key_is_never_authorized_again(node, profile, owner):
    revoked = profile.key()
    wallet = revoked.wallet()
    await owner.confirm(
        await owner.authorize(Scope(0), key=wallet.trading.public, broker=wallet.account)
    )
    with pytest.raises(ConnectorKeyInvalid):
        await start(node, profile)
    assert await profile.authorize(owner, 120) != revoked


async def test_a_connector_needs_its_journal_and_its_port_for_itself(node, profile):
    with pytest.raises(ConnectorPortTaken):
        await start(node, profile, port=int(node.url.split(":")[2]))
    async with running(node.url, profile):
        with pytest.raises(AlreadyRunning):
            await start(node, profile)


async def test_a_start_at_a_stalled_node_says_why_it_waits(node, profile, monkeypatch):
    status = Trader.status

    async def stalled(trader):
        return replace(await status(trader), stalled_s=60)

    monkeypatch.setattr(Trader, "status", stalled)
    async with running(node.url, profile) as bot:
        assert "outcry status" in bot.warnings[0]


async def test_an_outage_is_reported_once_and_so_is_its_end(node, profile, monkeypatch):
    stream, failures = Trader.stream, [NodeUnreachable(node.url, "it is down")] * 2

    def failing(trader, channel, **key):
        if channel == "account" and failures:
            raise failures.pop()
        return stream(trader, channel, **key)

    monkeypatch.setattr(Trader, "stream", failing)
    async with running(node.url, profile) as bot:
        outage, end = (warning for warning in bot.warnings if "the account" in warning)
    assert "it is down" in outage
    assert end.startswith("following the account again")


async def test_the_exchange_cancels_the_orders_of_a_silent_bot(outcry_node, profile, owner):
    async with running(outcry_node.url, profile, cancel_after_s=3_600) as bot:
        await bot.post("/api/v3/order", **limit("BUY", 10, 1))
        with trio.fail_after(WAIT_S):
            while not (await owner.account(owner.address)).cancel_at_ms:
                pass
    assert len(await owner.orders()) == 1
    outcry_node.advance(3_700, step=1_850)
    assert await owner.orders() == []


async def test_a_countdown_cancels_the_orders_of_one_market(node, profile):
    async with running(node.url, profile, cancel_after_s=3_600) as bot:
        for symbol, price in ("BTCUSD", 59_000), ("ETHUSD", 2_900):
            await bot.post("/fapi/v1/order", **limit("BUY", 1, price, symbol))
        async with bot.user_data(futures=True) as socket:
            await bot.post("/fapi/v1/countdownCancelAll", symbol="ETHUSD", countdownTime=0)
            await bot.post("/fapi/v1/countdownCancelAll", symbol="BTCUSD", countdownTime=1)
            await events(socket, 1, "ORDER_TRADE_UPDATE")
        assert [one["symbol"] for one in await bot.get("/fapi/v1/openOrders")] == ["ETHUSD"]
