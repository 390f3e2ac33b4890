"""Hidden orders take part in an auction once its book has closed, and withholding one costs."""

import pytest

from outcry.exchange import BlockInput
from outcry.exchange.orders.commitments import BLOCK_MS_MAX, BOND_RATIO, commitment
from outcry.exchange.types.actions import (
    Action,
    Cancel,
    CancelAll,
    Commit,
    Lifetime,
    Place,
    Reveal,
    Withdraw,
)
from outcry.exchange.types.events import (
    Closed,
    Committed,
    Event,
    Filled,
    Forfeited,
    Placed,
    Revealed,
)
from outcry.exchange.types.faults import InvalidGenesis
from outcry.exchange.types.genesis import REVEAL_MS_MIN, Market, MarketRules
from outcry.exchange.types.pauses import Pause
from tests.exchange.world import (
    BASE,
    FEES,
    NETWORK,
    QUOTE,
    Trader,
    World,
    buy,
    codes,
    make_genesis,
    sell,
)

AUCTION_MS = 10_000
REVEAL_MS = REVEAL_MS_MIN
LEAST = 50
SALT = b"s" * 32
BONDS = 500, 300
RULES = MarketRules(AUCTION_MS, reveal_ms=REVEAL_MS, bond_units=LEAST)


@pytest.fixture
def world() -> World:
    """Its first market takes commitments, the second does not."""
    first, second = make_genesis().markets
    return World(markets=[Market(first.symbol, 0, 1, 10, 2, 0, 0, RULES), second])


def commit(trader: Trader, order: Place, bonds: tuple[int, int] = BONDS) -> Commit:
    return Commit(order.market, commitment(NETWORK, trader.address, order, SALT), bonds)


def close(world: World, *transactions: object) -> tuple[Event, ...]:
    """The block in which the next auction is due."""
    time_ms = world.exchange.time_ms
    return world.run(*transactions, time_ms=time_ms + AUCTION_MS - time_ms % AUCTION_MS).events


def run_out(world: World) -> tuple[Event, ...]:
    """Let the time to reveal pass."""
    events: tuple[Event, ...] = ()
    while world.exchange.commitments.closed:
        events += world.run(time_ms=world.exchange.time_ms + BLOCK_MS_MAX).events
    return events


def hide(world: World, trader: Trader, order: Place, *then: Action) -> tuple[Event, ...]:
    """Commit to an order, and reveal it after `then`."""
    world.run(trader.envelope(commit(trader, order)))
    close(world)
    return world.run(trader.envelope(*then, Reveal(order, SALT))).events


def placed(events: tuple[Event, ...]) -> list[tuple[bytes, int]]:
    return [(event.account, event.price) for event in events if isinstance(event, Placed)]


def test_nobody_can_react_to_a_revealed_order_before_the_auction(world):
    alice, bob, order = world.alice, world.bob, buy(10, 5)
    world.run(bob.envelope(sell(10, 5)), alice.envelope(commit(alice, order)))
    assert world.balance(alice, QUOTE) == (1_000_000 - BONDS[0], BONDS[0])
    assert world.balance(alice, BASE) == (1_000_000 - BONDS[1], BONDS[1])
    assert close(world) == ()
    assert world.exchange.book(0).closed
    late = bob.envelope(CancelAll(0), buy(11, 5))
    told = world.run(late)
    assert (told.events, told.waiting) == ((), {late.id})
    revealing = alice.envelope(Reveal(order, SALT))
    told = world.run(revealing)
    assert [type(event) for event in told.events[:3]] == [Placed, Revealed, Filled]
    assert told.events[0].source == revealing.id
    assert placed(told.events) == [(alice.address, 10), (bob.address, 11)]
    assert (told.waiting, told.resumed) == (set(), {late.id})
    assert not world.exchange.book(0).closed
    assert world.balance(alice, QUOTE) == (1_000_000 - 100, 0)
    assert [order.price for order in world.exchange.open_orders(bob.address)] == [11]


def test_commitments_are_due_only_while_their_book_is_closed(world):
    alice, commitments = world.alice, world.exchange.commitments
    account = world.exchange.accounts.known(alice.address)
    world.run(alice.envelope(commit(alice, buy(10, 5)), commit(alice, buy(9, 5))))
    assert commitments.count_due(account) == 0
    close(world)
    world.run(alice.envelope(CancelAll(0)))
    assert commitments.count_due(account) == 2
    run_out(world)
    assert commitments.count_due(account) == 0


