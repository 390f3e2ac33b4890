"""What a node reads from the chain: consistent, cheap when nothing happened, never believed."""

import json
import re
import threading

import pytest

from outcry import settlement
from outcry.primitives.evm import anchors
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.faults import ChainContradiction, ChainFault, ChainMismatch, ChainUnreachable
from tests.settlement.books import Books
from tests.waiting import WAIT_S

pytestmark = pytest.mark.endpoint(empty_block_s=None)  # these tests count blocks

ACCOUNT = b"\x11" * 20
OWNER = checksum_address(ACCOUNT)


@pytest.fixture
def open_chain():
    """Chains that are closed when the test ends."""
    made = []

    def make(urls, deployment, **options):
        made.append(settlement.Chain(urls, deployment, **options))
        return made[-1]

    yield make
    for chain in made:
        chain.close()


@pytest.fixture
def chain(evm, bench, open_chain):
    return open_chain([evm.url], bench.deployment, key=settlement.dev_key(6))


def mine(bench, blocks=1):
    for _ in range(blocks):
        bench.web3.provider.make_request("evm_mine", [])


async def test_a_view_holds_the_entries_of_one_block(chain, bench):
    empty = await chain.entries_view(0, 10)
    assert (empty.count, empty.accumulator, empty.entries) == (0, bytes(32), [])
    receipts = [bench.send("deposit", i % 2, 5 + i, OWNER) for i in range(3)]
    view = await chain.entries_view(0, 10)
    assert view.number == receipts[-1].block
    assert view.hash == bytes(bench.web3.eth.get_block(view.number)["hash"])
    accumulator = bytes(32)
    for i, entry in enumerate(view.entries):
        accumulator = anchors.entry_accumulator(accumulator, i, 0, ACCOUNT, i % 2, 5 + i)
        assert (entry.index, entry.kind, entry.account, entry.token) == (i, 0, ACCOUNT, i % 2)
        assert (entry.units, entry.accumulator) == (5 + i, accumulator)
    assert (view.count, view.accumulator) == (3, accumulator)
    assert [d.index for d in (await chain.entries_view(1, 1)).entries] == [1]
    assert (await chain.entries_view(3, 10)).entries == []
    assert (await chain.entries_view(99, 10)).entries == []
    assert (await chain.head()).number == view.number


async def test_an_entry_counts_when_it_is_deep_enough(evm, bench, open_chain):
    chain = open_chain([evm.url], bench.deployment, confirmations=2)
    bench.send("deposit", 0, 5, OWNER)
    assert (await chain.entries_view(0, 10)).count == 0
    mine(bench)
    assert (await chain.entries_view(0, 10)).count == 0
    mine(bench)
    view = await chain.entries_view(0, 10)
    assert (view.count, view.number + 2) == (1, (await chain.head()).number)


async def test_before_the_vault_is_deep_enough_there_are_no_entries(evm, make_bench, open_chain):
    deployment = make_bench().deployment
    chain = open_chain([evm.url], deployment, confirmations=5)
    view = await chain.entries_view(0, 10)
    assert view.number == deployment.block - 5
    assert (view.count, view.accumulator) == (0, bytes(32))


@pytest.mark.parametrize(("runs_creations", "count", "calls"), [(True, 300, 2), (False, 3, 4)])
@pytest.mark.long
async def test_the_payments_of_many_rollup_blocks_are_read_in_few_calls(
    bench, make_relay, open_chain, runs_creations, count, calls
):
    books, relay = Books(bench), make_relay()
    bench.send("deposit", 0, 9, OWNER)
    for left in (6, 3):
        books.commit({0: (ACCOUNT, (left, 0))}, [settlement.PublishedWithdrawal(ACCOUNT, 0, 1)] * 3)
    bench.send("claim_all", 2, [(OWNER, 0, 1, 0)] * 3, 0b110)

    def twist(call, forward):
        if runs_creations or call["method"] != "eth_call" or "to" in call["params"][0]:
            return forward(json.dumps(call).encode())
        error = {"code": -32602, "message": "missing to"}
        return json.dumps({"jsonrpc": "2.0", "id": call["id"], "error": error}).encode()

    relay.twist = twist
    found = await open_chain([relay.url], bench.deployment).claimed_of(range(count))
    assert found == dict.fromkeys(range(count), 0) | {2: 0b110}
    assert relay.asked.count("eth_call") == calls


