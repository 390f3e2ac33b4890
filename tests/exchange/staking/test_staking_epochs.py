"""What the beginning of an epoch does: slashes, rewards, deposit reports; and the fees between."""

from fractions import Fraction
from math import floor

import msgspec
import pytest

from outcry.exchange import Admitted, BlockInput, Observation, VerdictInput, WeightInput
from outcry.exchange.money.system_accounts import pool_address, reserve_address
from outcry.exchange.types.actions import Withdraw
from outcry.exchange.types.block import EpochInput, VoterInput
from outcry.exchange.types.events import Filled, RollupCut
from outcry.exchange.types.faults import EntryMismatch, EpochInvalid
from outcry.features.staking.types import events
from outcry.features.staking.types.actions import Leave
from outcry.primitives.election.scores import SCORE_ONE
from tests.exchange.staking.staking_world import (
    EPOCH_MS,
    FUNDS,
    OPERATORS,
    STAKER,
    YEAR_MS,
    StakingWorld,
)
from tests.exchange.world import (
    BASE,
    FEES,
    NETWORK,
    QUOTE,
    Trader,
    World,
    buy,
    codes,
    observed,
    sell,
)

TO = b"\x77" * 20
RESERVE, POOL = reserve_address(NETWORK), pool_address(NETWORK)
FLAWLESS = dict.fromkeys(OPERATORS, SCORE_ONE)
UNEVEN = {OPERATORS[0]: SCORE_ONE, OPERATORS[1]: SCORE_ONE // 2}  # a mean quality of 3/8
UNEVEN_PART = Fraction(3, 8) * (95 + 5 * Fraction(3, 8)) / 100  # for stake, and for voting


@pytest.fixture
def world() -> StakingWorld:
    return StakingWorld()


def free(world: StakingWorld, address: bytes, token: int = BASE) -> int:
    return world.exchange.account(address).balances[token][0]


def of_kind(result, kind) -> list:
    return [event for event in result.events if isinstance(event, kind)]


def closed(result) -> events.EpochClosed:
    (event,) = of_kind(result, events.EpochClosed)
    return event


# ---- verdicts ---------------------------------------------------------------------------------


def test_a_slash_goes_to_the_reserve_rounded_down(world):
    trader = world.operators[0]
    result = world.begin(slashes={trader.address: 50_099}, jailed=(trader.address,))
    assert of_kind(result, events.Slashed) == [events.Slashed(trader.address, 500, 50_099)]
    assert of_kind(result, events.Jailed) == [events.Jailed(trader.address, 2)]
    assert world.stake(trader) == (FUNDS - 10_000, 9_500, 0)
    assert free(world, RESERVE) == 50_500


def test_unbonding_units_are_slashed_too(world):
    trader, rest = world.operators[0], [item.address for item in world.operators[1:]]
    world.ask(trader, Leave())
    world.begin(holders=rest)
    world.begin(holders=rest, slashes={trader.address: 100_000})
    assert world.stake(trader) == (FUNDS - 10_000, 0, 9_000)
    result = world.begin(holders=rest)
    assert events.StakeChanged(trader.address, 9_000, "released", "leave") in result.events
    assert world.stake(trader) == (FUNDS - 1_000, 0, 0)


def test_a_verdict_of_the_last_epoch_comes_before_the_release(world):
    trader, rest = world.operators[0], [item.address for item in world.operators[1:]]
    world.ask(trader, Leave())
    world.begin(holders=rest)
    world.begin(holders=rest)
    world.begin(holders=rest, slashes={trader.address: 100_000})
    assert world.stake(trader) == (FUNDS - 1_000, 0, 0)


def test_nobody_loses_more_than_there_is(world):
    trader = world.operators[0]
    for _ in range(2):
        world.begin(slashes={trader.address: 1_000_000})
    assert world.stake(trader) == (FUNDS - 10_000, 0, 0)
    assert free(world, RESERVE) == 60_000


def test_a_verdict_on_somebody_who_is_gone_does_nothing(world):
    stranger = b"\x55" * 20
    result = world.begin(
        slashes={stranger: 50_000}, jailed=(stranger,), released=(world.outsiders[0].address,)
    )
    assert [type(event) for event in result.events] == [events.EpochClosed, RollupCut]


def test_a_release_is_told(world):
    trader = world.operators[0]
    world.begin(jailed=(trader.address,))
    assert of_kind(world.begin(released=(trader.address,)), events.Released) == [
        events.Released(trader.address, 3)
    ]


# ---- emission ---------------------------------------------------------------------------------


def test_a_year_emits_two_percent_of_what_is_outside_the_reserve():
    world = StakingWorld(reserve=1_000_000)
    result = world.begin(qualities=FLAWLESS, after_ms=YEAR_MS)
    assert closed(result).emitted == 8 * FUNDS * 20_000 // 1_000_000 == 160_000
    assert of_kind(result, events.Rewarded) == [
        events.Rewarded(operator, BASE, 40_000, "emission") for operator in OPERATORS
    ]
    assert free(world, RESERVE) == 840_000
    assert world.stake(world.operators[0]) == (FUNDS - 10_000 + 40_000, 10_000, 0)


def test_emission_is_for_the_time_since_the_last_epoch_began():
    world = StakingWorld(reserve=1_000_000)
    world.run(time_ms=world.exchange.time_ms + YEAR_MS // 4)
    first = closed(world.begin(qualities=FLAWLESS, after_ms=YEAR_MS // 4))
    assert first.emitted == 8 * FUNDS // 100
    assert closed(world.begin(qualities=FLAWLESS, after_ms=0)).emitted == 0


def test_the_time_before_the_first_block_emits_nothing():
    world = StakingWorld(funded=False)
    world.chain.add(RESERVE, BASE, 1_000)
    world.chain.add(world.operators[0].address, BASE, 1_000_000)
    world.run(report=world.chain.entries, time_ms=50 * YEAR_MS)
    assert closed(world.begin(qualities=FLAWLESS)).emitted == 0


def test_no_more_is_emitted_than_the_reserve_holds():
    world = StakingWorld(reserve=100)
    assert closed(world.begin(qualities=FLAWLESS, after_ms=YEAR_MS)).emitted == 100
    assert closed(world.begin(qualities=FLAWLESS, after_ms=YEAR_MS)).emitted == 0


def test_rewards_follow_the_quality_and_what_is_not_earned_stays():
    world = StakingWorld(reserve=100)
    result = world.begin(qualities=UNEVEN, after_ms=YEAR_MS)
    paid = [(event.operator, event.units) for event in of_kind(result, events.Rewarded)]
    assert paid == [(OPERATORS[0], 24), (OPERATORS[1], 12)]
    assert closed(result).emitted == floor(100 * UNEVEN_PART) == 36
    assert free(world, RESERVE) == 64


def test_if_nobody_has_earned_nothing_is_paid_and_the_time_is_over():
    world = StakingWorld(reserve=100)
    assert closed(world.begin(after_ms=YEAR_MS)).emitted == 0
    assert closed(world.begin(qualities=FLAWLESS, after_ms=0)).emitted == 0


# ---- fees -------------------------------------------------------------------------------------


def trade(world: StakingWorld, lots: int):
    maker, taker = world.outsiders[:2]
    height = world.exchange.height + 50
    return world.run(
        maker.envelope(sell(3, lots), last_valid=height),
        taker.envelope(buy(3, lots), last_valid=height),
    )


def fees_of(world: StakingWorld) -> list[int]:
    """By token, from the events' own account of it."""
    fees = [0, 0]
    replay = World.__new__(World)
    replay.exchange = world.make_exchange(**world.changes)
    for block in world.blocks:
        for event in replay.exchange.apply(block).events:
            if isinstance(event, Filled):
                fees[QUOTE] += event.maker_fee  # the maker sells the base token
                fees[BASE] += event.taker_fee
    return fees


def test_the_pool_gets_the_floor_of_its_share_of_all_fees(world):
    for lots in (170, 7, 333, 1_000, 3):
        trade(world, lots)
        fees = fees_of(world)
        assert min(fees) > 0
        for token in (BASE, QUOTE):
            assert free(world, POOL, token) == fees[token] * 700_000 // 1_000_000
            assert free(world, POOL, token) + free(world, FEES, token) == fees[token]


def test_an_epoch_pays_the_pool_out_and_what_is_not_earned_goes_to_the_reserve():
    world = StakingWorld(reserve=0)
    trade(world, 33_333)
    pool = [free(world, POOL, token) for token in (BASE, QUOTE)]
    result = world.begin(qualities=UNEVEN)
    paid = [floor(units * UNEVEN_PART) for units in pool]
    assert closed(result).fees == paid
    for token, units in enumerate(pool):
        assert free(world, RESERVE, token) == floor(units * (1 - UNEVEN_PART))
        assert free(world, POOL, token) == units - paid[token] - free(world, RESERVE, token)
    told = [event for event in of_kind(result, events.Rewarded) if event.source == "fees"]
    assert [sum(e.units for e in told if e.token == token) for token in (BASE, QUOTE)] == paid


def test_the_owner_of_the_fees_cannot_take_the_pools_share_in_the_same_block():
    owner = Trader(9)
    world = StakingWorld(fee_account=owner.address)
    world.run(owner.authorize())
    maker, taker = world.outsiders[:2]
    collected = 1_000 * 10 * 2_000 // 1_000_000  # lots, units of a lot, the taker's rate
    world.run(
        maker.envelope(sell(3, 1_000)),
        taker.envelope(buy(3, 1_000)),
        owner.envelope(Withdraw(BASE, collected - 2, TO)),
    )
    assert free(world, POOL) == collected * 7 // 10
    assert free(world, owner.address) == collected - collected * 7 // 10
    world.run(owner.envelope(Withdraw(BASE, collected - collected * 7 // 10, TO)))
    assert free(world, owner.address) == 0
    assert free(world, POOL) == collected * 7 // 10


def test_anybody_can_fund_the_reserve_and_nobody_can_empty_it(world):
    world.run(report=[world.chain.add(RESERVE, BASE, 77)])
    assert free(world, RESERVE) == 50_077
    thief = world.outsiders[0]
    asked = thief.envelope(Withdraw(BASE, 1, thief.address))
    moved = Admitted(
        asked.id, msgspec.structs.replace(asked.transaction, account=RESERVE), asked.actions
    )  # as if its signature did not count
    assert codes(world.run(moved)) == ["E109"]


# ---- who reports deposits ---------------------------------------------------------------------


def test_a_new_set_reports_deposits_with_its_own_powers(world):
    entrant = world.outsiders[0]
    holders = [world.operators[0].address, b"", entrant.address]
    world.begin(holders=holders, powers=[1, 0, 3])
    deposit = world.chain.add(entrant.address, BASE, 5)
    with pytest.raises(EntryMismatch):
        world.exchange.inbox.observe(1, observed([deposit]))
    with pytest.raises(EntryMismatch):
        world.exchange.inbox.observe(3, observed([deposit]))
    world.exchange.inbox.observe(0, observed([deposit]))
    assert world.exchange.inbox.agreed() == []
    world.exchange.inbox.observe(2, observed([deposit]))
    assert world.exchange.inbox.agreed() == [deposit]


def test_reports_of_a_place_that_changed_hands_are_forgotten_and_others_stay(world):
    holders = [item.address for item in world.operators]
    deposit = world.chain.add(holders[0], BASE, 5)
    tally = world.exchange.inbox
    tally.observe(0, observed([deposit]))
    tally.observe(1, observed([deposit]))
    world.begin(holders=[holders[0], world.outsiders[0].address, *holders[2:]])
    tally.observe(2, observed([deposit]))
    assert tally.agreed() == []
    tally.observe(1, observed([deposit]))
    assert tally.agreed() == [deposit]


# ---- what cannot begin an epoch ---------------------------------------------------------------


def given(world: StakingWorld, **changes) -> EpochInput:
    holders = [item.address for item in world.operators]
    fields = {
        "epoch": 2,
        "verdicts": [],
        "released": [],
        "weights": [],
        "holders": holders,
        "powers": [1] * 4,
        "binding": b"b" * 32,
        "voters": [],
        "jailed": [],
        "length_ms": EPOCH_MS,
    }
    return EpochInput(**(fields | changes))


@pytest.mark.parametrize(
    "changes",
    [
        {"epoch": 1},
        {"powers": [1] * 3},
        {"powers": [1, 1, 1, 0]},
        {"powers": [0] * 4, "holders": [b""] * 4},
        {"powers": [2**62] * 4},
        {"holders": [b"o" * 20] * 4},
        {"verdicts": [VerdictInput(b"o" * 20, 1_000_001, False)]},
        {"weights": [WeightInput(b"o" * 20, -1)]},
    ],
)
def test_the_beginning_of_an_epoch_that_contradicts_itself_is_e239(world, changes):
    exchange, root = world.exchange, world.exchange.root
    epoch = given(world, **changes)
    block = BlockInput(exchange.height + 1, exchange.time_ms, (), (), epoch)
    with pytest.raises(EpochInvalid) as caught:
        exchange.apply(block)
    assert caught.value.code == "E239"
    world.run()
    assert world.exchange.root != root


def test_without_staking_no_epoch_can_begin():
    world = World()
    epoch = EpochInput(2, [], [], [], [b"o" * 20], [1], b"b" * 32, [], [], EPOCH_MS)
    with pytest.raises(EpochInvalid):
        world.exchange.apply(BlockInput(world.exchange.height + 1, 10**6, (), (), epoch))


@pytest.mark.parametrize(
    "changes",
    [
        {"epoch": 3},
        {"binding": b"c" * 32},
        {"weights": [WeightInput(b"o" * 20, 1)]},
        {"verdicts": [VerdictInput(b"o" * 20, 5, True)]},
        {"released": [b"o" * 20]},
        {"voters": [VoterInput(OPERATORS[0], 1, 0, 0)]},
        {"jailed": [b"o" * 20]},
        {"length_ms": 2 * EPOCH_MS},
        {"powers": [1, 1, 1, 2]},
    ],
)
@pytest.mark.exhaustive
def test_everything_that_begins_an_epoch_is_bound_by_the_root(changes):
    roots = set()
    for change in ({}, changes):
        world = StakingWorld()
        world.run(world.outsiders[0].authorize(STAKER))
        epoch = given(world, **change)
        block = BlockInput(world.exchange.height + 1, world.exchange.time_ms, (), (), epoch)
        roots.add(world.carry_out(block).root)
    assert len(roots) == 2


def test_a_stake_is_held_until_the_vault_knows_the_successors():
    """Before that the leaver's signature still counts there."""
    world = StakingWorld(funded=False)
    for trader in world.traders:
        world.chain.add(trader.address, BASE, FUNDS)
    see(world, 0, range(4), report=world.chain.entries)
    world.run(*(trader.authorize(STAKER) for trader in world.traders))
    leaver, *others = world.operators
    world.ask(leaver, Leave())
    staying = [item.address for item in others]
    named = world.begin(holders=staying).rollup.number
    for _ in range(3):
        world.begin(holders=staying)
        assert world.stake(leaver) == (FUNDS - 10_000, 0, 10_000)
    see(world, named - 1, range(3))
    see(world, named, range(2))  # two thirds of the power are not more than two thirds
    world.begin(holders=staying)
    assert world.stake(leaver) == (FUNDS - 10_000, 0, 10_000)
    see(world, named + 1, [2])
    world.begin(holders=staying)
    assert world.stake(leaver) == (FUNDS, 0, 0)


def see(world, rollup, validators, report=()):
    """These validators report which rollup block the vault has, and these entries."""
    accumulator = report[-1].accumulator if report else world.exchange.inbox.accumulator
    seen = Observation(7, b"h" * 32, len(report), accumulator, list(report), rollup)
    exchange = world.exchange
    reports = tuple((number, seen) for number in validators)
    world.carry_out(BlockInput(exchange.height + 1, exchange.time_ms + 10, (), reports))
