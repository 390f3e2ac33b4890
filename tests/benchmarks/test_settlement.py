"""The benchmark of settlement publishes real trades, and computes all balances."""

import pytest

from benchmarks.settlement import GAS_PER_BYTE, TRADES, _balances, _published, gas_of


def test_a_thousand_trades_are_published():
    assert len(_published()) > TRADES


@pytest.mark.process
async def test_the_vault_of_new_networks_takes_them_for_more_gas_than_their_bytes_cost():
    data = _published()
    assert await gas_of([data]) > GAS_PER_BYTE * len(data.replace(b"\x00", b""))


def test_balances_are_computed_from_nothing_and_brought_up_to_date():
    everything, update = _balances(accounts=2_000)
    assert everything.name == "2,000 balances from the chain"
    assert update.name == "1,000 of 2,000 balances"
    assert everything.samples[0] > 0
    assert len(update.samples) == 5
