"""The duty "oracle": prices near those of the others, counted from committed blocks."""

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.consensus import Priced
from outcry.consensus.participation import Tally, Witness
from outcry.consensus.participation.duties import PRICES_ROUND_MS, Facts, OracleDuty
from outcry.consensus.participation.remembered import WitnessRecord
from outcry.primitives import codec
from outcry.primitives.prices import Price, PriceReport
from tests.consensus.participation.test_witness import chain_of, five, witnessed
from tests.consensus.sets import SetWorld
from tests.consensus.world import NETWORK

MEMBERS = range(5)


def block(time_ms, said):
    """`said` is by place a price of market 1, or prices by market."""
    prices = tuple(
        (place, [Price(market, ticks, 0, 3) for market, ticks in found.items()])
        for place, told in said.items()
        for found in [told if isinstance(told, dict) else {1: told}]
    )
    return Facts(time_ms, 1, 0, (), (), 0, 0, (), 0, time_ms=time_ms, prices=prices)


def counted(*blocks):
    duty = OracleDuty(MEMBERS, misses_max=10)
    for facts in blocks:
        duty.see(facts)
    duty.close()
    return duty


def hits(*said):
    """(hits by member, chances) of one round whose blocks say this."""
    blocks = [block(number, item) for number, item in enumerate(said)]
    tallies = counted(*blocks, block(PRICES_ROUND_MS, {})).tallies().values()
    (chances,) = {tally.chances for tally in tallies}
    return [tally.hits for tally in tallies], chances


def test_a_member_misses_without_a_price_or_with_one_over_two_percent_off():
    assert hits({0: 1_000, 1: 1_000, 2: 1_020, 3: 979}) == ([1, 1, 1, 0, 0], 1)


def test_every_market_is_a_chance_of_its_own():
    both = {1: 1_000, 2: 50}
    assert hits({0: both, 1: both, 2: both, 3: 1_000}) == ([2, 2, 2, 1, 0], 2)


def test_the_last_report_of_a_round_counts():
    assert hits({0: 1, 1: 1_000, 2: 1_000, 3: 1_000}, {0: 1_000, 1: 1}) == ([1, 0, 1, 1, 0], 1)


def test_half_of_the_members_make_no_chance_and_zero_is_no_price():
    assert hits({0: 1_000, 1: 1_000, 2: 0}) == ([0] * 5, 0)
    duty = OracleDuty(range(4))
    for time_ms in (0, PRICES_ROUND_MS):
        duty.see(block(time_ms, {0: 1_000, 1: 1_000}))
    assert not duty.is_measured


def test_a_round_that_the_epoch_cuts_short_counts_for_nobody():
    said = {0: 1_000, 1: 1_000, 2: 1_000}
    duty = counted(block(0, {}), block(9_000, said), block(8_999 + PRICES_ROUND_MS, said))
    assert set(duty.tallies().values()) == {Tally(0, 0)}


@given(st.lists(st.dictionaries(st.integers(0, 3), st.integers(0, 10**9)), min_size=2, max_size=2))
def test_liars_neither_invent_chances_nor_make_honest_members_miss(lies):
    found, chances = hits({0: 1_000, 1: 1_005, 2: 995, 3: lies[0], 4: lies[1]})
    assert (found[:3], chances) == ([1, 1, 1], 1)


def lived(*, is_priced):
    """An epoch of 12 s in which validator 3 reports nothing, and 4 a thousand times the price."""
    world = SetWorld(5, five, seed=3, epoch_ms=12_000)
    while min(world.epochs()) < 2:
        for index, ticks in {0: 1_000, 1: 1_001, 2: 999, 4: 10**6}.items() if is_priced else ():
            report = codec.encode(PriceReport([Price(1, ticks, 0, 3)]))
            world._later(0, index, Priced(report, world.now + 1_000))
        world.run_for(500)
    world.run_for(2_000)  # until blocks of the next epoch are final
    return world, chain_of(world)


@pytest.mark.long
def test_blocks_show_each_miss_also_to_a_witness_that_was_restored_after_each_of_them():
    world, chain = lived(is_priced=True)
    epoch = [item for item in chain if item.epoch == 1]
    witness, _ = witnessed(world, epoch, misses_max=10)
    restored = Witness.first(world.genesis.committee)
    for item in epoch:
        restored.see(item)
        record = msgspec.msgpack.decode(codec.encode(restored.record()), type=WitnessRecord)
        restored = Witness.restored(NETWORK, None, record)
    measured = witness.close()
    assert restored.close() == measured
    tallies = [duties["oracle"] for duties in measured.duties.values()]
    assert tallies == [Tally(2, 2)] * 3 + [Tally(0, 2)] * 2
    assert [len(witness.misses(place)["oracle"]) for place in MEMBERS] == [0, 0, 0, 2, 2]


@pytest.mark.long
def test_an_epoch_without_prices_is_measured_as_before():
    world, chain = lived(is_priced=False)
    witness, found = witnessed(world, chain)
    assert all("oracle" not in duties for duties in found[1].duties.values())
    assert witness.record().duties.oracle is None


@pytest.mark.long
def test_prices_make_no_block_and_no_link_of_their_own():
    idle, priced = (lived(is_priced=is_priced)[1] for is_priced in (False, True))
    assert [len(item.links) for item in priced] == [len(item.links) for item in idle]
