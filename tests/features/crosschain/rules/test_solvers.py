"""Bonds, records and quotes."""

import pytest
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace

from outcry.features.crosschain.rules.locks import CLOSED_KEPT_MS
from outcry.features.crosschain.types.actions import PublishQuotes, SetSolverBond
from outcry.features.crosschain.types.quotes import QUOTE_MS_MAX, QuoteSheet, SolverQuote
from tests.exchange.staking.staking_world import FUNDS, STAKE_MIN
from tests.exchange.world import NETWORK
from tests.features.crosschain.rules.world import BOND, EVM, UNITS, USD, XOM, Swap

QUOTE = SolverQuote("deposit", USD, EVM, "", 1, 10**6, str(3 * 10**21 + 1), 7, "0")


@pytest.mark.parametrize(
    ("direction", "decision", "turn", "outcome"),
    [
        ("deposit", "confirm", 2, "completed"),
        ("deposit", "cancel", 1, "cancelled"),
        ("deposit", "confirm", 3, "cancelled"),
        ("deposit", "cancel", 2, "missed"),
        ("withdrawal", "confirm", 3, "missed"),
        ("withdrawal", "cancel", 2, "unconfirmed"),
        ("withdrawal", "cancel", 3, "cancelled"),
    ],
)
def test_the_record_counts_each_end_and_only_a_missed_turn_costs_bond(
    world, direction, decision, turn, outcome
):
    before, swap = world.record, world.opened(direction)
    swap.send("owner", decision)
    swap.wait_for_turn(turn)
    assert not swap.send(swap.turn.side, "take")
    penalty = UNITS // 100 if outcome == "missed" else 0
    volume = 100 * 10**6 if outcome == "completed" else 0
    assert world.record == replace(before, bond=BOND - penalty, volume=volume, **{outcome: 1})
    assert world.balance(world.trader, XOM) == (FUNDS + penalty, 0)


def test_a_bond_limits_open_locks_and_stays_while_the_state_has_any(world):
    assert world.refusals(world.stranger, SetSolverBond(STAKE_MIN - 1)) == ["E037"]
    assert world.refusals(world.stranger, SetSolverBond(FUNDS + 1)) == ["E105"]
    assert not world.refusals(world.solver, SetSolverBond(STAKE_MIN))
    swap = world.opened(units=100 * (STAKE_MIN - 1))
    assert Swap(world, units=1).open() == ["E037"]
    assert world.refusals(world.solver, SetSolverBond(STAKE_MIN - 1)) == ["E037"]
    swap.send("payer", "return")
    assert world.refusals(world.solver, SetSolverBond(1), SetSolverBond(0)) == ["E037"]
    world.wait(CLOSED_KEPT_MS)
    assert not world.refusals(world.solver, SetSolverBond(0))
    assert (world.record.cancelled, world.balance(world.solver, XOM)) == (1, (FUNDS - 1, 0))


def test_only_an_active_solver_has_quotes(world):
    sheet = QuoteSheet(world.solver.address, [QUOTE], QUOTE_MS_MAX, bytes(65))
    sheet = replace(sheet, signature=world.solver.owner.sign(sheet.digest(NETWORK)))
    assert sheet.is_signed(NETWORK)
    assert world.refusals(world.trader, PublishQuotes(sheet)) == ["E037"]
    for wrong in replace(sheet, solver=bytes(20)), replace(sheet, expires_ms=2 * QUOTE_MS_MAX):
        assert not wrong.is_signed(NETWORK)
        assert world.refusals(world.solver, PublishQuotes(wrong)) == ["E038"]
    world.ask(world.solver, PublishQuotes(sheet))
    assert list(world.locks.solvers.sheets.values()) == [sheet]
    world.ask(world.solver, SetSolverBond(0))
    assert not world.locks.solvers.sheets


@given(st.integers(0, 4 * 10**21))
def test_rounding_gives_a_round_trip_no_profit(payment):
    free = replace(QUOTE, fee=0)
    assert free.payment_for(free.units_for(payment)) <= payment
