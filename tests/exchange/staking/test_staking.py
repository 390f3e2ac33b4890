"""What operators can ask for: joining, topping up, leaving, unjailing; and what is refused."""

import msgspec
import pytest

from outcry.exchange import Admitted, BlockInput, Exchange
from outcry.exchange.envelope import Scope
from outcry.exchange.money.system_accounts import pool_address, reserve_address
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.actions import Place, Withdraw
from outcry.exchange.types.faults import InvalidGenesis, StateCorrupt
from outcry.exchange.types.genesis import OperatorGenesis
from outcry.features.staking.rules import registry
from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.rules.registry import Registrant
from outcry.features.staking.rules.stakes import BACKING_EPOCHS_MAX
from outcry.features.staking.types.actions import Join, Leave, TopUp, Unjail
from outcry.features.staking.types.events import Joined, LeaveAnnounced, StakeChanged, Unjailed
from outcry.primitives import merkle
from tests.exchange.staking.staking_world import (
    FUNDS,
    OPERATORS,
    STAKE_MIN,
    STAKER,
    VALIDATORS,
    StakingWorld,
    make_keys,
    make_staking,
    unproved,
)
from tests.exchange.world import BASE, NETWORK, QUOTE, Trader, World, buy, codes, make_genesis, sell

CAPACITY = 12


@pytest.fixture
def world() -> StakingWorld:
    return StakingWorld()


@pytest.fixture
def small(monkeypatch) -> StakingWorld:
    """A world with room for `CAPACITY` validators, whose founders win all seats."""
    monkeypatch.setattr(registry, "VALIDATORS_REGISTERED_MAX", CAPACITY)
    return StakingWorld(seats=4)


def join(world: StakingWorld, trader: Trader, stake: int = 5_000, seed: int = 50, **changes):
    return world.ask(trader, Join(make_keys(seed, trader, **changes), stake))


# ---- the genesis ------------------------------------------------------------------------------


def test_operators_of_the_genesis_are_registered_with_nothing_staked():
    world = StakingWorld(funded=False)
    assert [item.operator for item in world.exchange.staking.registrations()] == list(OPERATORS)
    assert {item.stake for item in world.exchange.staking.registrations()} == {0}
    assert {item.stake for item in world.exchange.roster()} == {10_000}, "for the first epochs"
    for _ in range(BACKING_EPOCHS_MAX):
        world.begin()
    assert {item.stake for item in world.exchange.roster()} == {0}, "not for ever"
    assert world.exchange.account(reserve_address(NETWORK)).index == 2
    assert world.exchange.account(pool_address(NETWORK)).index == 3


def test_deposits_back_a_genesis_stake_up_to_its_target():
    world = StakingWorld(funded=False)
    trader = world.operators[0]
    world.chain.add(trader.address, QUOTE, 70_000)
    world.chain.add(trader.address, BASE, 4_000)
    first = world.run(report=world.chain.entries)
    assert StakeChanged(trader.address, 4_000, "bonded", "genesis") in first.events
    assert world.registration(trader).unbacked == 6_000
    world.run(report=[world.chain.add(trader.address, BASE, 9_000)])
    assert world.stake(trader) == (3_000, 10_000, 0)
    world.run(report=[world.chain.add(trader.address, BASE, 9_000)])
    assert world.stake(trader) == (12_000, 10_000, 0)


def test_a_slashed_genesis_stake_is_not_filled_up_by_deposits(world):
    trader = world.operators[0]
    world.begin(slashes={trader.address: 500_000})
    world.run(report=[world.chain.add(trader.address, BASE, 9_000)])
    assert world.stake(trader)[1] == 5_000


def test_deposits_are_not_bonded_for_an_operator_that_leaves():
    world = StakingWorld(funded=False)
    trader = world.operators[0]
    world.run(report=[world.chain.add(trader.address, BASE, 4_000)])
    world.run(trader.authorize(STAKER))
    world.ask(trader, Leave())
    world.run(report=[world.chain.add(trader.address, BASE, 4_000)])
    assert world.stake(trader) == (4_000, 4_000, 0)


