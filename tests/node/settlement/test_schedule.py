"""The API learns when the vault pays, with few calls of the chain."""

import pytest

from outcry.node.settlement import schedule as module
from outcry.settlement.deploying.preparation import EXTENSION_S
from outcry.settlement.faults import ChainUnreachable
from tests.node.settlement.paying import ALLOWANCE, LARGE, SMALL, TURN_S, WINDOW_S
from tests.node.settlement.test_anchor import evm as evm
from tests.node.settlement.test_payer import clock as clock
from tests.node.settlement.test_payer import paying as paying

pytestmark = pytest.mark.long


@pytest.fixture(autouse=True)
def _only_jumps_count(monkeypatch):
    for name in ("FRESH_S", "FINALITY_FRESH_S", "READ_DEADLINE_S"):
        monkeypatch.setattr(module, name, TURN_S)


def first_withdrawal(net, number):
    return net.houses[0].index.rollup_withdrawals(number, 1)[0]


@pytest.mark.parametrize(("version", "most"), [(2, 0), (3, (ALLOWANCE - SMALL) // 10)])
async def test_the_largest_instant_amount_is_exactly_what_the_vault_pays(paying, version, most):
    net = await paying(version)
    await net.send(1, SMALL)
    window = await net.anchors[1].schedule.window(0)
    assert (window.window_ms, window.instant_units) == (1_000 * WINDOW_S, most)
    await net.send(2, most + 1, most or 1)
    assert await net.chain.claimed(2) == (0b10 if most else 0)


async def test_an_alarm_is_shown_until_its_extension_is_over(paying, clock):
    net = await paying()
    await net.send(1, LARGE)
    await net.alarm(1)
    schedule, end_ms = net.anchors[1].schedule, 1_000 * await net.chain.payable_from(1)
    assert (await schedule.window(0)).alarm_until_ms == end_ms
    assert await schedule.outlook(first_withdrawal(net, 1)) == (False, end_ms)
    await net.skip(EXTENSION_S)
    clock.jump(TURN_S)
    assert (await schedule.window(0)).alarm_until_ms is None


async def test_repeated_questions_cost_no_calls_and_new_ones_have_a_budget(paying, monkeypatch):
    monkeypatch.setattr(module, "READS_MAX", 1)
    net, numbers = await paying(), range(1, 5)
    for number in numbers:
        await net.commit(number, LARGE)
    anchor, calls = net.anchors[0], []
    await anchor.step()
    for _ in range(2):
        await anchor.schedule.window(0)
        await anchor.schedule.claimed(numbers)
        found = [await anchor.schedule.outlook(first_withdrawal(net, one)) for one in numbers]
        calls.append(anchor.chain.statistics().calls)
    assert calls[0] == calls[1]
    ends_ms = [1_000 * await net.chain.payable_from(number) for number in (1, 4, 4, 4)]
    assert [one.final_ms for one in found] == ends_ms


async def test_a_failing_chain_is_asked_once_and_nothing_is_promised(paying, monkeypatch):
    async def fail(work):
        asked.append(work)
        raise ChainUnreachable("no answer")

    anchor, asked = (await paying()).anchors[0], []
    await anchor.step()
    monkeypatch.setattr(anchor.chain, "inspect_for_api", fail)
    assert [(await anchor.schedule.window(token)).instant_units for token in (0, 1)] == [None] * 2
    assert len(asked) == 1
