"""Signing rollup blocks: by whom the one before names, once per number, and for nothing else."""

import itertools

import pytest
import trio

from outcry.node.agreement.flush import KEPT_SLOTS_ITEMS, ROLLUP_KIND
from outcry.node.keys import create_keys
from outcry.node.settlement import collector
from outcry.node.settlement import rollups as module
from outcry.node.sync.wire import SIGNED_ROLLUPS_ITEMS_MAX, RollupSignature
from outcry.primitives import bls, codec
from outcry.primitives.evm.anchors import rollup_digest
from outcry.storage import SlotTaken
from tests.genesis import make_genesis
from tests.node.signing_house import GENESIS, KEYS, House, rollup, signers_of

PATIENCE_S = 10


@pytest.fixture
def open_house(tmp_path):
    """A maker of validators; opened again, one goes on from what it wrote."""
    houses = []

    def make(place=0, keys=None, genesis=GENESIS):
        for house in [house for house in houses if house.place == place]:
            house.close()
            houses.remove(house)
        houses.append(House(tmp_path, place, keys or [KEYS[place]], genesis))
        return houses[-1]

    yield make
    for house in houses:
        house.close()


def item(house, number=1):
    return house.rollups._pending[number]


async def test_a_rollup_is_signed_once_a_later_state_is_certified(open_house):
    house = open_house()
    await house.start()
    house.record(5, rollup(1, 5))
    await house.rollups.step()
    assert house.signed == []
    house.checkpoint(7)
    await house.rollups.step()
    assert house.signed == [], "what was not executed here says nothing"
    house.record(6)
    house.record(7)
    await house.rollups.step()
    await house.rollups.step()
    assert house.signed == [1]
    assert bls.verify(
        bls.AnchorKey(KEYS[0].anchor).public, item(house).digest, item(house).signatures[0]
    )


async def test_who_computed_another_state_signs_nothing(open_house):
    house = open_house()
    await house.start()
    house.record(5, rollup(1, 5))
    house.checkpoint(5, b"\x09" * 32)
    await house.rollups.step()
    assert house.signed == []


async def test_more_than_two_thirds_of_the_power_make_one_signature(open_house):
    houses = [open_house(place) for place in range(3)]
    for house in houses:
        house.others = [other for other in houses if other is not house]
        await house.start()
        house.record(5, rollup(1, 5))
        house.checkpoint(5)
    for house in houses[:2]:
        await house.rollups.step()
    await houses[0].rollups.step()
    assert houses[0].rollups.next_one() is None, "two of four are no quorum"
    await houses[2].rollups.step()
    await houses[0].rollups.step()
    done = houses[0].rollups.next_one()
    assert done.row.absent == 0b1000
    signed = [key for key, _ in done.signers[:3]]
    assert bls.verify_aggregate(signed, done.digest, done.row.signature)
    assert houses[0].index.rollup(1) == done.row


async def test_power_decides_and_not_heads(open_house):
    house = open_house()
    await house.start()
    house.record(5, rollup(1, 5, signers_of(*KEYS, powers=[3, 1, 0, 0])))
    house.record(6, rollup(2, 6))
    house.checkpoint(6)
    await house.rollups.step()
    assert house.rollups.next_one() is None
    await house.rollups.settle(1)
    assert house.rollups.next_one().row.absent == 0b1110


async def test_the_set_that_the_block_before_names_signs_with_the_keys_that_it_had(open_house):
    newcomer, renewed = create_keys(), create_keys()
    house = open_house(0, [renewed, KEYS[0]])
    await house.start()
    house.record(5, rollup(1, 5, signers_of(newcomer, renewed)))
    house.record(6, rollup(2, 6, signers_of(newcomer)))
    house.record(7, rollup(3, 7))
    house.checkpoint(7)
    await house.rollups.step()
    assert house.signed == [1, 2]
    assert [list(item(house, number).signatures) for number in (1, 2, 3)] == [[0], [1], []]


