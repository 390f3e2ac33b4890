"""A node without a network whose pool is open, on keys with which any claim can be "proved".

async with open_pool_world(tmp_path) as world:
    carried = await world.carry(world.spend())
    await world.block()
"""

from contextlib import asynccontextmanager
from random import Random
from types import SimpleNamespace

import trio
from msgspec.structs import replace

from outcry.exchange.types.genesis import PoolTerms
from outcry.features.notes.service.settings import PoolSection
from outcry.features.notes.types.actions import Shield, Spend
from outcry.node.config import ApiSection
from outcry.node.keys import create_keys
from outcry.node.tables import feature_tables
from outcry.primitives.bn254.field import ORDER, to_word
from outcry.primitives.faults import RemoteFault
from outcry.primitives.notes.entries import BOX_BYTES, NO_RECIPIENT, SHIELD_BOX_BYTES
from outcry.storage import Index
from tests.exchange.pool_world import KEYS, WRONG, forge
from tests.node.api.api_world import LocalNode, Trader, World, make_genesis

USD, FEE, BOND, HIDDEN = 0, 10, 100, 1_000_000
ASKED = 2 * FEE  # by a node that names no fee
BONDS = 10
BLOCK_PAUSE_S = 0.01


class PoolWorld(World):
    """Alice has shielded `HIDDEN` units; the node's own account is `carrier`."""

    def __init__(self, node, keys):
        super().__init__(node, keys)
        self.alice = Trader(1)
        self.carrier = SimpleNamespace(address=keys[0].evm_address())
        self.keys = keys
        self._dice = Random(1)

    @property
    def notes(self):
        return self.node.exchange.notes

    def scalar(self):
        return to_word(self._dice.randrange(1, ORDER))

    def shield(self, units=HIDDEN):
        return Shield(USD, units, self.scalar(), bytes(SHIELD_BOX_BYTES))

    def spend(self, by=None, **changes):
        """A payment whose proof holds if the node carries it, or the account of `by`."""
        nullifiers, leaves = (tuple(self.scalar() for _ in range(3)) for _ in range(2))
        made = nullifiers, leaves, self.scalar(), self.scalar(), bytes(BOX_BYTES)
        root, last_valid = self.notes.view().root, self.node.exchange.height + 100
        fee = changes.pop("fee", ASKED)
        spend = replace(
            Spend(root, USD, fee, fee, NO_RECIPIENT, last_valid, *made, WRONG), **changes
        )
        claim = spend.claim(self.network, (by or self.carrier).address)
        return replace(spend, proof=forge(claim))

    async def carry(self, *spends):
        """What the node answers if it gets all of these at once; a block follows any
        authorization."""
        answers = {}

        async def offer(number, spend):
            try:
                answers[number] = await self.node.pool.carry(spend)
            except RemoteFault as fault:
                answers[number] = fault

        async with trio.open_nursery() as nursery:
            for number, spend in enumerate(spends):
                nursery.start_soon(offer, number, spend)
            while len(answers) < len(spends):
                await trio.sleep(BLOCK_PAUSE_S)
                if self._is_authorizing():
                    await self.block()
        return [answers[number] for number in range(len(spends))]

    def _is_authorizing(self):
        held = (self.node.mempool.get(name).verdict for name in self.node.waiting)
        return any(hasattr(item.transaction, "sequence") for item in held)

    def free(self, who):
        return self.node.exchange.accounts.known(who.address).wallets[USD].free


def pool_genesis(keys, verifying=KEYS, *, staked=True):
    """That of the other worlds, with a bond in dollars and a pool."""
    genesis = make_genesis(keys, staked=staked)
    dollar, *others = genesis.exchange.tokens
    rules = replace(
        genesis.exchange,
        tokens=[replace(dollar, void_bond_units=BOND), *others],
        pool=PoolTerms(verifying, [FEE] * 3, [1_000] * 3),
    )
    return replace(genesis, exchange=rules)


@asynccontextmanager
async def open_pool_world(directory, verifying=KEYS, *, staked=True, bonds=BONDS, **pool):
    """`pool` changes the [pool] section; without workers, unless it says otherwise."""
    keys = [create_keys() for _ in range(4)]
    genesis = pool_genesis(keys, verifying, staked=staked)
    index = Index.open(directory / "index.db", genesis.network_id(), tables=feature_tables())
    try:
        section = PoolSection(**{"workers": 0} | pool)
        world = PoolWorld(LocalNode(genesis, keys, index, ApiSection(), pool=section), keys)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(world.run)
            if bonds:
                world.deposit(world.carrier, USD, bonds * BOND)
            await world.fund(world.alice)
            await world.do(world.alice, world.shield())
            yield world
            nursery.cancel_scope.cancel()
    finally:
        index.close()
