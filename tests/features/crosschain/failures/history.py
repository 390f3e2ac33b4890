"""One swap between two real runners, in which a side is killed right after one of its effects.

An effect is a write to the journal, or a message that a node or an endpoint has got and whose
answer is still under way. The sides step in turns. If neither gets further, the clock jumps.
"""

import secrets
from contextlib import aclosing, asynccontextmanager
from typing import NamedTuple

import pytest

from outcry.client import Trader, Wallet
from outcry.client.evm.rpc import Rpc
from outcry.features.crosschain.client import runner, watch
from outcry.features.crosschain.client.chains.settings import open_chain
from outcry.features.crosschain.client.journal import SwapJournal
from outcry.features.crosschain.lib.policy import SwapMove
from outcry.features.crosschain.lib.shares import KeyShare
from outcry.features.crosschain.types.actions import OpenLock
from outcry.features.crosschain.types.terms import LockTerms
from outcry.primitives.evm.calldata import selector
from tests.waiting import WAIT_S

USD, LOCKED, PAYMENT = 1, 99_000_000, 100_000_000
TURN_MS = 60_000
ROUNDS_MAX = 60
SENDS = ("eth_sendRawTransaction", "sendTransaction")
TRANSFER = selector("transfer(address,uint256)").hex()


class Kill(NamedTuple):
    """A `side` dies after so many `effects`. It comes back at once with its "journal" or with the
    "phrase" alone, or "never" while the other side can do anything."""

    side: str
    effects: int
    comeback: str


EVERY_EFFECT = Kill("both", 0, "journal")


class Outcome(NamedTuple):
    """Who has the locked money, and who has the payment: "owner", "payer" or "nobody"."""

    lock: str
    payment: str


class Killed(BaseException):
    """Passes all handlers of the program."""


class Side:
    """The program of the owner or the payer, and the `effects` of all its runs."""

    def __init__(self, history, name, trader):
        self.history, self.name, self.trader = history, name, trader
        self.share = KeyShare(trader.network, trader.wallet.evm, history.terms)
        self.chain = open_chain(history.chain.settings, trader.wallet)
        self.effects, self.sent = [], set()
        self.runner = self.move = None
        self.is_away = False
        self.lose_journal()
        self.journal.begin(history.terms)

    def lose_journal(self):
        self.journal = SwapJournal(self.trader.network, self.history.folder / secrets.token_hex(8))

    def note(self, effect):
        """Count an effect, and die if it is the chosen one."""
        self.effects.append(effect)
        kill = self.history.kill
        if kill is EVERY_EFFECT or (kill and kill[:2] == (self.name, len(self.effects))):
            self.is_away = kill.comeback == "never"
            self.runner = self.move = None
            if kill.comeback != "journal":
                self.lose_journal()
            raise Killed

    async def step(self):
        """Make one move; whether anything was new."""
        if self.is_away or self.move is SwapMove.DONE:
            return False
        before = len(self.effects), self.move
        self.history.acting = self
        try:
            if not self.effects:
                self.note("open")
            self.runner = self.runner or await self._start()
            self.move = await self.runner.step() if self.runner else SwapMove.DONE
        except* (Killed, *self.history.row.faults):
            pass
        self.history.acting = None
        return before != (len(self.effects), self.move)

    async def _start(self):
        """A new program, which knows the swap only from its journal or the node."""
        history, trader = self.history, self.trader
        locks = [seen.lock for seen in await trader.crosschain.pending_locks(trader.address)]
        if history.terms not in [one.terms for one in (*locks, *self.journal.entries())]:
            return None
        await self.chain.aclose()
        self.chain = open_chain(history.chain.settings, trader.wallet)
        started = runner.SwapRunner(trader, history.terms, self.chain, self.journal)
        history.row.on_start(self, started)
        return started


