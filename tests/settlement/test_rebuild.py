"""All balances come out of the chain alone, and nothing that an endpoint makes up passes."""

import json
from operator import itemgetter

import pytest

from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import Exits
from outcry.settlement.faults import ChainContradiction, PublicationInvalid, RootDiffers
from tests.settlement.books import Books

pytestmark = pytest.mark.endpoint(empty_block_s=None)  # these tests alter single answers

ALICE, BOB = (bytes([number]) * 20 for number in (1, 2))


@pytest.fixture
def books(bench):
    return Books(bench)


def read(books, url=None):
    """The vault as a stranger sees it, with everything read."""
    exits = Exits([url or books.bench.endpoints.current], books.bench.deployment.vault_bytes)
    list(exits.follow())
    return exits


def leaves(balances):
    return [balances.leaf(index) for index in range(len(balances))]


@pytest.mark.long
def test_balances_follow_from_the_chain_alone(books):
    books.commit({0: (ALICE, (5, 0)), 1: (BOB, (0, 7))})
    books.commit({1: (BOB, (3, 4)), 2: (ALICE, (1, 1))})
    with read(books) as exits:
        assert leaves(exits.balances) == [(ALICE, (5, 0)), (BOB, (3, 4)), (ALICE, (1, 1))]
        assert exits.balances.root == books.bench.ask("last_rollup")[3]


def test_a_vault_says_itself_what_it_is(books):
    with read(books) as exits:
        found, known = exits.deployment, books.bench.deployment
        assert (found.vault, found.chain_id, found.block) == (
            known.vault,
            known.chain_id,
            known.block,
        )
        assert [item.symbol for item in found.tokens] == ["USD", "BTC"]
        assert [item.decimals for item in found.tokens] == [4, 6]  # of exchange units


def twisted(make_relay, change):
    """An endpoint that changes what the logs say."""
    relay = make_relay()

    def twist(call, forward):
        answer = json.loads(forward(json.dumps(call).encode()))
        if call["method"] == "eth_getLogs":
            answer["result"] = change(answer["result"])
        return json.dumps(answer).encode()

    relay.twist = twist
    return relay.url


@pytest.mark.long
def test_logs_that_an_endpoint_leaves_out_are_missed(books, make_relay):
    account = checksum_address(ALICE)
    books.bench.send("deposit", 0, 5, account)
    books.commit({0: (ALICE, (5, 0))})
    books.bench.send("deposit", 0, 5, account)
    books.commit({0: (ALICE, (10, 0))})
    books.bench.send("deposit", 0, 5, account)
    without_first, without_last = slice(1, None), slice(-1)
    backwards, nothing = slice(None, None, -1), slice(0)
    for part in without_first, without_last, backwards, nothing:
        with pytest.raises(ChainContradiction):
            read(books, url=twisted(make_relay, itemgetter(part)))


@pytest.mark.long
def test_other_balances_than_were_signed_are_refused(books, make_relay):
    books.commit({0: (ALICE, (77, 0))})

    def richer(logs):
        return [log | {"data": log["data"].replace("014d", "014e")} for log in logs]

    with pytest.raises(RootDiffers):
        read(books, url=twisted(make_relay, richer))


def test_what_is_no_publication_is_refused(books):
    books.bench.send("commit", *books.bench.arguments(books.bench.statement()))  # b"", not b"\0"
    with pytest.raises(PublicationInvalid):
        read(books)


def test_an_address_without_a_vault_is_refused(books):
    token = books.bench.deployment.tokens[0].address_bytes
    with pytest.raises(ChainContradiction):
        Exits([books.bench.endpoints.current], token)