def test_a_reveal_is_refused_while_others_could_react_to_it(world):
    alice, order = world.alice, buy(10, 5)
    early = world.run(alice.envelope(commit(alice, order), Reveal(order, SALT)))
    assert codes(early) == ["E235"]
    close(world)
    twice = world.run(alice.envelope(Reveal(order, SALT), Reveal(order, SALT)))
    assert codes(twice) == ["E235"]
    assert placed(twice.events) == [(alice.address, 10)]


def test_a_revealed_order_waits_for_the_others_and_for_no_longer_than_they_may_take(world):
    alice, bob = world.alice, world.bob
    withheld, made = bob.envelope(commit(bob, sell(9, 5))), buy(10, 5)
    world.run(withheld, alice.envelope(commit(alice, made)))
    assert world.exchange.statistics().waiting_actions == 2
    close(world)
    revealing = alice.envelope(Reveal(made, SALT))
    early = world.run(revealing)
    assert (early.events, early.waiting) == ((), {revealing.id})
    start = world.exchange.time_ms
    events = run_out(world)
    assert events[:2] == (
        Forfeited(withheld.id, 0, bob.address, QUOTE, BONDS[0], "hidden"),
        Forfeited(withheld.id, 0, bob.address, BASE, BONDS[1], "hidden"),
    )
    assert placed(events) == [(alice.address, 10)]
    assert world.exchange.time_ms - start <= REVEAL_MS
    assert world.balance(bob, QUOTE) == (1_000_000 - BONDS[0], 0)
    assert world.exchange.account(FEES).balances == tuple((bond, 0) for bond in reversed(BONDS))
    assert codes(world.run(bob.envelope(Reveal(sell(9, 5), SALT)))) == ["E235"]


def test_a_network_that_stood_still_takes_no_bond(world):
    alice, order = world.alice, buy(10, 5)
    world.run(alice.envelope(commit(alice, order)))
    close(world)
    world.run(time_ms=world.exchange.time_ms + 60 * REVEAL_MS)
    late = world.exchange.time_ms + BLOCK_MS_MAX  # the block in which the time runs out counts
    assert placed(world.run(alice.envelope(Reveal(order, SALT)), time_ms=late).events)


def test_there_are_four_blocks_to_reveal_an_order_in_however_slow_they_are(world):
    """A program may see late that the book has closed, and its reveal is on the way for a while."""
    alice, order = world.alice, buy(10, 5)
    world.run(alice.envelope(commit(alice, order)))
    close(world)
    for _ in range(3):
        assert world.run(time_ms=world.exchange.time_ms + 10 * REVEAL_MS).events == ()
    last = world.exchange.time_ms + 10 * REVEAL_MS
    assert placed(world.run(alice.envelope(Reveal(order, SALT)), time_ms=last).events)


