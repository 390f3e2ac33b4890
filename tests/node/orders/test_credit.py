"""A node takes work that no fee has paid for only as fast as the network executes it."""

from contextlib import suppress

import pytest

from outcry.exchange.envelope import seal_envelope
from outcry.exchange.orders.commitments import Commitments
from outcry.exchange.types.actions import Cancel, CancelAll
from outcry.exchange.work.allowance import SCALE
from outcry.exchange.work.allowances import Allowances
from outcry.exchange.work.scheduler import SEALED_WORK
from outcry.node.faults import NetworkBusy
from outcry.node.orders.backpressure import congestion, credit, gate
from tests.node.api.api_world import Trader, buy, open_world
from tests.node.orders.test_gate import cancels, told

WINDOW = 4
RICH, *POOR = (Trader(number) for number in range(41, 50))


@pytest.fixture
async def world(tmp_path, monkeypatch):
    monkeypatch.setattr(credit, "INITIAL_ITEMS", WINDOW // 2)
    monkeypatch.setattr(gate, "_now_ms", lambda: 0)
    async with open_world(tmp_path, validators=4) as made:
        await made.fund(RICH, *POOR)
        for one in POOR:
            allowance(made, one).set_funds(0, made.node.exchange.time_ms)
            allowance(made, one).spent = 0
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
    assert await submit(world, *POOR[:5]) == ["taken"] * WINDOW + ["E497"]
    assert await submit(world, POOR[5], RICH) == ["E497", "taken"]
    assert told(await world.node.submit(cancels(world, 1, POOR[5]))) == ["taken"]


async def test_owners_who_have_had_credit_leave_half_of_the_window_to_others(world):
    for one in POOR[:3]:
        allowance(world, one).charge(10, world.node.exchange.time_ms)
    assert await submit(world, *POOR[:5]) == ["taken", "taken", "E497", "taken", "taken"]


async def test_large_envelopes_leave_half_of_the_window_to_short_seals(world):
    batches = [one.sign(world.network, *[buy(1, 1)] * 64) for one in POOR[:3]]
    assert told(await world.node.submit(batches)) == ["taken", "taken", "E497"]
    assert await submit(world, POOR[3]) == ["taken"]


async def test_one_owner_cannot_fill_the_window(world):
    allowance(world, POOR[1]).charge(10, world.node.exchange.time_ms)
    assert await submit(world, *[POOR[0]] * 3, POOR[1]) == ["taken", "taken", "E497", "taken"]


async def test_a_block_frees_the_places_of_its_envelopes(world):
    await submit(world, *POOR[:WINDOW])
    await world.block()
    assert await submit(world, *POOR[WINDOW:]) == ["taken"] * WINDOW


async def test_what_validators_push_takes_no_places(world):
    await world.node.intake.take(dict.fromkeys(sealed(world, *POOR[1:]), 1))
    assert await submit(world, POOR[0]) == ["taken"]


@pytest.mark.parametrize("who", [RICH, POOR[0]])
async def test_the_account_that_relays_payments_needs_no_places(world, monkeypatch, who):
    monkeypatch.setattr(world.node.intake._gate, "_own_account", who.address)
    assert await submit(world, *[who] * 12, *POOR[1:5]) == ["taken"] * 16


async def test_money_alone_covers_only_a_window_which_doubles_with_its_use(world):
    wires = sealed(world, *[RICH] * 25)
    assert told(await world.node.submit(wires[:9])) == ["taken"] * 8 + ["E498"]
    assert await submit(world, POOR[0]) == ["taken"]
    assert told(await world.node.submit(cancels(world, 1, RICH))) == ["taken"]
    await world.block()
    assert told(await world.node.submit(wires[8:])) == ["taken"] * 16 + ["E498"]


async def test_saved_fees_cover_envelopes_beyond_the_window(world):
    allowance(world, RICH).spent = -4 * SEALED_WORK * SCALE
    assert await submit(world, *[RICH] * 13) == ["taken"] * 12 + ["E498"]


@pytest.mark.parametrize("who", [RICH, POOR[0]])
async def test_reveals_that_are_due_need_no_room_in_any_window(world, monkeypatch, who):
    await submit(world, *POOR[1:])
    monkeypatch.setattr(Commitments, "count_due", lambda *_: 3)
    assert await submit(world, *[who] * 12) == ["taken"] * 11 + ["E498"]


async def test_an_owner_with_a_full_window_can_cancel_its_orders_in_a_batch(world):
    await world.do(RICH, *[buy(1, 1)] * 20)
    await submit(world, *[RICH] * 8)
    batches = [RICH.sign(world.network, *[one] * 20) for one in (buy(1, 1), Cancel(0, 1))]
    assert told(await world.node.submit(batches)) == ["E498", "taken"]


class Flooded:
    """A window with its own clock, and clients who always have more to send."""

    def __init__(self):
        self.now_ms = 0
        self.window = credit.CreditWindow(lambda: self.now_ms)

    def fill(self, most=100_000, owner=b"client"):
        taken = []
        with suppress(NetworkBusy):
            while len(taken) < most:
                name = b"%s/%d/%d" % (owner, self.now_ms, len(taken))
                self.window.take(name, owner, is_first=False)
                taken.append(name)
        return taken

    def round_trip(self, least_ms, each_ms, **more):
        batch = self.fill(**more)
        self.now_ms += least_ms + each_ms * len(batch)
        self.window.executed(batch, least_ms)
        return len(batch)


@pytest.mark.parametrize("least_ms", [50, 1_500])
def test_the_delay_settles_at_its_target_whatever_envelopes_cost(least_ms):
    node = Flooded()
    for each_ms in 1, 50, 5:
        *_, count = (node.round_trip(least_ms, each_ms) for _ in range(12))
        assert count * each_ms == pytest.approx(congestion.TARGET_MS, rel=0.2)


def test_a_slow_network_still_gives_some_credit():
    node = Flooded()
    assert [node.round_trip(50, 900) for _ in range(3)] == [8, 2, 2]


def test_a_window_that_is_hardly_used_does_not_grow():
    node = Flooded()
    for _ in range(100):
        node.round_trip(50, 0, most=1)
    assert len(node.fill()) == credit.INITIAL_ITEMS


def test_envelopes_that_are_never_executed_free_their_places():
    node = Flooded()
    node.fill()
    node.now_ms += congestion.HELD_MS_MAX
    assert not node.fill()
    node.now_ms += 1
    assert len(node.fill()) == credit.INITIAL_ITEMS
