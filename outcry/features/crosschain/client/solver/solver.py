"""A solver's tasks. `Solver.run` repeats them all, and each can be called alone."""

from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Any, Final, NamedTuple

import trio
from msgspec.structs import replace

from outcry.client.faults import ClientFault, RefusedByNode
from outcry.client.trader import Trader
from outcry.exchange.types.faults import InsufficientFunds
from outcry.features.amm.types.actions import Convert
from outcry.features.crosschain.client.answers import SeenLock
from outcry.features.crosschain.client.chains.base import OtherChain
from outcry.features.crosschain.client.chains.presets import DEVELOPMENT_IDS
from outcry.features.crosschain.client.journal import SwapJournal
from outcry.features.crosschain.client.reminders import SwapReminders
from outcry.features.crosschain.client.runner import SwapRunner
from outcry.features.crosschain.client.solver.checks import RequestChecks, RequestDeclined
from outcry.features.crosschain.client.solver.faults import (
    PairUnpriced,
    SolverLedgerUnusable,
    SolverRunning,
)
from outcry.features.crosschain.client.solver.hedging import Hedge
from outcry.features.crosschain.client.solver.ledger import AcceptedSwap, SolverLedger, SwapEnd
from outcry.features.crosschain.client.solver.quoting import PairState, QuotedPair, find_pairs
from outcry.features.crosschain.client.solver.refunds import RefundingRunner
from outcry.features.crosschain.client.solver.settings import SolverSettings
from outcry.features.crosschain.client.solver.stock import StockCache
from outcry.features.crosschain.client.swaps import CrosschainSwap
from outcry.features.crosschain.client.watch import LockWatch
from outcry.features.crosschain.lib.shares import KeyShare
from outcry.features.crosschain.types.actions import OpenLock, PublishQuotes
from outcry.features.crosschain.types.errors import LockAboveCap
from outcry.features.crosschain.types.messages import (
    RefusalReason,
    RelayedRefusal,
    RelayedRequest,
    refusal_digest,
)
from outcry.features.crosschain.types.quotes import QUOTES_ITEMS_MAX, QuoteSheet, SolverQuote
from outcry.features.crosschain.types.responses import SolverList
from outcry.features.crosschain.types.terms import ACCOUNT_FEE, LOCK_FEE, REQUEST_MS_MAX, LockTerms
from outcry.primitives.faults import Fault
from outcry.primitives.rates import RateTable
from outcry.primitives.seen import SeenKeys

QUOTE_INTERVAL_S: Final = 10.0  # between two readings of stock and prices
SHEET_MS: Final = 300_000  # the life of quotes
REPUBLISH_MS: Final = 60_000  # unchanged quotes are published again after this time
LOCKS_INTERVAL_S: Final = 5.0  # between two searches for locks that no task carries
LISTEN_INTERVAL_S: Final = 0.1  # between two polls for requests
READ_TIMEOUT_S: Final = 10.0  # for a pair's state, or a request's checks
STOP_TIMEOUT_S: Final = 5.0  # to withdraw the quotes; otherwise they expire
REQUESTS_PER_S: Final = 5  # of each returning trader, and of all new ones; more get no answer
RATES_ITEMS_MAX: Final = 256  # traders with a rate of their own; the oldest is forgotten
REPEAT_S: Final = 600  # the same error or advice is reported once in such a span
SAID_ITEMS_MAX: Final = 1_024  # of those; older ones can come again sooner
HEARD_ITEMS_MAX: Final = 16_384  # requests whose copies spend no rate


class SolverReport(NamedTuple):
    """An `event` of a solver, as a `text` for people and as `figures` for programs."""

    event: str
    text: str
    figures: dict[str, Any]


