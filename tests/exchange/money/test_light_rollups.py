"""Light and full rollup blocks, in an exchange that counts as large from the start."""

import pytest

from outcry.exchange import EntryKind
from outcry.exchange.due import NOW
from outcry.exchange.money import light_rollups, rollups
from outcry.exchange.money.light_rollups import FULL_INTERVAL_MS_MAX, LightRollups
from outcry.exchange.money.rollups import UNSETTLED_ITEMS_MAX
from outcry.exchange.money.system_accounts import pool_address
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import Pay, RequestFullRollup, Transfer, Withdraw
from outcry.exchange.types.faults import FullRollupRefused, InsufficientFunds, StateCorrupt
from outcry.exchange.types.genesis import Token
from outcry.exchange.work.allowances import Allowances
from outcry.primitives.codec import AMOUNT_MAX
from tests.exchange.staking.staking_world import FUNDS, StakingWorld
from tests.exchange.world import BASE, NETWORK, QUOTE, buy, codes, restored, sell

INTERVAL_MS = 1_000
PRICE = 50  # of a full block with few accounts: as many void bonds


class Large(StakingWorld):
    """`ann` and `ben` have `FUNDS` of each token in the last rollup block, which was full."""

    def __init__(self):
        super().__init__()
        self.ann, self.ben = self.outsiders[:2]
        self.run(self.ann.authorize(), self.ben.authorize())
        self.begin()

    def make_exchange(self, **changes):
        return super().make_exchange(tokens=[Token("BASE", 2), Token("QUOTE", 2, 1)], **changes)

    @property
    def light(self):
        return self.exchange.context.the(LightRollups)

    def do(self, trader, *actions):
        assert codes(self.ask(trader, *actions)) == []

    def wait(self, ms=INTERVAL_MS):
        """The rollup block that begins after this time, if there is one."""
        result = self.run(time_ms=self.exchange.time_ms + ms)
        while self.exchange.rollups.draft is not None:
            result = self.run()
        return result.rollup

    def enter(self, *entry):
        self.run(report=[self.chain.add(*entry)])

    def in_vault(self, address):
        """What an emergency exit would pay an owner, by token."""
        leaves = [self.balances.leaf(index)[1] for index in self.balances.of_owner(address)]
        return [sum(units) for units in zip(*leaves, strict=True)]


def withdrawal(trader, units):
    return Withdraw(QUOTE, units, trader.address)


def paid(rollup):
    return [one.units for one in rollup.withdrawals]


@pytest.fixture
def world(monkeypatch):
    made = Large()
    monkeypatch.setattr(light_rollups, "ALWAYS_FULL_ACCOUNTS_MAX", 0)
    monkeypatch.setattr(light_rollups, "LEAVES_PER_BLOCK_MAX", 1)
    return made


def test_every_block_of_a_small_exchange_is_full():
    world = Large()
    world.do(world.ann, Pay(QUOTE, 500, world.ben.address))
    world.do(world.ben, withdrawal(world.ben, FUNDS + 500))
    rollup = world.wait()
    assert paid(rollup) == [FUNDS + 500]
    assert world.exchange.included_height(rollup.height) == rollup.height


def test_a_light_block_has_deposits_and_withdrawals_and_no_trades(world):
    ann, ben, valued = world.ann, world.ben, world.exchange.height
    world.do(ann, sell(10, 20))
    world.do(ben, buy(10, 20), withdrawal(ben, 300))
    world.enter(ann.address, BASE, 7)
    rollup = world.wait()
    assert (paid(rollup), rollup.entries) == ([300], len(world.chain.entries))
    assert world.in_vault(ann.address) == [FUNDS + 7, FUNDS]
    assert world.in_vault(ben.address) == [FUNDS, FUNDS - 300]
    assert world.exchange.included_height(rollup.height) == valued


def test_money_passed_to_a_second_owner_waits_for_the_full_block_and_asks_for_no_other(world):
    ann, ben = world.ann, world.ben
    world.do(ann, Pay(QUOTE, 500, ben.address))
    world.do(ben, withdrawal(ben, FUNDS + 1))
    assert world.wait() is None
    assert world.exchange.rollups.due_ms() > world.exchange.time_ms
    assert paid(world.wait(FULL_INTERVAL_MS_MAX)) == [FUNDS + 1]
    assert [world.in_vault(one.address)[QUOTE] for one in (ann, ben)] == [FUNDS - 500, 499]


