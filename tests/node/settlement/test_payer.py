"""Validators pay small withdrawals at once, and the others when their rollup block is final."""

from contextlib import ExitStack

import pytest
import trio
from structlog.testing import capture_logs

from outcry.node.settlement import payer
from outcry.settlement.deploying.preparation import EXTENSION_S
from outcry.settlement.faults import ChainUnreachable
from tests.node.settlement.paying import LARGE, SMALL, TURN_S, WINDOW_S, Paying
from tests.node.settlement.test_anchor import evm as evm

pytestmark = pytest.mark.long


@pytest.fixture
def paying(evm, tmp_path):
    async def start(version=3):
        made = stack.enter_context(Paying(evm, tmp_path, version))
        for house in made.houses:
            await house.start()
        return made

    with ExitStack() as stack:
        yield start


@pytest.fixture
def clock():
    return trio.testing.MockClock(rate=1)


@pytest.mark.parametrize(("version", "at_once"), [(2, 0), (3, 0b101)])
async def test_what_has_to_wait_costs_no_gas_and_no_warning(paying, version, at_once):
    net = await paying(version)
    with capture_logs() as logs:
        await net.send(1, SMALL, LARGE, SMALL)
        assert await net.chain.claimed(1) == at_once
        await net.send(2, LARGE)
        await net.step()
        assert net.transactions() == [0, 1 + bool(at_once), 1, 0]
        await net.skip(WINDOW_S)
        await net.step()
    assert await net.chain.claimed_of([1, 2]) == {1: 0b111, 2: 1}
    assert net.transactions() == [0, 2 + bool(at_once), 2, 0]
    assert [one for one in logs if one["log_level"] in ("warning", "error")] == []


async def test_the_next_sender_pays_what_the_last_one_has_left(paying):
    net = await paying()
    await net.commit(1, SMALL)
    await net.send(2)
    assert await net.chain.claimed(1) == 1


async def test_a_backlog_is_paid_after_an_alarm_and_a_restart(paying, monkeypatch):
    monkeypatch.setattr(payer, "PAYOUTS_LATE_MAX", 1)
    monkeypatch.setattr(payer, "BACKLOG_ITEMS_MAX", 3)
    net, numbers = await paying(), range(1, 7)
    for number in numbers:
        await net.commit(number, LARGE)
    await net.alarm(1)
    await net.skip(WINDOW_S)
    await net.step()
    assert net.transactions() == [0] * 4
    await net.skip(EXTENSION_S)
    net.anchors = [net.new_anchor(place) for place in range(4)]
    for _ in range(4):
        await net.step()
    assert await net.chain.claimed_of(numbers) == dict.fromkeys(numbers, 1)
    assert net.transactions() == [1, 2, 2, 1]


async def test_a_payout_is_tried_again_after_an_outage(paying, clock, monkeypatch):
    async def fail(*_):
        raise ChainUnreachable("no answer")

    net = await paying()
    await net.commit(1, LARGE)
    await net.skip(WINDOW_S)
    with monkeypatch.context() as patch:
        patch.setattr(net.anchors[1].chain, "pay_out", fail)
        await net.anchors[1].step()
    for paid in (0, 1):
        await net.anchors[1].step()
        assert await net.chain.claimed(1) == paid
        clock.jump(TURN_S)


async def test_nothing_is_paid_of_a_forged_rollup_block_with_the_true_withdrawals(paying):
    net = await paying()
    await net.commit(1, SMALL, balance_root=b"?" * 32)
    await net.commit(2, SMALL)
    await net.skip(WINDOW_S)
    for anchor in net.anchors:
        anchor._payer.note_final(2)
        await anchor._payer.pay_due()
    assert await net.chain.claimed_of([1, 2]) == {1: 0, 2: 1}