@pytest.mark.long
async def test_an_endpoint_that_leaves_logs_out_is_not_believed(bench, make_relay, open_chain):
    relay = make_relay()
    chain = open_chain([relay.url], bench.deployment)
    honest = relay.twist
    bench.send("deposit", 0, 5, OWNER)
    bench.send("deposit", 0, 6, OWNER)

    def hide(call, forward):
        answer = json.loads(forward(json.dumps(call).encode()))
        if call["method"] == "eth_getLogs":
            answer["result"] = answer["result"][:1]
        return json.dumps(answer).encode()

    relay.twist = hide
    with pytest.raises(ChainContradiction, match="1 in the logs, 2 in the vault"):
        await chain.entries_view(0, 10)
    relay.twist = honest
    assert [entry.units for entry in (await chain.entries_view(0, 10)).entries] == [5, 6]
    assert chain.statistics().resets == 0, "what was right is not read again"


async def test_an_endpoint_that_changes_an_entry_is_not_believed(bench, make_relay, open_chain):
    relay = make_relay()
    chain = open_chain([relay.url], bench.deployment)
    bench.send("deposit", 0, 5, OWNER)

    def enrich(call, forward):
        answer = json.loads(forward(json.dumps(call).encode()))
        if call["method"] == "eth_getLogs":
            log = answer["result"][0]
            log["data"] = log["data"][:130] + f"{10**6:064x}" + log["data"][194:]
        return json.dumps(answer).encode()

    relay.twist = enrich
    with pytest.raises(ChainContradiction, match="running hash"):
        await chain.entries_view(0, 10)


@pytest.mark.parametrize("made_up", [(4, 0, 5), (0, 2**64, 5), (0, 0, 2**63)])
def test_an_entry_that_no_vault_can_have_is_a_contradiction(made_up):
    """Whoever reported it would fail, or be refused."""
    data = b"".join(map(anchors.word, (*made_up, bytes(32)))).hex()
    topics = [
        settlement.inbox.ENTRY.topic,
        *("0x" + anchors.word(one).hex() for one in (0, ACCOUNT)),
    ]
    with pytest.raises(ChainContradiction):
        settlement.inbox.read_entry(settlement.reading.Log("0x1", topics, "0x" + data))


@pytest.mark.parametrize("number", ["-0x1", "0x8000000000000000", "one"])
def test_a_number_that_no_chain_has_is_a_contradiction(number):
    with pytest.raises(ChainContradiction):
        settlement.reading.integer(number)


@pytest.mark.long
async def test_entries_that_a_reorganisation_took_back_are_forgotten(
    bench, make_bench, make_relay, open_chain
):
    # Two vaults play the two forks: the endpoint swaps their addresses in what it carries.
    fork = make_bench()
    fork.fund()
    relay = make_relay()
    chain = open_chain([relay.url], bench.deployment)
    for units in (5, 6, 7):
        bench.send("deposit", 0, units, OWNER)
        fork.send("deposit", 0, units + (units > 5), OWNER)
    assert [d.units for d in (await chain.entries_view(0, 10)).entries] == [5, 6, 7]
    ours, theirs = (b.vault.address.lower()[2:].encode() for b in (bench, fork))

    def swap(call, forward):
        body = re.sub(ours, theirs, json.dumps(call).encode(), flags=re.IGNORECASE)
        return forward(body).replace(theirs, ours)

    relay.twist = swap
    mine(bench)
    view = await chain.entries_view(0, 10)
    assert [d.units for d in view.entries] == [5, 7, 8]
    assert view.accumulator == fork.ask("accumulator_at", 3)
    assert chain.statistics().resets == 1


async def test_the_next_endpoint_answers_when_the_first_dies(bench, make_relay, open_chain):
    first, second = make_relay(), make_relay()
    chain = open_chain([first.url, second.url], bench.deployment)
    await chain.entries_view(0, 10)
    assert chain.statistics().endpoint == first.url
    first.die()
    bench.send("deposit", 0, 5, OWNER)
    assert (await chain.entries_view(0, 10)).count == 1
    statistics = chain.statistics()
    assert (statistics.endpoint, statistics.failovers) == (second.url, 1)
    second.die()
    with pytest.raises(ChainFault) as caught:
        await chain.head()
    assert isinstance(caught.value, ChainUnreachable)
    assert caught.value.code == "E701"