def test_a_withdrawal_that_is_not_covered_holds_up_no_later_one(world):
    ann, ben = world.ann, world.ben
    world.do(ann, Pay(QUOTE, 900, ben.address))
    world.do(ben, *(withdrawal(ben, units) for units in (FUNDS - 200, 300, 200, 100)))
    assert world.light.payable(world.exchange.accounts.known(ben.address), QUOTE) == 0
    assert paid(world.wait()) == [FUNDS - 200, 200]
    assert paid(world.wait(FULL_INTERVAL_MS_MAX)) == [300, 100]


def test_the_balances_of_all_accounts_of_an_owner_cover_its_withdrawals(world):
    ann = world.ann
    world.do(ann, Transfer(QUOTE, 800, 1))
    world.wait(FULL_INTERVAL_MS_MAX)
    world.run(ann.envelope(Transfer(QUOTE, 800, 0), subaccount=1))
    world.do(ann, withdrawal(ann, FUNDS - 1))
    assert paid(world.wait()) == [FUNDS - 1]
    assert world.in_vault(ann.address) == [FUNDS, 1]


def test_a_new_depositor_gets_its_leaf_behind_accounts_that_have_none_yet(world):
    world.do(world.ann, Transfer(QUOTE, 800, 1), withdrawal(world.ann, 100))
    world.enter(b"d" * 20, QUOTE, 9)
    world.wait()
    assert world.in_vault(b"d" * 20) == [0, 9]
    assert world.in_vault(world.ann.address) == [FUNDS, FUNDS - 100]


def test_a_light_block_consumes_no_request_and_no_deposit_behind_one(world):
    ann, before = world.ann, len(world.chain.entries)
    world.enter(ann.address, QUOTE, 100, EntryKind.WITHDRAW)
    world.enter(ann.address, QUOTE, 5_000)
    world.do(ann, withdrawal(ann, FUNDS))
    light = world.wait()
    assert (paid(light), light.entries) == ([100], before)
    full = world.wait(FULL_INTERVAL_MS_MAX)
    assert (paid(full), full.entries) == ([FUNDS], before + 2)


def test_a_full_block_has_the_balances_of_its_first_block_whatever_happens_meanwhile(world):
    ann, ben = world.ann, world.ben
    world.do(ann, Pay(QUOTE, 500, ben.address), Transfer(BASE, 1, 1))
    valued = world.run(time_ms=world.exchange.time_ms + FULL_INTERVAL_MS_MAX).height
    assert world.exchange.due_ms() == NOW
    world.do(ben, Pay(QUOTE, 70, ann.address))
    world.enter(ben.address, QUOTE, 9)
    twin, executed = restored(world.exchange), len(world.blocks)
    rollup = world.wait(0)
    assert world.in_vault(ben.address) == [FUNDS, FUNDS + 500]
    assert world.exchange.included_height(rollup.height) == valued
    assert [twin.apply(block).rollup for block in world.blocks[executed:]][-1] == rollup
    assert take(twin) == take(world.exchange)


def test_no_block_hashes_more_leaves_than_its_limit(world, monkeypatch):
    world.do(world.ann, *(Transfer(QUOTE, 5, number) for number in range(1, 9)))
    heights, leaf = [], rollups.balance_leaf
    monkeypatch.setattr("tests.exchange.world.SNAPSHOT_BLOCKS", 10**9)
    monkeypatch.setattr(
        rollups, "balance_leaf", lambda *of: heights.append(world.exchange.height) or leaf(*of)
    )
    world.wait(FULL_INTERVAL_MS_MAX)
    assert len(heights) == len(set(heights)) == 9


def test_an_epoch_gets_a_light_block_and_then_a_full_one(world):
    world.do(world.ann, Pay(QUOTE, 500, world.ben.address))
    assert world.begin().rollup.changes == b""
    world.wait(0)
    assert world.in_vault(world.ben.address)[QUOTE] == FUNDS + 500


@pytest.mark.parametrize("has_begun", [False, True])
def test_an_epoch_gets_no_light_block_while_a_full_one_is_overdue(world, has_begun):
    world.do(world.ann, Pay(QUOTE, 500, world.ben.address))
    if has_begun:
        world.run(time_ms=world.exchange.time_ms + FULL_INTERVAL_MS_MAX)
    world.begin(after_ms=FULL_INTERVAL_MS_MAX)
    assert world.in_vault(world.ben.address)[QUOTE] == FUNDS + 500