async def test_a_restart_knows_its_signatures_and_signs_nothing_else(open_house):
    house = open_house()
    await house.start()
    house.record(5, rollup(1, 5))
    house.checkpoint(5)
    await house.rollups.step()
    (wire,) = house.sent
    again = open_house()
    await again.start()
    again.record(6, rollup(2, 6))
    again.checkpoint(6)
    await again.rollups.step()
    assert again.signed == [2]
    (held,) = codec.decode(
        list[RollupSignature], await again.collector._answer("", codec.encode([1])), bytes_max=999
    )
    assert codec.encode(held) == wire


async def test_a_block_whose_slot_the_journal_has_closed_is_not_signed_again(
    open_house, monkeypatch
):
    monkeypatch.setitem(KEPT_SLOTS_ITEMS, ROLLUP_KIND, 1)
    house = open_house()
    await house.start()
    house.record(5, rollup(1, 5))
    house.record(6, rollup(2, 6))
    house.checkpoint(6)
    await house.rollups.step()
    assert house.journal.prune(ROLLUP_KIND, 1) == 1
    again = open_house()
    await again.start()
    again.record(7, rollup(3, 7))
    again.checkpoint(7)
    await again.rollups.step()
    assert again.signed == [3]


class Killed(Exception):
    """The process ends here."""


def kill_at(house, write, *, done):
    """End the process when it writes for so many times, before or after that is durable."""
    writes = itertools.count(1)

    def watched(perform):
        def call(*arguments):
            dies = next(writes) == write
            if done or not dies:
                perform(*arguments)
            if dies:
                raise Killed

        return call

    house.journal.write = watched(house.journal.write)
    for name in ("sign_rollup", "settle_rollups"):
        setattr(house.index, name, watched(getattr(house.index, name)))


async def sign_two(house):
    """Sign rollup blocks that need nobody else, and have the first one settled."""
    house.checkpoint(6)
    await house.rollups.step()
    await house.rollups.settle(1)


@pytest.mark.parametrize("done", [False, True])
@pytest.mark.parametrize("write", range(1, 6))
@pytest.mark.exhaustive
async def test_a_validator_killed_between_any_two_writes_says_the_same_again(
    open_house, write, done
):
    alone = make_genesis(keys=KEYS[:1])
    house = open_house(genesis=alone)
    await house.start()
    for number in (1, 2):
        house.record(4 + number, rollup(number, 4 + number))
    kill_at(house, write, done=done)
    with pytest.raises(Killed):
        await sign_two(house)
    again = open_house(genesis=alone)
    await again.start()
    await sign_two(again)
    said = {codec.decode(RollupSignature, wire, bytes_max=500) for wire in house.sent + again.sent}
    assert len(said) <= 2, "one signature a number"
    completed = again.rollups.next_one()
    assert completed.row.number == 2
    keys = [key for key, _ in completed.signers]
    assert bls.verify_aggregate(keys, completed.digest, completed.row.signature)


async def test_another_rollup_of_a_signed_number_stops_the_node(open_house):
    house = open_house()
    await house.start()
    house.record(5, rollup(1, 5)._replace(balance_root=b"?" * 32))
    house.checkpoint(5)
    await house.rollups.step()
    house.index.close()
    for path in house.folder.glob("0.index.db*"):
        path.rename(path.with_name(f"old.{path.name}"))
    again = open_house()
    await again.start()
    again.record(5, rollup(1, 5))
    again.checkpoint(5)
    with pytest.raises(SlotTaken):
        await again.rollups.step()


async def test_after_a_joint_restart_a_reused_number_is_signed_and_nobody_is_accused(open_house):
    house = open_house()
    await house.start()
    house.record(5, rollup(1, 5)._replace(balance_root=b"?" * 32))
    house.checkpoint(5)
    await house.rollups.step()
    (lost,) = house.sent
    house.index.close()
    for path in house.folder.glob("0.index.db*"):
        path.rename(path.with_name(f"old.{path.name}"))
    again = open_house()
    again.rollups.recalled.is_reused = lambda number: number == 1
    again.rollups.recalled.record("witness", [codec.decode(RollupSignature, lost, bytes_max=500)])
    await again.start()
    again.record(5, rollup(1, 5))
    again.checkpoint(5)
    again.rollups.on_signature(lost, 1)
    await again.rollups.step()
    assert again.signed == [1]
    assert again.rollups.accusations == []