def test_a_top_up_counts_towards_the_genesis_stake():
    world = StakingWorld(funded=False)
    trader, other = world.operators[0], world.outsiders[0]
    world.chain.add(trader.address, BASE, 2_000)
    world.chain.add(trader.address, QUOTE, 1_000_000)
    world.chain.add(other.address, BASE, 10_000)
    world.run(trader.authorize(STAKER), other.authorize(STAKER), report=world.chain.entries)
    world.ask(other, Place(0, 2, 1, 500, 1, 1, ""))
    world.ask(trader, buy(1, 500))  # nothing but a deposit is bonded by itself
    free = world.stake(trader)[0]
    assert free > 4_000
    assert codes(world.ask(trader, TopUp(3_000))) == []
    world.run(report=[world.chain.add(trader.address, BASE, 9_000)])
    assert world.stake(trader) == (free - 3_000 + 4_000, 10_000, 0)


@pytest.mark.parametrize(
    "changes",
    [
        {"token": 2},
        {"operators": make_staking().operators[:3]},
        {"operators": [OperatorGenesis(OPERATORS[0], 10_000)] * 4},
        {"stake_min": 10_001},
        {"operators": [OperatorGenesis(item, 2**62) for item in OPERATORS]},
    ],
)
def test_a_staking_genesis_that_contradicts_itself_is_e292(changes):
    with pytest.raises(InvalidGenesis):
        Exchange(make_genesis(staking=make_staking(**changes)), NETWORK, VALIDATORS)


def test_stakes_need_the_validators_of_the_network():
    with pytest.raises(InvalidGenesis, match="one operator for each"):
        Exchange(make_genesis(staking=make_staking()), NETWORK)


def test_a_genesis_validator_that_could_not_register_is_e292():
    odd = msgspec.structs.replace(VALIDATORS[0], peer_id="two words")
    with pytest.raises(InvalidGenesis, match="cannot be registered"):
        Exchange(make_genesis(staking=make_staking()), NETWORK, [odd, *VALIDATORS[1:]])


def test_without_staking_every_request_for_it_is_e231_and_nothing_has_changed():
    world = World()
    trader = world.alice
    world.run(trader.authorize(STAKER))
    asked = [Join(make_keys(50, trader), 5_000), TopUp(1), Leave(), Unjail()]
    assert codes(world.run(trader.envelope(*asked))) == ["E231"] * 4
    assert world.exchange.roster() == []
    assert world.exchange.statistics().staking is None


def test_roots_change_only_on_purpose():
    root = Exchange(make_genesis(), NETWORK).root.hex()
    assert root == "665fbca662d6a21006b05cc5d294c9ce82863d88562788d3e3eb616f25f6112c"
    world = World()
    world.run(world.alice.envelope(sell(2, 500)), world.bob.envelope(buy(3, 700)))
    root = world.exchange.root.hex()
    assert root == "bec4a714b0f5b14ddb3b77a53a8a3b0b8fe0cbe9e1b00f66e4b9e74ecea98f60"


# ---- joining ----------------------------------------------------------------------------------


def test_a_validator_joins_and_is_listed_after_the_next_election(world):
    trader = world.outsiders[0]
    result = join(world, trader)
    keys = make_keys(50, trader)
    joined, bonded = result.events
    assert isinstance(joined, Joined)
    assert (joined.operator, joined.consensus, joined.stake) == (
        trader.address,
        keys.consensus,
        5_000,
    )
    assert bonded == StakeChanged(trader.address, 5_000, "bonded", "join")
    assert world.stake(trader) == (FUNDS - 5_000, 5_000, 0)
    world.begin()
    (listed,) = [item for item in world.exchange.roster() if item.operator == trader.address]
    assert (listed.stake, listed.leaving, listed.consensus) == (5_000, False, keys.consensus)


def test_the_roster_ascends_by_operator(world):
    for number, trader in enumerate(world.outsiders):
        join(world, trader, seed=50 + number)
    world.begin()
    found = [item.operator for item in world.exchange.roster()]
    assert len(found) == 8
    assert found == sorted(found)


def test_a_stake_is_part_of_the_accounts_leaf_and_of_the_root(world):
    trader = world.outsiders[0]
    join(world, trader)
    index, leaf, path = world.exchange.account_proof(trader.address)
    assert merkle.verify(world.exchange.root_parts[0], index, leaf, path)
    account = world.exchange.accounts.known(trader.address)
    for field in ("bonded", "unbonding"):
        setattr(account, field, getattr(account, field) + 1)
        assert world.exchange.accounts.leaf(account) != leaf
        setattr(account, field, getattr(account, field) - 1)


