"""A quorum can object to a forged rollup block, and never to one that it has signed."""

import pytest
from msgspec import structs

from outcry.node.settlement.objections import SUSPICION
from outcry.node.sync.wire import RollupSignature
from outcry.primitives import bls, codec
from outcry.primitives.evm.anchors import OBJECTION, rollup_digest
from tests.node.settlement.test_rollups import open_house as open_house
from tests.node.signing_house import GENESIS, KEYS, rollup

pytestmark = pytest.mark.long


@pytest.fixture
async def houses(open_house):
    found = [open_house(place) for place in range(4)]
    for house in found:
        house.others = [other for other in found if other is not house]
        await house.start()
    return found


def sent(house):
    return [codec.decode(RollupSignature, wire, bytes_max=500) for wire in house.sent]


def contents(house):
    return {signed.content for signed in sent(house)}


async def object_to_first(houses):
    """Run the rounds against rollup block 1, and return whether each has a quorum."""
    for _ in range(4):
        found = [await house.rollups.object_to(1) is not None for house in houses]
    return found


async def cut_first(houses):
    for house in houses:
        house.record(5, rollup(1, 5))
        house.checkpoint(5)
    for house in 2 * houses:
        await house.rollups.step()


async def test_a_minority_that_is_misled_objects_to_nothing_and_signs_the_true_block(houses):
    assert await object_to_first(houses[:2]) == [False, False]
    assert contents(houses[0]) == {SUSPICION}
    await cut_first(houses)
    assert all(house.rollups.next_one() for house in houses)
    assert not any(house.rollups.accusations for house in houses)


@pytest.mark.parametrize("content", [SUSPICION, OBJECTION], ids=["suspicion", "objection"])
async def test_a_suspicion_is_no_signature_for_the_vault(houses, content):
    await houses[0].rollups.object_to(1)
    digest = rollup_digest(GENESIS.exchange.chain_id, GENESIS.vault, 1, content)
    key = bls.AnchorKey(KEYS[0].anchor).public
    assert not bls.verify(key, digest, sent(houses[0])[0].signature)


async def test_one_validator_cannot_suspect_for_others(houses):
    await object_to_first(houses[:2])
    for signer in (2, 3, 9):
        lie = structs.replace(sent(houses[1])[0], signer=signer)
        for _ in range(100):
            houses[0].rollups.on_signature(codec.encode(lie), 1)
        await houses[0].rollups.object_to(1)
    assert contents(houses[0]) == {SUSPICION}
    assert houses[0].rollups.statistics().refused == 3


@pytest.mark.parametrize("is_reused", [False, True])
async def test_no_rollup_block_follows_an_objection_even_after_a_restart(
    houses, open_house, is_reused
):
    assert all(await object_to_first(houses[:3]))
    again = open_house(0)
    await again.start()
    again.rollups.recalled.is_reused = lambda _: is_reused
    await cut_first([again, houses[1]])
    assert (contents(again), contents(houses[1])) == (set(), {SUSPICION, OBJECTION})


async def test_an_objection_that_was_not_written_is_not_sent(houses):
    def full(_entries):
        raise OSError("disk full")

    houses[0].journal.write = full
    with pytest.raises(OSError, match="disk full"):
        await object_to_first(houses)
    assert contents(houses[0]) == {SUSPICION}


async def test_all_object_if_only_half_could_sign_the_true_block(houses):
    await cut_first(houses[:2])
    assert all(await object_to_first(houses))
    (pending,) = houses[0].rollups.incomplete()
    assert not await houses[0].rollups.count(pending, sent(houses[1])[-1])
    assert houses[0].rollups.accusations == []


@pytest.mark.parametrize("is_reused", [False, True])
async def test_a_validator_that_lost_its_index_does_not_suspect_what_it_signed(
    open_house, is_reused
):
    house = open_house()
    await house.start()
    house.rollups.recalled.is_reused = lambda _: is_reused
    await cut_first([house])
    again = open_house(1)  # for its empty index
    await again.rollups.resume(house.journal, [KEYS[0].anchor])
    await again.rollups.object_to(1)
    assert again.sent == []


async def test_a_restored_validator_does_not_suspect_what_peers_know_it_signed(open_house):
    house, again = open_house(), open_house(1, [KEYS[0]])
    await house.start()
    await cut_first([house])
    await again.start()
    again.rollups.recalled.record("peer", sent(house))
    await again.rollups.object_to(1)
    assert again.sent == []


@pytest.mark.parametrize(("name", "value"), [("may_sign", False), ("is_silent", True)])
async def test_a_validator_signs_nothing_while_that_is_unsafe(houses, name, value):
    setattr(houses[0].rollups, name, lambda: value)
    assert all((await object_to_first(houses))[1:])
    assert houses[0].sent == []
