"""Leased files are kept by those whose turn it is, whatever happens to the others."""

from contextlib import closing
from heapq import heappush
from types import SimpleNamespace

import apsw
import pytest
import trio

from outcry.features.leases.service import keeping
from outcry.features.leases.types import FileToLease
from outcry.node.files import downloads
from outcry.node.files import uploads as files
from outcry.node.validators.challenges import Shown
from outcry.primitives.ipfs import dagpb, protobuf
from outcry.primitives.ipfs.cid import DAG_CBOR, DAG_PB, RAW, cid_of, to_text
from outcry.primitives.ipfs.dagpb import Node, NodeLink
from outcry.storage.faults import QueriesBusy
from tests.consensus.participation.registry import operator
from tests.node.files.keeping_world import WAIT_S, Validator, cut, root_of
from tests.node.files.keeping_world import keeping as kept_by_validators
from tests.waiting import until

CONTENT = b"".join(b"%7d" % number for number in range(100_000))  # three chunks and a node


@pytest.fixture
async def world(tmp_path, monkeypatch):
    monkeypatch.setattr(keeping, "LOOK_MS", 10)
    monkeypatch.setattr(keeping, "REST_MS", 50)
    monkeypatch.setattr(downloads, "PATIENCE_MS", 200)
    async with kept_by_validators(tmp_path) as found:
        yield found


def counted(world, name):
    return sum(getattr(one.keeping.statistics(), name) for one in world.validators)


async def test_a_file_comes_to_as_many_as_its_network_wants(world):
    lease = world.put(CONTENT)
    await world.wait_kept(lease)
    assert len(world.having(lease)) == 3
    _, blocks = cut(CONTENT)
    for number in world.having(lease):
        index = world.validators[number].index
        assert all(index.blocks.get(name) == data for name, data in blocks.items())
    await until(lambda: counted(world, "kept") == 3)
    assert counted(world, "due") == counted(world, "fetched") == 3


async def test_when_a_keeper_leaves_another_one_gets_the_file_first(world):
    lease = world.put(CONTENT)
    await world.wait_kept(lease)
    world.elsewhere.clear()
    leaver = max(world.having(lease))
    world.next_epoch(leaves=leaver)
    await world.wait_kept(lease)
    assert len(world.having(lease)) == 4, "the one that leaves has it, and so has the next one"
    for _ in range(2):
        world.next_epoch()
    await world.wait_kept(lease)
    assert len(world.having(lease) - {leaver}) == 3
    assert leaver not in world.having(lease)


async def test_what_is_leased_no_more_is_let_go_of(world):
    lease, other = world.put(CONTENT), world.put(b"other")
    await world.wait_kept(lease)
    await world.wait_kept(other)
    world.exchange.run(world.exchange.end(world.exchange.outsiders[0], lease.cid))
    world.next_epoch()
    await until(lambda: not world.having(lease))
    assert len(world.having(other)) == 3


async def test_what_is_not_what_was_leased_is_kept_by_nobody(world, monkeypatch):
    monkeypatch.setattr(downloads, "PATIENCE_MS", 1_000 * WAIT_S)
    wrong = [
        world.put(CONTENT, pieces=root_of(b"another")),
        world.put(b"so many", size=8),
        data_that_is_no_file(world),
        world.lease(b"?" * 36, 2, root_of(b"??")),
        hidden(world),
    ]
    await until(lambda: counted(world, "unusable") == 3 * len(wrong))
    assert [world.having(lease) for lease in wrong] == [set()] * len(wrong)
    assert counted(world, "failed") == 0


def data_that_is_no_file(world):
    cid = cid_of(b"\xa0", DAG_CBOR)
    world.elsewhere[cid] = b"\xa0"
    return world.lease(cid, 1, root_of(b"\xa0"))


def hidden(world):
    """A file of one byte, with a name of a megabyte in its only link."""
    leaf = cid_of(b"a", RAW)
    message = (
        protobuf.write_number(1, 2) + protobuf.write_number(3, 1) + protobuf.write_number(4, 1)
    )
    data = dagpb.encode(Node((NodeLink(leaf, "x" * 10**6, 1),), message))
    root = cid_of(data, DAG_PB)
    world.elsewhere |= {leaf: b"a", root: data}
    return world.lease(root, 1, root_of(b"a"))


async def test_a_file_that_nobody_has_is_asked_for_again_and_keeps_no_other_one_waiting(world):
    cid, blocks = cut(CONTENT)
    lost = world.lease(cid, len(CONTENT), root_of(CONTENT))
    await until(lambda: counted(world, "failed") >= 3)
    await world.wait_kept(world.put(b"another"))
    assert world.having(lost) == set()
    world.elsewhere |= blocks
    await world.wait_kept(lost)


