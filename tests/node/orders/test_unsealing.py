"""Validators open a final batch together; who hears of no shares believes only proofs."""

import sys
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import msgspec
import pytest
import trio
from hypothesis import given
from hypothesis import strategies as st
from msgspec import structs

from outcry.consensus import ValidatorSet
from outcry.consensus.sequencer import BATCH_ITEMS_MAX
from outcry.exchange import admit
from outcry.exchange.envelope import seal_envelope
from outcry.exchange.types.network import decode_node_record, group_of
from outcry.node.execution.contents import sealed_in
from outcry.node.keys import create_keys
from outcry.node.orders.unsealing import boxes, groups
from outcry.node.orders.unsealing.groups import Groups
from outcry.node.orders.unsealing.kept_shares import KEPT_BYTES_MAX, KeptShares
from outcry.node.orders.unsealing.punctuality import GRACE_MS
from outcry.node.orders.unsealing.unsealing import EARLY_BYTES_MAX, HEIGHTS_AHEAD_MAX, Unsealing
from outcry.node.sync.wire import SHARES_ITEMS_MAX, AllShares, NodeKind, Shares
from outcry.node.validators.beacon import Seed, deal_seed
from outcry.primitives import codec
from outcry.primitives.sealing import BadBox, BadSeal, seal, verify_opening
from tests.node.agreement.test_members import staked_genesis
from tests.node.api.api_people import Trader, buy

COUNT = 5
EVERYBODY = SimpleNamespace(get=lambda _name, _default: 2**COUNT - 1)  # says that it will help
TRADER = Trader(1)


class Hall:
    """Validators that hear each other at once, unless somebody is `mute`."""

    def __init__(self, mute=()):
        self.keys = [create_keys() for _ in range(COUNT)]
        self.genesis = staked_genesis(self.keys)
        self.network = self.genesis.network_id()
        self.mute = set(mute)
        self.everybody = [self.make(place) for place in range(COUNT)]
        self.group = self.everybody[0].groups.of(1)

    def make(self, place, private=None):
        keys = self.keys[place]
        made = Unsealing(keys.signing().public, private or keys.sealing, Mouth(self, place))
        made.groups.install(self.genesis.first_set())
        return made

    def sealed(self, number=0, group=None):
        wire = seal_envelope(
            TRADER.key, self.network, TRADER.address, number, 99, [buy(1, 1)], group or self.group
        )
        return admit(wire, self.genesis.domain())


class Mouth:
    def __init__(self, hall, place):
        self.hall, self.place, self.said = hall, place, []

    def broadcast(self, kind, payload):
        self.said.append((kind, payload))
        for place in range(COUNT):
            if place != self.place:
                self.send(place, kind, payload)

    def send(self, place, kind, payload):
        if self.place in self.hall.mute:
            return
        listener = self.hall.everybody[place]
        if kind == NodeKind.SHARES:
            listener.on_shares(payload, self.place)
        else:
            listener.on_wanted(payload, self.place)


class Elsewhere:
    """Somebody who has executed the batch, and at first answers nonsense."""

    def __init__(self, proofs):
        self.answers = [dict.fromkeys(proofs, bytes(16)), {}, proofs]

    def proofs_at_hand(self, _height):
        return {}

    async def fetch_proofs(self, _height):
        return self.answers.pop(0)

    async def fetch_shares(self, _height):
        pass


async def openings(one, height=7):
    with trio.fail_after(20):
        return await one.openings(height, one.groups)


async def test_all_open_a_batch_whatever_order_they_commit_it_in():
    hall = Hall()
    batch = [hall.sealed(number) for number in range(3)]
    for one in reversed(hall.everybody):
        one.release(7, 1, sealed_in(batch, ()), EVERYBODY)
    found = [await openings(one) for one in hall.everybody]
    assert set(found[0]) == {item.id for item in batch}
    assert all(one == found[0] for one in found)
    assert all(item.plain is not None for item in found[0].values())
    assert hall.everybody[0].statistics().opened == 3
    assert hall.everybody[0].statistics().waiting == 0


async def test_a_batch_that_is_sealed_to_two_sets_is_opened_by_each():
    hall = Hall()
    first, *others = hall.genesis.first_set().members
    second = ValidatorSet(2, [structs.replace(first, power=2 * first.power), *others])
    batch = [hall.sealed(0), hall.sealed(1, group_of(second)), hall.sealed(2)]
    for one in hall.everybody:
        one.groups.install(second)
        one.release(7, 2, sealed_in(batch, ()), EVERYBODY)
    found = await openings(hall.everybody[0])
    assert [item.plain for item in found.values()] == [codec.encode([buy(1, 1)])] * 3


