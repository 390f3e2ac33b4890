"""`trader.crosschain`: deposits from other chains, and withdrawals to them.

The SDK loads each namespace for its hooks, so this one loads the code of swaps at its first use.
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Self

from outcry.client.amounts import Amount
from outcry.client.namespace import TraderNamespace
from outcry.client.wallet import parse_address
from outcry.exchange.types.actions import Action
from outcry.exchange.types.faults import InsufficientFunds
from outcry.features.crosschain.client.chains.base import ChainSettings
from outcry.features.crosschain.client.quoting import COST_PERCENT_MAX, CrosschainQuote
from outcry.features.crosschain.client.swaps import CrosschainSwap, OnSwapProgress
from outcry.features.crosschain.client.viewer import CrosschainViewer
from outcry.features.crosschain.types.actions import SetSolverBond
from outcry.features.crosschain.types.terms import SOLVER_TURN_MS

if TYPE_CHECKING:
    from outcry.features.crosschain.client.session import SwapSession


class CrosschainTrader(CrosschainViewer, TraderNamespace):
    """Deposits from other chains and withdrawals to them, for the wallet's main account."""

    _chains: Sequence[ChainSettings] | Path | str | None = None
    _turn_ms = SOLVER_TURN_MS
    _solver: bytes | None = None

    def using(
        self,
        chains: Sequence[ChainSettings] | Path | str | None = None,
        *,
        turn_ms: int = SOLVER_TURN_MS,
        solver: bytes | str | None = None,
    ) -> Self:
        """These methods with other chains than those of the commands, as a list or a file. Solvers
        refuse another `turn_ms` than their own. With a `solver`, new swaps use only its quotes.
        """
        other = type(self)(self._client)
        other._chains, other._turn_ms = chains, turn_ms
        other._solver = parse_address(solver) if isinstance(solver, str) else solver
        return other

    async def quote_deposit(
        self,
        asset: str,
        amount: Amount,
        chain: str,
        *,
        max_cost: Amount = COST_PERCENT_MAX,
        another: bool = False,
    ) -> CrosschainQuote:
        """The best quote that costs at most `max_cost` percent: what you get (`gets`), its `cost`,
        `gas` and `expected_s`, and the solver's `record`. Solvers that have failed you in the last
        hour come last. If the same swap was interrupted, the quote `continues` it, unless you want
        `another`.

        Errors: `NoSolverQuote`, `SwapTooCostly`, `SwapNeedsOwner`.
        """
        async with self._session() as session:
            intent = session.deposit_intent(asset, amount, chain)
            return await session.quote(intent, max_cost, another=another)

    async def quote_withdrawal(
        self,
        token: str,
        amount: Amount,
        chain: str,
        *,
        to: str | None = None,
        asset: str | None = None,
        max_cost: Amount = COST_PERCENT_MAX,
        another: bool = False,
    ) -> CrosschainQuote:
        """As `quote_deposit`. By default it goes `to` the wallet's own address, in the first
        `asset` that your list has for the token.
        """
        async with self._session() as session:
            intent = session.withdrawal_intent(token, amount, chain, to, asset)
            return await session.quote(intent, max_cost, another=another)

    async def swap(
        self,
        quote: CrosschainQuote,
        *,
        another: bool = False,
        on_progress: OnSwapProgress | None = None,
    ) -> CrosschainSwap:
        """Carry out a quote, with its solver or one that is as good. The result has what you have
        `received`. If nodes or endpoints fail, it goes on trying, and tells `on_progress`.

        It is safe to repeat: it continues an interrupted swap of the same amount on the terms of
        that one, unless you want `another`.

        Errors: `InsufficientFunds`, `ChainFundsShort`, `SwapNotOpened`, `SwapUndone`.
        """
        async with self._session(on_progress) as session:
            return await session.swap(quote.intent, quote, another=another)

    async def deposit(
        self,
        asset: str,
        amount: Amount,
        chain: str,
        *,
        max_cost: Amount = COST_PERCENT_MAX,
        another: bool = False,
        on_progress: OnSwapProgress | None = None,
    ) -> CrosschainSwap:
        """Quote and `swap` in one call. If a solver opens no lock, it asks the next one."""
        async with self._session(on_progress) as session:
            intent = session.deposit_intent(asset, amount, chain)
            return await session.swap(intent, max_cost, another=another)

    async def withdraw(
        self,
        token: str,
        amount: Amount,
        chain: str,
        *,
        to: str | None = None,
        asset: str | None = None,
        max_cost: Amount = COST_PERCENT_MAX,
        another: bool = False,
        on_progress: OnSwapProgress | None = None,
    ) -> CrosschainSwap:
        """See `deposit`."""
        async with self._session(on_progress) as session:
            intent = session.withdrawal_intent(token, amount, chain, to, asset)
            return await session.swap(intent, max_cost, another=another)

    async def pending(self) -> list[CrosschainSwap]:
        """The swaps that `resume` would continue, by the nodes' word. It asks no other chain."""
        async with self._session() as session:
            return await session.pending()

    async def resume(
        self,
        swap_id: bytes | None = None,
        *,
        past: bool = False,
        on_progress: OnSwapProgress | None = None,
    ) -> list[CrosschainSwap]:
        """Finish all pending swaps, or one, and return each with its `state`. The recovery phrase
        is enough. With `past` it also sweeps what has arrived late for ended swaps.

        Errors: `NoPendingSwap`.
        """
        async with self._session(on_progress) as session:
            return await session.resume(swap_id, past=past)

    async def cancel(
        self, swap_id: bytes, *, on_progress: OnSwapProgress | None = None
    ) -> CrosschainSwap:
        """Undo a pending swap, and wait for its end. If it is paid already, it may complete
        instead: see the result's `state`. A withdrawal's payment then goes to your own address,
        not to another receiver. Errors: `NoPendingSwap`.
        """
        async with self._session(on_progress) as session:
            return await session.cancel(swap_id)

    def _session(self, on_progress: OnSwapProgress | None = None) -> SwapSession:
        from outcry.features.crosschain.client.session import SwapSession

        return SwapSession(self._client, self._chains, self._turn_ms, on_progress, self._solver)

    async def _explain(self, action: Action, code: str, /) -> tuple[str, str] | None:
        if not isinstance(action, SetSolverBond) or code != InsufficientFunds.code:
            return None
        listed = await self.solvers(self._client.address)
        added = action.bond - sum(solver.bond for solver in listed.solvers)
        return await self._client._shortfall(listed.bond_token, added)
