"""What a full tree still takes, and what it costs to use up its spare leaves."""

import pytest
from msgspec.structs import replace

from outcry.exchange.money.conservation import DAY_MS
from outcry.features.loans.rules import spare
from outcry.features.loans.types.errors import PricesMoved
from outcry.features.notes.lib.drafts import RelayBinding, draft
from outcry.features.notes.lib.planning import Intent, plan
from outcry.features.notes.rules import feature
from outcry.features.notes.types.errors import DayLimitReached, PoolFeeWrong, ProofWrong, TreeFull
from outcry.primitives.notes import cover
from outcry.primitives.notes.claims import PROOF_BYTES
from outcry.primitives.notes.operations import NO_COLLATERAL, Change
from outcry.privacy.statements import TRANSACTION
from tests.exchange.loan_world import COIN, FEE, SLOTS, lent
from tests.exchange.perpetual_world import BTC_TOKEN, ETH_TOKEN, USD, USD_TOKEN
from tests.exchange.world import NETWORK, restored


@pytest.fixture
def fill(monkeypatch):
    """Make a world's tree full. A size class has room for two deals; so many changes of pledges
    pay the usual fee, and it then doubles with every second."""

    def fill(world):
        monkeypatch.setattr(feature, "USABLE_LEAVES_MAX", world.notes.log.leaves)
        for name in "CLASS_ITEMS_MAX", "USUAL_FEE_ITEMS_MAX", "DOUBLING_ITEMS":
            monkeypatch.setattr(spare, name, 2)
        return world

    return fill


def without_position(person, intent, fee=FEE):
    """A deal with the deed of an intent, whose proof uses no position."""
    world, wallet = person.world, person.wallet
    step = plan(wallet.notes(), intent, fee).step
    carriage = RelayBinding(NETWORK, world.carrier.address, world.exchange.height + 1_000)
    made = draft(wallet, person.key, step, carriage)
    claim = made.spend(bytes(PROOF_BYTES)).claim(NETWORK, world.carrier.address)
    return made.spend(world.proof(TRANSACTION, claim, made.secrets))


def fake(person, fee=FEE, *, gains=False, prices=NO_COLLATERAL):
    """What passes for a change of an ETH pledge, and only pays its fee."""
    limit = 8 * cover.borrowing_limit(person.world.lenders.index)
    change = Change(SLOTS[ETH_TOKEN], gains, 0, 0, limit, prices)
    return without_position(person, Intent(ETH_TOKEN, 0, change, ETH_TOKEN), fee)


@pytest.mark.long
def test_a_change_cannot_name_an_amount_in_the_slot_without_a_token(fill):
    world = lent()
    spoiler = world.person(ETH=0.0001)
    fill(world)
    assert world.refusal(fake(spoiler, prices=(0, 0, 0, 1_000 * COIN))) == PricesMoved.code


def surcharges(world, token=ETH_TOKEN):
    """For adding, and for taking out."""
    return [world.loans.deals.collateral_surcharge(token, gains) for gains in (True, False)]


@pytest.mark.exhaustive
@pytest.mark.parametrize("gains", [True, False])
def test_the_fee_doubles_only_for_the_token_and_direction_that_are_used(fill, gains):
    world = lent()
    spoiler = world.person(ETH=0.0001)
    for _ in range(3):
        world.carry(fake(spoiler, gains=gains))  # these do not count: the tree has room
    fill(world)
    for times in 1, 1, 2, 2, 4, 4:
        assert world.refusal(fake(spoiler, times * FEE - 1, gains=gains)) == PoolFeeWrong.code
        world.carry(fake(spoiler, times * FEE, gains=gains))
        world.exchange = restored(world.exchange)
    assert surcharges(world) == [7 * FEE * gains, 7 * FEE * (not gains)]
    assert surcharges(world, BTC_TOKEN) == [0, 0]
    assert not any(world.loans.deals.spare.deals)


@pytest.mark.long
def test_who_raises_the_fee_gets_none_of_it_back_as_carrier(fill):
    world = lent()
    spoiler = world.person(ETH=0.001)
    collected = fill(world).exchange.context.engine.collected
    before, earned = collected[ETH_TOKEN], world.balance(world.carrier, ETH_TOKEN)[0]
    for count in range(1, 13):
        world.carry(fake(spoiler, FEE + surcharges(world)[1] + 7))
        assert world.balance(world.carrier, ETH_TOKEN)[0] == earned + 7 * count
        if extra := surcharges(world)[1]:
            assert collected[ETH_TOKEN] - before >= spare.DOUBLING_ITEMS * extra
    assert extra == 63 * FEE
    world.count_with_secrets()


def test_a_surcharge_counts_for_the_daily_limit(fill):
    world = lent(day_units=FEE)
    spoiler = world.person(ETH=0.0001)
    world.tick(ms=2 * DAY_MS)
    fill(world)
    for times in 1, 1, 2, 2, 4, 4, 8, 8:
        world.carry(fake(spoiler, times * FEE))
    assert world.refusal(fake(spoiler, 16 * FEE)) == DayLimitReached.code


def test_a_full_tree_takes_nothing_that_could_leave_again(fill):
    world = lent()
    alice = world.borrower(1_000, ETH=1)
    fill(world)
    new = alice.borrowing(100), alice.opening(), world.people[0].lending(100)
    assert {world.refusal(action) for action in new} == {TreeFull.code}


@pytest.mark.long
def test_large_deals_end_with_the_debts_and_shares_of_their_owner(fill):
    world = lent()
    lender, _, spoiler = world.people[0], world.borrower(2_000, ETH=1), world.borrower(1_000, ETH=1)
    spoiler.shield(USD=5_000)
    spoiler.lend(1_001)
    repayment = world.basis().borrow(spoiler.position, USD_TOKEN, -1_000 * USD)
    fill(world).carry(spoiler.redeeming())
    faked = without_position(spoiler, replace(repayment, position=None))
    assert world.refusal(faked) == ProofWrong.code
    spoiler.borrow(-1_000)
    assert world.refusal(spoiler.borrowing(-1_000)) == ProofWrong.code
    assert world.refusal(replace(lender.redeeming(USD), out=1_000 * USD)) == ProofWrong.code


@pytest.mark.long
def test_dust_uses_up_only_the_room_of_its_own_size(fill):
    world = lent()
    lender, alice, spoiler = world.people[0], world.borrower(2_000, ETH=1), world.borrower(5, ETH=1)
    fill(world)
    for _ in range(2):
        world.carry(lender.redeeming(1_000))
    spoiler.borrow(-3)
    world.exchange = restored(world.exchange)
    dust = lender.redeeming(1_000), lender.redeeming(9 * USD), spoiler.borrowing(-1)
    assert {world.refusal(action) for action in dust} == {TreeFull.code}
    alice.pledge(ETH=0.1)
    alice.borrow(-110)
    alice.pledge(ETH=-0.00001)
    for dollars in 10, 1_000, 1_000, 1_000:
        world.carry(lender.redeeming(dollars * USD))