async def test_a_file_that_comes_slowly_keeps_no_other_one_waiting(world, monkeypatch):
    monkeypatch.setattr(keeping, "WAIT_S_MAX", 0.2)
    monkeypatch.setattr(keeping, "RATE_BYTES_MIN", 1 << 40)
    cid, blocks = cut(CONTENT)
    in_time, waiting = trio.Event(), set()
    bring = Validator.request_blocks

    async def bring_slowly(self, peer, cids, *, deadline_ms):
        if not (blocks.keys() - {cid}).isdisjoint(cids):
            waiting.add(id(self))
            await in_time.wait()
        return await bring(self, peer, cids, deadline_ms=deadline_ms)

    monkeypatch.setattr(Validator, "request_blocks", bring_slowly)
    monkeypatch.setattr(downloads, "PATIENCE_MS", 1_000 * WAIT_S)
    world.elsewhere |= blocks
    slow = world.lease(cid, len(CONTENT), root_of(CONTENT))
    await until(lambda: len(waiting) == 3)
    monkeypatch.setattr(keeping, "WAIT_S_MAX", WAIT_S)  # the next file is slow on no machine
    await world.wait_kept(world.put(b"another"))
    assert world.having(slow) == set()
    in_time.set()
    await world.wait_kept(slow)


async def test_who_has_no_room_left_says_so_and_goes_on(world, monkeypatch):
    for one in world.validators:
        monkeypatch.setattr(one.index.pins, "_bytes_max", 100_000)
    large, small = world.put(CONTENT), world.put(b"small")
    await world.wait_kept(small)
    await until(lambda: counted(world, "failed") >= 3)
    assert world.having(large) == set()


async def test_nobody_fills_his_disk_with_what_others_lease(world, monkeypatch):
    monkeypatch.setattr(files, "DISK_SPARE_BYTES", 1 << 60)
    lease = world.put(b"small")
    await until(lambda: counted(world, "failed") >= 3)
    assert world.having(lease) == set()
    monkeypatch.undo()


async def test_who_was_killed_still_knows_what_it_keeps(world):
    lease = world.put(CONTENT)
    await world.wait_kept(lease)
    one = world.validators[min(world.having(lease))]
    one.scope.cancel()
    world.elsewhere.clear()
    one.start()
    async with trio.open_nursery() as nursery:
        nursery.start_soon(one.run)
        await until(lambda: one.keeping.statistics().kept == 1)
        assert one.keeping.statistics().fetched == 0
        nursery.cancel_scope.cancel()


# ---- showing it -------------------------------------------------------------------------------


def ask(world):
    """Draw questions until there are some: only who had to keep a file before is asked."""
    told, beacon = world.participation, 0
    while not told.challenges.questions:
        beacon += 1
        told.challenges.draw(
            beacon.to_bytes(32, "big"), world.leases, told.sets[0], told.in_force, 1_000
        )
    return told.challenges.questions


async def test_who_keeps_a_file_shows_every_piece_that_it_is_asked_for(world):
    await world.wait_kept(world.put(CONTENT))
    world.next_epoch()
    asked, challenges = ask(world), world.participation.challenges
    await until(lambda: sum(len(one.answers) for one in world.validators) == len(asked))
    for one in world.validators:
        for answer in one.answers:
            assert answer.epoch == world.participation.epoch
            challenges.take(one.number, answer.answer)
    places = sum(1 << place for place in {question.place for question in asked})
    told = challenges.see(SimpleNamespace(epoch=0, height=7, time_ms=10**9))
    assert told == Shown(7, places, places)


async def test_who_gets_a_file_after_he_was_asked_for_it_shows_it_then(world):
    cid, blocks = cut(CONTENT)
    world.lease(cid, len(CONTENT), root_of(CONTENT))
    world.next_epoch()
    asked = ask(world)
    await until(lambda: counted(world, "failed") >= 3)
    world.elsewhere |= blocks
    await until(lambda: sum(len(one.answers) for one in world.validators) == len(asked))


@pytest.mark.long
async def test_a_file_that_two_notice_as_missing_is_fetched_once(world):
    lease = world.put(CONTENT)
    await world.wait_kept(lease)
    one = world.validators[min(world.having(lease))]
    await until(lambda: one.keeping.statistics().kept == 1)
    heappush(one.keeping._missing, (0.0, lease.number))
    await until(lambda: not one.keeping._missing)
    await world.wait_kept(world.put(b"another"))
    await until(lambda: one.keeping.statistics().kept == len(one.kept))
    assert one.keeping.statistics().fetched == len(one.kept)


async def test_who_is_asked_for_what_cannot_be_kept_shows_nothing_and_goes_on(world):
    world.lease(cid_of(b"\xa0", DAG_CBOR), 1, root_of(b"\xa0"))
    for one in world.validators:  # as everybody has the blocks of the chain
        one.index.blocks.put(cid_of(b"\xa0", DAG_CBOR), b"\xa0")
    world.next_epoch()
    ask(world)
    await until(lambda: counted(world, "unusable"))
    await world.wait_kept(world.put(CONTENT))
    assert not any(one.answers for one in world.validators)


