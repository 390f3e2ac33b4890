"""A solver and its traders, who make each message and action by hand."""

import os

from msgspec.structs import replace

from outcry.client import Wallet
from outcry.devnet.creation import DOLLAR_TOKEN, STAKE_MIN_UNITS
from outcry.features.crosschain.lib.shares import KeyShare
from outcry.features.crosschain.types.actions import OpenLock, PublishQuotes, SetSolverBond
from outcry.features.crosschain.types.messages import RelayedRefusal, RelayedRequest, refusal_digest
from outcry.features.crosschain.types.quotes import QuoteSheet, SolverQuote
from outcry.features.crosschain.types.terms import SOLVER_TURN_MS, LockTerms

UNITS = 100_000_000
CHAIN = "eip155:8453"


class ManualSolver:
    """The solver that the connected `client` is; `now_ms` gives the block time."""

    def __init__(self, client, now_ms):
        self.client, self.now_ms = client, now_ms
        self.address, self.network, self.key = client.address, client.network, client.wallet.evm

    async def do(self, *actions):
        await self.client.confirm(await self.client.batch(actions))

    async def quote(self, bond=STAKE_MIN_UNITS, key=None):
        quotes = [
            SolverQuote(direction, DOLLAR_TOKEN, CHAIN, "", 1, UNITS, "1", 0, "0")
            for direction in ("deposit", "withdrawal")
        ]
        sheet = QuoteSheet(self.address, quotes, self.now_ms() + 300_000, bytes(65))
        signature = (key or self.key).sign(sheet.digest(self.network))
        await self.do(SetSolverBond(bond), PublishQuotes(replace(sheet, signature=signature)))


class ManualSwap:
    """A deposit of a new trader, unless `changes` of the terms say otherwise."""

    def __init__(self, solver, wallet=None, /, **changes):
        key, genesis = (wallet or Wallet.create()).evm, solver.client.genesis
        swapped = DOLLAR_TOKEN, UNITS, CHAIN, "", "1", "0", "a"
        times = SOLVER_TURN_MS, solver.now_ms() + 30_000
        terms = LockTerms("deposit", key.address, solver.address, *swapped, *times, os.urandom(32))
        self.solver, self.terms = solver, replace(terms, **changes)
        self.traders = KeyShare(solver.network, key, self.terms)
        self.solvers = KeyShare(solver.network, solver.key, self.terms)
        request = self.traders.request(genesis.domain(), genesis.exchange.tokens[DOLLAR_TOKEN])
        self.id, self.request = self.traders.lock_id, RelayedRequest(request, b"")

    def refusal(self, key=None):
        signed = refusal_digest(self.solver.network, self.id, "stock")
        return RelayedRefusal(self.id, "stock", (key or self.solver.key).sign(signed))

    async def open(self):
        await self.solver.do(OpenLock(self.request.request, self.solvers.proven(), STAKE_MIN_UNITS))
        return self

    async def step(self, step):
        seen = await self.solver.client.crosschain.lock(self.id)
        await self.solver.do(self.solvers.step(seen.lock, step))
