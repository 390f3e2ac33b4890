"""Names and rooms as a node tells them, and as the SDK asks for them."""

import pytest

from outcry.answers.accounts import NAMES_ITEMS_MAX
from outcry.client import RefusedByNode
from outcry.exchange.types.faults import MalformedEnvelope, NoStaking
from outcry.features.names.rules import REST_MS
from outcry.features.names.types import NamesResting
from outcry.features.rooms.rules import bond_units
from tests.node.api.api_client import connected
from tests.node.api.api_world import STAKE_MIN, Trader
from tests.node.api.routes.test_api_orders import done, trading
from tests.node.api.test_api_stream import serving

BOND = bond_units(STAKE_MIN)


@pytest.fixture
async def world(tmp_path):
    async with serving(tmp_path) as world:
        world.alice, world.bob = Trader(1), Trader(2)
        await world.fund(world.alice, world.bob)
        yield world


async def test_people_find_each_other_by_their_names(world):
    async with connected(world) as stream, trading(world) as trader:
        await stream.subscribe("account", account=world.alice.hex)
        for name in ("ann", "alice"):
            await done(trader, await trader.names.take(name))
            (event,) = (await stream.hear())["data"]["events"]
            assert (event["type"], event["name"]) == ("named", name)
        assert event["left"] == "ann"
        assert await trader.names.account_of("alice") == world.alice.address
        for name in ("ann", "nobody", "no-name"):
            with pytest.raises(RefusedByNode, match="no account is called") as unknown:
                await trader.names.account_of(name)
            assert unknown.value.code == "E474"
        view = await trader.account(world.alice.address)
        assert (view.name, view.resting_names[0].name) == ("alice", "ann")
        assert view.resting_names[0].until_ms == event["until_ms"] > REST_MS
        with pytest.raises(MalformedEnvelope, match="lowercase letters"):
            await trader.names.take("Alice")
        with pytest.raises(NamesResting, match="repeat this after 20"):
            await trader.names.take("alina")
        for name in ("alice", "ann", ""):
            await done(trader, await trader.names.take(name))


async def test_many_names_are_asked_for_at_once(world):
    async with trading(world) as trader:
        await done(trader, await trader.names.take("alice"))
        strangers = [f"0x{number:040x}" for number in range(2 * NAMES_ITEMS_MAX)]
        shown = "0x" + world.alice.address.hex().upper()
        found = await trader.names([*strangers, shown, world.bob.hex, shown])
        assert found == {shown: "alice"}
        assert await trader.names([]) == {}
        with pytest.raises(RefusedByNode) as wrong:
            await trader.names(["alice"])
        assert wrong.value.code == "E401"


async def test_a_community_has_a_room_beside_those_of_the_markets(world):
    async with connected(world) as stream, trading(world) as trader:
        markets = await trader.rooms()
        assert [room.owner for room in markets] == [None] * 6  # three spot, three perpetual
        await stream.subscribe("account", account=world.alice.hex)
        opened = {"slow_s": 1.5, "keep_hours": 24, "moderators": [world.bob.address]}
        await done(trader, await trader.rooms.set_room("#lounge", "All are welcome", **opened))
        (event,) = (await stream.hear())["data"]["events"]
        *others, room = await trader.rooms()
        assert others == markets
        assert (room.name, room.owner, room.about) == (
            "#lounge",
            world.alice.hex,
            "All are welcome",
        )
        assert (room.slow_ms, room.keep_hours) == (1_500, 24)
        assert (room.moderators, room.bond) == ([world.bob.hex], BOND)
        assert (event["type"], event["room"]["since_ms"]) == ("room_set", room.since_ms)
        for wrong in ({"name": "Lounge"}, {"about": "two\nlines"}, {"slow_s": 3_601}):
            with pytest.raises(MalformedEnvelope):
                await trader.rooms.set_room(**({"name": "lounge"} | wrong))
        await done(trader, await trader.rooms.close_room("lounge"))
        (event,) = (await stream.hear())["data"]["events"]
        assert (event["type"], event["room"]) == ("room_closed", "#lounge")
        assert await trader.rooms() == markets


async def test_where_there_are_no_stakes_nothing_is_sent(tmp_path):
    async with serving(tmp_path, staked=False) as world:
        await world.fund(Trader(1))
        async with trading(world) as trader:
            for ask in (trader.rooms.set_room, trader.rooms.close_room):
                with pytest.raises(NoStaking):
                    await ask("lounge")
