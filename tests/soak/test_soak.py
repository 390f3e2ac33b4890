"""The checks of the soak test can fail. `make soak` runs the test itself."""

from types import SimpleNamespace

import pytest
import trio
from msgspec.structs import replace

from outcry.answers.markets import TradeView
from outcry.client import ClientFault
from tests.soak import checks
from tests.soak.__main__ import main
from tests.soak.report import Sample
from tests.soak.users import Customer


def test_a_curve_that_rises_or_is_missing_is_not_flat():
    samples = [Sample(step, step / 100, step, 300 + step, 50, 40, None) for step in range(100)]
    assert checks.check_flat(samples, "disk_mb").holds
    assert not checks.check_flat(samples, "memory_mb").holds
    assert not checks.check_flat(samples, "latency_ms").holds


def test_a_missing_or_changed_fill_is_found():
    first, second = (TradeView(number, 0, 1, 9, 1, "buy", 1, 2) for number in (1, 2))
    assert checks.check_fills("A-B", {1: first, 2: second}, [second]).holds
    assert not checks.check_fills("A-B", {2: second}, [second]).holds
    assert not checks.check_fills("A-B", {1: replace(first, size=2)}, [first]).holds


def test_a_lost_order_is_found():
    archive = SimpleNamespace(transaction={b"kept": SimpleNamespace(status="executed")}.get)
    assert checks.check_orders(archive, [b"kept"]).holds
    assert not checks.check_orders(archive, [b"kept"] * 99 + [b"lost"]).holds


@pytest.mark.parametrize(
    ("error", "failures", "holds"),
    [(ClientFault, 3, True), (ClientFault, 10_000, False), (KeyError, 1, False)],
)
async def test_a_run_waits_a_limited_time_for_each_step(error, failures, holds, mock_clock):
    mock_clock.autojump_threshold = 0
    left = [error] * failures

    async def step():
        if left:
            raise left.pop()("the node is restarting")

    customer = Customer("public", [step], 1)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(customer.run)
        await customer.finish()
        nursery.cancel_scope.cancel()
    assert customer.finding().holds == holds


@pytest.mark.parametrize("minutes", ["0", "nan", "inf"])
def test_an_impossible_duration_is_refused(minutes, capsys):
    with pytest.raises(SystemExit):
        main(["--minutes", minutes])
    assert "give a number above 0" in capsys.readouterr().err
