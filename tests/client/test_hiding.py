"""A trader's program commits to an order only if that would enter the book, and reveals it then."""

from types import SimpleNamespace
from typing import Any

import msgspec
import pytest
import trio
from trio.testing import MockClock

from outcry.client import (
    BalanceView,
    BookView,
    NodeUnreachable,
    NotExecuted,
    OrderView,
    OutcomeUnknown,
    ReceiptInvalid,
    Trader,
)
from outcry.client.envelopes.intents import SentLately
from outcry.client.envelopes.submission import LIFETIME_BLOCKS
from outcry.client.markets.known_markets import KnownMarkets
from outcry.client.orders.hiding import CLOSING_PAUSE_S, hide
from outcry.exchange.orders.commitments import BLOCK_MS_MAX, BOND_RATIO, commitment
from outcry.exchange.types.actions import Action, Commit, Lifetime, Place, Reveal
from outcry.exchange.types.events import Placed
from outcry.exchange.types.genesis import REVEAL_MS_MIN, Market, MarketRules
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives.faults import RemoteFault
from tests.exchange.world import BASE, NETWORK, QUOTE, World, buy, codes, make_genesis, sell

LEAST = 50
RULES = MarketRules(2 * REVEAL_MS_MIN, reveal_ms=REVEAL_MS_MIN, bond_units=LEAST)
MARKETS = [Market("BASE-QUOTE", 0, 1, 10, 2, 0, 0, RULES), Market("PLAIN", 0, 1, 10, 2, 0, 0)]


class Direct(Trader):
    """The real trader with an exchange in place of the nodes: it executes a block at each look."""

    def __init__(self) -> None:
        self.world = World(markets=MARKETS)
        exchange = make_genesis(markets=MARKETS)
        self.genesis: Any = SimpleNamespace(
            exchange=exchange,
            contracts=[],
            has_founding_perpetuals=True,
            network_id=lambda: NETWORK,
        )
        self.network, self._known = NETWORK, KnownMarkets(self.genesis)
        self.address = self.world.alice.address
        self.sent: list[Action] = []
        self._is_insisting = False
        self._submitter: Any = SimpleNamespace(lately=SentLately())
        self.height = 1

    async def all_balances(self) -> list[BalanceView]:
        held = (self.world.balance(self.world.alice, token) for token in (BASE, QUOTE))
        return [BalanceView(token, "", *units) for token, units in enumerate(held)]

    async def orders(self, *_: object, **__: object) -> list[OrderView]:
        found = self.world.exchange.open_orders(self.world.alice.address)
        return [
            OrderView(item.order, MARKETS[item.market].symbol, item.side.name.lower(), item.price,
                      item.size, 0, "open", item.client_id, "", 0, 0)
            for item in found
        ]  # fmt: skip

    async def status(self) -> Any:
        return SimpleNamespace(time_ms=self.world.exchange.time_ms, height=self.height)

    async def book(self, *_: object, **__: object) -> BookView:
        self.world.run(time_ms=self.world.exchange.time_ms + BLOCK_MS_MAX)
        return BookView("", 0, 0, 0, [], [], None, self.world.exchange.book(0).closed)

    async def batch(self, actions: Any, **_: object) -> Any:
        self.sent += actions
        self.result = self.world.run(self.world.alice.envelope(*actions, last_valid=1_000))
        return SimpleNamespace(id=b"", actions=len(actions))

    async def wait_executed(self, *_: object, **__: object) -> Any:
        return SimpleNamespace(rejections=list(enumerate(codes(self.result))), unfilled=[])


class Waiting(Direct):
    """Blocks come by themselves, every `BLOCK_MS_MAX`; `late_s` is how long reveals took."""

    def __init__(self) -> None:
        super().__init__()
        self.closed_at = 0.0
        self.late_s: list[float] = []

    async def make_blocks(self) -> None:
        exchange = self.world.exchange
        while True:
            await trio.sleep(BLOCK_MS_MAX / 1_000)
            was_open = not exchange.book(0).closed
            self.world.run(time_ms=exchange.time_ms + BLOCK_MS_MAX)
            if was_open and exchange.book(0).closed:
                self.closed_at = trio.current_time()

    async def book(self, *_: object, **__: object) -> BookView:
        return BookView("", 0, 0, 0, [], [], None, self.world.exchange.book(0).closed)

    async def batch(self, actions: Any, **_: object) -> Any:
        if isinstance(actions[0], Reveal):
            self.late_s.append(trio.current_time() - self.closed_at)
        return await super().batch(actions)


async def test_a_program_looks_often_when_an_auction_is_due(
    autojump_clock: MockClock,  # noqa: ARG001
) -> None:
    """Whenever it began to wait."""
    trader = Waiting()
    async with trio.open_nursery() as nursery:
        nursery.start_soon(trader.make_blocks)
        for number in range(20):
            await trio.sleep(number / 7)
            await trader.commit(sell(100, 1))
        nursery.cancel_scope.cancel()
    assert max(trader.late_s) <= CLOSING_PAUSE_S


async def test_an_order_is_revealed_once_its_book_has_closed(
    autojump_clock: MockClock,  # noqa: ARG001
) -> None:
    trader, order = Direct(), sell(100, 1_000)
    await trader.commit(order)
    commit, reveal = trader.sent
    assert isinstance(commit, Commit)
    assert isinstance(reveal, Reveal)
    assert isinstance(trader.result.events[0], Placed)
    assert trader.world.balance(trader.world.alice, QUOTE) == (1_000_000, 0)