async def test_a_block_that_is_damaged_is_noticed_and_comes_again(world):
    lease = world.put(CONTENT)
    await world.wait_kept(lease)
    world.next_epoch()
    one = world.validators[min(world.having(lease))]
    (cid, chunk), *_ = cut(CONTENT)[1].items()
    with closing(apsw.Connection(str(world.folder / f"{one.number}.db"))) as connection:
        connection.execute("UPDATE blocks SET data = x'00' WHERE cid = ?", (cid,))
    ask(world)
    await until(lambda: one.keeping.statistics().fetched == 2)
    assert one.index.blocks.get(cid) == chunk
    await until(lambda: one.answers)  # late, but not too late


async def test_a_busy_index_and_a_lease_that_has_ended_stop_nobody(world, monkeypatch):
    """Either of them once ended the whole node."""
    for one in world.validators:
        blocks, refused = one.index.blocks, iter(range(3))

        def get(cid, find=blocks.get, refused=refused):
            if next(refused, None) is not None:
                raise QueriesBusy(2_000)
            return find(cid)

        monkeypatch.setattr(blocks, "get", get)
        heappush(one.keeping._missing, (0.0, 10**6))
    await world.wait_kept(world.put(CONTENT))


# ---- among the leases of the marketplace ------------------------------------------------------


def hold(world, content, pieces=b""):
    """Have a file held that nobody has uploaded yet."""
    file = FileToLease(cut(content)[0], len(content), pieces or root_of(content))
    world.leases.hold(world.exchange.exchange.accounts.fees, file)
    world.leases.give_keys(b"b" * 32)
    return world.leases.at(len(world.leases) - 1)


@pytest.mark.long
async def test_nobody_waits_for_files_that_were_never_uploaded(world, monkeypatch):
    monkeypatch.setattr(downloads, "PATIENCE_MS", 1_000 * WAIT_S)
    monkeypatch.setattr(keeping, "MISS_S", 0)
    for number in range(200):
        hold(world, b"never %d" % number)
    world.elsewhere |= cut(b"uploaded")[1]
    await world.wait_kept(hold(world, b"uploaded"))


async def test_a_lease_with_wrong_pieces_does_not_spoil_another_of_the_same_cid(world):
    world.elsewhere |= cut(b"note")[1]
    wrong, right = hold(world, b"note", bytes(32)), hold(world, b"note")
    await world.wait_kept(right)
    await until(lambda: counted(world, "unusable") == 3)
    world.leases.release(wrong.file)
    await until(lambda: not counted(world, "unusable"))
    assert list(world.leases.of_file(right.cid)) == [right]
    assert len(world.having(right)) == 3


async def test_a_question_ends_the_rest_of_a_missing_file(world, monkeypatch):
    monkeypatch.setattr(downloads, "PATIENCE_MS", 1_000 * WAIT_S)
    monkeypatch.setattr(keeping, "REST_MS", keeping.REST_MS_MAX)
    hold(world, b"late")
    await until(lambda: counted(world, "failed") == 3)
    world.elsewhere |= cut(b"late")[1]
    asked = ask(world)
    await until(lambda: counted(world, "answered") == len(asked))


async def test_a_file_stays_after_its_lease_only_while_it_is_asked_for(world):
    world.elsewhere |= cut(b"note")[1]
    lease = hold(world, b"note")
    await world.wait_kept(lease)
    asked = ask(world)
    world.leases.release(lease.file)
    await until(lambda: counted(world, "answered") == len(asked) and not counted(world, "due"))
    assert len(world.having(lease)) == 3
    world.participation.challenges.questions = ()
    await until(lambda: not world.having(lease))


async def test_a_denied_file_moves_to_another_validator_and_back(world):
    lease = world.put(b"ivory")
    await world.wait_kept(lease)
    world.elsewhere.clear()
    before = world.having(lease)
    one, rule = world.validators[min(before)], f"/ipfs/{to_text(lease.cid)}"
    one.deny(rule)
    await until(lambda: one.keeping.to_decline == {lease.number} and not one.kept)
    world.leases.decline(lease.number, operator(one.number), 1)
    await world.wait_kept(lease)
    assert len(world.having(lease) - {one.number}) == 3
    await until(lambda: not one.keeping.to_decline)
    one.deny(f"!{rule}")
    await until(lambda: one.keeping.to_withdraw)
    assert one.kept == {lease.number}
    world.leases.withdraw_decline(lease.number, operator(one.number))
    await until(lambda: world.having(lease) == before)


async def test_an_assigned_file_is_kept_and_shown_until_it_is_assigned_no_more(world):
    lease = world.put(b"for an attester")
    one = next(one for one in world.validators if one.number not in world.due(lease))
    one.keeping.assign(lambda key: key == lease.key)
    await until(lambda: one.keeping.statistics().kept)
    piece, _ = await one.keeping.show(lease.number, lease.cid, 0)
    assert piece == b"for an attester"
    one.keeping.assign(lambda _: False)
    await until(lambda: not one.kept)