def test_joining_twice_is_e222(world):
    trader = world.outsiders[0]
    join(world, trader)
    assert codes(join(world, trader, seed=51)) == ["E222"]
    assert codes(join(world, world.operators[0], seed=52)) == ["E222"]


def test_a_stake_below_the_minimum_is_e223(world):
    assert codes(join(world, world.outsiders[0], STAKE_MIN - 1)) == ["E223"]
    assert codes(join(world, world.outsiders[0], STAKE_MIN)) == []


def test_a_stake_that_is_not_free_is_e105(world):
    trader = world.outsiders[0]
    assert codes(join(world, trader, FUNDS + 1)) == ["E105"]
    join(world, trader)
    assert codes(world.ask(trader, TopUp(FUNDS - 4_999))) == ["E105"]
    assert codes(world.ask(trader, Withdraw(BASE, FUNDS - 4_999, b"t" * 20))) == ["E105"]


def test_staking_needs_a_key_with_its_scope(world):
    trader = world.outsiders[0]
    world.run(trader.authorize(Scope.TRADE | Scope.WITHDRAW | Scope.TRANSFER | Scope.CHAT))
    for action in (Join(make_keys(50, trader), 5_000), TopUp(1), Leave(), Unjail()):
        assert codes(world.run(trader.envelope(action))) == ["E109"]
    world.run(trader.authorize(Scope.STAKE))
    assert codes(world.run(trader.envelope(buy(1, 1)))) == ["E109"]
    assert codes(join(world, trader)) == []


def test_who_is_not_registered_is_e226(world):
    trader = world.outsiders[0]
    assert codes(world.ask(trader, TopUp(1), Leave(), Unjail())) == ["E226"] * 3


# ---- room -------------------------------------------------------------------------------------


def crowd(world: StakingWorld, count: int, stake: int, first: int = 1_000) -> list[bytes]:
    """`count` registrations of accounts that are credited without a deposit's detour."""
    found = [number.to_bytes(20, "big") for number in range(first, first + count)]
    world.run(report=[world.chain.add(address, BASE, stake) for address in found])
    for number, address in enumerate(found, first):
        account = world.exchange.accounts.known(address)
        world.exchange.staking.act(
            ActionContext(account, Join(unproved(number), stake), bytes(32), 0)
        )
    world.run()
    return found


def test_a_larger_stake_takes_the_place_of_the_youngest_smallest(small):
    many = crowd(small, CAPACITY - 4, STAKE_MIN)
    trader, other = small.outsiders[:2]
    assert codes(join(small, trader, STAKE_MIN)) == ["E225"]
    events = join(small, trader, STAKE_MIN + 1).events
    assert events[:2] == (
        LeaveAnnounced(many[-1], "displaced"),
        StakeChanged(many[-1], STAKE_MIN, "released", "displaced"),
    )
    assert small.exchange.account(many[-1]).balances[BASE] == (STAKE_MIN, 0)
    assert len(small.exchange.staking.registrations()) == CAPACITY
    small.begin()  # from now on an election has seen them all
    join(small, other, STAKE_MIN + 2, seed=51)
    assert small.exchange.staking.registration(many[-2]).leaving
    assert len(small.exchange.staking.registrations()) == CAPACITY + 1
    small.begin()
    assert small.exchange.staking.registration(many[-2]) is None
    assert len(small.exchange.staking.registrations()) == CAPACITY
    small.ask(small.operators[0], Leave())  # leaves room although its stake stays a while
    assert codes(join(small, small.outsiders[2], STAKE_MIN, seed=52)) == []


def test_whoever_is_in_the_set_is_never_displaced(small):
    """A crowd of larger stakes used to put everybody out but the founders, in one epoch."""
    member = small.outsiders[0]
    join(small, member, STAKE_MIN)
    many = crowd(small, CAPACITY - 5, 2 * STAKE_MIN)
    small.begin(holders=[item.address for item in (*small.operators, member)])
    events = join(small, small.outsiders[1], 3 * STAKE_MIN, seed=51).events
    assert events[0] == LeaveAnnounced(many[-1], "displaced")
    assert not small.registration(member).leaving


