"""A network in which a lie can cost money, and its users.

| market | who trades there |
|---|---|
| XOM-USD, BTC-PERP, ETH-PERP, and the later ETH-USD with its pool | a maker, at true prices |
| DARK (XOM for USD, without an oracle), and the later BTC-USD | only the thief, at ruinous prices |
| AUCTION (XOM for USD, with committed orders) | nobody |

The books are so deep that no call changes their prices, and each call has a new user. So a call
does much the same in a new world, where it is replayed.
"""

from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import ExitStack, asynccontextmanager, contextmanager
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Final
from unittest.mock import patch

import trio

from outcry.client import Scope, Trader, Wallet
from outcry.client.wallet import SCOPE_DEFAULT
from outcry.consensus.checkpoint_schedule import CheckpointSchedule
from outcry.exchange import Entry, EntryKind
from outcry.primitives.evm.anchors import entry_accumulator
from outcry.testing import LocalNode, local_node
from tests.lying.judge import Judge
from tests.lying.proxy import LyingNode
from tests.lying.virtual import VirtualTime

FUNDS: Final = {"USD": 100_000, "XOM": 20_000, "ETH": 10, "BTC": 1}
"""What a new user has."""
FORTUNE: Final = {"USD": 10**10, "XOM": 10**9, "ETH": 10**6, "BTC": 10**5}
USERS_PER_BLOCK: Final = 16
PASSPHRASE: Final = "secret"

MARKETS: Final = ("DARK", "AUCTION:auction=4000,reveal=2000,bond=1000")
_EVERYTHING: Final = SCOPE_DEFAULT | Scope.STAKE


@dataclass
class User:
    """The user of one call. Its `number` is unique, and `made` is what its preparation returned."""

    world: "World"
    wallet: Wallet
    number: int
    made: Any = None
    fingerprints: set[str] = field(default_factory=set)
    """Those of the true terms that it knows from elsewhere, and approves if it is asked."""

    def filled(self, text: str) -> str:
        """Return a text with this user's values in the place of the names in braces."""
        addresses = {"account": self.wallet.address.lower(), "friend": self.world.friend.address}
        folder = self.folder if "{folder}" in text else None
        return text.format(number=self.number, made=self.made, folder=folder, **addresses)

    @property
    def friend(self) -> bytes:
        return self.world.friend.account

    @property
    def folder(self) -> Path:
        """A folder of its own."""
        folder = self.world.folder / str(self.number)
        folder.mkdir(exist_ok=True)
        return folder


