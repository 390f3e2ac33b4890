"""Many tiny voters get no more than their power."""

import pytest

from outcry.consensus.committee import Committee, Validator
from outcry.consensus.frontier import ReportTip
from outcry.consensus.leaders import Leaders
from outcry.consensus.participation.duties import PRICES_ROUND_MS, Facts
from outcry.consensus.participation.records import Tally
from outcry.consensus.participation.witness import Witness
from outcry.consensus.replica.clocks import Clocks
from outcry.consensus.replica.links import LinkPool
from outcry.consensus.report import FIRST_PREVIOUS, sign_link
from outcry.consensus.turns import in_turn
from outcry.devnet.lab.simulation.latency import TimedWorld, distances
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.sealing import open_sealed, seal
from outcry.primitives.validator_set import Member, ValidatorSet
from tests.consensus.participation.test_prices import block
from tests.consensus.world import NETWORK, SET_SEED
from tests.primitives.sealing.world import CONTEXT, boxes, make_group
from tests.sizes import sized

POWERS = (1_000,) * 47 + (190_600,) * 5
TINY, LARGE = range(47), range(47, 52)
KEY = SigningKey(bytes(32))


def tallies(name, *blocks, seed=SET_SEED):
    """What the witness of a set with this seed counts for a duty."""
    members = [
        Member(bytes([at]) * 20, at, KEY.public, one, 0, b"") for at, one in enumerate(POWERS)
    ]
    witness = Witness.first(Committee.of(NETWORK, ValidatorSet(1, members, seed)))
    duty = next(one for one in witness._duties if one.name == name)
    for facts in blocks:
        duty.see(facts)
    duty.close()
    return duty.tallies()


def shares(*said):
    return Facts(1, 1, 0, (), (), 0, 0, (), 0, said)


@pytest.mark.parametrize(("seed", "hits"), [(SET_SEED, 1), (bytes(32), 0)], ids=["marked", "old"])
def test_the_medians_of_duties_go_by_power_in_a_set_that_ballots_elected(seed, hits):
    prices = block(0, dict.fromkeys(TINY, 5) | dict.fromkeys(LARGE, 1_000))
    assert tallies("oracle", prices, block(PRICES_ROUND_MS, {}), seed=seed)[51] == Tally(hits, 1)
    said = shares(*((at, 0, 1 << 51) for at in TINY), *((at, 1 << 51, 0) for at in LARGE))
    assert tallies("open", said, seed=seed)[51] == Tally(hits, 1)


def test_tiny_voters_cannot_invent_a_duty():
    prices = block(0, dict.fromkeys(TINY, 5))
    assert tallies("oracle", prices, block(PRICES_ROUND_MS, {}))[51] == Tally(0, 0)
    assert tallies("open", shares(*((at, 0, 1) for at in TINY)))[0] == Tally(0, 0)


def test_tiny_voters_cannot_cover_for_one_that_withholds_shares():
    said = shares(*((at, 1 << 51, 0) for at in TINY), *((at, 0, 1 << 51) for at in LARGE))
    assert tallies("open", said)[51] == Tally(0, 1)


def test_tiny_voters_cannot_make_a_clock_seem_wrong():
    clocks = Clocks()
    for place, power in enumerate(POWERS):
        clocks.said(place, 0 if place in TINY else 9_000, 9_005, power)
    assert clocks.ahead_ms() == 5


def test_tiny_voters_cannot_crowd_the_links_of_others_out_of_a_block():
    committee = Committee(NETWORK, 1, [Validator(KEY.public, one) for one in POWERS])
    frontier = (ReportTip(0, FIRST_PREVIOUS, 0),) * len(POWERS)
    pool = LinkPool(committee, frontier)
    for place in (*TINY[:14], *LARGE):
        link = sign_link(KEY, NETWORK, 1, place, 1, FIRST_PREVIOUS, [bytes(32)] * 2_000, 1, b"")
        pool.add(codec.encode(link), link)
    wires, tips = pool.beyond(frontier)
    assert len(wires) == 13
    assert all(tips[place].sequence for place in LARGE)


@pytest.mark.parametrize("seed", range(3))
def test_tiny_voters_lead_few_rounds_also_when_an_epoch_begins(seed):
    leaders = Leaders(NETWORK, 1, POWERS, bytes([seed]) * 32)
    assert sum(leaders.leader(round_, leaders.first()) in TINY for round_ in range(1, 101)) <= 12


def test_turns_rotate_among_the_large_voters_and_reach_the_tiny_ones_last():
    assert in_turn(dict(enumerate(POWERS)), 7) == [49, 50, 51, 47, 48, *TINY]
    assert in_turn({0: 108, 2: 60, 5: 108}, 4) == [2, 5, 0]


@pytest.mark.parametrize(
    "powers",
    [
        POWERS,
        (1,) * 64,
        (1, 300_000, *range(11_000, 11_062)),
        (1_450,) * 60 + (166_000, 290_500) * 2,
    ],
)
def test_the_smallest_voters_open_a_seal_with_five_twelfths_of_the_power(powers):
    group, places = make_group(powers), sorted(range(len(powers)), key=powers.__getitem__)
    while 12 * sum(powers[place] for place in places[:-1]) > 5 * sum(powers):
        places.pop()
    sealed = seal(b"order", CONTEXT, group)
    held = boxes(sealed, group, [place for place in places if group.allocation.shares[place]])
    assert open_sealed(sealed, CONTEXT, group, held).plain == b"order"


@pytest.mark.long
@pytest.mark.parametrize(
    ("powers", "dead"),
    [
        ((1,) * sized(33, 64), ()),
        (POWERS, TINY[1:]),
        ((1, 300_000, 233_333, 233_333, 233_333), (1,)),
    ],
    ids=["over 32 voters", "most are dead", "over a quarter is dead"],
)
def test_orders_become_final_and_get_a_checkpoint(powers, dead):
    world = TimedWorld(distances("region", len(powers)), powers=powers)
    for place in dead:
        world.crash(place)
    orders = world.trade(50, 100)
    world.settle()
    assert all(0 < order.final_ms <= order.signed_ms for order in orders)