class History:
    """A swap of a new trader, who has no account in a deposit and no gas in a withdrawal."""

    def __init__(self, node, chain, folder, row, kill=None):
        self.node, self.chain, self.folder, self.kill = node, chain, folder, kill
        self.row, self.acting, self.asset = row(self), None, chain.settings.assets[1].address

    @asynccontextmanager
    async def opened(self, solver, direction):
        """Fund the payer, and open the lock."""
        wallet = Wallet.create() if direction == "deposit" else self.node.wallet(USD=100)
        self.chain.finality_s = 0
        self.row.prepare()
        async with Trader.connect(self.node.url, wallet) as trader:
            terms = self.terms = await self._terms(direction, wallet, solver)
            by_address = {one.address: one for one in (trader, solver)}
            self.payer, self.owner = self.sides = [
                Side(self, name, by_address[terms.account(name)]) for name in ("payer", "owner")
            ]
            self._fund(solver)
            shares = {side.trader: side.share for side in self.sides}
            request = shares[trader].request(trader.genesis.domain(), trader.known_tokens[USD])
            opening = OpenLock(request, shares[solver].proven(), 10**8)
            await solver.confirm(await solver.batch([opening]))
            await self._look()
            self.joint = self.payer.chain.address_of(self.seen.lock.joint_point)
            self._before = await self._holdings()
            self.row.begin()
            with pytest.MonkeyPatch.context() as patch:
                self._intercept(patch)
                yield self
            for side in self.sides:
                await side.chain.aclose()

    async def play(self):
        """Let the sides that are there act until nothing can change; the outcome."""
        for _ in range(ROUNDS_MAX):
            is_new = False
            for side in self.sides:
                if await side.step():
                    is_new = True
                    await self._look()
                    await self.row.after_step()
            if not (is_new or await self.row.at_rest() or await self._skip_time()):
                return await self._outcome()
        raise AssertionError(f"the swap does not end: {[side.effects for side in self.sides]}")

    async def _terms(self, direction, wallet, solver):
        async with aclosing(open_chain(self.chain.settings, wallet)) as own:
            gas = 0 if direction == "deposit" else await own.transfer_cost(self.asset)
        here = direction, wallet.account, solver.address, USD, LOCKED
        there = own.settings.id, self.asset, str(PAYMENT), str(gas), own.address
        return LockTerms(
            *here, *there, TURN_MS, self.node.time_ms + 30_000, secrets.token_bytes(32)
        )

    def _fund(self, solver):
        chain, coin = self.chain, 10 ** self.chain.settings.assets[0].decimals
        for side in self.sides:
            address = side.chain.address
            if (side is self.payer or side.trader is solver) and not chain.balance(address, ""):
                chain.mint(address, "", coin)
                chain.mint(address, self.asset, 1_000 * PAYMENT)

    async def _look(self):
        self.seen = await self.owner.trader.crosschain.lock(self.owner.share.lock_id)

    async def _skip_time(self):
        """Go to the next turn, to 5/8 of the first one, or to 7/8 of the second one."""
        turn, clock_ms = self.seen.turn, self.seen.clock_ms
        if self.seen.lock.status != "open" or turn.number == 4:
            return False
        within_ms = turn.ends_ms - {1: 3, 2: 1, 3: 0}[turn.number] * turn.length_ms // 8
        until_ms = within_ms if clock_ms < within_ms else turn.ends_ms
        self.node.advance((until_ms - clock_ms) / 1_000, step=60)
        await self._look()
        await self.row.after_step()
        return True

    async def _holdings(self):
        """The free units in the exchange, and those on the chain, by holder."""
        here, there = {}, {"nobody": self.chain.balance(self.joint, self.asset)}
        for side in self.sides:
            here[side.name] = (await side.trader.account(side.trader.address)).free(USD)
            there[side.name] = self.chain.balance(side.chain.address, self.asset)
        return here, there

    async def _outcome(self):
        """Read it from the balances alone. Each amount is whole, and in one place."""
        here, there = (
            {name: now[name] - before[name] for name in now}
            for now, before in zip(await self._holdings(), self._before, strict=True)
        )
        here["nobody"] = LOCKED if self.seen.lock.status == "open" else 0
        there["payer"] += self.row.paid
        assert sorted(here.values()) == [0, 0, LOCKED]
        assert sorted(there.values()) == [0, 0, self.row.paid]
        return Outcome(max(here, key=here.get), max(there, key=there.get))

    def _intercept(self, patch):
        """Give the programs the node's clock, and show their effects to the acting side."""
        store, batch, authorize, call = SwapJournal._store, Trader.batch, Trader._grant, Rpc.call

        def stored(journal, entry, is_expected):
            before = journal.read(entry.terms)
            if not store(journal, entry, is_expected):
                return False
            names = [
                it for it in entry.__struct_fields__ if getattr(entry, it) != getattr(before, it)
            ]
            self.acting.note(f"store {names[-1]}")
            return True

        async def executed(trader, sent, effect):
            if self.acting:
                await trader.wait_executed(sent.id)
                self.acting.note(effect)
            return sent

        async def batched(trader, actions, **options):
            effect = getattr(actions[0], "step", "take")
            self.row.on_action(self.acting, effect)
            return await executed(trader, await batch(trader, actions, **options), effect)

        async def authorized(trader, *given):
            return await executed(trader, await authorize(trader, *given), "authorize")

        async def called(rpc, method, *params):
            if method not in SENDS or (side := self.acting) is None:
                return await call(rpc, method, *params)
            effect = "pay" if self.seen.lock.status == "open" else "sweep"
            effect += " gas" if method == SENDS[0] and TRANSFER not in params[0] else ""
            is_held = self.row.holds(effect, method, params)
            answer = "" if is_held else await call(rpc, method, *params)
            if params[0] not in side.sent:  # each endpoint gets it, and gets it again
                side.sent.add(params[0])
                side.note(effect)
            return answer

        patch.setattr(watch, "machine_ms", lambda: self.node.time_ms)
        patch.setattr(runner, "ANSWER_S", WAIT_S)
        patch.setattr(SwapJournal, "_store", stored)
        patch.setattr(Trader, "batch", batched)
        patch.setattr(Trader, "_grant", authorized)
        patch.setattr(Rpc, "call", called)
