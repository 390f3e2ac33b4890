"""A trader and a scripted solver on the devnet's Solana, and a node that lies."""

import json
import secrets
from contextlib import asynccontextmanager

import trio
from msgspec.structs import replace

from outcry.client.background import beside
from outcry.client.faults import RefusedByNode
from outcry.features.crosschain.client.journal import SwapJournal
from outcry.features.crosschain.client.runner import SwapRunner
from outcry.features.crosschain.lib.shares import KeyShare
from outcry.features.crosschain.types.actions import OpenLock, PublishQuotes
from outcry.features.crosschain.types.messages import RelayedRefusal, refusal_digest
from outcry.features.crosschain.types.quotes import QuoteSheet, SolverQuote
from outcry.features.crosschain.types.terms import LockTerms
from outcry.primitives import codec

ONE = 10**6
STIPEND = 4_000_000
TURN_S = 120


def some_terms(**fields):
    sides = bytes(20), b"\1" * 20
    terms = LockTerms("deposit", *sides, 0, 1, "solana:a", "", "1", "0", "", 1_000, 0, b"")
    return replace(terms, salt=secrets.token_bytes(32), **fields)


class Side:
    """An account with 1,000 USDC and gas on the other chain."""

    def __init__(self, node, dev, client, chain):
        self.node, self.dev, self.client, self.chain = node, dev, client, chain
        self.asset, self.token = dev.settings.assets[1].address, client.known_tokens.find("USD")[0]
        self.swaps = client.crosschain.using([dev.settings])
        dev.mint(chain.address, "", 10**9)
        dev.mint(chain.address, self.asset, 1_000 * ONE)

    @property
    def journal(self):
        return SwapJournal.of(self.client.wallet, self.client.network)

    def runner(self, terms):
        return SwapRunner(self.client, terms, self.chain)

    def share(self, terms):
        return KeyShare(self.client.network, self.client.wallet.evm, terms)

    async def lock(self, terms):
        return (await self.swaps.lock(terms.lock_id(self.client.network))).lock

    async def send(self, action):
        await self.client.confirm(await self.client.batch([action]))

    async def money(self):
        """Its free USD, and its USDC."""
        free = {one.token: one.free for one in await self.client.balances()}
        return free[self.token] / ONE, self.dev.balance(self.chain.address, self.asset) / ONE

    def begin(self, direction, solver, **fields):
        terms = some_terms(
            direction=direction,
            trader=self.client.address,
            solver=solver.client.address,
            token=self.token,
            units=100 * ONE,
            chain=self.dev.settings.id,
            asset=self.asset,
            payment=str(100 * ONE),
            gas=str(STIPEND if direction == "withdrawal" else 0),
            address=self.chain.address,
            turn_ms=TURN_S * 1_000,
            expires_ms=self.node.time_ms + 300_000,
        )
        return self.journal.begin(replace(terms, **fields)).terms

    def request(self, terms):
        client = self.client
        return self.share(terms).request(client.genesis.domain(), client.known_tokens[self.token])

    async def opened(self, direction, solver):
        terms = self.begin(direction, solver)
        await solver.open(self.request(terms))
        return terms

    # As a solver

    async def open(self, request):
        self.journal.begin(request.terms)
        await self.send(OpenLock(request, self.share(request.terms).proven(), 10**12))

    async def accept(self, request):
        await self.open(request)
        await self.runner(request.terms).run()

    async def refuse(self, request):
        lock_id = request.terms.lock_id(self.client.network)
        signed = self.client.wallet.evm.sign(refusal_digest(self.client.network, lock_id, "stock"))
        await self.swaps.relay(RelayedRefusal(lock_id, "stock", signed))

    async def publish(self, directions=("deposit", "withdrawal"), **fields):
        offer = self.token, self.dev.settings.id, self.asset, ONE, 5_000 * ONE, str(5_000 * ONE)
        quotes = [
            replace(SolverQuote(one, *offer, ONE, str(STIPEND)), **fields) for one in directions
        ]
        sheet = QuoteSheet(self.client.address, quotes, self.node.time_ms + 500_000, bytes(65))
        signature = self.client.wallet.evm.sign(sheet.digest(self.client.network))
        await self.send(PublishQuotes(replace(sheet, signature=signature)))

    @asynccontextmanager
    async def answering(self, answer=None, **fields):
        """Publish quotes, and yield the list of the requests that it has answered."""
        asked = []

        async def serve():
            after = 0
            while True:
                found, after = await self.swaps.requests(self.client.address, after=after)
                for request in (one.request for one in found if one.request not in asked):
                    asked.append(request)
                    await (answer or self.accept)(request)

        await self.publish(**fields)
        with trio.fail_after(60):
            async with beside(serve):
                yield asked


def lie(side, answer, honest=0):
    """Make a side's first node `answer(path, ask)`, where `ask` gives the true body."""
    nodes, url = side.client._nodes, side.node.url
    attempt = type(nodes)._attempt
    nodes.endpoints[:] = [f"{url}/liar", *(f"{url}/{number}" for number in range(honest))]

    async def answered(method, endpoint, path, *rest):
        async def ask(other=path):
            return await attempt(nodes, method, url, other, *rest)

        return await (answer(path, ask) if endpoint.endswith("liar") else ask())

    nodes._attempt = answered


def showing(lock, instead_of):
    """A node's answers with this lock in the place of a true one."""
    true, false = (codec.encode(one).hex().encode() for one in (instead_of, lock))

    async def answer(path, ask):
        return (await ask(path.replace(lock.id.hex(), instead_of.id.hex()))).replace(true, false)

    return answer


async def hiding(path, ask):
    """A node's answers without any lock."""
    if "/locks" not in path or "absence" in path:
        return await ask()
    if path.endswith("proof"):
        raise RefusedByNode("E031", "no such lock", status=404)
    return json.dumps(json.loads(await ask()) | {"lock": None, "locks": []}).encode()


async def moves(*runners):
    return " ".join([await runner.step() for runner in runners])