async def test_nobody_opens_anything_with_the_shares_of_less_than_a_third():
    hall = Hall()
    hall.everybody[0].release(7, 1, sealed_in([hall.sealed()], ()), EVERYBODY)
    with trio.move_on_after(0.1) as waited:
        await hall.everybody[0].openings(7, hall.everybody[0].groups)
    assert waited.cancelled_caught


async def test_shares_that_were_lost_are_asked_for_again():
    hall = Hall(mute=range(1, COUNT))
    batch = [hall.sealed()]
    for one in hall.everybody:
        one.release(7, 1, sealed_in(batch, ()), EVERYBODY)
    hall.mute.clear()
    (opening,) = (await openings(hall.everybody[0])).values()
    assert opening.plain is not None


async def test_a_follower_believes_proofs_and_nothing_else():
    hall = Hall()
    batch = [hall.sealed()]
    for one in hall.everybody:
        one.release(7, 1, sealed_in(batch, ()), EVERYBODY)
    (known,) = (await openings(hall.everybody[0])).values()
    follower = hall.make(0, bytes([9]) * 32)
    follower.elsewhere = Elsewhere({batch[0].id: known.proof})
    follower.release(7, 1, sealed_in(batch, ()), EVERYBODY)
    assert list((await openings(follower)).values()) == [known]
    assert follower.statistics().fetched == 1
    envelope = batch[0].transaction
    assert verify_opening(envelope.sealed, envelope.context, hall.group, known.proof) == known


async def test_wrong_shares_are_counted_and_open_nothing():
    hall = Hall()
    one = hall.everybody[0]
    one.release(7, 1, sealed_in([hall.sealed()], ()), EVERYBODY)
    one.on_shares(codec.encode(Shares(7, [b"x" * 16])), 1)
    assert (one.statistics().wrong, one.statistics().opened) == (1, 0)


async def test_who_learns_of_a_group_only_from_execution_still_opens_and_releases():
    """A validator that restarts as an epoch ends knows of that epoch's seals later than others."""
    hall = Hall()
    late, batch = hall.everybody[0], [hall.sealed()]
    known, late.groups = late.groups, Groups()
    for one in hall.everybody:
        one.release(7, 2, sealed_in(batch, ()), EVERYBODY)
    assert late.statistics().opened == 0
    with trio.fail_after(20):
        found = await late.openings(7, known)
    assert [item.plain is not None for item in found.values()] == [True]
    assert [kind for kind, _ in late._network.said] == [NodeKind.SHARES]


def test_a_second_envelope_under_one_nonce_is_looked_at_anew():
    hall = Hall()
    one, first, second = hall.everybody[0], hall.sealed(), hall.sealed()
    one.vouch(first, 1)
    seal = first.transaction.sealed
    mixed = msgspec.structs.replace(second.transaction.sealed, boxes=seal.boxes)
    envelope = msgspec.structs.replace(second.transaction, sealed=mixed)
    with pytest.raises(BadBox):
        one.vouch(type(second)(second.id, envelope), 1)


async def test_a_copied_sealing_key_disables_nobody():
    """Places go by consensus keys: others may register what they like as theirs."""
    hall = Hall()
    members = hall.genesis.first_set().members
    stolen = structs.replace(decode_node_record(members[0].node), sealing=hall.group.keys[3])
    members[0] = structs.replace(members[0], node=codec.encode(stolen))
    victim = hall.everybody[3]
    victim.groups = Groups([ValidatorSet(1, members)])
    admitted = hall.sealed(group=victim.groups.of(1))
    assert victim.helps(admitted, 1)
    victim.release(7, 1, sealed_in([admitted], ()), EVERYBODY)
    (item,) = victim._batches[7].items.values()
    assert list(item.shares) == [3]


def test_who_has_other_keys_by_now_says_that_it_cannot_help():
    hall = Hall()
    rotated = create_keys()
    one = Unsealing(rotated.signing().public, rotated.sealing, Mouth(hall, 0))
    one.groups = hall.everybody[0].groups
    admitted = hall.sealed()
    one.vouch(admitted, 2)
    assert not one.helps(admitted, 2)
    assert hall.everybody[0].helps(admitted, 2)