class World:
    """The honest `node`, the `liar` in front of it, the `judge`, and those who are always there."""

    judging = Judge

    def __init__(self, liar: LyingNode, judge: Judge, folder: Path) -> None:
        self.node, self.liar, self.judge, self.folder = liar.node, liar, judge, folder
        self.network = liar.network
        self.variables: dict[str, str] = {}
        """Further environment variables of commands."""
        self.endpoints: list[str] = []
        """Further servers of this process that programs may reach."""
        self.is_spent = False
        """Whether the next call needs a new world."""
        self._numbers = count(1)
        self._funded: list[Wallet] = []
        self._shared: dict[object, Any] = {}
        self.maker, self.thief, self.friend = (Wallet.create() for _ in range(3))

    def meanwhile(self) -> None:
        """Let others act while the user's program waits."""

    def new_user(self) -> User:
        """Return a user with `FUNDS`, whose wallet has not yet met the network."""
        if not self._funded:
            self._funded = [Wallet.create() for _ in range(1 if self.node.evm else USERS_PER_BLOCK)]
            self._fund(self._funded, {"USD": FUNDS["USD"]} if self.node.evm else FUNDS)
        return User(self, self._funded.pop(), next(self._numbers))

    def operator(self) -> User:
        """Return the validator's operator, with a wallet that has no records."""
        wallet = Wallet.from_hex(self.node._keys.evm.hex())
        return User(self, wallet, next(self._numbers))

    @asynccontextmanager
    async def honestly(self, wallet: Wallet) -> AsyncIterator[Trader]:
        """Connect to the honest node, naming the network, and approve all terms."""
        trusting = {"network": self.network, "approve_terms": lambda _: True}
        async with Trader.connect(self.node.url, wallet, evm=self.node.evm, **trusting) as trader:
            yield trader

    async def shared(self, make: Callable[["World"], Awaitable[Any]]) -> Any:
        """Return what `make` has returned in this world, where it runs only once."""
        if make not in self._shared:
            self._shared[make] = await make(self)
        return self._shared[make]

    async def populate(self) -> None:
        """Fund the maker, the thief and the friend, and fill the books."""
        people = [self.maker, self.thief, self.friend]
        self._fund(people, {"USD": FUNDS["USD"]} if self.node.evm else FORTUNE)
        for wallet, name in zip(people, ("maker", "thief", "friend"), strict=True):
            async with self.honestly(wallet) as trader:
                await trader.confirm(await trader.authorize(_EVERYTHING))
                await trader.confirm(await trader.names.take(name))
        if self.node.evm:
            return
        async with self.honestly(self.maker) as maker:
            await _open(maker, "ETH-USD", "0.1", "0.001")
            await maker.confirm(await maker.perpetuals.add_margin("USD", 10**9))
            await _quote(maker, "XOM-USD", 10**7, "0.999", "1.001")
            await _quote(maker, "ETH-USD", 10**4, 2_997, 3_003)
            await _quote(maker, "ETH-PERP", 1_000, 2_997, 3_003)
            await _quote(maker, "BTC-PERP", 50, 59_940, 60_060)
            deposit = {"ETH": 10**5, "USD": 3 * 10**8}
            plan = await maker.liquidity.plan("ETH-USD", 2_000, 4_500, deposit, price=3_000)
            await maker.confirm(await maker.liquidity.add(plan))
        async with self.honestly(self.thief) as thief:
            await _open(thief, "BTC-USD", 1, "0.0001")
            await _quote(thief, "DARK", 10**7, "0.5", 2)
            await _quote(thief, "BTC-USD", 10**4, 30_000, 120_000)

    def _fund(self, wallets: list[Wallet], amounts: dict[str, int]) -> None:
        if self.node.evm:
            for wallet in wallets:
                self.node.deposit(wallet.address, **amounts)
        else:
            _deposit_in_one_block(self.node, wallets, amounts)


@contextmanager
def open_world(*, vault: bool = False) -> Iterator[World]:
    """Run a world in virtual time. One with a `vault` has only dollars, and empty books."""
    with ExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory(prefix="outcry-")))
        node = stack.enter_context(local_node(folder / "network", markets=MARKETS, vault=vault))
        yield stack.enter_context(world_around(node, folder))


@contextmanager
def world_around(node: LocalNode, folder: Path, kind: type[World] = World) -> Iterator[World]:
    """Run a world of some `kind` in front of a running node."""
    with ExitStack() as stack:
        # Every state is signed, so no proof waits for ten empty blocks.
        stack.enter_context(patch.object(CheckpointSchedule, "wants_checkpoint", lambda *_: True))
        liar = stack.enter_context(LyingNode(node))
        world = kind(liar, stack.enter_context(kind.judging(liar)), folder)
        stack.enter_context(VirtualTime(liar, world.endpoints, world.meanwhile))
        trio.run(world.populate)
        yield world


async def _open(trader: Trader, market: str, price_step: Any, size_step: Any) -> None:
    opening = trader.listings.open_market(market, price_step=price_step, size_step=size_step)
    await trader.confirm(await opening)
    await trader.markets()


async def _quote(trader: Trader, market: str, size: int, bid: Any, ask: Any) -> None:
    orders = [trader.order(market, "buy", size, bid), trader.order(market, "sell", size, ask)]
    await trader.confirm(await trader.batch(orders))


def _deposit_in_one_block(node: LocalNode, wallets: list[Wallet], amounts: dict[str, int]) -> None:
    """`LocalNode.deposit` takes a block for each token of each account."""
    validator, units = node._validator, node._units(amounts)

    async def report() -> None:
        inbox = validator.node.exchange.inbox
        async with validator._turn:
            entries, accumulator = [], inbox.accumulator
            deposits = ((one.account, *pair) for one in wallets for pair in units.items())
            for index, deposit in enumerate(deposits, inbox.next_index):
                accumulator = entry_accumulator(accumulator, index, EntryKind.DEPOSIT, *deposit)
                entries.append(Entry(index, EntryKind.DEPOSIT, *deposit, accumulator))
            await validator._observe(entries)

    node._call(report)
