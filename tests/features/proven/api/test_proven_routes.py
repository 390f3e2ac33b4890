"""Routes and channels of proven markets; each answer is held against the OpenAPI document."""

import pytest
import trio
from msgspec.structs import replace

from outcry.client import Viewer
from outcry.exchange.types.actions import Side
from outcry.features.proven.service import routes, views
from outcry.features.proven.types import events
from outcry.features.proven.types.actions import CancelProven
from outcry.features.proven.types.reports import ProvenConditionReport
from outcry.features.states.types.slots import Target
from outcry.node.api.channels import watched
from tests.features.proven.api.served import columns, open_served
from tests.features.proven.rules.world import ALICE, BOB, LOCATION, MARKET, UNITS
from tests.node.api.api_client import WAIT_S, connected
from tests.node.api.api_perpetual_world import open_asked
from tests.node.api.routes.test_api_waiting_orders import http

SYMBOL = MARKET.symbol
BOOK, TRADES = (f"/v1/proven/markets/{SYMBOL}/{name}" for name in ("book", "trades"))


@pytest.fixture
async def api(tmp_path, monkeypatch):
    monkeypatch.setattr(watched, "LOOK_INTERVAL_S", 0)
    async with open_served(tmp_path) as api:
        yield api


async def test_without_a_state_lists_are_empty_and_markets_are_refused(tmp_path):
    async with open_asked(tmp_path) as api:
        assert (await api.read("/v1/proven"))["operated"] is None
        for rest, name in ("", "accounts"), ("/orders", "orders"), ("/history", "entries"):
            assert (await api.read(f"/v1/owners/{api.alice.hex}/proven{rest}"))[name] == []
        assert {(await api.refusal(path))[1] for path in (BOOK, TRADES)} == {"E787"}


async def test_the_status_has_terms_and_backlog_and_says_why_markets_wait(api, monkeypatch):
    monkeypatch.setattr(views, "SHOWN_BLOCKS_MAX", 2)
    for _ in range(2):
        await api.enter(*[api.entry(ALICE, Target.OWN, 0, 1)] * 10)
    state = (await api.read("/v1/proven"))["operated"]
    assert int(state["domain"], 16) == api.ledger.domain
    assert columns(state["tokens"], "number token symbol") == [(0, 1, "BTC"), (1, 0, "USD")]
    assert columns(state["pending"], "block state slots") == [(2, "matched", 8), (3, "matched", 8)]
    assert columns([state], "final_blocks pending_blocks pending_slots") == [(1, 3, 17)]
    assert state["waiting"] == "17 slots wait for proofs"


async def test_an_order_passes_through_all_five_states(api):
    async def state():
        order = await api.read(f"/v1/proven/accounts/{ALICE}/orders/1")
        assert {fill["state"] for fill in order["fills"]} <= {order["state"]}
        return order["state"]

    await api.enter(api.entry(BOB, Target.OWN, 0, 1))
    await api.reach(2, "committed")
    await api.place(ALICE, Side.SELL)
    seen = [await state()]
    await api.place(BOB, Side.BUY)
    for step in (3,), (3, "committed"), (3, "proved"), (2, "proved"):
        await api.reach(*step)
        seen.append(await state())
    assert seen == ["open", "matched", "committed", "proved", "final"]


async def test_balances_are_free_reserved_and_final(api):
    await api.trade()
    await api.enter(api.entry(ALICE, Target.WALLET, 0), api.entry(ALICE, Target.OWN, 9, 7))
    [account] = (await api.owned(ALICE))["accounts"]
    assert columns([account], "fence next_number open_orders") == [(0, 2, [1])]
    assert columns(account["balances"], "number token free reserved final") == [
        (0, 1, 0, 0, UNITS),
        (1, 0, UNITS - 500, 300, UNITS),
        (9, None, 7, 0, 0),
    ]
    await api.reach(2, "committed", "proved")
    [account] = (await api.owned(ALICE))["accounts"]
    assert columns(account["balances"], "number final") == [(1, UNITS - 200), (9, 7)]


async def test_a_trader_who_was_away_finds_which_fills_are_void(api):
    await api.trade()
    await api.reach(2, "committed", "proved")
    await api.place(BOB, Side.BUY, 10, 1)
    await api.enter(api.entry(ALICE, Target.OWN, 0, 7))
    await api.reach(3, "void")
    orders = (await api.owned(ALICE, "/orders?status=all"))["orders"]
    assert columns(orders, "state reason remaining filled void") == [("void", "revert", 0, 2, 1)]
    void = (await api.owned(ALICE, "/history?only=void"))["entries"]
    assert columns(void, "type block") == [("movement", 3), ("fill", 3)]
    moved = (await api.owned(ALICE, "/history?only=movements&limit=2"))["entries"]
    assert columns(moved, "reference units state") == [(6, 7, "matched"), (6, 7, "void")]
    assert columns((await api.read(TRADES))["trades"], "size state") == [(1, "void"), (2, "final")]