def test_what_waited_counts_for_an_auction_that_has_come_due_meanwhile(world):
    alice, bob = world.alice, world.bob
    world.run(alice.envelope(commit(alice, buy(1, 1))))
    close(world)
    world.run(alice.envelope(buy(10, 5)), bob.envelope(sell(10, 5)))
    while world.exchange.commitments.closed:
        result = world.run(time_ms=world.exchange.time_ms + AUCTION_MS // 2)
    assert [event.size for event in result.events if isinstance(event, Filled)] == [5]


def test_a_commitment_that_comes_while_the_book_is_closed_is_one_for_the_next_auction(world):
    alice, bob, first, second = world.alice, world.bob, buy(10, 5), buy(11, 5)
    world.run(alice.envelope(commit(alice, first)))
    close(world)
    assert world.run(bob.envelope(commit(bob, second))).events == ()
    told = world.run(alice.envelope(Reveal(first, SALT))).events
    assert [type(event) for event in told] == [Placed, Revealed, Committed]
    close(world)
    assert placed(world.run(bob.envelope(Reveal(second, SALT))).events) == [(bob.address, 11)]


def test_other_markets_and_withdrawals_do_not_wait(world):
    alice, bob = world.alice, world.bob
    world.run(
        bob.envelope(buy(3, 1), buy(3, 1, market=1)), alice.envelope(commit(alice, buy(10, 5)))
    )
    close(world)
    result = world.run(
        bob.envelope(buy(4, 1, market=1), Withdraw(BASE, 5, b"t" * 20), CancelAll(None))
    )
    assert placed(result.events) == [(bob.address, 4)]
    assert [e.market for e in result.events if isinstance(e, Closed)] == [1, 1]
    assert [view.market for view in world.exchange.open_orders(bob.address)] == [0]
    run_out(world)
    assert world.exchange.open_orders(bob.address) == []


def test_cancellations_do_not_come_first_once_the_book_has_closed():
    rules = MarketRules(AUCTION_MS, cancels_first=True, reveal_ms=REVEAL_MS, bond_units=LEAST)
    world = World(markets=[Market("BASE-QUOTE", 0, 1, 10, 2, 0, 0, rules)])
    alice, bob, order = world.alice, world.bob, buy(10, 5)
    world.run(bob.envelope(sell(10, 5)), alice.envelope(commit(alice, order)))
    close(world)
    result = world.run(bob.envelope(CancelAll(0)), alice.envelope(Reveal(order, SALT)))
    assert any(isinstance(event, Filled) for event in result.events)


def test_a_refusal_that_had_to_wait_is_told_in_its_turn(world):
    alice, bob = world.alice, world.bob
    world.run(alice.envelope(commit(alice, buy(10, 5))))
    close(world)
    waiting = bob.envelope(buy(1, 1), Cancel(0, 77))
    world.run(waiting)
    result = world.run(alice.envelope(Reveal(buy(10, 5), SALT)))
    (refused,) = [event for event in result.events if hasattr(event, "code")]
    assert (refused.source, refused.position, refused.code) == (waiting.id, 1, "E203")


COVERED = BOND_RATIO * BONDS[0] // (10 * 2)  # lots at a price of 10


@pytest.mark.parametrize(
    ("order", "then", "code"),
    [
        (buy(0, 1, lifetime=Lifetime.IOC), [], "E211"),
        (buy(10, 1, lifetime=Lifetime.FOK), [], "E211"),
        (buy(10, 1, client_id="x"), [], "E204"),
        (buy(10, COVERED), [Withdraw(QUOTE, 999_000, b"t" * 20)], "E105"),
    ],
)
def test_no_excuse_gets_an_order_out_of_the_auction_for_nothing(world, order, then, code):
    world.run(world.alice.envelope(buy(1, 1, client_id="x")))
    events = hide(world, world.alice, order, *then)
    refused, *lost = [
        event for event in events if hasattr(event, "code") or hasattr(event, "reason")
    ]
    assert refused.code == code
    assert [(event.token, event.units, event.reason) for event in lost] == [
        (QUOTE, BONDS[0], "refused"),
        (BASE, BONDS[1], "refused"),
    ]


def test_a_tiny_hidden_order_takes_no_large_one_of_its_account_away(world):
    """Else it would be the switch of an order that costs nothing to have."""
    alice = world.alice
    world.run(alice.envelope(sell(10, 50_000)))
    events = hide(world, alice, buy(10, 1))
    assert [(e.order, e.reason) for e in events if isinstance(e, Closed)] == [(2, "self")]
    assert [event.units for event in events if isinstance(event, Forfeited)] == list(BONDS)
    assert [view.order for view in world.exchange.open_orders(alice.address)] == [1]


@pytest.mark.parametrize(
    ("order", "more"),
    [
        (buy(10, COVERED), buy(10, COVERED + 1)),
        (sell(1, BOND_RATIO * BONDS[1] // 10), sell(1, BOND_RATIO * BONDS[1] // 10 + 1)),
    ],
)
def test_an_order_needs_bonds_that_cover_it_whatever_others_bid(world, order, more):
    """One lot at an absurd price changes nothing for a sale."""
    world.run(world.bob.envelope(buy(200_000, 1)))
    assert len(placed(hide(world, world.alice, order))) == 1
    assert [event.code for event in hide(world, world.alice, more)] == ["E234"]
    assert [e.reason for e in run_out(world) if isinstance(e, Forfeited)] == ["hidden", "hidden"]


def test_commitments_are_refused_that_cannot_be_kept(world):
    alice, order = world.alice, buy(10, 5)
    name = commitment(NETWORK, alice.address, order, SALT)
    asked = [
        Commit(1, name, BONDS),
        Commit(7, name, BONDS),
        Commit(0, name, (LEAST - 1, 9_000)),
        Commit(0, name, (1_000_001, 0)),
        Commit(0, name, (LEAST, 1_000_001)),
        Commit(0, name, BONDS),
        Commit(0, name, BONDS),
    ]
    refused = codes(world.run(alice.envelope(*asked)))
    assert refused == ["E233", "E201", "E234", "E105", "E105", "E238"]
    assert world.balance(alice, QUOTE) == (1_000_000 - BONDS[0], BONDS[0])


def test_a_copied_hash_opens_for_nobody_and_is_in_nobodys_way(world):
    alice, bob, order = world.alice, world.bob, buy(10, 5)
    copied = commit(alice, order)
    world.run(bob.envelope(copied), alice.envelope(copied))
    close(world)
    assert codes(world.run(bob.envelope(Reveal(order, SALT)))) == ["E235"]
    assert codes(world.run(alice.envelope(Reveal(order, SALT)))) == []
    assert placed(run_out(world)) == [(alice.address, 10)]


def test_the_hash_binds_network_account_order_and_salt():
    order = buy(10, 5)
    names = {
        commitment(NETWORK, b"a" * 20, order, SALT),
        commitment(b"m" * 32, b"a" * 20, order, SALT),
        commitment(NETWORK, b"b" * 20, order, SALT),
        commitment(NETWORK, b"a" * 20, buy(10, 5, market=1), SALT),
        commitment(NETWORK, b"a" * 20, order, bytes(32)),
    }
    assert len(names) == 5


def test_an_account_can_be_kept_from_cancelling_by_nobody_but_itself(world, monkeypatch):
    monkeypatch.setattr("outcry.exchange.orders.pending_auction.WAITING_ITEMS_MAX", 200)
    monkeypatch.setattr("outcry.exchange.orders.pending_auction.WAITING_OWNER_ITEMS_MAX", 50)
    alice, maker = world.alice, world.bob
    crowd = [Trader(10 + number) for number in range(200 // 50)]
    world.run(report=[world.chain.add(trader.address, QUOTE, 1) for trader in crowd])
    world.run(*(trader.authorize() for trader in crowd), alice.envelope(commit(alice, buy(10, 5))))
    close(world)
    for trader in crowd:
        assert codes(world.run(trader.envelope(*[CancelAll(0)] * 50))) == []
    assert codes(world.run(crowd[0].envelope(CancelAll(0), CancelAll(None)))) == ["E236", "E236"]
    late = maker.envelope(buy(1, 1), commit(maker, buy(1, 1)), CancelAll(0), CancelAll(None))
    assert codes(world.run(late)) == ["E236", "E236"]


def test_so_many_orders_are_hidden_in_one_auction_and_no_more(world, monkeypatch):
    """They all enter the book in one block. Others can still be sent sealed."""
    monkeypatch.setattr("outcry.exchange.orders.pending_auction.WAITING_ITEMS_MAX", 1)
    alice, bob = world.alice, world.bob
    asked = alice.envelope(commit(alice, buy(10, 5))), bob.envelope(commit(bob, sell(10, 5)))
    assert codes(world.run(*asked)) == ["E236"]
    assert codes(world.run(bob.envelope(sell(10, 5)))) == []


@pytest.mark.parametrize(
    "rules",
    [
        MarketRules(reveal_ms=REVEAL_MS, bond_units=1),
        MarketRules(2 * REVEAL_MS - 1, reveal_ms=REVEAL_MS, bond_units=1),
        MarketRules(AUCTION_MS, reveal_ms=REVEAL_MS - 1, bond_units=1),
        MarketRules(AUCTION_MS, reveal_ms=REVEAL_MS),
    ],
)
def test_a_market_takes_commitments_only_before_auctions_and_for_a_bond(rules):
    with pytest.raises(InvalidGenesis, match="takes committed orders only"):
        World(markets=[Market("BASE-QUOTE", 0, 1, 10, 2, 0, 0, rules)])


@pytest.mark.parametrize("is_for_all", [True, False])
def test_a_paused_order_costs_its_bond_only_if_the_pause_is_its_owners(world, is_for_all):
    order, alice = buy(5, 1), world.alice
    world.run(alice.envelope(commit(alice, order)))
    close(world)
    pause = Pause("action", "Place", owner=None if is_for_all else alice.address)
    reveal = alice.envelope(Reveal(order=order, salt=SALT))
    height, time_ms = world.exchange.height + 1, world.exchange.time_ms
    result = world.carry_out(BlockInput(height, time_ms, (reveal,), pauses=(pause,)))
    lost = [one.units for one in (*result.events, *run_out(world)) if isinstance(one, Forfeited)]
    assert lost == ([] if is_for_all else list(BONDS))
