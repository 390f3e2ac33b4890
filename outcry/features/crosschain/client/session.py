"""One call of `trader.crosschain`: it chooses quotes, begins swaps, and finds unfinished ones."""

import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Final

import trio

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.background import beside
from outcry.client.envelopes.versions import require_live_rules
from outcry.client.faults import AmountOffGrid, NodeMisbehaved
from outcry.exchange.types.faults import InsufficientFunds
from outcry.features.crosschain.client import faults
from outcry.features.crosschain.client.answers import SeenLock
from outcry.features.crosschain.client.backing import check_backing
from outcry.features.crosschain.client.chains.base import ChainSettings, OtherChain, find_asset
from outcry.features.crosschain.client.chains.faults import AssetNotListed, ChainFundsShort
from outcry.features.crosschain.client.chains.presets import DEVELOPMENT_IDS
from outcry.features.crosschain.client.chains.settings import find_chain, load_chains, open_chain
from outcry.features.crosschain.client.journal import SwapJournal
from outcry.features.crosschain.client.quoting import (
    CrosschainIntent,
    CrosschainQuote,
    asset_units,
    fair_price,
    ranked_quotes,
    within_cost,
)
from outcry.features.crosschain.client.runner import SwapRunner
from outcry.features.crosschain.client.sending import authorized
from outcry.features.crosschain.client.swaps import CrosschainAmount, CrosschainSwap, OnSwapProgress
from outcry.features.crosschain.client.viewer import CrosschainViewer
from outcry.features.crosschain.client.watch import (
    STATE_AGE_MS_MAX,
    check_clock,
    has_passed,
    machine_ms,
)
from outcry.features.crosschain.lib.shares import KeyShare
from outcry.features.crosschain.types.terms import SOLVER_TURN_MS, LockTerms
from outcry.primitives.faults import Fault
from outcry.primitives.secp256k1 import checksum_address

if TYPE_CHECKING:
    from outcry.client.trader import Trader

REQUEST_MS: Final = 30_000  # for so long a solver can open the lock
SOLVERS_ASKED_MAX: Final = 5  # by one call; then E067
AVOIDED_S: Final = 3_600  # after a failed swap, its solver's quotes come last
PAST_LOCKS_ITEMS_MAX: Final = 10_000  # older ones are not searched for late payments

_REFUSALS: Final = {
    None: "did not answer",
    "price": "has changed its quote",
    "stock": "lacks the stock",
    "limit": "is at a limit of its open swaps",
    "funds": "does not see your money",
    "terms": "does not accept these terms",
    "chain": "cannot reach the chain",
}


