"""People who have validators keep their files, in a small exchange with stakes.

world = LeaseWorld()
world.run(world.lease(alice, file(1), size=MIB, epochs=3))
live(seed)                          # at random; after every block `LeaseWorld.check` holds
"""

from random import Random
from typing import Any

from outcry.exchange import Admitted, BlockInput, BlockResult, Exchange
from outcry.exchange.envelope import Scope
from outcry.exchange.money.system_accounts import pool_address
from outcry.exchange.types.genesis import StorageRules
from outcry.features.leases.rules import Leases
from outcry.features.leases.types import EndLease, Lease, Leased, LeaseEnded
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.cid import RAW, cid_of
from tests.exchange.staking.staking_world import VALIDATORS, StakingWorld
from tests.exchange.world import BASE, NETWORK, Trader, make_genesis

MIB = 1 << 20
RULES = StorageRules(copies=3, bytes_max=64 * MIB, free_bytes=8 * MIB, units_per_gib=1_000)
BLOCKS = 60


def file(number: int) -> bytes:
    """The CID of a file that exists nowhere."""
    return cid_of(b"%d" % number, RAW)


class LeaseWorld(StakingWorld):
    """`kept` are leases by number, as far as events tell."""

    def __init__(self, rules: StorageRules = RULES) -> None:
        self.rules = rules
        self.kept: dict[int, Leased] = {}
        super().__init__()
        scope = Scope.TRANSFER | Scope.CHAT
        self.run(*(trader.authorize(scope) for trader in self.traders))

    def make_exchange(self, **changes: Any) -> Exchange:
        return Exchange(make_genesis(storage=self.rules, **changes), NETWORK, VALIDATORS)

    @property
    def leases(self) -> Leases:
        assert self.exchange.leases is not None
        return self.exchange.leases

    def lease(self, who: Trader, cid: bytes, size: int = 1, epochs: int = 1) -> Admitted:
        pieces = digest("outcry/test-pieces/1", NETWORK, cid)
        return self.envelope(who, Lease(cid, size, pieces, epochs))

    def end(self, who: Trader, cid: bytes) -> Admitted:
        return self.envelope(who, EndLease(cid))

    def envelope(self, who: Trader, *actions: Any) -> Admitted:
        return who.envelope(*actions, last_valid=self.exchange.height + 10)

    def pooled(self) -> int:
        """What the pool of the validators' rewards has."""
        view = self.exchange.account(pool_address(NETWORK))
        return 0 if view is None else view.balances[BASE][0]

    def carry_out(self, block: BlockInput) -> BlockResult:
        result = super().carry_out(block)
        for event in result.events:
            if isinstance(event, Leased):
                self.kept[event.lease] = event
            elif isinstance(event, LeaseEnded):
                del self.kept[event.lease]
        return result

    def check(self) -> None:
        """What holds after every block."""
        leases, epoch, found = self.leases, self.epoch, self.leases.all()
        told = {
            item.lease: (item.account, item.cid, item.size, item.last) for item in found_in(self)
        }
        assert {one.number: (one.account, one.cid, one.size, one.last) for one in found} == told
        assert [leases.at(place).place for place in range(len(leases))] == list(range(len(leases)))
        assert all(one.last >= epoch for one in found), "a lease has outlived its time"
        assert sum(one.size for one in found) == leases.statistics().bytes <= self.rules.bytes_max
        for trader in self.traders:
            mine = leases.of_owner(trader.address)
            assert {one.number for one in mine} == {
                one.number for one in found if one.owner == trader.address
            }
            assert sum(one.size for one in mine if one.is_free) <= self.rules.free_bytes


def found_in(world: LeaseWorld) -> list[Leased]:
    return list(world.kept.values())


def live(seed: int, blocks: int = BLOCKS) -> None:
    """Lease, prolong and end, while epochs begin and keys are given. Errors: AssertionError."""
    dice, world = Random(seed), LeaseWorld()
    people, pooled = dice.sample(world.traders, 3), 0
    for _ in range(blocks):
        who, cid = dice.choice(people), file(dice.randrange(12))
        if dice.random() < 0.2:
            world.begin()
            pooled = world.pooled()
        elif dice.random() < 0.2:
            world.leases.give_keys(dice.randbytes(32))
            assert all(one.key for one in world.leases.all())
        elif dice.random() < 0.2:
            world.run(world.end(who, cid))
        else:
            size = dice.choice([1, MIB, 3 * MIB, 20 * MIB])
            epochs = dice.randint(1, 4)
            before = {one.number: one for one in world.leases.of_owner(who.address)}
            free = world.rules.free_bytes - sum(one.size for one in before.values() if one.is_free)
            for event in world.run(world.lease(who, cid, size, epochs)).events:
                if isinstance(event, Leased):
                    known = before.get(event.lease)
                    is_free = size <= free if known is None else known.is_free
                    due = 0 if is_free else -(-size * epochs * world.rules.units_per_gib >> 30)
                    assert event.units == due
                    pooled += due
        assert world.pooled() == pooled, "the pool has what was paid"
        world.check()