@pytest.mark.long
@pytest.mark.parametrize(
    "answer",
    [
        b"<html>502</html>",
        b"",
        b"[]",
        b"null",
        b"\xff" * 100,
        b"[" * 1_000_000,
        b'{"jsonrpc": "2.0", "id": 1}',
        b'{"jsonrpc": "1.0", "id": 1, "result": "0x1"}',
        b'{"jsonrpc": "2.0", "id": 1, "error": "no"}',
        None,
    ],
)
async def test_an_endpoint_that_talks_nonsense_is_passed_over(
    shared, make_relay, open_chain, answer
):
    mad, sane = make_relay(), make_relay()
    mad.twist = lambda call, forward: answer  # noqa: ARG005
    chain = open_chain([mad.url, sane.url], shared.deployment)
    assert (await chain.head()).number > 0
    assert chain.statistics().failures > 0


@pytest.mark.long
@pytest.mark.parametrize(
    ("method", "result"),
    [
        ("eth_getBlockByNumber", None),
        ("eth_getBlockByNumber", {"number": "twelve", "hash": "0x" + "00" * 32}),
        ("eth_getBlockByNumber", {"number": "0x5", "hash": "0x00"}),
        ("eth_getBlockByNumber", {"number": 5, "hash": "0x" + "00" * 32}),
        ("eth_call", "0x"),
        ("eth_call", 7),
        ("eth_getLogs", {}),
        ("eth_getLogs", [{"blockNumber": "0x1", "topics": [], "data": "0x"}]),
        ("eth_getLogs", [{"blockNumber": "0x1"}]),
    ],
)
async def test_a_result_of_the_wrong_shape_is_a_contradiction(
    shared, make_relay, open_chain, method, result
):
    relay = make_relay()
    shared.send("deposit", 0, 5, OWNER)

    def spoil(call, forward):
        if call["method"] == method:
            return json.dumps({"jsonrpc": "2.0", "id": call["id"], "result": result}).encode()
        return forward(json.dumps(call).encode())

    relay.twist = spoil
    chain = open_chain([relay.url], shared.deployment)
    with pytest.raises(ChainContradiction) as caught:
        await chain.entries_view(0, 10)
    assert caught.value.code == "E703"
    if method == "eth_call":
        with pytest.raises(ChainContradiction):
            await chain.last_rollup()
        assert chain.statistics().nonsense == 2


async def test_an_endpoint_that_hangs_is_left_behind(shared, make_relay, open_chain, monkeypatch):
    def hurry_only_the_slow_one(self, request, limit_s):
        return post(self, request, limit_s if request.url == slow.url else WAIT_S)

    post = settlement.endpoints.Endpoints._post
    monkeypatch.setattr(settlement.endpoints.Endpoints, "_post", hurry_only_the_slow_one)
    monkeypatch.setattr(settlement.endpoints, "ANSWER_TIMEOUT_S", 0.3)
    slow, quick = make_relay(), make_relay()
    released = threading.Event()
    slow.twist = lambda call, forward: released.wait(20) and None  # noqa: ARG005
    chain = open_chain([slow.url, quick.url], shared.deployment)
    assert (await chain.head()).number > 0
    released.set()


async def test_another_chain_is_never_used(evm, shared, make_relay, open_chain):
    good = shared.deployment
    elsewhere = settlement.Deployment(good.chain_id + 1, good.vault, good.tokens, good.block)
    with pytest.raises(ChainMismatch, match="chain id 0x7a69") as caught:
        await open_chain([evm.url], elsewhere).head()
    assert caught.value.code == "E702"
    nothing = settlement.Deployment(good.chain_id, "0x" + "22" * 20, good.tokens, good.block)
    with pytest.raises(ChainMismatch, match="no vault"):
        await open_chain([evm.url], nothing).entries_view(0, 1)
    liar = make_relay()

    def other_chain(call, forward):
        if call["method"] == "eth_chainId":
            return json.dumps({"jsonrpc": "2.0", "id": call["id"], "result": "0x1"}).encode()
        return forward(json.dumps(call).encode())

    liar.twist = other_chain
    chain = open_chain([liar.url, evm.url], good)
    await chain.head()
    assert chain.statistics().endpoint == evm.url
    assert set(liar.asked) == {"eth_chainId"}


def test_bounds_of_a_chain_are_checked(evm, shared):
    with pytest.raises(ValueError, match="confirmations"):
        settlement.Chain([evm.url], shared.deployment, confirmations=-1)
    with pytest.raises(ValueError, match="endpoints"):
        settlement.Chain([], shared.deployment)