@pytest.mark.parametrize(
    ("order", "code"),
    [
        (sell(100, 100_001), "E105"),
        (buy(100, 5_001), "E105"),
        (buy(0, 1, lifetime=Lifetime.IOC), "E211"),
        (buy(9, 1, lifetime=Lifetime.FOK), "E211"),
        (buy(2**40, 2**40), "E207"),
        (buy(10, 1, client_id="mine"), "E204"),
        (buy(60, 1), "E207"),
        (sell(40, 1), "E207"),
        (buy(9, 1, market=1), "E233"),
        (buy(9, 1, client_id="my order"), "E101"),
        (buy(9, 1, client_id="x" * 40), "E101"),
    ],
)
async def test_nothing_is_sent_for_an_order_that_would_lose_its_bonds(
    order: Place, code: str
) -> None:
    trader = Direct()
    world = trader.world
    world.run(world.alice.envelope(sell(60, 1, client_id="mine"), buy(40, 1)))
    with pytest.raises(RemoteFault) as refused:
        await trader.commit(order)
    assert (refused.value.code, trader.sent) == (code, [])


AWAY = NodeUnreachable("http://127.0.0.1:1", "all are away")
UNKNOWN = OutcomeUnknown(b"e" * 32, "nobody answers")
FORGED = ReceiptInvalid("http://127.0.0.1:1", "is forged", b"e" * 32)


class Troubled(Direct):
    """Its calls meet `faults`, by name, before they do what they should; "sent" after that."""

    def __init__(self, **faults: list[Exception]) -> None:
        super().__init__()
        self.faults = faults
        self.waited = 0

    def _meet(self, name: str) -> None:
        if self.faults.get(name):
            raise self.faults[name].pop(0)

    async def book(self, *_: object, **__: object) -> BookView:
        self._meet("book")
        return await super().book()

    async def batch(self, actions: Any, **_: object) -> Any:
        self._meet("reveal" if isinstance(actions[0], Reveal) else "commit")
        told = await super().batch(actions)
        self._meet("sent")
        return told

    async def wait_executed(self, *_: object, **__: object) -> Any:
        self.waited += 1
        self._meet("wait")
        return await super().wait_executed()


@pytest.mark.parametrize(
    "faults",
    [
        {"sent": [UNKNOWN]},
        {"sent": [FORGED]},
        {"wait": [NotExecuted(b"e" * 32, "accepted"), UNKNOWN, AWAY]},
        {"book": [AWAY] * 30},
        {"reveal": [AWAY] * 3},
    ],
)
async def test_an_order_is_revealed_whatever_happens_on_the_way(
    autojump_clock: MockClock,  # noqa: ARG001
    faults: dict[str, list[Exception]],
) -> None:
    """Nobody else can reveal it, and the commitment would cost its bonds."""
    trader = Troubled(**{name: list(met) for name, met in faults.items()})
    await trader.commit(sell(100, 1_000))
    assert isinstance(trader.result.events[0], Placed)
    assert trader.world.balance(trader.world.alice, QUOTE) == (1_000_000, 0)


async def test_a_commitment_is_given_up_once_it_can_have_no_effect(
    autojump_clock: MockClock,  # noqa: ARG001
) -> None:
    trader = Troubled(wait=[NotExecuted(b"e" * 32, "accepted")] * 100)

    async def go_on() -> None:
        await trio.sleep(10)
        assert trader.waited > 1
        trader.height += LIFETIME_BLOCKS + 1

    async with trio.open_nursery() as nursery:
        nursery.start_soon(go_on)
        with pytest.raises(NotExecuted):
            await trader.commit(sell(100, 1_000))
    assert trader.waited < 100


@pytest.mark.long
async def test_a_network_that_stands_still_costs_no_bonds(
    autojump_clock: MockClock,  # noqa: ARG001
) -> None:
    """The auction is due by the time of blocks."""
    trader = Waiting()
    async with trio.open_nursery() as nursery:

        async def stand_still() -> None:
            await trio.sleep(600)
            nursery.start_soon(trader.make_blocks)

        nursery.start_soon(stand_still)
        await trader.commit(sell(100, 1))
        nursery.cancel_scope.cancel()
    assert len(trader.late_s) == 1


async def test_nothing_is_committed_to_through_the_vault() -> None:
    """It takes minutes, and the order has to be revealed within seconds."""
    trader = Direct()
    trader._is_insisting = True
    with pytest.raises(RemoteFault) as refused:
        await trader.commit(sell(100, 1))
    assert (refused.value.code, trader.sent) == ("E233", [])


async def test_orders_that_only_look_as_if_they_met_are_committed_to(
    autojump_clock: MockClock,  # noqa: ARG001
) -> None:
    trader = Direct()
    world = trader.world
    world.run(world.alice.envelope(sell(60, 1), buy(40, 1), sell(1, 1, market=1)))
    for order in (buy(59, 1), sell(60, 1)):
        await trader.commit(order)
        assert any(isinstance(event, Placed) for event in trader.result.events)


def test_what_reveals_an_order_fits_what_commits_to_it(genesis: NetworkGenesis) -> None:
    market = msgspec.structs.replace(genesis.exchange.markets[0], rules=RULES)
    network, account = genesis.network_id(), b"a" * 20
    made = buy(100, 701)
    commit, reveal = hide(made, account, network, market)
    assert reveal.order == made
    assert commit.hash == commitment(network, account, made, reveal.salt)
    assert hide(made, account, network, market)[1].salt != reveal.salt
    assert (commit.bonds[0] - 1) * BOND_RATIO < 100 * 701 * market.tick_units
    assert hide(buy(1, 1), account, network, market)[0].bonds == (LEAST, 0)
    assert hide(sell(1, 701), account, network, market)[0].bonds == (
        LEAST,
        701 * market.lot_units // BOND_RATIO,
    )