class Solver:
    """The solver of a bonded `trader`, with the same wallet's `chains`.

    Its `ledger` is in the folder of its `journal`, by default beside the wallet's file. With
    `device`, a file for private rooms, it reminds traders by direct message.
    Errors: those of `find_pairs`; `SolverLedgerUnusable`.
    """

    def __init__(
        self,
        trader: Trader,
        chains: Sequence[OtherChain],
        settings: SolverSettings | None = None,
        *,
        journal: SwapJournal | None = None,
        device: Path | None = None,
        report: Callable[[SolverReport], None] = lambda _: None,
    ) -> None:
        self._trader, self._device, self._report = trader, device, report
        self._chains = {chain.settings.id: chain for chain in chains}
        self.settings = settings or SolverSettings()
        self.pairs = find_pairs(trader, chains, self.settings)
        self.journal = journal or SwapJournal.of(trader.wallet, trader.network)
        self._store = store = self.journal.store.raising(SolverLedgerUnusable, _running)
        self._ledger_name = f"solver-{trader.network[:8].hex()}.db"
        self.ledger = SolverLedger(store.folder and store.prepared_path(self._ledger_name))
        self._checks = RequestChecks(trader, self.settings, self.ledger)
        self._reminders = SwapReminders([chain.settings for chain in chains])
        self._rates = RateTable(REQUESTS_PER_S, RATES_ITEMS_MAX)
        self._said = SeenKeys(SAID_ITEMS_MAX)
        self._heard = SeenKeys(HEARD_ITEMS_MAX)
        self._carried: set[LockTerms] = set()
        self._published: QuoteSheet | None = None
        self._cursor = 0
        self._stocks: dict[QuotedPair, StockCache] = {}  # only while it runs

    async def run(self) -> None:
        """Work until cancelled, and then withdraw the quotes.

        Errors: `SolverRunning`, `NetworkUnnamed`.
        """
        if not self._chains.keys() <= DEVELOPMENT_IDS:
            await self._trader._pin.require()  # it pays for locks, and false ones are free
        with self._store.locked(self._ledger_name):
            for pair in self.pairs:
                count = sum(other.chain is pair.chain for other in self.pairs)
                self._stocks[pair] = StockCache(pair.chain, pair.asset, count)
            try:
                async with trio.open_nursery() as nursery:
                    repeat = partial(nursery.start_soon, self._repeat)
                    repeat("locks", partial(self._resume, nursery), LOCKS_INTERVAL_S)
                    repeat("quotes", self.publish, QUOTE_INTERVAL_S)
                    repeat("requests", partial(self._listen, nursery), LISTEN_INTERVAL_S)
                    repeat("sweeps", self.check_sweeps, QUOTE_INTERVAL_S)
                    repeat("reminders", self.remind, QUOTE_INTERVAL_S)
            finally:
                self._stocks.clear()
                await self._stop()

    # ---- quotes -------------------------------------------------------------------------------

    async def survey(self) -> list[PairState]:
        """The free stock and the prices of all pairs, without those that cannot be quoted now."""
        if not await self._checks.can_pay_fee():
            advice = f"deposit some {self._trader.stake_token.symbol} beyond the bond"
            self._say_rarely("error", f"no quotes: each lock costs a fee; {advice}", code=None)
            return []
        for terms in self._carried | self._checks.opened:
            self._note_activity(terms)
        states = {}

        async def read(pair: QuotedPair) -> None:
            with self._guard(str(pair)), trio.fail_after(READ_TIMEOUT_S):
                await pair.chain.check_endpoints()
                states[pair] = await self._checks.available(pair, self._stocks.get(pair))

        async with trio.open_nursery() as nursery:
            for pair in self.pairs:
                nursery.start_soon(read, pair)
        return [states[pair] for pair in self.pairs if pair in states]

    async def publish(self) -> QuoteSheet:
        """Publish quotes unless the same ones are recent, and say where to rebalance."""
        states = await self.survey()
        for state in states:
            if advice := state.advice():
                self._say_rarely("rebalance", advice, pair=str(state.pair))
        quotes = [quote for state in states for quote in state.quotes(self.settings)]
        return await self._publish(quotes[:QUOTES_ITEMS_MAX])

    async def _publish(self, quotes: list[SolverQuote]) -> QuoteSheet:
        trader, checks, last = self._trader, self._checks, self._published
        now_ms = (await trader.status()).time_ms
        if last and last.quotes == quotes and now_ms < last.expires_ms - SHEET_MS + REPUBLISH_MS:
            return last
        sheet = QuoteSheet(trader.address, quotes, now_ms + SHEET_MS, bytes(65))
        sheet = replace(sheet, signature=trader.wallet.evm.sign(sheet.digest(trader.network)))
        checks.sheets = [*(one for one in checks.sheets if one.expires_ms > now_ms), sheet]
        self._published = None
        await trader.confirm(await trader.batch([PublishQuotes(sheet)]))
        self._published = sheet
        if last is None or len(last.quotes) != len(quotes):
            self._say("quotes", f"{len(quotes)} published", count=len(quotes))
        return sheet

    def _note_activity(self, terms: LockTerms) -> None:
        """Read the stock on a swap's chain at the full rate."""
        for pair, stock in self._stocks.items():
            if pair.chain.settings.id == terms.chain:
                stock.backoff.note_activity(trio.current_time())

    # ---- requests -----------------------------------------------------------------------------

    async def answer(self, relayed: RelayedRequest) -> SwapRunner | RefusalReason | None:
        """Open a request's lock and return its runner, or refuse it and return the reason.

        A request that is forged, expired or known gets no answer. Errors: those of the node.
        """
        return await self._answer(relayed) if self._is_signed(relayed) else None

    def _is_signed(self, relayed: RelayedRequest) -> bool:
        """Whether the trader and a deposit's source have signed. Any node can spoil a copy."""
        trader, terms = self._trader, relayed.request.terms
        source = self._chains.get(terms.chain) if terms.direction == "deposit" else None
        proof = terms.address, terms.trader, self._id(terms), relayed.address_proof
        return (
            terms.solver == trader.address != terms.trader
            and terms.token in trader.known_tokens
            and relayed.request.is_signed(trader.genesis.domain(), trader.known_tokens[terms.token])
            and (source is None or source.is_proven(*proof))
        )

    async def _answer(self, relayed: RelayedRequest) -> SwapRunner | RefusalReason | None:
        trader, terms = self._trader, relayed.request.terms
        own, lock_id = await trader.crosschain.solvers(trader.address), self._id(terms)
        if not 0 < terms.expires_ms - own.time_ms <= REQUEST_MS_MAX:
            return None
        # A lock that the ledger lacks is from another machine, which may have paid.
        if await trader.crosschain.lock(lock_id) or not self.ledger.claim(lock_id, terms):
            return None
        self._note_activity(terms)
        if declined := await self._check(terms, own):
            reason = declined.reason
            self._say("refused", str(declined), lock=_hex(lock_id), reason=reason)
            signature = trader.wallet.evm.sign(refusal_digest(trader.network, lock_id, reason))
            with suppress(ClientFault):  # then the request expires
                await trader.crosschain.relay(RelayedRefusal(lock_id, reason, signature))
            return reason
        self.journal.begin(terms)
        share = KeyShare(trader.network, trader.wallet.evm, terms).proven()
        fee_max = await trader.pricing.fee_max(LOCK_FEE + ACCOUNT_FEE)
        try:
            await trader.confirm(await trader.batch([OpenLock(relayed.request, share, fee_max)]))
        except RefusedByNode as refused:
            is_unfunded = terms.direction == "withdrawal" and refused.code == InsufficientFunds.code
            if is_unfunded or refused.code == LockAboveCap.code:  # the trader can cause these
                self.ledger.end(lock_id, "abandoned", 0)
            raise
        self._checks.opened.add(terms)
        self._say("opened", f"a {terms.direction} of {_hex(terms.trader)}", lock=_hex(lock_id))
        return self.runner(terms)

    async def _check(self, terms: LockTerms, own: SolverList) -> RequestDeclined | None:
        with self._guard("a request"), trio.fail_after(READ_TIMEOUT_S):
            try:
                await self._checks.accept(terms, self.pairs, own)
            except RequestDeclined as declined:
                return declined
            except PairUnpriced as fault:
                return RequestDeclined("price", fault.sentence)
            return None
        return RequestDeclined("chain", "it could not be checked")

    async def _listen(self, nursery: trio.Nursery) -> None:
        trader = self._trader
        requests, self._cursor = await trader.crosschain.requests(
            trader.address, after=self._cursor
        )
        for relayed in filter(self._is_signed, requests):
            terms = relayed.request.terms
            sender = self.ledger.is_returning(terms.trader) and terms.trader
            if not self._heard.has(terms) and self._rates.take(sender, trio.current_time()):
                self._heard.add(terms)
                nursery.start_soon(self._serve, relayed)

    async def _serve(self, relayed: RelayedRequest) -> None:
        with self._guard("a request"):
            if isinstance(await self._answer(relayed), SwapRunner):
                await self._carry(relayed.request.terms)

    # ---- swaps --------------------------------------------------------------------------------

    def runner(self, terms: LockTerms) -> SwapRunner:
        """The solver's side of a swap. If its chain is not listed, it neither pays nor sweeps."""
        chain = self._chains.get(terms.chain)
        return RefundingRunner(self._trader, terms, chain, self.journal, self._on_progress)

    async def pending(self) -> list[SeenLock]:
        """The locks for which it may still have to act as their solver."""
        address, known = self._trader.address, set(self._checks.opened)
        found = await self._trader.crosschain.pending_locks(address)
        own = [seen for seen in found if seen.lock.terms.solver == address]
        self._checks.opened -= known
        self._checks.opened |= {seen.lock.terms for seen in own if seen.lock.status == "open"}
        return own

    async def settle(self) -> None:
        """Store how swaps have ended, and hedge those that are certain now."""
        await self.pending()
        now_ms = (await self._trader.status()).time_ms
        self.ledger.forget(now_ms - REQUEST_MS_MAX)
        for swap in self.ledger.open_swaps().values():
            if swap.terms not in self._checks.opened:
                with self._guard(f"swap {_hex(swap.id)}"):
                    await self._settle(swap)

    async def remind(self) -> None:
        """Send the direct messages that are due."""
        if self._device is None or not self._checks.opened:
            return
        for reminder in self._reminders.due(await self.pending()):
            with self._guard(f"a message to {_hex(reminder.trader)}"):
                await self._reminders.send(reminder, self._trader, self._device)
                self._say("reminded", _hex(reminder.trader), lock=_hex(reminder.lock))

    async def check_sweeps(self) -> None:
        """Repeat the sweeps that a reorganisation has undone."""
        for terms in self.journal.unfinal():
            with self._guard(f"swap {_hex(self._id(terms))}"):
                await self.runner(terms).check_sweep()

    async def _resume(self, nursery: trio.Nursery) -> None:
        for terms in self.journal.unfinished():  # a node can hide their locks
            if terms.solver == self._trader.address:
                nursery.start_soon(self._carry, terms)
        for seen in await self.pending():
            nursery.start_soon(self._carry, seen.lock.terms)
        await self.settle()

    async def _carry(self, terms: LockTerms) -> None:
        """Carry a swap through, unless another task does. After an error `_resume` finds it."""
        if terms not in self._carried:
            self._carried.add(terms)
            with self._guard(f"swap {_hex(self._id(terms))}"):
                await self.runner(terms).run()
                await self.settle()
                await trio.sleep(REPEAT_S)  # it stays pending if a late payment can still come
            self._carried.remove(terms)

    async def _settle(self, swap: AcceptedSwap) -> None:
        pair = next((one for one in self.pairs if one.has(swap.terms)), None)
        await (watch := LockWatch(self._trader, swap.terms)).refresh()
        if (seen := watch.seen) is None:
            if watch.is_gone:
                self._end(swap, "expired", 0)
        elif seen.lock.status == "open":
            return
        elif seen.lock.status != "taken":
            if seen.lock.status == "returned" and swap.terms.direction == "withdrawal":
                self._say("refunded", "an unpaid lock is back with its trader", lock=_hex(swap.id))
            self._end(swap, "abandoned", -swap.cost)
        elif swap.terms.direction == "deposit" and seen.lock.decision != "confirmed":
            self._end(swap, "missed", -swap.cost)
        elif pair and pair.hedge is not None:
            hedge, loss = Hedge(self._trader, pair, swap.terms), self.settings.hedge_loss_percent
            await self._hedge(swap, hedge, None if watch.is_gone else await hedge.plan(loss))
        else:
            self._end(swap, "completed", swap.profit)

    async def _hedge(self, swap: AcceptedSwap, hedge: Hedge, conversion: Convert | None) -> None:
        """Trade at most once: the ledger has the swap's end before the conversion is signed."""
        profit = swap.profit
        if not self.ledger.end(swap.id, "completed", profit, is_unhedged=True):
            return
        event, text = "unhedged", f"unless outcry order list --all shows it, {hedge} yourself"
        with self._guard(f"the hedge of {_hex(swap.id)}"):
            if conversion:
                profit = swap.value * await hedge.trade(conversion) - swap.cost
                self.ledger.hedged(swap.id, profit)
                event, text = "hedged", str(hedge)
        self._say(event, text, lock=_hex(swap.id))
        self._say_end(swap, "completed", profit)

    def _end(self, swap: AcceptedSwap, end: SwapEnd, profit: float) -> None:
        if self.ledger.end(swap.id, end, profit):
            self._say_end(swap, end, profit)

    async def _stop(self) -> None:
        quotes, unswept = "expire by themselves", set()
        deadline = trio.current_time() + STOP_TIMEOUT_S
        with trio.CancelScope(deadline=deadline, shield=True), self._guard("stopping"):
            unswept = {seen.lock.terms for seen in await self.pending()}
            await self._publish([])
            quotes = "are withdrawn"
        ids = {*map(self._id, unswept | self._checks.opened), *self.ledger.open_swaps()}
        locks = sorted(map(_hex, ids))
        left = f"run the solver again to finish {', '.join(locks)}" if locks else "no swap is open"
        self._say("stopped", f"the quotes {quotes}; {left}", open=locks)
        self._carried.clear()

    # ---- reports ------------------------------------------------------------------------------

    async def _repeat(self, what: str, work: Callable[[], Awaitable[Any]], pause_s: float) -> None:
        while True:
            with self._guard(what):
                await work()
            await trio.sleep(pause_s)

    @contextmanager
    def _guard(self, what: str) -> Iterator[None]:
        try:
            yield
        except Fault as fault:
            self._say_fault(what, fault)
        except trio.TooSlowError:
            self._say_rarely("error", f"{what}: no answer in time; check the endpoints", code=None)
        except Exception as error:  # noqa: BLE001 # guard: other swaps have turns that end
            self._say_rarely("error", f"{what}: {error!r}", code=None)

    def _on_progress(self, swap: CrosschainSwap) -> None:
        if swap.fault:
            self._say_fault(f"swap {_hex(swap.id)}", swap.fault)

    def _say_fault(self, what: str, fault: Fault) -> None:
        told = "; ".join(filter(None, fault.told()))
        self._say_rarely("error", f"{what}: {fault.code}: {told}", code=fault.code)

    def _say_end(self, swap: AcceptedSwap, end: SwapEnd, profit: float) -> None:
        text = (
            f"a {swap.terms.direction} of {swap.value:.2f} dollars, with a profit of {profit:.4f}"
        )
        self._say(end, text, lock=_hex(swap.id), profit_usd=round(profit, 6))

    def _say_rarely(self, event: str, text: str, **figures: object) -> None:
        if self._said.add((text, trio.current_time() // REPEAT_S)):
            self._say(event, text, **figures)

    def _say(self, event: str, text: str, **figures: object) -> None:
        with suppress(OSError):  # a full log or a closed pipe must not end a swap
            self._report(SolverReport(event, text, figures))

    def _id(self, terms: LockTerms) -> bytes:
        return terms.lock_id(self._trader.network)


def _running(_sentence: str) -> SolverRunning:
    return SolverRunning("another process runs this wallet's solver")


def _hex(data: bytes) -> str:
    return "0x" + data.hex()