def test_a_place_is_not_free_before_the_next_epoch_so_one_stake_takes_one(small):
    """A stake that came back at once could displace one registration after the other."""
    many = crowd(small, CAPACITY - 4, STAKE_MIN)
    trader, other = small.outsiders[:2]
    join(small, trader, 2 * STAKE_MIN)
    small.ask(trader, Leave())
    assert small.stake(trader)[1] == 2 * STAKE_MIN
    events = join(small, other, 2 * STAKE_MIN, seed=51).events
    assert events[0] == LeaveAnnounced(many[-2], "displaced"), "the one that leaves keeps its place"


def test_a_genesis_stake_is_never_displaced(small):
    registry = small.exchange.staking.registry
    for number in range(4, CAPACITY):
        account = small.exchange.accounts.open(number.to_bytes(20, "big"))
        account.bonded = 30_000
        registry.add(
            Registrant(account, number.to_bytes(32, "big"), unproved(number).node_record())
        )
    assert registry.displaced_by(30_001, 0, 1).operator == (CAPACITY - 1).to_bytes(20, "big")


# ---- leaving ----------------------------------------------------------------------------------


def test_who_was_in_a_set_gets_its_stake_after_the_unbonding_epochs(world):
    trader, rest = world.operators[0], [item.address for item in world.operators[1:]]
    assert world.ask(trader, Leave()).events == (LeaveAnnounced(trader.address, "leave"),)
    world.begin()  # still in the set
    assert world.stake(trader) == (FUNDS - 10_000, 10_000, 0)
    assert world.registration(trader).leaving
    result = world.begin(holders=[b"", *rest])
    assert StakeChanged(trader.address, 10_000, "unbonding", "leave") in result.events
    assert world.stake(trader) == (FUNDS - 10_000, 0, 10_000)
    assert world.registration(trader).unbonding == ((10_000, 5),)
    merits = world.exchange.context.the(Checks).merits
    assert trader.address in merits, "its score is remembered until then"
    world.begin(holders=[b"", *rest])
    assert world.stake(trader) == (FUNDS - 10_000, 0, 10_000)
    result = world.begin(holders=[b"", *rest])
    assert StakeChanged(trader.address, 10_000, "released", "leave") in result.events
    assert world.stake(trader) == (FUNDS, 0, 0)
    assert world.registration(trader) is None


def test_all_founders_may_leave(world):
    for trader in world.operators:
        assert codes(world.ask(trader, Leave())) == []
        assert world.registration(trader).leaving


def test_who_joins_in_the_block_after_which_the_next_set_is_elected_may_be_in_it(world):
    """Its stake was free at once when it left in the next block, while it sat in the set."""
    trader = world.outsiders[0]
    wire = trader.envelope(Join(make_keys(50, trader), 5_000))
    world.begin(transactions=(wire,))
    (listed,) = [item for item in world.exchange.roster() if item.operator == trader.address]
    assert listed.stake == 5_000
    world.ask(trader, Leave())
    assert world.stake(trader)[1:] == (5_000, 0), "still bonded"
    places = [item.address for item in (*world.operators, trader)]
    world.begin(holders=places)
    assert world.stake(trader)[1:] == (5_000, 0)
    world.begin()
    assert world.stake(trader)[1:] == (0, 5_000), "unbonding, and to be slashed until it is free"


def test_who_no_election_saw_has_its_stake_back_with_the_next_epoch(world):
    trader = world.outsiders[0]
    join(world, trader)
    world.ask(trader, Leave())
    assert world.stake(trader) == (FUNDS - 5_000, 5_000, 0)
    world.begin()
    assert world.stake(trader) == (FUNDS, 0, 0)
    assert world.registration(trader) is None


def test_who_may_have_been_elected_waits_for_the_next_set(world):
    first, second = world.outsiders[:2]
    join(world, first)
    join(world, second, seed=51)
    world.begin()
    world.ask(first, Leave())
    world.ask(second, Leave())
    assert world.stake(first)[1] == world.stake(second)[1] == 5_000
    holders = [item.address for item in world.operators]
    world.begin(holders=[*holders, second.address])
    assert world.stake(first) == (FUNDS, 0, 0)
    assert world.stake(second)[1] == 5_000
    world.begin()
    assert world.stake(second)[2] == 5_000
    assert world.registration(second).last_epoch == 3


