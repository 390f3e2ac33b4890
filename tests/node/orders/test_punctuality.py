"""Validators judge who gave its shares in time, and who withheld them."""

from outcry.consensus import SharesCounted
from outcry.node.execution.contents import sealed_in
from outcry.node.orders.unsealing.punctuality import GRACE_MS, STALLED_MS
from outcry.node.sync.wire import Shares
from outcry.primitives import codec
from tests.node.orders.test_unsealing import COUNT, EVERYBODY, Elsewhere, Hall, openings


async def test_who_withholds_his_shares_is_named_once_his_time_is_over(autojump_clock):
    hall = Hall(mute=[3])
    batch = sealed_in([hall.sealed(number) for number in range(3)], ())
    for one in hall.everybody:
        one.release(7, 1, batch, EVERYBODY)
    one = hall.everybody[0]
    await openings(one)
    assert one.judged() == []
    autojump_clock.jump(GRACE_MS / 1_000)
    assert one.judged() == [SharesCounted(1, 0b10111, 0b01000)]
    assert one.judged() == []


async def test_shares_that_come_after_the_opening_are_in_time_for_a_while(autojump_clock):
    hall = Hall(mute=[3])
    batch = sealed_in([hall.sealed()], ())
    for one in hall.everybody:
        one.release(7, 1, batch, EVERYBODY)
    one, late = hall.everybody[0], hall.everybody[3]
    await openings(one)
    one.on_shares(late._released[7], 3)
    autojump_clock.jump(GRACE_MS / 1_000)
    assert one.judged() == [SharesCounted(1, 0b11111, 0)]


async def test_wrong_shares_are_withheld_ones(autojump_clock):
    hall = Hall(mute=[3])
    batch = sealed_in([hall.sealed()], ())
    for one in hall.everybody:
        one.release(7, 1, batch, EVERYBODY)
    one = hall.everybody[0]
    one.on_shares(codec.encode(Shares(7, [b"x" * 16])), 3)
    await openings(one)
    autojump_clock.jump(GRACE_MS / 1_000)
    assert one.judged() == [SharesCounted(1, 0b10111, 0b01000)]


async def test_who_was_away_accuses_nobody(autojump_clock):
    hall = Hall()
    batch = [hall.sealed()]
    for one in hall.everybody:
        one.release(7, 1, sealed_in(batch, ()), EVERYBODY)
    (known,) = (await openings(hall.everybody[0])).values()
    follower = hall.make(0, bytes([9]) * 32)
    follower.elsewhere = Elsewhere({batch[0].id: known.proof})
    follower.release(7, 1, sealed_in(batch, ()), EVERYBODY)
    await openings(follower)
    autojump_clock.jump(2 * GRACE_MS / 1_000)
    assert follower.judged() == []


async def test_who_said_that_it_cannot_help_owes_nothing(autojump_clock):
    """A sender may spoil one validator's box: that must not cost it its score."""
    hall = Hall(mute=[3])
    batch = sealed_in([hall.sealed()], ())
    for one in hall.everybody:
        one.release(7, 1, batch, dict.fromkeys(batch, 0b10111))
    one = hall.everybody[0]
    await openings(one)
    autojump_clock.jump(GRACE_MS / 1_000)
    assert one.judged() == [SharesCounted(1, 0b10111, 0)]


async def test_who_holds_everybody_up_is_not_in_time(autojump_clock):
    hall = Hall(mute=range(1, COUNT))
    batch = sealed_in([hall.sealed()], ())
    for one in hall.everybody:
        one.release(7, 1, batch, EVERYBODY)
    autojump_clock.jump(STALLED_MS / 1_000)
    one = hall.everybody[0]
    for place in range(1, COUNT):
        one.on_shares(hall.everybody[place]._released[7], place)
    await openings(one)
    autojump_clock.jump(GRACE_MS / 1_000)
    assert one.judged() == [SharesCounted(1, 0b00001, 0b11110)]
