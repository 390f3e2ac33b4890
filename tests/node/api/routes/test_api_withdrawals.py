"""No number of withdrawals by strangers hides a real one, and what is paid is shown as paid."""

from contextlib import asynccontextmanager

import httpx
import pytest

from outcry.client import Viewer
from outcry.exchange.types.genesis import Token
from outcry.node.settlement.claims import LOOKED_AT_ITEMS_MAX, WITHDRAWALS_ITEMS_MAX, dust_units
from tests.node.api.api_world import Trader, withdraw
from tests.node.api.routes.test_api_waiting_orders import http
from tests.node.api.test_api_stream import serving

GIFT = 10**7  # no dust
BATCHES = LOOKED_AT_ITEMS_MAX // 64 + 1


async def cut_rollup(world):
    """Dust causes no rollup block, so a bystander withdraws more."""
    await world.do(world.bystander, withdraw(0, GIFT, world.bystander.address))


@asynccontextmanager
async def flooded(directory, units):
    """Alice withdraws one unit and gets a gift; then a stranger sends her many times `units`."""
    async with serving(directory) as world:
        world.alice, world.stranger = alice, stranger = Trader(1), Trader(2)
        world.bystander = Trader(3)
        await world.fund(alice, stranger, world.bystander)
        await world.do(alice, withdraw(0, 1, alice.address))
        await cut_rollup(world)
        await world.do(stranger, withdraw(0, GIFT, alice.address))
        for _ in range(BATCHES):
            await world.do(stranger, *[withdraw(0, units, alice.address)] * 64)
            await cut_rollup(world)
        async with httpx.AsyncClient(base_url=http(world), trust_env=False) as client:

            async def get(who=alice, **query):
                return (
                    await client.get(f"/v1/accounts/{who.hex}/withdrawals", params=query)
                ).json()

            yield world, get


def places(claims):
    return [(claim["rollup"], claim["index"]) for claim in claims]


@pytest.mark.long
async def test_a_client_without_a_cursor_finds_what_is_real_behind_dust(tmp_path):
    async with flooded(tmp_path, 2) as (_, get):
        told = await get()
    real = [claim["units"] for claim in told["withdrawals"] if not claim["is_dust"]]
    assert (real, len(told["withdrawals"])) == ([GIFT, 1], WITHDRAWALS_ITEMS_MAX)


@pytest.mark.long
async def test_it_finds_its_own_behind_large_ones_too_and_sees_it_paid(tmp_path):
    async with flooded(tmp_path, GIFT) as (world, get):
        own = (await get())["withdrawals"][-1]
        world.node.vault.paid.update(places([own]))
        later = (await get())["withdrawals"][-1]
    assert (own["units"], own["state"], later) == (1, "payable", own | {"state": "paid"})


@pytest.mark.long
async def test_pages_have_each_withdrawal_once(tmp_path):
    async with flooded(tmp_path, 2) as (world, get):
        for who, name, count in ((world.alice, "withdrawals", 2), (world.stranger, "given", 1)):
            found, page = [], await get(who)
            while page["next"] is not None:
                page = await get(who, before=page["next"], limit=150)
                found += places(page[name])
            assert found == sorted(set(found), reverse=True)
            assert len(found) == 64 * BATCHES + count
        page = await get(dust="false")
        assert ([claim["units"] for claim in page["withdrawals"]], page["next"]) == (
            [GIFT, 1],
            None,
        )
        assert (await get(limit=WITHDRAWALS_ITEMS_MAX + 1))["error"]["code"] == "E401"


@pytest.mark.long
async def test_the_sdk_reads_all_pages_and_none_of_dust_unless_asked(tmp_path):
    async with flooded(tmp_path, 2) as (world, _), Viewer.connect(http(world)) as viewer:
        alice, before = world.alice.address, viewer.http_statistics().attempts
        assert [claim.units for claim in await viewer.account_withdrawals(alice)] == [GIFT, 1]
        assert viewer.http_statistics().attempts == before + 2
        assert len(await viewer.account_withdrawals(alice, dust=True)) == 64 * BATCHES + 2
        given = await viewer.account_withdrawals_to_others(world.stranger.address)
        assert len(given) == 64 * BATCHES + 1


@pytest.mark.long
async def test_withdrawals_of_many_rollup_blocks_are_all_shown_as_paid(tmp_path):
    async with serving(tmp_path) as world, Viewer.connect(http(world)) as viewer:
        alice = Trader(1)
        await world.fund(alice)
        for _ in range(40):
            await world.do(alice, withdraw(0, GIFT, alice.address))
        found = await viewer.account_withdrawals(alice.address)
        world.node.vault.paid = {(claim.rollup, claim.index) for claim in found}
        later = await viewer.account_withdrawals(alice.address)
    assert len({claim.rollup for claim in found}) == 40
    assert [claim.state for claim in later] == ["paid"] * 40


@pytest.mark.parametrize(
    ("token", "units"),
    [
        (Token("USD", 6, 10**4, 10**6), 10**6),
        (Token("USD", 6, 10**4, 0), 500_000),
        (Token("BTC", 8), 10_000),
        (Token("ONE", 0), 1),
    ],
)
def test_dust_follows_from_what_the_genesis_says_of_a_token(token, units):
    assert dust_units(token) == units