async def test_who_still_has_its_old_keys_helps_to_open_what_was_sealed_to_them():
    hall = Hall()
    rotated, old, batch = create_keys(), hall.keys[0], [hall.sealed()]
    one = Unsealing(rotated.signing().public, rotated.sealing, Mouth(hall, 0))
    one.groups = hall.everybody[0].groups
    one.recall(old.signing().public, old.sealing)
    assert one.helps(batch[0], 2)
    hall.everybody[0] = one
    for each in hall.everybody[:3]:
        each.release(7, 2, sealed_in(batch, ()), EVERYBODY)
    assert [item.plain is not None for item in (await openings(one)).values()] == [True]


async def test_who_heard_the_others_passes_on_the_shares_of_all():
    hall = Hall()
    batch = sealed_in([hall.sealed(number) for number in range(3)], ())
    for one in hall.everybody[:3]:
        one.release(7, 1, batch, EVERYBODY)
    first = hall.everybody[0]
    waiting, opened, over = first.known(7), await openings(first), first.known(7)
    for wire in (waiting, over):
        late = hall.make(4)
        late.release(7, 1, batch, EVERYBODY)
        late.on_given(7, codec.decode(AllShares, wire, bytes_max=len(wire)))
        assert await openings(late) == opened


async def test_who_opens_with_what_others_pass_on_accuses_nobody(autojump_clock):
    hall = Hall()
    batch = sealed_in([hall.sealed()], ())
    for one in hall.everybody[:3]:
        one.release(7, 1, batch, EVERYBODY)
    known, late = hall.everybody[0].known(7), hall.make(4)
    late.release(7, 1, batch, EVERYBODY)
    late.on_given(7, codec.decode(AllShares, known, bytes_max=len(known)))
    await openings(late)
    autojump_clock.jump(2 * GRACE_MS / 1_000)
    assert late.judged() == []


async def test_shares_in_what_is_not_final_here_are_passed_on_to_nobody():
    hall = Hall()
    hall.everybody[1].release(7, 1, sealed_in([hall.sealed()], ()), EVERYBODY)
    one = hall.everybody[0]
    assert list(one._early) == [7]
    assert one.known(7) == codec.encode([])


