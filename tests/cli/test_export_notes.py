"""What is public of private payments is in the export."""

from types import SimpleNamespace

from outcry.cli._ledger import pool_entries
from tests.exchange.pool_world import FEE, STRANGER, TERMS, PoolWorld, filled


class Viewer:
    """As much of one as the export asks about the pool."""

    def __init__(self, world):
        self._log = world.notes.entries
        self.genesis = SimpleNamespace(exchange=world.exchange.genesis)

    async def pool(self):
        tokens = [SimpleNamespace(fee=fee) for fee in TERMS.fee_units]
        return SimpleNamespace(entries=len(self._log), tokens=tokens)

    async def pool_log(self):
        assert self._log, "a pool without entries may be closed, and has no log to prove"
        return self._log


async def lines(world, accounts):
    found = [entry async for entry in pool_entries(Viewer(world), accounts)]
    return [
        (one.kind, one.account, one.received, one.sent, one.fee, one.reference) for one in found
    ]


async def test_shielding_unshielding_and_a_carriers_fee_have_lines():
    world = filled(100_000)
    alice, bob = world.alice.address, world.bob.address
    world.carry(world.spend(), world.spend(9, STRANGER), world.spend(700, alice, fee=FEE + 3))
    assert await lines(world, {alice: "0", bob: "2"}) == [
        ("unshielding", "0", "0.0007", "", "", "pool entry 3"),
        ("carrier fee", "2", "0.000003", "", "", "pool entry 3"),
        ("shielding", "0", "", "0.10001", "0.00001", "pool entry 0"),
    ]


async def test_an_empty_pool_has_none():
    assert await lines(PoolWorld(), {STRANGER: "0"}) == []
