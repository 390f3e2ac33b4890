"""A node takes no order that would wait for long, and reports each owner's in turn."""

from types import SimpleNamespace

import httpx
import msgspec
import pytest

from outcry.exchange import admission
from outcry.exchange.envelope import envelope_id, seal_envelope
from outcry.exchange.types.actions import CancelAll, Transfer
from outcry.exchange.types.receipt import Receipt
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.node.orders.admission import arrivals
from outcry.node.orders.backpressure import backlog, forecast
from outcry.node.orders.backpressure.congestion import TARGET_MS
from tests.node.agreement.test_members import Journal
from tests.node.api.api_world import Trader, open_world
from tests.node.api.test_api_stream import serving

ROOM = 10
SHARE = 2
EVE, ADAM = Trader(41), Trader(42)


@pytest.fixture(autouse=True)
def small_room(monkeypatch):
    monkeypatch.setattr(forecast, "RESTED_PER_SECOND", ROOM * 1_000 // forecast.WAIT_MS_MAX)


@pytest.fixture
async def world(tmp_path):
    async with open_world(tmp_path, validators=4) as made:
        await made.fund(EVE, ADAM)
        yield made


def cancels(world, count, by=EVE):
    return [by.sign(world.network, CancelAll(None)) for _ in range(count)]


def told(answers):
    return ["taken" if isinstance(answer, Receipt) else answer.code for answer in answers]


async def test_an_owner_leaves_room_for_others_and_has_more_after_a_block(world):
    assert told(await world.node.submit(cancels(world, 7))) == ["taken"] * 5 + ["E498"] * 2
    assert told(await world.node.submit(cancels(world, 4, ADAM))) == ["taken"] * 3 + ["E497"]
    await world.block()
    assert told(await world.node.submit(cancels(world, 5))) == ["taken"] * 5


async def test_subaccounts_share_the_room_of_their_owner(world):
    await world.do(EVE, Transfer(0, 5, 1))
    address = subaccount_address(world.network, EVE.address, 1)
    await world.node.submit(cancels(world, 5))
    group = world.node.unsealing.groups.of(1)
    wire = seal_envelope(EVE.key, world.network, address, 50, 99, [CancelAll(None)], group)
    assert told(await world.node.submit([wire])) == ["E498"]


async def test_a_busy_node_checks_no_signatures_and_keeps_its_promises(world, monkeypatch):
    wires = cancels(world, 6)
    await world.node.submit(wires)
    checked = []
    verify = admission.ed25519.verify
    monkeypatch.setattr(
        admission.ed25519, "verify", lambda *said: checked.append(said) or verify(*said)
    )
    assert told(await world.node.submit(wires[5:])) == ["E498"]
    assert checked == []
    assert told(await world.node.submit(wires[:5])) == ["taken"] * 5, "the same bytes again"


async def test_a_node_that_is_behind_with_pushed_envelopes_takes_no_new_ones(world, monkeypatch):
    monkeypatch.setattr(arrivals, "LATE_MS", -1)
    known = cancels(world, 1)
    await world.node.submit(known)
    for sender in (1, 2):
        pushed = [b"%d" % number for number in range(arrivals.LATE_ITEMS_MIN)]
        world.node.intake.pushes.offer(msgspec.msgpack.encode(pushed), sender)
    assert told(await world.node.submit([*known, *cancels(world, 1, ADAM)])) == ["taken", "E497"]


async def test_a_validator_that_accepts_everything_does_not_close_this_node(world):
    owners = [Trader(50 + number) for number in range(4)]
    await world.fund(*owners)
    pushed = [wire for owner in owners for wire in cancels(world, ROOM, owner)]
    await world.node.intake.take(dict.fromkeys(pushed, 1))
    assert told(await world.node.submit(cancels(world, 4))) == ["taken"] * 3 + ["E497"]


@pytest.mark.parametrize(("senders", "answer"), [([1], "taken"), ([1, 2, 3], "E497")])
async def test_one_validator_cannot_feign_an_overload_with_a_late_block(
    tmp_path, monkeypatch, senders, answer
):
    clock = SimpleNamespace(ms=0)
    monkeypatch.setattr(forecast, "RESTED_PER_SECOND", 100)
    monkeypatch.setattr(forecast, "ITEMS_PER_SECOND_MIN", 2)
    async with open_world(tmp_path, validators=4) as world:
        world.node.intake._gate._now_ms = lambda: clock.ms
        await world.fund(EVE, ADAM)
        for sender in senders:
            await world.node.intake.take(dict.fromkeys(cancels(world, 30), sender))
        for height, wait_ms in (5, 0), (6, TARGET_MS + 100):
            [wire] = cancels(world, 1, ADAM)
            await world.node.submit([wire])
            clock.ms += wait_ms
            world.node.mempool.executed([envelope_id(wire, world.network)], height)
        assert told(await world.node.submit(cancels(world, 5, ADAM))) == [answer] * 5


async def test_made_up_accounts_have_one_share_of_the_reports_together(world, monkeypatch):
    monkeypatch.setattr(backlog, "SHARE_ITEMS_MAX", SHARE)
    pushed = [cancels(world, 1, Trader(60 + number))[0] for number in range(ROOM)]
    await world.node.intake.take(dict.fromkeys(pushed, 1))
    assert world.node.intake.statistics().later == ROOM - SHARE


async def test_refused_clients_are_asked_to_come_back_one_after_the_other(world):
    await world.node.submit(cancels(world, 5))
    answers = await world.node.submit(cancels(world, 40))
    pauses = [answer.retry_after_s for answer in answers]
    assert pauses == sorted(pauses)
    assert set(pauses) == {1, 2, 3, 4, 5}, "programs of the first release wait no longer"


async def test_an_owners_excess_is_journaled_at_once_and_reported_in_its_turn(world, monkeypatch):
    monkeypatch.setattr(backlog, "SHARE_ITEMS_MAX", SHARE)
    intake = world.node.intake
    intake.driver = journal = Journal()
    journal.flushed.set()
    group = world.node.unsealing.groups.of(1)
    wires = [
        seal_envelope(EVE.key, world.network, EVE.address, 70 + n, 99, [CancelAll(None)], group)
        for n in range(4)
    ]
    names = [envelope_id(wire, world.network) for wire in wires]
    world.node.unsealing._boxes._keys = {b"new key".ljust(32): bytes(32)}
    await world.node.submit(wires)
    assert [name for name, _ in journal.arrived] == names
    assert journal.later == set(names[SHARE:])
    await intake.look_again()
    assert journal.posted.pop().later == set(names[SHARE:])
    world.node.mempool.executed(names[:1], 5)
    (seen,) = journal.posted
    assert (seen.ids, seen.shut, seen.later) == ((names[SHARE],), (names[SHARE],), frozenset())


async def test_a_client_hears_for_how_long_to_wait(tmp_path):
    async with serving(tmp_path) as world, httpx.AsyncClient(trust_env=False) as http:
        await world.fund(EVE)
        url = world.url.replace("ws://", "http://").removesuffix("/stream") + "/envelopes"

        async def post(wires):
            headers = {"content-type": "application/msgpack"}
            return await http.post(url, content=msgspec.msgpack.encode(wires), headers=headers)

        results = (await post(cancels(world, 6))).json()["results"]
        assert [list(item) for item in results] == [["receipt", "last_valid"]] * 5 + [["error"]]
        refused = await post(cancels(world, 2))
        assert (refused.status_code, refused.headers["retry-after"]) == (429, "1")
        assert refused.json()["error"]["next"].startswith("send the same signed envelope again")
