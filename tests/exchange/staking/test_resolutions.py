"""What operators resolve together: who votes, how votes are counted, and what follows from them."""

import pytest
from msgspec import msgpack, structs

from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types.actions import Withdraw
from outcry.exchange.types.genesis import PoolTerms
from outcry.exchange.types.resolutions import (
    MOVED,
    NOTICE_DAYS_MIN,
    Abstain,
    MotionRefused,
    Move,
    Moving,
    NoVote,
    OpenPool,
)
from outcry.features.notes.types.errors import TermsRefused
from outcry.primitives.notes.development import development_keys
from tests.exchange.staking.staking_world import VAULT, StakingWorld
from tests.exchange.world import NETWORK, QUOTE, codes, restored

MOVE = Move(b"s" * 32, b"w" * 20, "https://new.example.org", NOTICE_DAYS_MIN)
PUBLIC_CHAIN = 1


class Voting(StakingWorld):
    """Four operators of equal power, in a network whose genesis has these changes."""

    def __init__(self, **founded):
        self.founded = founded
        super().__init__()

    def make_exchange(self, **changes):
        return super().make_exchange(**changes, **self.founded)

    @property
    def resolutions(self):
        return self.exchange.context.the(Resolutions)

    def vote(self, motion, operators=range(4)):
        """The event of the last vote."""
        return [self.ask(self.operators[at], motion) for at in operators][-1].events[-1]


@pytest.fixture
def world():
    return Voting()


@pytest.fixture
def opening():
    return OpenPool(PoolTerms(development_keys(), [1, 1], [100, 100]))


def test_three_quarters_of_the_power_resolve_nothing_and_four_fifths_do(world):
    told = world.vote(MOVE, range(3))
    assert (told.support_ppm, told.is_resolved, world.resolutions.moving) == (750_000, False, None)
    world.begin(powers=[2, 1, 1, 1])
    told = world.vote(MOVE, [0])
    assert (told.support_ppm, told.is_resolved) == (800_000, True)
    ends_ms = world.exchange.time_ms + NOTICE_DAYS_MIN * DAY_MS
    assert world.resolutions.moving == Moving(MOVE.network, MOVE.vault, MOVE.node, ends_ms)
    assert world.resolutions.support() == []


def test_an_operator_has_one_vote_of_a_kind(world):
    other = structs.replace(MOVE, node="https://other.example.org")
    assert world.vote(MOVE, [0, 0, 1, 1, 2]).support_ppm == 750_000
    world.vote(other, [2, 3])
    assert [item.ppm for item in world.resolutions.support()] == [500_000, 500_000]


def test_a_vote_ends_if_its_operator_abstains_or_leaves_the_set(world):
    world.vote(MOVE, range(3))
    world.vote(Abstain(), [0])
    world.begin(holders=[b"" if at == 1 else one.address for at, one in enumerate(world.operators)])
    (left,) = world.resolutions.support()
    assert (left.operators, left.ppm) == ((world.operators[2].address,), 333_333)


@pytest.mark.parametrize("action", [MOVE, Abstain()])
def test_only_operators_vote(world, action):
    assert codes(world.ask(world.outsiders[0], action)) == [NoVote.code]


@pytest.mark.parametrize("change", [{"network": NETWORK}, {"vault": VAULT}])
def test_a_network_does_not_succeed_itself(world, change):
    assert world.vote(structs.replace(MOVE, **change), [0]).code == MotionRefused.code


def test_owners_get_a_month_except_on_a_development_chain(world):
    hasty = structs.replace(MOVE, notice_days=NOTICE_DAYS_MIN - 1)
    assert world.vote(hasty).is_resolved
    assert Voting(chain_id=PUBLIC_CHAIN).vote(hasty, [0]).code == MotionRefused.code


def test_a_later_move_names_another_successor_but_no_earlier_end(world):
    world.vote(MOVE)
    promised = world.resolutions.moving
    world.vote(structs.replace(MOVE, network=b"o" * 32, notice_days=0))
    assert world.resolutions.moving == structs.replace(promised, network=b"o" * 32)


def test_the_state_root_binds_a_move_and_money_leaves_as_before(world):
    world.vote(MOVE)
    counters = msgpack.decode(world.exchange.root_parts[2])
    assert counters[-1] == [MOVED, *structs.astuple(world.resolutions.moving)]
    owner = world.outsiders[0]
    assert codes(world.ask(owner, Withdraw(QUOTE, 5, owner.address))) == []


def test_the_pool_opens_with_the_keys_that_operators_vote_for(world, opening):
    world.vote(opening, range(3))
    assert world.exchange.notes.terms is None
    assert world.vote(opening, [3]).is_resolved
    assert world.exchange.notes.terms == opening.terms
    assert world.vote(opening, [0]).code == TermsRefused.code


def test_the_first_vault_gets_no_pool(opening):
    assert Voting(vault_version=1).vote(opening, [0]).code == MotionRefused.code


def test_a_snapshot_keeps_votes_and_the_move(world, opening):
    world.vote(MOVE)
    world.vote(opening, [2, 0])
    again = restored(world.exchange).context.the(Resolutions)
    assert (again.moving, again.support()) == (
        world.resolutions.moving,
        world.resolutions.support(),
    )