def test_after_the_release_an_operator_may_join_anew_with_the_same_keys(world):
    trader = world.outsiders[0]
    join(world, trader)
    world.ask(trader, Leave())
    world.begin()
    assert codes(join(world, trader)) == []
    assert world.registration(trader).stake == 5_000


def test_while_leaving_everything_else_is_e227(world):
    trader = world.operators[0]
    world.ask(trader, Leave())
    asked = [Leave(), TopUp(1), Unjail()]
    assert codes(world.ask(trader, *asked)) == ["E227"] * 3
    world.run(report=[world.chain.add(trader.address, BASE, 5)])
    assert world.stake(trader)[1] == 10_000
    assert codes(join(world, trader)) == ["E222"]


# ---- jail -------------------------------------------------------------------------------------


def test_only_who_is_jailed_can_ask_for_release_and_only_once(world):
    trader = world.operators[0]
    assert codes(world.ask(trader, Unjail())) == ["E228"]
    world.begin(jailed=(trader.address,))
    assert world.registration(trader).jailed
    result = world.ask(trader, Unjail())
    assert isinstance(result.events[0], Unjailed)
    assert world.registration(trader).unjail
    assert codes(world.ask(trader, Unjail())) == ["E228"]
    world.begin(released=(trader.address,))
    assert not world.registration(trader).jailed
    assert codes(world.ask(trader, Unjail())) == ["E228"]


def test_a_second_verdict_takes_the_request_back(world):
    trader = world.operators[0]
    world.begin(jailed=(trader.address,))
    world.ask(trader, Unjail())
    world.begin(jailed=(trader.address,))
    assert world.registration(trader).jailed
    assert not world.registration(trader).unjail


def test_a_verdict_outlasts_a_release_decided_before_it(world):
    trader = world.operators[0]
    world.begin(jailed=(trader.address,))
    world.begin(jailed=(trader.address,), released=(trader.address,))
    assert world.registration(trader).jailed
    assert codes(world.ask(trader, Unjail())) == []


def test_joining_anew_asks_for_release(world):
    trader = world.outsiders[0]
    join(world, trader)
    world.begin()
    (listed,) = [item for item in world.exchange.roster() if item.operator == trader.address]
    assert listed.unjail
    assert not world.registration(trader).unjail  # nothing that people need to know


def test_a_jailed_validator_may_leave(world):
    trader = world.operators[0]
    world.begin(jailed=(trader.address,))
    assert codes(world.ask(trader, Leave())) == []


# ---- corruption -------------------------------------------------------------------------------


@pytest.mark.parametrize(("bonded", "unbonding"), [(1, 0), (0, 1), (-10_001, 10_001)])
def test_a_stake_out_of_nowhere_stops_the_exchange(world, bonded, unbonding):
    account = world.exchange.accounts.known(world.operators[0].address)
    account.bonded += bonded
    account.unbonding += unbonding
    world.exchange.staking._touch(account)
    block = BlockInput(world.exchange.height + 1, world.exchange.time_ms, ())
    with pytest.raises(StateCorrupt):
        world.exchange.apply(block)
    with pytest.raises(StateCorrupt):
        world.exchange.audit()


def test_an_audit_finds_a_stake_without_a_registration(world):
    account = world.exchange.accounts.known(world.outsiders[0].address)
    account.wallets[BASE].free -= 5
    account.bonded += 5
    with pytest.raises(StateCorrupt, match="without a registration"):
        world.exchange.staking.audit()


def test_statistics_count_stakes(world):
    trader = world.outsiders[0]
    join(world, trader)
    world.begin(jailed=(world.operators[1].address,))
    world.ask(world.operators[0], Leave())
    found = world.exchange.statistics().staking
    assert (found.epoch, found.registrations, found.leaving, found.jailed) == (2, 5, 1, 1)
    assert (found.bonded, found.unbonding, found.reserve) == (45_000, 0, 50_000)


def test_envelopes_carry_what_was_admitted(world):
    trader = world.outsiders[0]
    admitted = trader.envelope(Leave(), TopUp(3))
    assert isinstance(admitted, Admitted)
    assert admitted.actions == (Leave(), TopUp(3))
