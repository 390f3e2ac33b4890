"""A node takes as much work on credit as the network has lately executed in a second."""

import pytest

from outcry.exchange.envelope import seal_envelope
from outcry.exchange.protocol import NEWEST
from outcry.exchange.types.actions import CancelAll
from outcry.exchange.work.allowances import Allowances
from outcry.node.orders import forecast, gate
from tests.node.api.api_world import Trader, open_world
from tests.node.orders.test_gate import cancels, told

WINDOW = 4
RICH, *POOR = (Trader(number) for number in range(41, 50))


@pytest.fixture
async def world(tmp_path, monkeypatch):
    monkeypatch.setattr(gate, "PLACES_ITEMS_MIN", WINDOW)
    async with open_world(tmp_path, validators=4, version=NEWEST) as made:
        await made.fund(RICH, *POOR)
        for one in POOR:
            allowance(made, one).set_funds(0, made.node.exchange.time_ms)
            allowance(made, one).spent = 0
        later_ms = gate._now_ms() + 60_000
        made.node.intake._gate._now_ms = lambda: later_ms
        yield made


def allowance(world, who):
    exchange = world.node.exchange
    return exchange.context.the(Allowances).table.of(exchange.accounts.known(who.address))


def sealed(world, *senders):
    group = world.node.unsealing.groups.of(1)
    return [
        seal_envelope(one.key, world.network, one.address, nonce, 99, [CancelAll(None)], group)
        for nonce, one in enumerate(senders, 50)
    ]


async def submit(world, *senders):
    return told(await world.node.submit(sealed(world, *senders)))


async def test_a_full_window_stops_only_sealed_envelopes_on_credit(world):
    assert await submit(world, *POOR[:5]) == ["taken"] * WINDOW + ["E117"]
    assert await submit(world, POOR[5], RICH) == ["E117", "taken"]
    assert told(await world.node.submit(cancels(world, 1, POOR[5]))) == ["taken"]


async def test_owners_who_have_had_credit_leave_half_of_the_window_to_others(world):
    for one in POOR[:3]:
        allowance(world, one).charge(10, world.node.exchange.time_ms)
    assert await submit(world, *POOR[:5]) == ["taken", "taken", "E117", "taken", "taken"]


async def test_the_window_grows_with_what_is_executed(world):
    await world.node.submit(cancels(world, 6, RICH))
    await world.block()
    assert await submit(world, *POOR) == ["taken"] * 6 + ["E117"] * 2


async def test_one_owner_cannot_fill_the_window(world, monkeypatch):
    monkeypatch.setattr("outcry.node.orders.backlog.OWNER_ITEMS_MAX", 1)
    await world.node.submit(cancels(world, 20, RICH))
    assert await submit(world, POOR[0]) == ["taken"]


async def test_one_validator_cannot_fill_the_window(world):
    await world.node.intake.take(dict.fromkeys(sealed(world, *POOR[1:]), 1))
    assert await submit(world, POOR[0]) == ["taken"]


def test_the_average_follows_the_throughput_and_fades_at_rest():
    pace = forecast.Forecast()
    for now_ms in range(0, 10_000, 50):
        pace.executed(10, 0, now_ms)
    assert pace.recent(10_000) == pytest.approx(200, rel=0.05)
    assert pace.recent(20_000) < 1