def test_a_full_block_can_be_bought_once_and_validators_get_its_price(world):
    ann, ben = world.ann, world.ben
    pool = world.exchange.accounts.known(pool_address(NETWORK)).wallets[QUOTE]
    world.do(ann, Pay(QUOTE, 500, ben.address))
    world.do(ben, withdrawal(ben, FUNDS + 1), RequestFullRollup(QUOTE, 10 * PRICE))
    world.do(ann, RequestFullRollup(QUOTE, PRICE))
    assert (world.balance(ben, QUOTE)[0], pool.free) == (499 - PRICE, PRICE)
    assert paid(world.wait()) == [FUNDS + 1]


def test_a_full_block_is_refused_for_too_little_or_a_token_of_unknown_worth(world):
    ann, refused = world.ann, [FullRollupRefused.code]
    world.do(ann, Pay(QUOTE, FUNDS - 1, world.ben.address))
    assert codes(world.ask(ann, RequestFullRollup(QUOTE, PRICE - 1))) == refused
    assert codes(world.ask(ann, RequestFullRollup(BASE, FUNDS))) == refused
    assert codes(world.ask(ann, RequestFullRollup(QUOTE, PRICE))) == [InsufficientFunds.code]
    assert world.wait() is None


def test_depositing_and_withdrawing_in_turns_adds_nothing_to_an_allowance(world):
    ann, context = world.ann, world.exchange.context
    allowance = context.the(Allowances).table.of(context.accounts.known(ann.address))
    before = allowance.funds
    for _ in range(3):
        world.enter(ann.address, QUOTE, 900)
        assert allowance.funds > before
        world.do(ann, withdrawal(ann, 900))
        world.wait()
    assert allowance.funds == before


def test_while_the_vault_is_behind_only_epochs_add_blocks_and_those_are_full(world):
    ann, exchange = world.ann, world.exchange
    exchange.inbox.settled = settled = exchange.rollups.number
    while not exchange.rollups.is_vault_behind:
        world.do(ann, withdrawal(ann, 100))
        assert world.wait()
    assert exchange.rollups.number == settled + UNSETTLED_ITEMS_MAX + 1
    assert codes(world.ask(ann, RequestFullRollup(QUOTE, PRICE))) == [FullRollupRefused.code]
    assert world.wait(FULL_INTERVAL_MS_MAX) is None
    height = world.begin().rollup.height
    assert exchange.included_height(height) == height


def test_a_wrong_valuation_fails_the_block_that_makes_it(world, monkeypatch):
    account = world.exchange.accounts.known(world.ann.address)
    world.do(world.ann, Pay(QUOTE, 500, world.ben.address))
    monkeypatch.setattr(world.exchange.withdrawals, "by_account", lambda: {account: {QUOTE: 1}})
    with pytest.raises(StateCorrupt, match="the vault owes"):
        world.exchange.rollups.begin_full()


def test_a_full_block_that_was_bought_early_comes_although_more_accounts_change(world, monkeypatch):
    ann, ben = world.ann, world.ben
    monkeypatch.setattr(light_rollups, "ALWAYS_FULL_ACCOUNTS_MAX", 5)
    world.do(ann, Pay(QUOTE, 500, ben.address), RequestFullRollup(QUOTE, PRICE))
    world.do(ann, *(Transfer(QUOTE, 5, number) for number in range(1, 9)))
    world.do(ben, withdrawal(ben, FUNDS + 1))
    assert paid(world.wait()) == [FUNDS + 1]


def test_the_stored_state_has_no_sum_beyond_an_amount_and_no_trailing_zeros(world):
    accounts, light = world.exchange.accounts.by_index, world.light
    world.do(world.ann, Pay(QUOTE, 500, world.ben.address))
    world.run(time_ms=world.exchange.time_ms + FULL_INTERVAL_MS_MAX)
    for _ in range(3):
        light.unpublished.add_payment(*accounts[-2:], QUOTE, AMOUNT_MAX)
    before = take(world.exchange)
    next(iter(world.exchange.rollups.draft.valuation.values())).append(0)
    assert take(restored(world.exchange)) == before


def test_what_comes_in_behind_an_unpaid_lock_is_kept_for_it(world):
    ann, ben, cy = (world.exchange.accounts.known(one.address) for one in world.outsiders[:3])
    world.do(world.ann, Transfer(BASE, 1, 1))
    world.light.unpublished.add_payment(ann, ben, QUOTE, FUNDS + 70)
    world.light.unpublished.add_payment(cy, ann, QUOTE, 100)
    assert world.light.payable(ann, QUOTE) == 30