async def test_every_list_comes_in_pages(api, monkeypatch):
    monkeypatch.setattr(routes, "SHOWN_FILLS_MAX", 1)
    await api.trade()
    await api.place(BOB, Side.BUY, 10, 1)
    await api.enter(replace(api.entry(BOB, Target.REKEY), account=3))
    own = f"/v1/owners/{api.traders[BOB].hex}/proven"
    for path, name, cursor in (
        (f"{own}/orders?status=all&", "orders", "position"),
        (f"{own}/history?only=fills&", "entries", "position"),
        (f"{TRADES}?", "trades", "number"),
    ):
        newer, older = (await api.read(f"{path}limit=9"))[name]
        assert (await api.read(f"{path}limit=1"))[name] == [newer]
        assert (await api.read(f"{path}before={newer[cursor]}"))[name] == [older]
        assert (await api.read(f"{path}after={older[cursor]}"))[name] == [newer]
        assert (await api.read(f"{path}from=0"))[name] == [older, newer]
        assert (await api.read(f"{path}to=0"))[name] == []
    pages = [await api.owned(BOB, f"?limit=1&offset={offset}") for offset in (0, 1)]
    found = [(columns(page["accounts"], "state_account"), page["next"]) for page in pages]
    assert found == [([(BOB,)], 1), ([(3,)], None)]
    order = await api.read(f"/v1/proven/accounts/{ALICE}/orders/1")
    assert (order["filled"], columns(order["fills"], "sold got fee")) == (3, [(100, 99, 1)])


async def test_a_cancelled_order_with_the_highest_fence_is_closed_under_its_exact_rank(api):
    fence = 2**24 - 1
    rank = fence << 32 | 1
    await api.place(ALICE, Side.SELL, fence=fence)
    assert columns((await api.owned(ALICE, "/orders"))["orders"], "order") == [(rank,)]
    assert columns((await api.owned(ALICE))["accounts"], "fence next_number") == [(fence, 2)]
    await api.send(ALICE, CancelProven(ALICE, rank))
    assert (await api.owned(ALICE, "/orders"))["orders"] == []
    assert (await api.read(f"/v1/proven/accounts/{ALICE}/orders/{rank}"))["state"] == "closed"


async def test_asking_for_what_is_unknown_leaves_no_trace_in_the_ledger(api):
    assert (await api.refusal("/v1/proven/accounts/77/orders/1"))[:2] == (404, "E893")
    assert (await api.refusal("/v1/proven/markets/BTC-USD/book"))[::2] == (404, "see /v1/proven")
    assert (await api.read(f"/v1/owners/0x{'77' * 20}/proven"))["accounts"] == []
    assert (set(api.ledger.sequencer._live), len(api.ledger.accounts)) == ({ALICE, BOB}, 2)


async def test_each_channel_tells_of_a_trade_as_its_route_does(api):
    await api.trade()
    async with connected(api.world) as client:
        await client.subscribe("proven")
        await client.subscribe("proven_book", market=SYMBOL)
        earlier = (await client.subscribe("proven_trades", market=SYMBOL))["data"]["trades"]
        await api.place(BOB, Side.BUY, 10, 1)
        heard = dict(columns([await client.hear() for _ in range(3)], "channel data"))
    assert heard["proven"] == await api.read("/v1/proven")
    assert heard["proven_book"] == await api.read(BOOK)
    assert heard["proven_book"]["asks"] == [[10, 2]]
    assert heard["proven_trades"]["trades"] + earlier == (await api.read(TRADES))["trades"]


async def test_the_sdk_reads_every_event_of_an_owner(api):
    async with (
        Viewer.connect(http(api.world)) as viewer,
        viewer.stream("account", account=api.traders[ALICE].hex) as updates,
    ):
        fields, kinds = {}, events.AccountEvent.kinds()
        with trio.fail_after(WAIT_S):
            await anext(updates)
            await api.trade()
            await api.send(ALICE, api.payment(ALICE, 9, target=Target.WALLET))
            await api.enter(api.entry(ALICE, Target.REKEY), api.entry(ALICE, Target.OWN, 9, 7))
            await api.reach(2, "void")
            while "proven_voided" not in fields:
                update = await anext(updates)
                fields |= {one.name: one.fields for one in update.events}
                assert all(update.events_of(kinds[one.name]) for one in update.events)
    nobodys = {"proven_block_changed", "proven_condition_changed"}
    assert set(fields) == {name for name in kinds if name.startswith("proven_")} - nobodys
    assert columns([fields["proven_placed"]], "side lifetime") == [("sell", "gtc")]
    assert fields["proven_voided"]["orders"] == "1,3"
    assert "token" not in fields["proven_moved"]


async def test_an_owners_value_includes_the_proven_ledger_until_it_is_closed(api):
    async def value():
        found = await api.read(f"/v1/owners/{api.traders[ALICE].hex}/value?reference=USD")
        return found["points"][-1]["value"]

    before = await value()
    await api.report(ProvenConditionReport(LOCATION, "closed"))
    assert before - await value() == UNITS
