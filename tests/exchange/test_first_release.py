"""What the first release stored of an exchange is what the same blocks lead to today."""

import pytest

from outcry.exchange import BlockInput
from outcry.exchange.snapshots import restore, sections_of, take
from outcry.exchange.types.faults import SnapshotUnreadable
from outcry.primitives import sections
from outcry.primitives.sections import Section
from tests.exchange.everything import Everything
from tests.exchange.staking.staking_world import VALIDATORS
from tests.exchange.stored_states import BLOCKS, SEEDS, difference, parts, stored
from tests.exchange.world import NETWORK


@pytest.fixture(scope="module")
def states():
    return stored()


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.exhaustive
def test_every_part_is_read_as_it_was(states, seed):
    assert difference(seed, states) == ""


def test_who_reads_it_goes_on_like_the_others(states):
    flow = Everything(5)
    for _ in range(BLOCKS[0]):
        flow.next_block()
    kept = [Section(name, 1, data) for name, data in parts(states["5-39"]).items()]
    genesis = flow.exchange.genesis
    again = restore(sections.write(kept), genesis, NETWORK, VALIDATORS)
    assert take(again) == take(flow.exchange)
    for _ in range(BLOCKS[0]):
        flow.next_block()
        again.apply(flow.blocks[-1])
        assert again.root == flow.exchange.root
    assert sections_of(again) == sections_of(flow.exchange)
    later = BlockInput(again.height + 1, again.time_ms, (), version=2)
    assert again.apply(later).root == flow.exchange.apply(later).root


def test_a_part_that_is_cut_off_is_refused(states):
    kept = parts(states["0-39"])
    genesis = Everything(0).exchange.genesis
    for name in kept:
        damaged = kept | {name: kept[name][:-1]}
        told = sections.write([Section(part, 1, data) for part, data in damaged.items()])
        with pytest.raises(SnapshotUnreadable):
            restore(told, genesis, NETWORK, VALIDATORS)