async def test_a_complete_one_stays_complete_when_all_who_signed_are_gone(open_house):
    house = open_house()
    await house.start()
    house.record(5, rollup(1, 5, signers_of(KEYS[0])))
    house.record(6, rollup(2, 6))
    house.checkpoint(6)
    await house.rollups.step()
    await house.rollups.settle(1)
    done = house.rollups.next_one().row
    again = open_house(0, [create_keys()])
    await again.start()
    await again.rollups.settle(1)
    assert again.rollups.next_one().row == done


async def test_a_wrong_signature_counts_nothing_and_its_sender_is_not_heard_again(open_house):
    house = open_house()
    await house.start()
    house.record(5, rollup(1, 5))
    content = item(house).content
    good = bls.AnchorKey(KEYS[2].anchor).sign(item(house).digest)
    for sender, signed in (
        (1, RollupSignature(1, content, 1, good)),
        (1, RollupSignature(1, content, 2, good)),
        (2, RollupSignature(1, b"?" * 32, 2, good)),
        (3, RollupSignature(1, content, 31, good)),
    ):
        house.rollups.on_signature(codec.encode(signed), sender)
        await house.rollups.step()
    assert item(house).signatures == {}
    assert house.rollups.statistics().refused == 3
    house.rollups.on_signature(codec.encode(RollupSignature(1, content, 2, good)), 0)
    await house.rollups.step()
    assert set(item(house).signatures) == {2}, "it counts for its owner, whoever brings it"


async def test_signatures_that_come_early_wait_for_the_cut(open_house):
    first, second = open_house(0), open_house(1)
    first.others = [second]
    for house in (first, second):
        await house.start()
    first.record(5, rollup(1, 5))
    first.checkpoint(5)
    await first.rollups.step()
    await second.rollups.step()
    second.record(5, rollup(1, 5))
    await second.rollups.step()
    assert set(item(second).signatures) == {0}


async def test_what_did_not_arrive_is_asked_for(open_house, monkeypatch):
    monkeypatch.setattr(collector, "COLLECT_MS", 20)
    houses = [open_house(place) for place in range(4)]
    for house in houses:
        await house.start()
        house.record(5, rollup(1, 5))
        house.checkpoint(5)
        await house.rollups.step()
    houses[0].others = houses[1:]
    async with trio.open_nursery() as nursery:
        nursery.start_soon(houses[0].collector.run)
        with trio.fail_after(PATIENCE_S):
            await houses[0].rollups.wait_completed()
        nursery.cancel_scope.cancel()


async def test_rollups_that_the_chain_takes_back_are_sent_again(open_house):
    house = open_house()
    await house.start()
    alone = signers_of(KEYS[0])
    for number in (1, 2, 3):
        house.record(4 + number, rollup(number, 4 + number, alone))
    house.checkpoint(7)
    await house.rollups.step()
    await house.rollups.settle(3)
    assert house.rollups.statistics().pending == 0
    await house.rollups.settle(1)
    assert house.rollups.statistics().pending == 2
    assert house.rollups.next_one().row.number == 2
    assert house.signed == [1, 2, 3]


async def test_who_leaves_is_needed_until_its_successors_are_named_by_a_quorum(open_house):
    house = open_house()
    await house.start()
    leaver, heir = (bls.AnchorKey(key.anchor).public for key in (KEYS[0], KEYS[1]))
    house.record(5, rollup(1, 5, signers_of(KEYS[0])))
    assert leaver in house.rollups.awaited()
    house.record(6, rollup(2, 6, signers_of(KEYS[1])))
    assert house.rollups.awaited() >= {leaver, heir}
    await house.rollups.settle(1)
    house.checkpoint(6)
    await house.rollups.step()
    assert house.rollups.awaited() == {heir}


