"""A solver with stock on a chain, and traders' requests to it."""

import os

from msgspec.structs import replace

from outcry.features.crosschain.client.chains.settings import open_chain
from outcry.features.crosschain.client.journal import SwapJournal
from outcry.features.crosschain.client.runner import SwapRunner
from outcry.features.crosschain.client.solver import Solver, SolverPair, SolverSettings
from outcry.features.crosschain.lib.policy import SwapMove
from outcry.features.crosschain.lib.shares import KeyShare
from outcry.features.crosschain.types.messages import RelayedRequest
from outcry.features.crosschain.types.terms import LockTerms

USD = 10**6


class Scene:
    def __init__(self, node, chain, account, folder, stack):
        self.node, self.chain, self.account, self.folder = node, chain, account, folder
        self.listed, self.reports, self._stack = chain.settings, [], stack
        self.usdc = chain.settings.assets[1].address
        self.fund(account.wallet, 500)

    def open(self, wallet, settings=None):
        chain = open_chain(settings or self.listed, wallet)
        self._stack.push_async_callback(chain.aclose)
        return chain

    def fund(self, wallet, usdc=200):
        address = self.open(wallet).address
        self.chain.mint(address, "", 10 ** self.listed.assets[0].decimals)
        self.chain.mint(address, self.usdc, usdc * USD)

    async def start(self, folder="solver", others=(), **settings):
        """A new program with the files in `folder`, which has published its quotes."""
        pairs = (SolverPair(self.listed.name, "USDC", "USD"),)
        self.solver = Solver(
            self.account,
            [self.open(self.account.wallet, one) for one in (*others, self.listed)],
            SolverSettings(**{"pairs": pairs, "prices": {"ETH": 10}} | settings),
            journal=SwapJournal(self.account.network, self.folder / folder),
            device=self.folder / "solver.private",
            report=self.reports.append,
        )
        self.sheet = await self.solver.publish()
        return self.solver

    def request(self, wallet, direction="withdrawal", amount=100, **changes):
        """A signed request by the last quotes."""
        account, chain, given = self.account, self.open(wallet), amount * USD
        quote = next(one for one in self.sheet.quotes if one.direction == direction)
        terms = LockTerms(
            direction=direction,
            trader=wallet.account,
            solver=account.address,
            token=quote.token,
            units=quote.units_for(given) if direction == "deposit" else given,
            chain=quote.chain,
            asset=quote.asset,
            payment=str(given if direction == "deposit" else quote.payment_for(given)),
            gas=quote.gas,
            address=chain.address,
            turn_ms=self.solver.settings.turn_ms,
            expires_ms=self.node.time_ms + 60_000,
            salt=os.urandom(32),
        )
        share = KeyShare(account.network, wallet.evm, replace(terms, **changes))
        request = share.request(account.genesis.domain(), account.known_tokens[quote.token])
        return RelayedRequest(request, chain.prove_address(share.lock_id))

    async def answer(self, *given, **changes):
        """The reason of a new request's refusal, or "opened"."""
        answer = await self.solver.answer(self.request(*given, **changes))
        return "opened" if isinstance(answer, SwapRunner) else answer

    async def begin(self, trader, direction="withdrawal"):
        """The runners of trader and solver for a new lock."""
        relayed = self.request(trader.wallet, direction)
        terms = SwapJournal.of(trader.wallet, trader.network).begin(relayed.request.terms).terms
        return SwapRunner(trader, terms, self.open(trader.wallet)), await self.solver.answer(
            relayed
        )

    def said(self, event):
        return [report for report in self.reports if report.event == event]


async def finish(*runners):
    """Step all runners in turn until they are done."""
    for _ in range(50):
        runners = [one for one in runners if await one.step() is not SwapMove.DONE]
    assert not runners
