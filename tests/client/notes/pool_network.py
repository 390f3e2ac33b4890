"""A network with an open pool that runs in a thread: real exchange, routes, carrier and checks.

It has two APIs, as if it had two nodes. A test makes one of them lie by setting an attribute of
its `pool`. Blocks come when something waits, and their states are signed at once.
"""

from collections.abc import AsyncIterator, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import asynccontextmanager, closing, contextmanager
from itertools import count
from pathlib import Path
from types import SimpleNamespace

import trio
from msgspec.structs import replace

from outcry.client import Wallet
from outcry.exchange.types.genesis import PoolTerms
from outcry.features.notes.lib.drafts import shield
from outcry.features.notes.lib.keys import SpendingKey
from outcry.features.notes.service.service import Pool
from outcry.features.notes.service.settings import PoolSection
from outcry.node.api.server import serve_api
from outcry.node.config import ApiSection
from outcry.node.keys import create_keys
from outcry.node.tables import feature_tables
from outcry.primitives import groth16
from outcry.primitives.bn254.curve import G1, G2
from outcry.primitives.bn254.field import ORDER
from outcry.primitives.notes.development import development_keys
from outcry.privacy.keys import DEVELOPMENT_TRAPDOOR
from outcry.storage import Index
from tests.node.api.api_people import Trader, make_genesis
from tests.node.api.api_served import in_thread
from tests.node.api.api_world import FUNDS, LocalNode, World

USD = 10**6
NETWORK_FEE = USD // 100
FEE = 2 * NETWORK_FEE  # of a node that carries
DAY_UNITS = 100_000 * USD
_POINTS_FROM = 448  # in a verifying key: those for the constant and the inputs


class Forger:
    """Stands in for the development keys: with their secrets a proof takes milliseconds."""

    def prove(self, statement, claim, _secrets, _on_progress=None) -> bytes:
        _, alpha, beta, gamma, delta = DEVELOPMENT_TRAPDOOR
        points = G1.generator + getattr(development_keys(), statement.name)[_POINTS_FROM:]
        weights = [1 - alpha * beta, *(-gamma * value for value in (1, *claim))]
        inverse = pow(delta, -1, ORDER)
        last = G1.sum_of_products(points, [weight * inverse % ORDER for weight in weights])
        return groth16.compress(G1.generator + G2.generator + last)


class Mask:
    """Shows what is behind it, except for the attributes that it is given."""

    def __init__(self, behind, **own) -> None:
        vars(self).update(own, behind=behind)

    def __getattr__(self, name):
        return getattr(self.behind, name)


class PoolNetwork:
    """`nodes` are the APIs, at `urls`."""

    def __init__(self, world: World) -> None:
        self.world = world
        self.pool = world.node.pool
        self.carrier = world.node.genesis.validators[0].evm
        self.nodes = [Mask(world.node) for _ in range(2)]
        self.urls: list[str] = []
        self.token = None
        self.patron = Trader(1)
        self._numbers = count(1_000)
        self.be_honest()

    def be_honest(self) -> None:
        for node in self.nodes:
            node.pool = Mask(self.pool)
            node.service = (node.services | {Pool: node.pool}).get

    @property
    def entries(self) -> int:
        return self.pool.view().entries

    def newcomer(self) -> Wallet:
        """A wallet without an account."""
        return Wallet.from_hex(f"{next(self._numbers):064x}")

    def trader(self) -> Wallet:
        """One with money, and an authorized key."""
        wallet = self.newcomer()
        signer = SimpleNamespace(address=wallet.account, owner=wallet.evm, key=wallet.trading)
        self._call(self.world.fund, signer)
        return wallet

    def owner(self, *notes: int) -> Wallet:
        """One without an account, for which somebody has shielded notes of so many USD."""
        wallet = self.newcomer()
        self.give(wallet, *notes)
        return wallet

    def give(self, wallet: Wallet, *notes: int) -> None:
        viewing = SpendingKey.of(wallet.evm.secret).viewing
        self._call(self.world.do, self.patron, *(shield(viewing, 0, usd * USD) for usd in notes))

    def free(self, account: bytes) -> int:
        """Units of USD."""
        held = self.world.node.exchange.account(account)
        return held.balances[0][0] if held else 0

    def _call(self, work, *arguments):
        """Also from a test that runs on trio itself."""
        with ThreadPoolExecutor(1) as beside:
            return beside.submit(
                trio.from_thread.run, work, *arguments, trio_token=self.token
            ).result()

    async def begin(self, nursery: trio.Nursery) -> None:
        self.world.deposit(SimpleNamespace(address=self.carrier), 0, FUNDS)
        await self.world.fund(self.patron)
        for node in self.nodes:
            self.urls.append(await nursery.start(serve_api, node, "127.0.0.1", 0))
        nursery.start_soon(self.world.make_blocks)


@contextmanager
def pool_network(directory: Path) -> Iterator[PoolNetwork]:
    made = []

    async def furnish(world: World, nursery: trio.Nursery) -> None:
        made.append(PoolNetwork(world))
        await made[0].begin(nursery)

    with in_thread(directory, furnish, _world_with_pool) as token:
        made[0].token = token
        yield made[0]


@asynccontextmanager
async def _world_with_pool(directory: Path) -> AsyncIterator[World]:
    keys = [create_keys()]
    plain = make_genesis(keys, staked=True)
    terms = PoolTerms(development_keys(), [NETWORK_FEE] * 3, [DAY_UNITS] * 3)
    genesis = replace(plain, exchange=replace(plain.exchange, pool=terms))
    api = ApiSection(requests_per_second=10**6)
    with closing(
        Index.open(directory / "index.db", genesis.network_id(), tables=feature_tables())
    ) as index:
        world = World(LocalNode(genesis, keys, index, api, pool=PoolSection(workers=0)), keys)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(world.run)
            yield world
            nursery.cancel_scope.cancel()
