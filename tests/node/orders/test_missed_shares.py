"""A node that has missed the shares of many blocks waits once, and not once for each block."""

import pytest
import trio

from outcry.node.execution.contents import sealed_in
from outcry.node.orders.unsealing.groups import Groups
from outcry.node.orders.unsealing.punctuality import GRACE_MS, STALLED_MS
from outcry.node.orders.unsealing.unsealing import PATIENCE_MS
from outcry.node.sync.wire import NodeKind, SharesWanted
from outcry.primitives import codec
from tests.node.orders.test_unsealing import COUNT, EVERYBODY, Elsewhere, Hall, openings

HEIGHTS = range(7, 12)


class OneAnswer(Elsewhere):
    """Peers whose answer has the proofs of all heights, and is `at_hand` until it is replaced."""

    def __init__(self, found):
        self.found, self.at_hand = found, {}

    def proofs_at_hand(self, height):
        return {name: opening.proof for name, opening in self.at_hand.get(height, {}).items()}

    async def fetch_proofs(self, height):
        self.at_hand = self.found
        return self.proofs_at_hand(height)


async def missed(hall, *, knows_group=True):
    """A validator that has heard no shares, and what the others have opened, by height."""
    batches = {height: sealed_in([hall.sealed(height)], ()) for height in HEIGHTS}
    for one in hall.everybody[1:]:
        for height, batch in batches.items():
            one.release(height, 1, batch, EVERYBODY)
    late = hall.everybody[0] = hall.make(0)
    if not knows_group:
        late.groups = Groups()
    for height, batch in batches.items():
        late.release(height, 1, batch, EVERYBODY)
    return late, {height: await openings(hall.everybody[1], height) for height in HEIGHTS}


@pytest.mark.parametrize("knows_group", [True, False])
async def test_shares_of_all_waiting_batches_are_asked_for_together(autojump_clock, knows_group):
    hall = Hall()
    late, found = await missed(hall, knows_group=knows_group)
    for height in HEIGHTS:
        assert await late.openings(height, hall.everybody[1].groups) == found[height]
    assert autojump_clock.current_time() <= PATIENCE_MS / 1_000


@pytest.mark.parametrize("knows_group", [True, False])
async def test_one_answer_with_proofs_opens_all_waiting_batches(autojump_clock, knows_group):
    hall = Hall()
    late, found = await missed(hall, knows_group=knows_group)
    hall.mute.update(range(COUNT))
    late.elsewhere = OneAnswer(found)
    for height in HEIGHTS:
        assert await late.openings(height, hall.everybody[1].groups) == found[height]
        late.elsewhere.at_hand = {}  # the envelopes of later blocks were fetched
    assert autojump_clock.current_time() <= PATIENCE_MS / 1_000


async def test_only_the_request_for_the_oldest_batch_is_repeated(autojump_clock):
    hall = Hall()
    late, _ = await missed(hall)
    hall.mute.update(range(COUNT))
    with trio.move_on_at(autojump_clock.current_time() + 3.5 * PATIENCE_MS / 1_000):
        await openings(late, HEIGHTS[0])
    kinds = [kind for kind, _ in late._network.said]
    assert kinds.count(NodeKind.SHARES_WANTED) == len(HEIGHTS) + 2


async def test_requests_that_were_lost_are_repeated_together(autojump_clock):
    hall = Hall()
    late, _ = await missed(hall)
    hall.mute.add(0)  # its links are not up yet
    async with trio.open_nursery() as nursery:
        nursery.start_soon(openings, late, HEIGHTS[0])
        await trio.sleep_until(autojump_clock.current_time() + 1.5 * PATIENCE_MS / 1_000)
        hall.mute.clear()
    await openings(late, HEIGHTS[1])
    assert all(map(late.is_open, HEIGHTS))


async def test_one_lost_answer_does_not_count_against_a_validator_in_every_batch(autojump_clock):
    hall = Hall()
    late, _ = await missed(hall)
    hall.mute.add(4)  # its link to the late one is not up yet
    await openings(late, HEIGHTS[0])
    hall.mute.clear()
    for height in HEIGHTS[1:]:
        await openings(late, height)
    autojump_clock.jump(2 * GRACE_MS / 1_000)
    assert [item.withheld for item in late.judged() if item.withheld] == [1 << 4]


async def test_validators_that_hold_up_one_batch_after_another_are_named_in_each(autojump_clock):
    hall = Hall()
    late, _ = await missed(hall)
    hall.mute.add(0)  # nobody answers its requests
    for height in HEIGHTS:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(openings, late, height)
            await trio.sleep(STALLED_MS / 1_000 + 1)
            for one in hall.everybody[1:]:
                one.on_wanted(codec.encode(SharesWanted(height)), 0)
    autojump_clock.jump(2 * GRACE_MS / 1_000)
    assert [item.withheld for item in late.judged()] == [0b11110] * len(HEIGHTS)
