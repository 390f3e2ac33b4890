"""The API of a node with a proven market, whose only validator reports what a test says."""

from contextlib import asynccontextmanager
from itertools import count

from outcry.exchange.types.actions import Side
from outcry.exchange.types.scopes import NOBODY
from outcry.features.proven.types.actions import OperateState
from outcry.features.proven.types.reports import ProvenBlockReport, ProvenInboxReport
from outcry.features.states.types.slots import Target, account_key
from outcry.primitives import codec
from tests.features.proven.rules.world import ALICE, BOB, KEYS, LOCATION, TERMS, UNITS, ProvenWorld
from tests.node.api.api_perpetual_world import open_asked
from tests.node.api.api_world import operator


class Served:
    """It signs as a `ProvenWorld` does. Each block takes a second."""

    ledger, entry, consent = ProvenWorld.ledger, ProvenWorld.entry, ProvenWorld.consent
    order, payment = ProvenWorld.order, ProvenWorld.payment

    def __init__(self, asked):
        self.world, self.exchange = asked.world, asked.node.exchange
        self.read, self.refusal = asked.read, asked.refusal
        self.traders, self.numbers = {ALICE: asked.alice, BOB: asked.bob}, count(1)

    async def report(self, report):
        self.world.answers = {0: codec.encode(report)}
        await self.world.block()
        self.world.answers = {}

    async def enter(self, *entries):
        await self.report(ProvenInboxReport(LOCATION, self.ledger.entries, list(entries)))

    async def reach(self, serial, *states):
        while self.ledger.backlog.open.serial == serial:
            await self.world.block()
        for state in states:
            await self.report(ProvenBlockReport(serial, state, NOBODY))

    async def send(self, account, *actions):
        await self.world.do(self.traders[account], *actions)

    async def place(self, account, side, *limit, **changes):
        await self.send(account, self.order(account, side, *limit, **changes))

    async def trade(self):
        """Bob buys two of the five lots that Alice offers."""
        await self.place(ALICE, Side.SELL)
        await self.place(BOB, Side.BUY, 10, 2)

    async def owned(self, account, rest=""):
        return await self.read(f"/v1/owners/{self.traders[account].hex}/proven{rest}")


@asynccontextmanager
async def open_served(directory):
    """With `UNITS` of each token for both traders, in the final block 1."""
    async with open_asked(directory) as asked:
        api, voter = Served(asked), operator(0)
        await asked.world.fund(voter)
        await asked.do(voter, OperateState(TERMS))
        await api.enter(
            *(api.entry(one, Target.REKEY, key=account_key(KEYS[one].public)) for one in KEYS),
            *(api.entry(one, Target.OWN, token, UNITS) for one in KEYS for token in (0, 1)),
        )
        await api.reach(1, "committed", "proved")
        yield api


def columns(rows, names):
    """Some fields of each row."""
    return [tuple(row[name] for name in names.split()) for row in rows]
