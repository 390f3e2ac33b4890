"""What a forger can take in a day, and how much work anybody can cause in a second."""

from unittest.mock import patch

import pytest

from outcry.exchange.money.conservation import DAY_MS
from outcry.features.notes.rules import publishing
from outcry.features.notes.rules.limits import SAVED_MS_MAX, SECOND_ITEMS_MAX, Rate
from outcry.features.notes.types.errors import DayLimitReached, PoolBusy, PoolShort, ProofWrong
from tests.exchange.pool_world import DAY_UNITS, FEE, STRANGER, WRONG, filled
from tests.exchange.world import BASE, QUOTE, codes, restored


def next_morning(units):
    """A pool that held so many units all through the day before."""
    world = filled(units)
    world.run(time_ms=DAY_MS)
    world.run(time_ms=2 * DAY_MS)
    return world


def test_a_forged_proof_takes_no_more_than_the_pool_holds():
    world = filled(500)
    world.refuses(world.bob, world.spend(500 - FEE + 1, STRANGER), PoolShort)
    world.refuses(world.bob, world.spend(fee=2 * FEE, token=QUOTE), PoolShort)
    assert codes(world.carry(world.spend(500 - FEE, STRANGER))) == []
    world.refuses(world.bob, world.spend(), PoolShort)


def test_a_quarter_leaves_in_a_day_and_the_rest_waits_for_the_next():
    world = next_morning(100_003)
    assert codes(world.carry(world.spend(20_000, STRANGER))) == []
    world.refuses(world.bob, world.spend(5_001, STRANGER), DayLimitReached)
    assert codes(world.carry(world.spend(5_000, STRANGER))) == []
    waiting = world.spend(1, STRANGER)
    assert codes(world.carry(waiting, time_ms=3 * DAY_MS - 1)) == [DayLimitReached.code]
    assert codes(world.carry(waiting, time_ms=3 * DAY_MS)) == []
    assert world.notes.view().may_leave[BASE] == (75_003 - 2 * FEE) // 4 - 1


@pytest.mark.parametrize(("hidden", "may_leave"), [(2_000, DAY_UNITS), (300, 300)])
def test_a_small_pool_lets_the_daily_amount_out(hidden, may_leave):
    assert next_morning(hidden).notes.view().may_leave == (may_leave, 0)


def test_shielding_makes_room_at_once():
    world = next_morning(100_000)
    world.carry(world.spend(25_000, STRANGER))
    world.fill(300)
    assert world.notes.view().may_leave[BASE] == 300
    assert codes(world.carry(world.spend(300, STRANGER))) == []


def test_who_shields_over_midnight_cannot_keep_the_others_in():
    world = next_morning(75_000)
    world.run(time_ms=3 * DAY_MS - 1_000)
    world.fill(25_000)
    assert codes(world.carry(world.spend(25_000, STRANGER), time_ms=3 * DAY_MS)) == []
    assert world.notes.view().may_leave[BASE] == 75_000 // 4


def test_a_day_without_blocks_is_one_in_which_nothing_left():
    world = filled(100_000)
    world.run(time_ms=2 * DAY_MS)
    assert world.notes.view().may_leave[BASE] == 25_000


def test_payments_go_on_at_the_limit_but_no_carrier_takes_more_than_the_network():
    world = next_morning(100_000)
    world.carry(world.spend(25_000, STRANGER))
    as_nodes_ask = 2 * FEE
    assert codes(world.carry(world.spend(), world.spend(fee=as_nodes_ask))) == []
    world.refuses(world.bob, world.spend(fee=as_nodes_ask + 1), DayLimitReached)
    world.refuses(world.bob, world.spend(1, STRANGER), DayLimitReached)


def test_a_rate_saves_up_two_seconds_and_loses_nothing_to_short_blocks():
    rate, allowed = Rate(), 0
    assert rate.room(0) == rate.room(DAY_MS) == SECOND_ITEMS_MAX * SAVED_MS_MAX // 1_000
    for time_ms in range(DAY_MS, DAY_MS + 3_001, 3):
        while rate.room(time_ms):
            rate.use(time_ms)
            allowed += 1
    assert allowed == (2 + 3) * SECOND_ITEMS_MAX


def test_wrong_proofs_count_for_the_rate_and_what_is_beyond_it_costs_nothing():
    world = filled()
    world.use_up_proofs()
    spends = world.spend(proof=WRONG), world.spend(), world.spend(proof=WRONG)
    result = world.carry(*spends, time_ms=world.exchange.time_ms + 2_000 // SECOND_ITEMS_MAX)
    assert codes(result) == [ProofWrong.code, PoolBusy.code]
    assert world.notes.view().wrong_proofs == 1


def test_shieldings_have_a_rate_of_their_own():
    world = filled()
    envelopes = [world.alice.envelope(*(world.shield(1) for _ in range(41))) for _ in range(10)]
    result = world.run(*envelopes, world.bob.envelope(world.spend()))
    assert codes(result) == [PoolBusy.code] * 10
    assert world.notes.view().entries == 1 + 400 + 1


def test_the_log_grows_no_faster_than_the_chain_takes_it():
    """Else the rollup block that answers a request is too late, and anybody ends the exchange."""
    world = filled()
    world.exchange.inbox.settled = world.exchange.rollups.number
    with patch.object(publishing, "BACKLOG_ITEMS_MAX", 2):
        first = world.cut()
        assert codes(world.carry(world.spend(), world.spend())) == [PoolBusy.code]
        world.cut()
        world.exchange = restored(world.exchange)
        world.refuses(world.bob, world.spend(), PoolBusy)
        world.refuses(world.alice, world.shield(1), PoolBusy)
        world.exchange.inbox.settled = first.number
        assert codes(world.carry(world.spend(), world.spend())) == [PoolBusy.code]
