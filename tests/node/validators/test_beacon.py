"""The beacon: all deal before anybody can know what the others dealt."""

from types import SimpleNamespace

import trio

from outcry.node.execution.contents import sealed_in
from outcry.node.validators.beacon import Seeds, deal_seed, mix, seed_in
from tests.node.orders.test_unsealing import COUNT, Hall

EPOCH_MS = 1_000
NETWORK = bytes(32)


def block(author, time_ms, seed=None, epoch=1):
    return SimpleNamespace(epoch=epoch, author=author, time_ms=time_ms, seed=seed, change=None)


def dealt(hall, place, epoch=1):
    return block(place, 100 * place, deal_seed(hall.network, hall.group, place), epoch)


def due(seeds, *blocks):
    """The places whose seeds are opened with each block."""
    return [[seed.place for seed in seeds.see(item)] for item in blocks]


def test_seeds_are_opened_all_at_once_when_no_further_one_counts():
    hall = Hall()
    seeds = Seeds(hall.network, EPOCH_MS)
    last = block(4, 600, dealt(hall, 4).seed)
    late = block(3, 650, dealt(hall, 3).seed)
    found = due(seeds, dealt(hall, 1), dealt(hall, 2), block(0, 599), last, late, block(0, 999))
    assert found == [[], [], [], [1, 2, 4], [], []]


def test_every_epoch_has_seeds_of_its_own():
    hall = Hall()
    seeds = Seeds(hall.network, EPOCH_MS)
    assert due(seeds, dealt(hall, 0), block(1, 500)) == [[], [0]]
    again = block(2, 1_200, dealt(hall, 2).seed, epoch=2)
    assert due(seeds, again, block(0, 1_699, epoch=2), block(0, 1_700, epoch=2)) == [[], [], [2]]


def test_who_leads_first_after_a_pause_does_not_deal_alone():
    hall = Hall()
    seeds = Seeds(hall.network, EPOCH_MS)
    assert due(seeds, block(0, 0), block(2, 900, dealt(hall, 2).seed, epoch=2)) == [[], []]


def test_an_epoch_that_ends_too_early_opens_nothing():
    hall = Hall()
    seeds = Seeds(hall.network, EPOCH_MS)
    assert due(seeds, dealt(hall, 0), block(0, 2_000, epoch=2)) == [[], []]


def test_who_votes_for_a_seed_can_help_to_open_it():
    hall = Hall()
    right = dealt(hall, 2)
    assert all(one.opens_seed(right, hall.network) for one in hall.everybody)
    copied = block(3, 0, right.seed)
    assert not any(one.opens_seed(copied, hall.network) for one in hall.everybody)
    assert not hall.everybody[0].opens_seed(block(2, 0, b"no seed"), hall.network)


async def test_all_get_the_same_beacon_from_the_same_blocks():
    hall = Hall()
    seeds = Seeds(hall.network, 0)
    (seed,) = seeds.see(dealt(hall, 2))
    beacons = set()
    for one in hall.everybody:
        one.release(7, 1, sealed_in((), [seed]), {})
    for one in hall.everybody:
        with trio.fail_after(20):
            openings = await one.openings(7, one.groups)
        beacons.add(mix(hall.network, NETWORK, [openings[seed.context].key]))
    assert len(beacons) == 1
    assert len(openings[seed.context].key) == 16
    assert len(hall.everybody) == COUNT


def test_one_unknown_key_changes_the_whole_beacon():
    keys = [bytes([place]) * 16 for place in range(4)]
    assert mix(NETWORK, NETWORK, keys) != mix(NETWORK, NETWORK, [*keys[:3], bytes(16)])
    assert mix(NETWORK, NETWORK, keys) != mix(NETWORK, b"x" * 32, keys)


def test_a_block_without_a_seed_has_none():
    assert seed_in(block(0, 0), NETWORK) is None
