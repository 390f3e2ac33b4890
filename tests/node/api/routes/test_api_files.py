"""Files of people: whole or not at all, within their quota, and nobody else's."""

from contextlib import AsyncExitStack, asynccontextmanager

import httpx
import pytest
import trio

from outcry.exchange.envelope import Scope, sign_authorization
from outcry.exchange.types.actions import CancelAll, Transfer
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.node.api.sending import LONG_ANSWERS_PER_CLIENT_MAX
from outcry.node.api.server import serve_api
from outcry.node.files import uploads as files
from outcry.primitives.codec import Malformed
from outcry.primitives.ipfs.cid import to_text
from outcry.primitives.ipfs.unixfs import Cutter
from tests.node.api.api_world import Trader, open_world
from tests.waiting import until

WAIT_S = 60
BYTES = {"content-type": "application/octet-stream"}
MB = 1_000_000


def content_of(size, seed=1):
    """Bytes whose chunks all differ."""
    return b"".join(b"%d %d," % (seed, number) for number in range(size // 7))[:size].ljust(size)


def cid_of(content):
    cutter = Cutter()
    return [*cutter.add(content), *cutter.finish()][-1][0]


class People:
    """Two traders at a node, and what they can do with files there."""

    def __init__(self, world, client):
        self.world, self.client = world, client
        self.node = world.node
        self.alice, self.bob = Trader(1), Trader(2)

    async def put(self, who, content, name="a", *, body=None, **changed):
        request = who.keep(self.world.network, content, name, **changed)
        given = content if body is None else body
        return await self.client.post(f"/v1/files?request={request}", content=given, headers=BYTES)

    async def remove(self, who, cid):
        request = who.remove(self.world.network, cid)
        return await self.client.delete(f"/v1/files/{to_text(cid)}?request={request}")

    async def get(self, cid):
        return await self.client.get(f"/v1/files/{to_text(cid)}")

    async def listed(self, who):
        answer = await self.client.get(f"/v1/files?account={who.hex}")
        return {item["name"]: item["size"] for item in answer.json()["files"]}


@asynccontextmanager
async def opened(directory):
    async with open_world(directory) as world, trio.open_nursery() as nursery:
        url = await nursery.start(serve_api, world.node, "127.0.0.1", 0)
        nursery.start_soon(world.node.pruning.run)
        async with httpx.AsyncClient(base_url=url, trust_env=False, timeout=WAIT_S) as client:
            people = People(world, client)
            await world.fund(people.alice, people.bob)
            yield people
        nursery.cancel_scope.cancel()


@pytest.fixture
async def people(tmp_path):
    async with opened(tmp_path) as found:
        yield found


def refusal(answer, code):
    assert answer.json()["error"]["code"] == code, answer.text
    return answer.status_code


@pytest.mark.parametrize("size", [0, 1, 262_144, 262_145, 3 * MB])
async def test_a_file_comes_back_as_it_was_put(people, size):
    content = content_of(size)
    answer = await people.put(people.alice, content, "holiday.jpg")
    assert answer.json() == {"cid": to_text(cid_of(content)), "name": "holiday.jpg", "size": size}
    found = await people.get(cid_of(content))
    assert found.content == content
    assert found.headers["content-length"] == str(size)
    assert found.headers["content-disposition"].startswith("attachment")
    assert await people.listed(people.alice) == {"holiday.jpg": size}
    assert await people.listed(people.bob) == {}


@pytest.mark.long
async def test_who_asks_only_for_the_head_of_a_file_gets_no_byte_of_it(people):
    content = content_of(3 * MB)
    await people.put(people.alice, content)
    read = people.node.index.statistics().blocks.gets
    found = await people.client.head(f"/v1/files/{to_text(cid_of(content))}")
    assert (found.headers["content-length"], found.content) == (str(3 * MB), b"")
    assert people.node.index.statistics().blocks.gets <= read + 3


@pytest.mark.long
async def test_the_same_file_can_be_put_again_and_a_name_moves(people):
    for content in (b"first", b"first", b"second"):
        assert (await people.put(people.alice, content, "notes")).status_code == 200
    assert await people.listed(people.alice) == {"notes": 6}
    with trio.fail_after(WAIT_S):
        while (await people.get(cid_of(b"first"))).status_code != 404:
            await trio.sleep(0.01)


@pytest.mark.parametrize(
    "name",
    [
        "Screenshot 2026-01-05 at 10.00.00\u202fAM.png",
        "\u0645\u06cc\u200c\u0631",
        "👨\u200d👩\u200d👧.jpg",
    ],
)
async def test_a_file_keeps_its_name_in_any_language(people, name):
    assert (await people.put(people.alice, b"1", name)).status_code == 200
    assert await people.listed(people.alice) == {name: 1}


async def test_only_who_keeps_a_file_can_remove_it(people):
    content = b"of both"
    for who in (people.alice, people.bob):
        await people.put(who, content)
    assert (await people.remove(people.alice, cid_of(content))).status_code == 200
    assert refusal(await people.remove(people.alice, cid_of(content)), "E404") == 404
    assert (await people.get(cid_of(content))).content == content  # bob keeps it
    stolen = people.bob.remove(people.world.network, cid_of(content))
    other = await people.client.delete(f"/v1/files/{to_text(cid_of(b''))}?request={stolen}")
    assert refusal(other, "E401") == 400


@pytest.mark.long
async def test_what_was_removed_gives_its_space_back(people):
    content = content_of(2 * MB)
    await people.put(people.alice, content)
    blocks = people.node.index.statistics().blocks.bytes
    await people.remove(people.alice, cid_of(content))
    await until(lambda: people.node.index.statistics().blocks.bytes <= blocks - 2 * MB)


@pytest.mark.parametrize(
    ("body", "size"),
    [
        (b"other bytes", None),
        (b"fewer", None),
        (b"more than were signed" * 100_000, None),
        (b"hello there", 10**6),  # the right bytes, of which another number was signed
    ],
)
async def test_other_bytes_than_were_signed_are_not_kept(people, body, size):
    changed = {} if size is None else {"size": size}
    answer = await people.put(people.alice, b"hello there", body=body, **changed)
    assert refusal(answer, "E418") == 400
    assert await people.listed(people.alice) == {}
    await until(lambda: people.node.index.pins.statistics().loose_bytes == 0)


@pytest.mark.long
async def test_a_body_without_end_is_cut_off(people):
    sent = 0

    async def endless():
        nonlocal sent
        while True:
            sent += MB
            yield bytes(MB)

    try:
        answer = await people.put(people.alice, bytes(5 * MB), body=endless())
    except httpx.WriteError:
        pass  # the connection was closed over what was still to be read
    else:
        assert refusal(answer, "E418") == 400
    assert sent < 100 * MB
    assert await people.listed(people.alice) == {}


async def test_a_file_that_does_not_come_loses_its_place(people, monkeypatch):
    monkeypatch.setattr(files, "START_S", 0.2)

    async def stuck():
        yield b"hello"
        await until(lambda: people.node.files.statistics().coming == 1)
        await until(lambda: people.node.files.statistics().coming == 0)

    answer = await people.put(people.alice, b"hello there", body=stuck())
    assert refusal(answer, "E408") == 408


async def test_who_leaves_in_the_middle_leaves_nothing(people):
    async def half():
        yield bytes(2 * MB)
        await until(lambda: people.node.index.pins.statistics().loose_bytes)
        raise ConnectionError

    with pytest.raises(ConnectionError):
        await people.put(people.alice, bytes(4 * MB), body=half())
    await until(lambda: people.node.files.statistics().coming == 0)
    await until(lambda: people.node.index.pins.statistics().loose_bytes == 0)


@pytest.mark.long
async def test_an_account_keeps_no_more_than_its_quota(people):
    people.node.files.bytes_max = 3 * MB
    assert (await people.put(people.alice, content_of(2 * MB), "a")).status_code == 200
    assert refusal(await people.put(people.alice, content_of(2 * MB, 2), "b"), "E417") == 409
    assert (await people.put(people.bob, content_of(2 * MB), "b")).status_code == 200
    replaced = await people.put(people.alice, content_of(2 * MB, 2), "a")
    assert replaced.status_code == 200, "what a new file replaces does not count"


@pytest.mark.long
async def test_who_reads_many_files_slowly_waits_for_himself_alone(people):
    content = content_of(8 * MB)
    assert (await people.put(people.alice, content)).status_code == 200
    path = f"/v1/files/{to_text(cid_of(content))}"
    async with AsyncExitStack() as slow:
        for _ in range(LONG_ANSWERS_PER_CLIENT_MAX):
            answer = await slow.enter_async_context(people.client.stream("GET", path))
            assert answer.status_code == 200
        assert refusal(await people.client.get(path), "E429") == 429
    while (await people.client.get(path)).status_code != 200:
        await trio.sleep(0.05)


async def test_a_subaccount_has_no_files_of_its_own(people):
    world, alice = people.world, people.alice
    await world.do(alice, Transfer(0, 1_000, 1))
    address = subaccount_address(world.network, alice.address, 1)
    answer = await people.put(alice, b"abc", account=address)
    assert refusal(answer, "E401") == 400


async def test_a_node_that_takes_no_files_takes_no_empty_one(people):
    people.node.files.bytes_max = 0
    assert refusal(await people.put(people.alice, b""), "E417") == 409


@pytest.mark.long
async def test_two_files_at_once_are_counted_together(people):
    people.node.files.bytes_max = 3 * MB
    answers = []

    async def put(seed):
        answers.append(await people.put(people.alice, content_of(2 * MB, seed), f"{seed}"))

    async with trio.open_nursery() as nursery:
        for seed in range(3):
            nursery.start_soon(put, seed)
    assert sorted(answer.status_code for answer in answers) == [200, 409, 409]
    assert len(await people.listed(people.alice)) == 1


async def test_there_are_bounds_for_all_together(people, monkeypatch):
    monkeypatch.setattr(files, "FILES_PER_ACCOUNT_MAX", 1)
    await people.put(people.alice, b"1", "1")
    assert refusal(await people.put(people.alice, b"2", "2"), "E417") == 409
    monkeypatch.setattr(files, "DISK_SPARE_BYTES", 1 << 60)
    assert refusal(await people.put(people.bob, b"2"), "E419") == 507
    monkeypatch.setattr(files, "COMING_FILES_MAX", 0)
    assert refusal(await people.put(people.bob, b"2"), "E494") == 503
    monkeypatch.setattr(files, "COMING_PER_ACCOUNT_FILES_MAX", 0)
    assert refusal(await people.put(people.bob, b"2"), "E429") == 429


async def test_a_node_whose_pins_are_full_says_so(people, monkeypatch):
    monkeypatch.setattr(people.node.files, "_check_room", lambda *_: None)
    monkeypatch.setattr(people.node.index.pins, "_bytes_max", 100)
    assert refusal(await people.put(people.alice, bytes(101)), "E419") == 507


async def test_only_a_key_that_may_chat_puts_files(people):
    stranger = Trader(3)
    assert refusal(await people.put(stranger, b"x"), "E109") == 403
    alice, genesis = people.alice, people.node.genesis
    wire = sign_authorization(
        alice.owner, genesis.domain(), alice.key.public, Scope.TRADE, 2**50, 2
    )
    await people.world.submit(wire)
    await people.world.block()
    assert refusal(await people.put(alice, b"x"), "E109") == 403


async def test_a_request_is_what_was_signed_and_fresh(people):
    alice, network = people.alice, people.world.network
    assert refusal(await people.put(alice, b"x", time_ms=5), "E416") == 409
    forged = alice.keep(network, b"x", "name").replace(b"name".hex(), b"fame".hex())
    answer = await people.client.post(f"/v1/files?request={forged}", content=b"x", headers=BYTES)
    assert refusal(answer, "E107") == 403
    for wrong in (alice.keep(bytes(32), b"x", "name"), alice.remove(network, cid_of(b"x"))):
        answer = await people.client.post(f"/v1/files?request={wrong}", content=b"x", headers=BYTES)
        assert answer.json()["error"]["code"] in {"E001", "E107"}
    envelope = "0x" + alice.sign(network, CancelAll(0)).hex()
    answer = await people.client.post(f"/v1/files?request={envelope}", content=b"x", headers=BYTES)
    assert refusal(answer, "E001") == 400
    answer = await people.client.post(f"/v1/files?request={forged}", json={})
    assert refusal(answer, "E415") == 415


@pytest.mark.parametrize("name", ["..", "a/b", "a\\b", "a\nb", "a" * 121, ""])
@pytest.mark.exhaustive
async def test_a_name_that_leads_elsewhere_is_refused(people, name):
    with pytest.raises(Malformed):
        people.alice.keep(people.world.network, b"x", name)


@pytest.mark.long
async def test_what_is_no_file_is_not_served_as_one(people):
    block = people.node.index.newest().block
    assert refusal(await people.get(block), "E653") == 400
    assert refusal(await people.get(cid_of(b"nowhere")), "E404") == 404