class SwapSession(trio.abc.AsyncResource):
    """A trader with its journal, and the other chains that it has opened."""

    def __init__(
        self,
        trader: "Trader",
        chains: Sequence[ChainSettings] | Path | str | None,
        turn_ms: int,
        on_progress: OnSwapProgress | None,
        solver: bytes | None = None,
    ) -> None:
        if trader.address != trader.wallet.account:
            who = "a key for another owner's account" if trader.acts_for_others else "a subaccount"
            raise faults.SwapNeedsOwner(f"{who} cannot swap with other chains")
        if not 1_000 <= turn_ms <= SOLVER_TURN_MS:
            raise AmountOffGrid(f"turn_ms is {turn_ms}; give 1000 to {SOLVER_TURN_MS}")
        if chains is None or isinstance(chains, Path | str):
            chains = load_chains(chains, trader.wallet.path)
        self._trader, self._viewer, self._listed = trader, CrosschainViewer(trader), chains
        self._turn_ms, self._on_progress, self._solver = turn_ms, on_progress, solver
        self._journal = SwapJournal.of(trader.wallet, trader.network)
        self._opened: dict[str, OtherChain] = {}

    async def aclose(self) -> None:
        """Close the chains."""
        with trio.CancelScope(shield=True):
            for chain in self._opened.values():
                await chain.aclose()

    # ---- quotes -------------------------------------------------------------------------------

    def deposit_intent(
        self, asset: str, amount: Amount, chain: str, price: Amount | None
    ) -> CrosschainIntent:
        """A deposit of a listed asset, for the token that the list names."""
        settings = find_chain(self._listed, chain)
        listed = find_asset(settings, asset)
        if listed.token not in self._trader.known_tokens.symbols():
            raise AssetNotListed(
                f"your settings swap {listed.symbol} for the token {listed.token}, which the "
                "exchange does not have; choose an asset from: outcry crosschain quotes"
            )
        token, units = self._trader.known_tokens.find(listed.token), asset_units(amount, listed)
        address = self._open(settings).address
        fair = fair_price(price, listed)
        return CrosschainIntent("deposit", settings, listed, *token, units, address, fair)

    def withdrawal_intent(
        self,
        token: str,
        amount: Amount,
        chain: str,
        to: str | None,
        asset: str | None,
        price: Amount | None,
    ) -> CrosschainIntent:
        """A withdrawal of a token, as an asset that the list has for it."""
        settings = find_chain(self._listed, chain)
        number, kind = self._trader.known_tokens.find(token)
        assets = [find_asset(settings, asset)] if asset else settings.assets
        listed = next((one for one in assets if one.token == kind.symbol), None)
        if listed is None:
            what = f"{assets[0].symbol if asset else 'asset'} for {kind.symbol}"
            raise AssetNotListed(f"your settings have no {what} on {settings.name}")
        opened, units = self._open(settings), amounts.units(amount, kind)
        address = opened.address if to is None else opened.parse_address(to)
        fair = fair_price(price, listed)
        return CrosschainIntent("withdrawal", settings, listed, number, kind, units, address, fair)

    async def quote(
        self, intent: CrosschainIntent, max_cost: Amount, *, another: bool
    ) -> CrosschainQuote:
        """The terms of an interrupted swap, or else the best quote."""
        with self._interrupted(intent) as terms:
            if terms is None or another:
                return within_cost(await self._quotes(intent), max_cost)[0]
        record = next(iter((await self._viewer.solvers(terms.solver)).solvers), None)
        price = terms.units, int(terms.payment), int(terms.gas)
        gas = CrosschainAmount.of(0, intent.chain.assets[0])
        return CrosschainQuote(intent, terms.solver, record, *price, gas, self._id(terms))

    async def _quotes(self, intent: CrosschainIntent) -> list[CrosschainQuote]:
        check_backing(await self._trader.status(), intent.token_id)
        since_s, own = time.time() - AVOIDED_S, self._trader.address
        ended = [one for one in self._journal.entries() if one.ended_s > since_s]
        avoided = {one.terms.solver for one in ended if one.has_failed and not one.backs_out}
        solvers = [one for one in await self._viewer.sheets() if one.sheet.solver != own]
        solvers = [one for one in solvers if self._solver in (None, one.sheet.solver)]
        return await ranked_quotes(intent, solvers, self._open(intent.chain), avoided)

    # ---- new swaps ----------------------------------------------------------------------------

    async def swap(
        self, intent: CrosschainIntent, bound: CrosschainQuote | Amount, *, another: bool
    ) -> CrosschainSwap:
        """Swap once, no worse than a shown quote or a cost in percent."""
        chain = self._open(intent.chain)
        if not another and (swap := await self._continue(intent, bound)):
            return _completed(swap)
        if not another:
            self._journal.check_intact()
        self._journal.prune()
        failures: dict[bytes, str] = {}
        while quote := await self._next_quote(intent, bound, list(failures)):
            await self._check_ready(intent, chain)
            terms = quote.terms(self._trader.address, self._turn_ms, await self._expiry())
            with self._journal.holding(terms):
                self._journal.begin(terms)
                async with beside(partial(self._check_sweeps, {})):
                    swap = await (runner := self._runner(terms)).run()
            if swap.state != "expired" or self._journal.read(terms).backs_out:
                return _completed(swap)
            failures[terms.solver] = _REFUSALS[runner.refusal]
        told = (f"solver {checksum_address(solver)} {why}" for solver, why in failures.items())
        raise faults.SwapNotOpened(f"nothing was swapped: {', '.join(told)}")

    async def _continue(
        self, intent: CrosschainIntent, bound: CrosschainQuote | Amount
    ) -> CrosschainSwap | None:
        """Finish the swap of an interrupted call; None if there is none, or it never got a lock."""
        shown = bound.continues if isinstance(bound, CrosschainQuote) else None
        with self._interrupted(intent) as terms:
            if shown and (terms is None or self._id(terms) != shown):
                raise faults.SwapJournalInUse("another program has continued this swap meanwhile")
            swap = await self._runner(terms).run() if terms else None
        return swap if swap and swap.state != "expired" else None

    @contextmanager
    def _interrupted(self, intent: CrosschainIntent) -> Iterator[LockTerms | None]:
        """Hold the oldest unfinished swap for this intent that no running call holds."""
        with ExitStack() as stack:
            for terms in filter(intent.is_met_by, self._begun()):
                with suppress(faults.SwapJournalInUse):
                    stack.enter_context(self._journal.holding(terms))
                    break
            else:
                yield None
                return
            yield terms

    async def _next_quote(
        self, intent: CrosschainIntent, bound: CrosschainQuote | Amount, asked: list[bytes]
    ) -> CrosschainQuote | None:
        """The best present quote within the bound, from a solver that was not asked yet."""
        if not asked:
            if isinstance(bound, CrosschainQuote):
                return bound
            return within_cost(await self._quotes(intent), bound)[0]
        if len(asked) < SOLVERS_ASKED_MAX:
            with suppress(faults.NoSolverQuote, faults.SwapTooCostly, faults.QuoteImplausible):
                quotes = await self._quotes(intent)
                if isinstance(bound, CrosschainQuote):
                    quotes = [one for one in quotes if one.is_as_good_as(bound)]
                else:
                    quotes = within_cost(quotes, bound)
                return next((one for one in quotes if one.solver not in asked), None)
        return None

    async def _check_ready(self, intent: CrosschainIntent, chain: OtherChain) -> None:
        """Check that the trader has the money, and can finish the swap."""
        await require_live_rules(self._trader._nodes)
        check_backing(await self._trader.status(), intent.token_id)
        await self.check_funds(intent)
        if intent.direction == "withdrawal":
            asset = intent.asset.address
            await chain.check_receiver(intent.address, asset)
            await chain.balance(chain.address, asset, final=True)  # or it could never confirm
            await authorized(self._trader)
        elif chain.settings.id not in DEVELOPMENT_IDS:
            await self._trader._pin.require()  # a lock on a false network is worth nothing

    async def check_funds(self, intent: CrosschainIntent) -> None:
        """Check that the trader has the amount, and the gas of a deposit."""
        trader, asset, chain = self._trader, intent.asset.address, self._open(intent.chain)
        if intent.direction == "withdrawal":
            free = {one.token: one.free for one in await trader.all_balances()}
            if free.get(intent.token_id, 0) < intent.units:
                told = await trader._shortfall(intent.token_id, intent.units)
                raise InsufficientFunds("; ".join(told))
            return
        gas, coin = await chain.transfer_cost(asset), intent.chain.assets[0]
        needs = {intent.asset: intent.units, coin: gas} if asset else {coin: intent.units + gas}
        for kind, units in needs.items():
            if (held := await chain.balance(chain.address, kind.address)) < units:
                raise ChainFundsShort(
                    f"{chain.address} has {CrosschainAmount.of(held, kind)} on "
                    f"{intent.chain.name}, and this deposit needs {kind.text(units)}"
                )

    async def _expiry(self) -> int:
        """When new terms expire. With a false time, a solver could open them on a later day."""
        told_ms = (await self._trader.status()).time_ms
        check_clock(told_ms)
        if not await has_passed(self._trader, told_ms - 2 * STATE_AGE_MS_MAX):
            raise NodeMisbehaved(self._trader.endpoints[0], "a time that it does not prove")
        return min(max(told_ms, machine_ms()), told_ms + STATE_AGE_MS_MAX) + REQUEST_MS

    # ---- unfinished swaps ---------------------------------------------------------------------

    async def pending(self) -> list[CrosschainSwap]:
        """The unfinished swaps."""
        return [
            self._runner(terms).describe(seen or await self._viewer.lock(self._id(terms)))
            for terms, seen in (await self._unfinished()).items()
        ]

    async def resume(self, swap_id: bytes | None, *, past: bool) -> list[CrosschainSwap]:
        """Run unfinished swaps side by side, as each has deadlines, and past ones in turn."""
        unfinished, results = await self._unfinished(), dict[LockTerms, CrosschainSwap]()
        ended = [one for one in await self._sweepable() if one not in unfinished] if past else []
        chosen = self._chosen([*unfinished, *ended], swap_id)

        async def run(*swaps: LockTerms) -> None:
            for terms in swaps:
                swap = await (runner := self._runner(terms)).run()
                if terms in unfinished or runner.has_swept:
                    results[terms] = swap

        async with trio.open_nursery() as nursery:
            for terms in unfinished.keys() & chosen:
                nursery.start_soon(run, terms)
            nursery.start_soon(run, *(terms for terms in chosen if terms not in unfinished))
        if swap_id is None:
            await self._check_sweeps(results)
        return sorted(results.values(), key=lambda swap: swap.terms.expires_ms)

    async def _check_sweeps(self, results: dict[LockTerms, CrosschainSwap]) -> None:
        """Repeat the sweeps that a reorganisation has undone, and add their swaps to `results`."""
        for runner in map(self._runner, self._journal.unfinal()):
            with suppress(Fault):  # the next call tries again
                await runner.check_sweep()
            if runner.has_swept:
                results[runner.terms] = runner.swap

    async def cancel(self, swap_id: bytes) -> CrosschainSwap:
        """Back out of a swap, and run it to its end."""
        runner = self._runner(self._chosen(list(await self._unfinished()), swap_id or b"")[0])
        runner.back_out()
        return await runner.run()

    async def _unfinished(self) -> dict[LockTerms, SeenLock | None]:
        locks = filter(self._is_own, await self._viewer.pending_locks(self._trader.address))
        return dict.fromkeys(self._begun()) | {seen.lock.terms: seen for seen in locks}

    async def _sweepable(self) -> list[LockTerms]:
        own = self._trader.address
        history = await self._viewer.lock_history(own, limit=PAST_LOCKS_ITEMS_MAX)
        locks = [seen.lock for seen in history if self._is_own(seen)]
        return [lock.terms for lock in locks if lock.key_holder == lock.terms.side(own)]

    def _begun(self) -> list[LockTerms]:
        return [one for one in self._journal.unfinished() if one.trader == self._trader.address]

    def _is_own(self, seen: SeenLock) -> bool:
        """Whether the wallet has agreed to a lock's terms: no node can invent its point."""
        share = KeyShare(self._trader.network, self._trader.wallet.evm, seen.lock.terms)
        return share.is_of(seen.lock)

    def _chosen(self, swaps: list[LockTerms], swap_id: bytes | None) -> list[LockTerms]:
        chosen = [terms for terms in swaps if swap_id in (None, self._id(terms))]
        if swap_id is not None and not chosen:
            raise faults.NoPendingSwap("you have no unfinished swap with this id")
        return chosen

    def _id(self, terms: LockTerms) -> bytes:
        return terms.lock_id(self._trader.network)

    def _runner(self, terms: LockTerms) -> SwapRunner:
        chain = None
        with suppress(Fault):  # without its chain or asset, a swap can still be cancelled or taken
            opened = self._opened.get(terms.chain)
            settings = opened.settings if opened else find_chain(self._listed, terms.chain)
            find_asset(settings, terms.asset)
            chain = self._open(settings)
        return SwapRunner(self._trader, terms, chain, self._journal, self._on_progress)

    def _open(self, settings: ChainSettings) -> OtherChain:
        if settings.id not in self._opened:
            self._opened[settings.id] = open_chain(settings, self._trader.wallet)
        return self._opened[settings.id]


def _completed(swap: CrosschainSwap) -> CrosschainSwap:
    """The swap if it has completed. Errors: `SwapUndone`."""
    if swap.state != "completed":
        raise faults.SwapUndone(swap)
    return swap
