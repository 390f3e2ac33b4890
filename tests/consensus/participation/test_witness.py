"""Duties are counted from committed blocks, the same way by everybody, and each miss is named."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.consensus import Kind, SharesCounted
from outcry.consensus.block import decode_block
from outcry.consensus.certificate import Vote, sign_vote
from outcry.consensus.participation import Opening, Tally, Witness
from outcry.consensus.participation.duties import Facts, OpenDuty, StoreDuty
from outcry.primitives import codec
from tests.consensus.sets import SetWorld, member_of
from tests.consensus.world import NETWORK, World
from tests.sizes import sized

EPOCH_MS = 2_000
REPORT_BLOCKS = 10


def five(keys, _epoch):
    return [member_of(keys, index) for index in range(5)]


def four_then_five(keys, epoch):
    return [member_of(keys, i, since=1 if i < 4 else 3) for i in range(4 if epoch < 3 else 5)]


def chain_of(world, index=0):
    return [decode_block(wire, NETWORK) for wire in world.members[index].stored]


def busy(world, until_epoch, *, each_ms=200, limit_ms=120_000):
    """Orders come in until every validator that runs has reached an epoch."""
    number, end = 0, world.now + limit_ms
    while min(world.epochs()) < until_epoch and world.now < end:
        world.submit(b"order %d" % number)
        world.run_for(each_ms)
        number += 1
    assert min(world.epochs()) >= until_epoch


def trade(world, ms, each_ms=50):
    """Orders come in for some time."""
    for number in range(ms // each_ms):
        world.submit(b"order %d at %d" % (number, world.now))
        world.run_for(each_ms)


def witnessed(world, chain, **options):
    """What a witness measures in every epoch of a chain but the last, and the witness."""
    committee = world.genesis.committee
    opening = Opening(0, None, committee, committee.leaders.first())
    witness, found = Witness(opening, **options), {}
    for block in chain:
        measured = witness.see(block)
        if measured is not None:
            found[measured.epoch] = measured
    return witness, found


def counted_plainly(chain, epoch, members):
    """Votes and reports of an epoch, counted in the simplest way, as (hits, chances) by place."""
    blocks = [block for block in chain if block.epoch == epoch]
    voters = {}
    for block in blocks:
        if block.qc.round:
            voters[block.qc.round] = {item.voter for item in block.qc.signatures}
        for vote in block.late:
            voters[vote.round].add(vote.voter)
    votes = {p: (sum(p in seen for seen in voters.values()), len(voters)) for p in members}
    reports = {}
    for place in members:
        hits = chances = 0
        for at in range(REPORT_BLOCKS - 1, len(blocks)):
            chances += 1
            window = blocks[at - REPORT_BLOCKS + 1 : at + 1]
            hits += any(link.author == place for block in window for link in block.links)
        reports[place] = (hits, chances)
    return votes, reports


@pytest.mark.parametrize("seed", sized([1], [1, 2, 3]))
@pytest.mark.long
def test_the_witness_counts_what_a_plain_count_gives(seed):
    world = SetWorld(5, five, seed=seed, epoch_ms=EPOCH_MS)
    trade(world, EPOCH_MS + 1_000)
    world.crash(3)
    trade(world, 1_500)
    world.start(3)
    busy(world, 4)
    trade(world, 500)
    chain = chain_of(world)
    _, found = witnessed(world, chain)
    assert sorted(found)[:3] == [1, 2, 3]
    for epoch, measured in found.items():
        votes, reports = counted_plainly(chain, epoch, range(5))
        for place in range(5):
            duties = measured.duties[bytes([place + 1]) * 20]
            assert duties["vote"] == Tally(*votes[place])
            assert duties["report"] == Tally(*reports[place])
    absent = found[2].duties[bytes([4]) * 20]
    assert absent["propose"].hits < absent["propose"].chances


@pytest.mark.long
def test_rounds_that_fail_and_turns_that_are_passed_over_are_missed_by_their_leader():
    """Who never proposes would otherwise be asked once an epoch, and earn like the others."""
    world = SetWorld(5, five, seed=4, epoch_ms=EPOCH_MS)
    world.drop = lambda a, _b, kind: a == 2 and kind == Kind.PROPOSAL
    busy(world, 3)
    chain = chain_of(world)
    _, found = witnessed(world, chain)
    for measured in found.values():
        by_place = [measured.duties[bytes([p + 1]) * 20]["propose"] for p in range(5)]
        assert by_place[2].hits == 0 < by_place[2].chances
        assert all(tally.hits == tally.chances > 0 for p, tally in enumerate(by_place) if p != 2)
        blocks = [block for block in chain if block.epoch == measured.epoch]
        assert sum(tally.hits for tally in by_place) == len(blocks)
        assert by_place[2].chances == pytest.approx(blocks[-1].round / 5, abs=1), "all its turns"


@pytest.mark.long
def test_every_miss_is_counted_and_up_to_a_bound_named_by_its_block_and_round():
    world = SetWorld(5, five, seed=5, epoch_ms=2 * EPOCH_MS)
    for index in range(4):
        world._later(0, index, SharesCounted(1, 0b01111, 0b10000))
    trade(world, 1_000)
    world.crash(4)
    trade(world, 2_000)
    chain = [block for block in chain_of(world) if block.epoch == 1]
    witness, _ = witnessed(world, chain, misses_max=1_000)
    measured = witness.close()
    missed = witness.misses(4)
    tallies = measured.duties[bytes([5]) * 20]
    assert tallies.pop("store").chances == 0, "here nobody keeps files"
    for name, tally in tallies.items():
        assert len(missed[name]) == tally.chances - tally.hits > 0, name
    by_height = {block.height: block for block in chain}
    for miss in missed["vote"]:
        block = by_height[miss.height]
        assert block.round == miss.round
        carriers = [b for b in chain if b.qc.round == miss.round]
        assert all(item.voter != 4 for b in carriers for item in b.qc.signatures)
    for miss in missed["propose"]:
        assert by_height[miss.height - 1].round < miss.round <= by_height[miss.height].round
        assert by_height[miss.height].author != 4

    bounded, _ = witnessed(world, chain, misses_max=2)
    tally = bounded.close().duties[bytes([5]) * 20]["vote"]
    assert tally.chances - tally.hits > len(bounded.misses(4)["vote"]) == 2


@pytest.mark.long
def test_a_witness_that_begins_with_a_later_epoch_measures_the_same():
    world = SetWorld(5, four_then_five, seed=6, epoch_ms=EPOCH_MS)
    busy(world, 5)
    chain = chain_of(world)
    committee = world.genesis.committee
    witness, found, openings = Witness.first(committee), {}, {}
    for block in chain:
        opening = witness.opening
        measured = witness.see(block)
        if measured is not None:
            found[measured.epoch], openings[measured.epoch] = measured, opening
    for epoch, opening in openings.items():
        again = Witness(opening)
        for block in chain[opening.height :]:
            measured = again.see(block)
            if measured is not None:
                assert measured == found[epoch]
                break
    assert len(found[2].duties) == 4
    assert len(found[3].duties) == 5


@pytest.mark.long
def test_contradictions_are_charged_to_the_set_of_their_own_epoch():
    world = SetWorld(5, five, seed=7, epoch_ms=EPOCH_MS)
    plain = world.send
    told = []

    def twice(sender, to, kind, payload):
        if sender == 1 and kind == Kind.VOTE and not told and to == 0:
            other = world.members[1].replica
            told.append(other.statistics().round)

            vote = codec.decode(Vote, payload, bytes_max=512)
            false = sign_vote(world.keys[1], NETWORK, vote.epoch, vote.round, chain_tip(world), 1)
            plain(1, 0, kind, codec.encode(false))
        plain(sender, to, kind, payload)

    trade(world, 500)
    world.send = twice
    busy(world, 3)
    _, found = witnessed(world, chain_of(world))
    (conviction,) = [c for measured in found.values() for c in measured.convicted]
    assert conviction.operator == bytes([2]) * 20
    assert conviction.epoch == 1
    block = chain_of(world)[conviction.height - 1]
    assert block.evidence[0].signer == 1


def chain_tip(world):
    return decode_block(world.members[0].stored[-1], NETWORK).cid


def test_without_a_set_there_is_nothing_to_measure():
    with pytest.raises(ValueError, match="nothing to measure"):
        Witness.first(World(4).committee)


@pytest.mark.long
def test_links_say_who_withheld_shares():
    world = SetWorld(5, five, seed=8, epoch_ms=EPOCH_MS)
    for _ in range(20):
        for index in range(5):
            world._later(0, index, SharesCounted(1, 0b10111, 0b01000))
        world.run_for(100)
    busy(world, 3)
    _, found = witnessed(world, chain_of(world), misses_max=3)
    tallies = [found[1].duties[bytes([place + 1]) * 20]["open"] for place in range(5)]
    assert all(tally.hits == tally.chances > 0 for i, tally in enumerate(tallies) if i != 3)
    assert tallies[3].hits == 0 < tallies[3].chances


@given(st.lists(st.tuples(st.integers(0, 9), st.integers(0, 9)), min_size=4, max_size=9), st.data())
def test_liars_cannot_move_what_is_believed_of_shares_beyond_what_honest_peers_saw(honest, data):
    """(given, withheld) by peer, of the validator at place 0; liars are fewer than the honest."""
    lies = data.draw(st.lists(st.just((0, 50)) | st.just((50, 0)), max_size=len(honest) - 1))
    honest = [(gave, withheld + (not gave)) for gave, withheld in honest]
    said = data.draw(st.permutations(honest + lies))
    duty = OpenDuty(range(len(said) + 1), misses_max=100)
    for height, (author, (gave, withheld)) in enumerate(enumerate(said, 1), 1):
        shares = ((author, 1, 0),) * gave + ((author, 0, 1),) * withheld
        duty.see(Facts(height, height, 0, (), (), 0, 0, (), 0, shares))
    duty.close()
    tally = duty.tallies()[0]
    ratios = [gave / (gave + withheld) for gave, withheld in honest]
    assert min(ratios) <= tally.hits / tally.chances <= max(ratios)
    assert len(duty.misses(0)) == tally.chances - tally.hits


def test_nobody_is_judged_by_his_own_word():
    duty = OpenDuty(range(2))
    duty.see(Facts(1, 1, 0, (), (), 0, 0, (), 0, ((0, 0b01, 0b10), (1, 0b10, 0b01))))
    duty.close()
    assert duty.tallies() == {0: Tally(0, 1), 1: Tally(0, 1)}


def test_only_who_was_asked_for_a_piece_has_a_chance_to_show_one():
    duty = StoreDuty(range(3), misses_max=10)
    duty.see(Facts(1, 1, 0, (), (), 0, 0, (), 0))
    duty.see(Facts(2, 3, 0, (), (), 0, 0, (), 0, asked=0b011, answered=0b001))
    duty.close()
    assert duty.tallies() == {0: Tally(1, 1), 1: Tally(0, 1), 2: Tally(0, 0)}
    assert [(item.height, item.round) for item in duty.misses(1)] == [(2, 3)]
