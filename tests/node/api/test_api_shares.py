"""Room that clients share, whatever it is."""

from hypothesis import given
from hypothesis import strategies as st

from outcry.node.api.faults import ShareUsed
from outcry.node.api.server import CONNECTIONS_MAX
from outcry.node.api.shares import Shares
from outcry.node.api.stream import CLIENT_STREAMS_MAX
from outcry.node.faults import NotReady


def taken(shares, client):
    """How many more `client` gets, one by one."""
    count = 0
    while shares.take(client, 1):
        count += 1
    return count


def test_one_client_alone_gets_half():
    assert taken(Shares("places", 100), "a") == 50


def test_five_clients_leave_room_for_the_next_one():
    shares = Shares("places", 600)
    for _ in range(600):
        for client in "abcde":
            shares.take(client, 1)
    assert [shares.of(client) for client in "abcde"] == [100] * 5
    assert taken(shares, "f") == 50


def test_an_office_and_a_market_maker_have_room_beside_each_other():
    needs = {"office": (50 * 6, 50 * 2), "maker": (40, 20)}  # connections, and streams among them
    for most, number in ((CONNECTIONS_MAX, 0), (2 * CLIENT_STREAMS_MAX, 1)):
        shares = Shares("places", most)
        assert all(shares.take(client, need[number]) for client, need in needs.items())


def test_no_client_gets_more_than_each_may():
    assert taken(Shares("places", 100, each=8), "a") == 8


def test_what_is_held_is_given_back_at_the_end_of_the_block():
    shares = Shares("bytes", 100)
    with shares.hold("a") as held:
        assert held.more(30)
        assert held.more(20)
        assert not held.more(1)
        held.less(10)
        assert shares.of("a") == 40
    assert shares.statistics().held == shares.statistics().clients == 0
    assert shares.statistics().refused == 1


def test_a_refusal_says_whether_the_client_or_all_have_enough():
    shares = Shares("streams", 1)
    assert isinstance(shares.refusal("a"), NotReady)
    shares.take("a", 1)
    assert isinstance(shares.refusal("a"), ShareUsed)
    assert isinstance(shares.refusal("b"), NotReady)


@given(
    most=st.integers(1, 1_000),
    steps=st.lists(st.tuples(st.sampled_from("abcdef"), st.integers(-50, 200)), max_size=200),
)
def test_there_is_never_more_held_than_there_is(most, steps):
    shares = Shares("bytes", most)
    for client, amount in steps:
        if amount > 0:
            free = most - shares.statistics().held
            is_given = shares.take(client, amount)
            assert is_given == (shares.of(client) - amount * is_given + amount <= free)
        else:
            shares.give_back(client, min(-amount, shares.of(client)))
        assert 0 <= shares.statistics().held <= most
        assert shares.statistics().held == sum(map(shares.of, "abcdef"))