@given(st.lists(st.tuples(st.integers(0, 9), st.integers(0, KEPT_BYTES_MAX // 3)), min_size=1))
def test_messages_to_repeat_have_a_bound_in_bytes_and_the_newest_stays(messages):
    kept = KeptShares()
    for height, size in messages:
        kept.keep(height, bytes(size))
        assert sum(map(len, kept.values())) == kept._bytes <= KEPT_BYTES_MAX
        assert max(kept) >= height


def test_early_shares_of_one_validator_have_a_bound():
    one = Hall().everybody[0]
    for height in range(1, HEIGHTS_AHEAD_MAX):
        one.on_shares(codec.encode(Shares(height, [b""] * SHARES_ITEMS_MAX)), 1)
    assert sum(map(len, one._early.values())) < HEIGHTS_AHEAD_MAX - 1
    assert one._early_bytes[1] <= EARLY_BYTES_MAX
    for height in range(1, HEIGHTS_AHEAD_MAX):
        one.release(height, 1, sealed_in([], ()), EVERYBODY)
    assert one._early_bytes[1] == 0


def test_shares_for_blocks_far_ahead_are_not_kept():
    hall = Hall()
    one = hall.everybody[0]
    for height in (HEIGHTS_AHEAD_MAX, HEIGHTS_AHEAD_MAX + 1):
        one.on_shares(codec.encode(Shares(height, [b"x" * 16])), 1)
    assert list(one._early) == [HEIGHTS_AHEAD_MAX]


async def test_what_is_sealed_to_an_old_epoch_is_void_and_keeps_nobody_waiting():
    hall = Hall()
    one = hall.everybody[0]
    one.release(7, 3, sealed_in([hall.sealed()], ()), EVERYBODY)
    assert await openings(one) == {}
    with pytest.raises(BadSeal):
        one.vouch(hall.sealed(), 3)
    one.vouch(hall.sealed(), 2)


async def test_what_is_sealed_to_a_set_that_stays_is_opened_until_the_epoch_after_its_last():
    hall = Hall()
    first = hall.genesis.first_set()
    other = [structs.replace(first.members[0], power=7), *first.members[1:]]
    batch = sealed_in([hall.sealed()], ())
    stays = first.succeeded(2), first.succeeded(2).succeeded(3)
    for one in hall.everybody:
        one.groups.install(*stays, ValidatorSet(4, other))
        one.release(7, 4, batch, EVERYBODY)
    found = await openings(hall.everybody[0])
    assert [item.plain is not None for item in found.values()] == [True]
    with pytest.raises(BadSeal):
        hall.everybody[0].vouch(hall.sealed(), 5)


HALL = Hall()


def test_threads_that_look_while_an_epoch_begins_see_the_sets_as_before(monkeypatch):
    order, first, seen = HALL.sealed(), HALL.genesis.first_set(), []
    one = HALL.make(0)

    def meanwhile(found):
        seen.append(one.helps(order, found.epoch))
        return group_of(found)

    monkeypatch.setattr(groups, "group_of", meanwhile)
    one.groups.install(first.succeeded(2), ValidatorSet(3, first.members))
    assert seen == [True, True]


def test_shares_that_several_threads_keep_at_once_are_trimmed_once(monkeypatch):
    monkeypatch.setattr(boxes, "OWN_SHARES_ITEMS_MAX", 8)
    one = boxes.Boxes(bytes(32), bytes(32))
    interval = sys.getswitchinterval()
    sys.setswitchinterval(1e-6)

    def keep(first):
        for number in range(first, first + 4_000):
            one.keep(number.to_bytes(32, "big"), b"shares")

    try:
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(keep, range(0, 16_000, 4_000)))
    finally:
        sys.setswitchinterval(interval)
    assert len(one._shares) == 8


@given(st.lists(st.booleans(), min_size=1, max_size=24))
def test_a_restarted_validator_helps_with_what_one_that_never_slept_helps_with(agreed):
    """It knows the sets of two epochs only, and where nothing is agreed on for long, orders name an
    older one."""
    sets = [HALL.genesis.first_set()]
    for epoch, is_agreed in enumerate(agreed, 2):
        stays = sets[-1].succeeded(epoch)
        sets.append(ValidatorSet(epoch, stays.members) if is_agreed else stays)
    awake, restarted = (HALL.make(0) for _ in range(2))
    awake.groups.install(*sets)
    restarted.groups = Groups(sets[-2:])
    for found in sets:
        order = HALL.sealed(group=group_of(found))
        is_due = found.since in (sets[-1].since, sets[-2].since)
        assert awake.helps(order, len(sets)) == restarted.helps(order, len(sets)) == is_due


def test_a_validator_vouches_only_for_what_its_own_box_opens():
    hall = Hall()
    admitted = hall.sealed()
    other = admitted.transaction.sealed
    boxes = bytes(16) + other.boxes[16:]
    envelope = msgspec.structs.replace(
        admitted.transaction, sealed=msgspec.structs.replace(other, boxes=boxes)
    )
    spoilt = type(admitted)(admitted.id, envelope)
    with pytest.raises(BadBox):
        hall.everybody[0].vouch(spoilt, 1)
    for one in hall.everybody[1:]:
        one.vouch(spoilt, 1)


async def test_a_full_batch_and_the_seeds_of_an_epoch_open_together():
    hall = Hall()
    seed = Seed(1, 2, b"c" * 32, seal(b"", b"c" * 32, hall.group))
    same = hall.sealed().transaction
    batch = {b"%d" % number: same for number in range(BATCH_ITEMS_MAX)} | {seed.context: seed}
    for one in hall.everybody:
        one.release(7, 1, batch, EVERYBODY)
    assert len(await openings(hall.everybody[0])) == BATCH_ITEMS_MAX + 1


async def test_who_catches_up_waits_for_nothing_that_came_with_the_envelopes(autojump_clock):
    """Proofs are at hand when a batch is released; later those of other batches are."""
    hall, started = Hall(), autojump_clock.current_time()
    batch = sealed_in([hall.sealed()], ())
    for one in hall.everybody:
        one.release(7, 1, batch, EVERYBODY)
    found = await openings(hall.everybody[0])
    follower = hall.make(0, bytes([9]) * 32)
    follower.elsewhere = Elsewhere({})
    proofs = {name: opening.proof for name, opening in found.items()}
    follower.elsewhere.proofs_at_hand = lambda _: proofs
    follower.release(7, 1, batch, EVERYBODY)
    follower.elsewhere.proofs_at_hand = lambda _: {}
    assert await openings(follower) == found
    assert autojump_clock.current_time() == started


def test_who_holds_no_shares_has_nothing_against_a_seed():
    hall = Hall()
    members = [
        structs.replace(item, power=1 if item.place == 3 else 100)
        for item in hall.genesis.first_set().members
    ]
    for one in hall.everybody:
        one.groups = Groups([ValidatorSet(1, members)])
    group = hall.everybody[0].groups.of(1)
    assert not group.allocation.shares[3]
    proposal = SimpleNamespace(epoch=1, author=0, seed=deal_seed(hall.network, group, 0))
    assert all(one.opens_seed(proposal, hall.network) for one in hall.everybody)