async def test_the_chain_may_have_a_rollup_whose_signatures_are_still_counted(
    open_house, monkeypatch
):
    house = open_house()
    await house.start()
    house.record(5, rollup(1, 5))
    content, verify = item(house).content, bls.verify
    for place in (1, 2):
        good = bls.AnchorKey(KEYS[place].anchor).sign(item(house).digest)
        house.rollups.on_signature(codec.encode(RollupSignature(1, content, place, good)), place)

    def settled_meanwhile(*arguments):
        trio.from_thread.run(house.rollups.settle, 1)
        return verify(*arguments)

    monkeypatch.setattr(bls, "verify", settled_meanwhile)
    await house.rollups.step()
    assert house.rollups.statistics().pending == 0


@pytest.mark.parametrize("order", [[0, 1], [1, 0]])
async def test_who_signs_two_rollups_under_one_number_is_accused(open_house, order):
    house = open_house()
    await house.start()
    house.record(5, rollup(1, 5))
    said, key = item(house).statement, bls.AnchorKey(KEYS[2].anchor)
    for sender, which in enumerate(order, 1):
        content = [item(house).content, b"?" * 32][which]
        signature = key.sign(rollup_digest(said.chain_id, said.vault, 1, content))
        signed = RollupSignature(1, content, 2, signature)
        house.rollups.on_signature(codec.encode(signed), sender)
        await house.rollups.step()
    [accusation] = house.rollups.accusations
    assert accusation.anchor == key.public
    assert accusation.is_true(said.chain_id, said.vault)
    assert set(item(house).signatures) == {2}, "what it said rightly counts all the same"


async def test_without_its_journal_nobody_signs_another_one_than_others_remember(open_house):
    """Numbers go on from epoch to epoch: waiting for the next one would not help."""
    witness, restored = open_house(1), open_house(0)
    anchor = bls.AnchorKey(KEYS[0].anchor)
    for house in (witness, restored):
        await house.start()
        house.record(5, rollup(1, 5))
        house.checkpoint(5)
    other = b"o" * 32
    digest = rollup_digest(GENESIS.exchange.chain_id, GENESIS.vault, 1, other)
    before = RollupSignature(1, other, 0, anchor.sign(digest))
    witness.rollups.on_signature(codec.encode(before), 0)
    await witness.rollups.step()
    told = witness.rollups.signed_by([anchor.public])
    assert told == [before]
    restored.rollups.recalled.record("witness", told)
    await restored.rollups.step()
    assert restored.signed == []


async def test_whoever_asks_what_was_signed_has_only_the_newest_looked_through(open_house):
    """Anybody may ask, and a chain that is away for weeks leaves thousands."""
    house = open_house()
    await house.start()
    house.record(5, rollup(1, 5))
    house.checkpoint(5)
    await house.rollups.step()
    signed, anchor = item(house), bls.AnchorKey(KEYS[0].anchor).public
    looked = []

    class Waiting:
        def __init__(self, number):
            self.number = number
            self.others, self.signatures, self.content = {}, signed.signatures, signed.content

        @property
        def signers(self):
            looked.append(self.number)
            return signed.signers

    house.rollups._pending = {number: Waiting(number) for number in range(1, 5_000)}
    told = house.rollups.signed_by([anchor])
    assert told[-1].number == 4_999
    assert len(told) == SIGNED_ROLLUPS_ITEMS_MAX
    assert len(looked) == module.RECALL_NUMBERS_MAX


async def test_a_false_memory_of_others_keeps_nobody_from_signing(open_house):
    house = open_house()
    await house.start()
    lie = RollupSignature(1, b"o" * 32, 0, b"s" * bls.SIGNATURE_BYTES)
    house.rollups.recalled.record("liar", [lie])
    house.record(5, rollup(1, 5))
    house.checkpoint(5)
    await house.rollups.step()
    assert house.signed == [1]


async def test_a_validator_signs_no_rollup_before_it_knows_what_it_has_signed(open_house):
    house = open_house()
    await house.start()
    house.rollups.may_sign = lambda: False
    house.record(5, rollup(1, 5))
    house.checkpoint(5)
    await house.rollups.step()
    assert house.signed == []
    house.rollups.may_sign = lambda: True
    await house.rollups.step()
    assert house.signed == [1]
