"""Only a part of each token leaves in a day, and the rest comes out in turns."""

from collections import Counter

import pytest

from outcry.exchange import BlockInput, EntryKind
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.money import light_rollups, outflow
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.daily_limits import DEVELOPMENT_FLOOR_SIZES, FLOOR_SIZES
from outcry.exchange.money.outflow import OutflowLimits
from outcry.exchange.pauses import feature_pause
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import Withdraw
from outcry.exchange.types.block import Withdrawal
from outcry.exchange.types.genesis import Token
from outcry.primitives import codec
from tests.exchange.world import BASE, QUOTE, World, codes, restored

LIMIT = 10 * DEVELOPMENT_FLOOR_SIZES
SMALL = LIMIT // 1_000


class LimitWorld(World):
    """Alice and Bob have each had `units` of both tokens for two days, and it is midnight."""

    def __init__(self, units=5 * LIMIT, **changes):
        tokens = [Token("BASE", 6, 1, 0), Token("QUOTE", 6, 1, 0)]
        super().__init__(funded=False, tokens=tokens, rollup_interval_ms=0, **changes)
        self.paid = Counter()
        for trader in self.alice, self.bob:
            entries = [self.chain.add(trader.address, token, units) for token in (BASE, QUOTE)]
            self.run(trader.authorize(), report=entries)
        self.run(time_ms=2 * DAY_MS)

    def carry_out(self, block):
        result = super().carry_out(block)
        assert not codes(result)
        for item in result.rollup.withdrawals if result.rollup else ():
            self.paid[item.account] += item.units
        return result

    @property
    def limits(self):
        return self.exchange.context.the(OutflowLimits)

    def deposit(self, trader, units):
        self.run(report=[self.chain.add(trader.address, QUOTE, units)])

    def withdraw(self, trader, units, token=QUOTE, fee=0):
        """Whether a rollup block has taken it at once."""
        before = self.paid[trader.address]
        self.run(trader.envelope(Withdraw(token, units, trader.address, fee)))
        return self.paid[trader.address] == before + units

    def next_day(self):
        return self.run(time_ms=(self.exchange.time_ms // DAY_MS + 1) * DAY_MS)

    def estimate_ms(self, trader, units):
        owner = self.exchange.accounts.known(trader.address)
        return self.exchange.time_ms + self.limits.wait_ms(owner, QUOTE, units)


@pytest.fixture
def world():
    return LimitWorld()


def test_a_tenth_of_each_token_leaves_in_a_day_and_the_excess_after_midnight(world):
    assert world.withdraw(world.alice, LIMIT)
    assert not world.withdraw(world.bob, SMALL + 1)
    assert world.withdraw(world.alice, LIMIT, BASE)
    assert (world.exchange.statistics().held_withdrawals, world.limits.due_ms()) == (1, 3 * DAY_MS)
    world.next_day()
    assert world.paid[world.bob.address] == SMALL + 1
    assert (world.exchange.statistics().held_withdrawals, world.limits.due_ms()) == (0, NEVER)


@pytest.mark.parametrize(("chain", "floor"), [(1, FLOOR_SIZES), (31_337, DEVELOPMENT_FLOOR_SIZES)])
def test_the_floor_may_leave_on_any_day(chain, floor):
    world = LimitWorld(floor, chain_id=chain)
    assert world.withdraw(world.alice, floor)
    assert not world.withdraw(world.bob, floor)


def test_a_small_amount_passes_for_each_owner_and_day(world):
    world.withdraw(world.alice, 5 * LIMIT)
    for _ in range(2):
        small = world.limits.limit(QUOTE).small
        assert world.estimate_ms(world.bob, small) == world.exchange.time_ms
        passed = [world.withdraw(world.bob, units) for units in (small - 1, 1, 1)]
        assert passed == [True, True, False]
        world.next_day()


@pytest.mark.long
def test_small_withdrawals_of_many_owners_add_only_a_quarter(world):
    groups = [[bytes([high, low]) * 10 for low in range(15)] for high in range(1, 21)]
    for group in groups:
        world.run(report=[world.chain.add(one, QUOTE, SMALL) for one in group])
    assert world.withdraw(world.alice, LIMIT + 300 * SMALL)
    for group in groups:
        world.run(report=[world.chain.add(one, QUOTE, 0, EntryKind.WITHDRAW) for one in group])
    assert world.limits.count == 50
    world.next_day()
    assert world.limits.count == 0


def test_depositing_and_withdrawing_in_turns_uses_no_room(world):
    for _ in range(3):
        world.deposit(world.alice, 20 * LIMIT)
        assert world.withdraw(world.alice, 20 * LIMIT)
    assert world.withdraw(world.bob, LIMIT)


def test_a_deposit_over_midnight_uses_no_room(world):
    world.deposit(world.alice, 20 * LIMIT)
    world.next_day()
    assert world.withdraw(world.alice, 20 * LIMIT)
    assert world.withdraw(world.bob, LIMIT)


def test_a_deposit_releases_a_held_withdrawal(world):
    assert not world.withdraw(world.alice, 2 * LIMIT)
    world.deposit(world.bob, LIMIT)
    assert world.paid.total() == 2 * LIMIT


def test_a_withdrawal_above_the_whole_limit_is_paid_in_one_piece_when_it_was_estimated(world):
    alice, estimate_ms = world.alice, world.estimate_ms(world.alice, 5 * LIMIT)
    world.withdraw(alice, 5 * LIMIT, fee=7)
    assert world.estimate_ms(alice, 0) == estimate_ms == 8 * DAY_MS
    days = [world.next_day().rollup.withdrawals for _ in range(6)]
    assert days == [*[[]] * 5, [Withdrawal(alice.address, QUOTE, 5 * LIMIT, 7)]]


def test_everything_comes_out_in_the_end(world):
    world.withdraw(world.alice, 5 * LIMIT)
    world.withdraw(world.bob, 5 * LIMIT)
    estimate_ms = world.estimate_ms(world.bob, 0)
    while world.exchange.time_ms < estimate_ms:
        assert world.limits.count
        world.next_day()
    assert world.paid.total() == 10 * LIMIT


def test_an_earlier_large_withdrawal_does_not_keep_another_owner_waiting(world):
    world.withdraw(world.alice, 5 * LIMIT)
    assert world.estimate_ms(world.bob, LIMIT // 3) == 3 * DAY_MS
    world.withdraw(world.bob, LIMIT // 3)
    world.next_day()
    assert world.paid == {world.bob.address: LIMIT // 3}


def test_turns_beyond_those_of_one_block_are_due_at_once(world, monkeypatch):
    monkeypatch.setattr(outflow, "TURNS_PER_BLOCK_MAX", 1)
    for units in LIMIT, 2 * SMALL, 2 * SMALL:
        world.withdraw(world.alice, units)
    world.next_day()
    assert (world.limits.count, world.limits.due_ms()) == (1, NOW)


@pytest.mark.parametrize("kind", [EntryKind.WITHDRAW, EntryKind.CLOSE])
def test_a_held_request_through_the_vault_is_consumed_and_stays_in_the_balance(world, kind):
    alice = world.exchange.accounts.known(world.alice.address)
    world.run(report=[world.chain.add(alice.address, QUOTE, 0, kind)])
    rollup = world.run(time_ms=world.exchange.time_ms + DAY_MS // 4).rollup
    assert (rollup.entries, rollup.withdrawals) == (len(world.chain.entries), [])
    assert (alice.wallets.free(QUOTE), world.balances.leaf(alice.index)[1][QUOTE]) == (0, 5 * LIMIT)


def test_a_light_block_covers_only_what_an_owners_held_withdrawals_leave(world, monkeypatch):
    monkeypatch.setattr(light_rollups.LightRollups, "may_be_light", True)
    assert not world.withdraw(world.alice, 2 * LIMIT)
    light = world.exchange.context.the(light_rollups.LightRollups)
    alice = world.exchange.accounts.known(world.alice.address)
    assert [light.payable(alice, token) for token in (BASE, QUOTE)] == [5 * LIMIT, 3 * LIMIT]


def test_a_pause_after_a_failed_block_lets_new_withdrawals_pass_and_keeps_held_ones(world):
    world.withdraw(world.alice, LIMIT + 1)
    exchange, pauses = world.exchange, (feature_pause(OutflowLimits),)
    world.carry_out(BlockInput(exchange.height + 1, 3 * DAY_MS, (), pauses=pauses))
    assert world.withdraw(world.bob, 2 * LIMIT)
    assert world.limits.count == 1


def test_a_snapshot_keeps_turns_collected_room_and_small_withdrawals(world):
    for trader, units in (world.bob, LIMIT + 1), (world.alice, LIMIT), (world.alice, SMALL):
        world.withdraw(trader, units)
    twin = restored(world.exchange)
    assert take(twin) == take(world.exchange)
    assert world.next_day() == twin.apply(world.blocks[-1])


def test_the_stored_state_is_as_long_at_ten_times_the_age(world):
    lengths = []
    for trader in [world.alice, world.bob] * 5:
        world.withdraw(trader, world.limits.limit(QUOTE).room)
        world.withdraw(world.bob, 1)
        lengths.append(len(codec.encode(world.limits.record())))
        world.next_day()
    assert lengths[0] == lengths[-1]
