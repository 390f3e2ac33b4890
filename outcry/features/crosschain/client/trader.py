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
        """Return a copy of this namespace with different settings.

        `chains` is a list or a file that replaces the chains used by the command line. `turn_ms`
        must match the solver's own value, or the solver refuses the swap. If you pass a `solver`,
        new swaps use only its quotes.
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
        price: Amount | None = None,
        max_cost: Amount = COST_PERCENT_MAX,
        another: bool = False,
    ) -> CrosschainQuote:
        """Return the best quote for a cross-chain deposit that costs at most `max_cost` percent.

        The quote contains the amount you receive (`gets`), its `cost`, `gas` and `expected_s`, and
        the solver's track `record`. Solvers that have failed you in the last hour are ranked last.
        To compute the cost, the asset is valued at `price` tokens, which defaults to 1.

        If an identical swap was interrupted, the quote `continues` it, unless you pass
        `another=True`.

        Errors: `NoSolverQuote`, `SwapTooCostly`, `QuoteImplausible`, `SwapNeedsOwner`.
        """
        async with self._session() as session:
            intent = session.deposit_intent(asset, amount, chain, price)
            return await session.quote(intent, max_cost, another=another)

    async def quote_withdrawal(
        self,
        token: str,
        amount: Amount,
        chain: str,
        *,
        to: str | None = None,
        asset: str | None = None,
        price: Amount | None = None,
        max_cost: Amount = COST_PERCENT_MAX,
        another: bool = False,
    ) -> CrosschainQuote:
        """Return the best quote for a cross-chain withdrawal; see `quote_deposit` for details.

        `to` defaults to the wallet's own address, and `asset` to the first asset that your chain
        list has for the token.
        """
        async with self._session() as session:
            intent = session.withdrawal_intent(token, amount, chain, to, asset, price)
            return await session.quote(intent, max_cost, another=another)

    async def check_funds(self, quote: CrosschainQuote) -> None:
        """Check that you have enough funds for a quote. `swap` does this for you.

        Errors: `InsufficientFunds`, `ChainFundsShort`.
        """
        if not quote.continues:
            async with self._session() as session:
                await session.check_funds(quote.intent)

    async def swap(
        self,
        quote: CrosschainQuote,
        *,
        another: bool = False,
        on_progress: OnSwapProgress | None = None,
    ) -> CrosschainSwap:
        """Execute a quote with its solver, or with another that offers equally good terms.

        The result includes the amount `received`. If nodes or endpoints fail, this method keeps
        retrying and reports to `on_progress`.

        This call is safe to retry: it resumes an interrupted swap of the same amount on that swap's
        original terms, unless you pass `another=True`.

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
        price: Amount | None = None,
        max_cost: Amount = COST_PERCENT_MAX,
        another: bool = False,
        on_progress: OnSwapProgress | None = None,
    ) -> CrosschainSwap:
        """Get a quote and execute it, trying the next solver if one fails to open a lock."""
        async with self._session(on_progress) as session:
            intent = session.deposit_intent(asset, amount, chain, price)
            return await session.swap(intent, max_cost, another=another)

    async def withdraw(
        self,
        token: str,
        amount: Amount,
        chain: str,
        *,
        to: str | None = None,
        asset: str | None = None,
        price: Amount | None = None,
        max_cost: Amount = COST_PERCENT_MAX,
        another: bool = False,
        on_progress: OnSwapProgress | None = None,
    ) -> CrosschainSwap:
        """See `deposit`."""
        async with self._session(on_progress) as session:
            intent = session.withdrawal_intent(token, amount, chain, to, asset, price)
            return await session.swap(intent, max_cost, another=another)

    async def pending(self) -> list[CrosschainSwap]:
        """Return the swaps that `resume` would continue.

        This relies on what the nodes report, and does not query any other chain.
        """
        async with self._session() as session:
            return await session.pending()

    async def resume(
        self,
        swap_id: bytes | None = None,
        *,
        past: bool = False,
        on_progress: OnSwapProgress | None = None,
    ) -> list[CrosschainSwap]:
        """Finish all pending swaps, or only `swap_id`, and return each with its `state`.

        This needs nothing but the wallet's recovery phrase. Set `past` to also sweep funds that
        arrived after their swap had ended.

        Errors: `NoPendingSwap`.
        """
        async with self._session(on_progress) as session:
            return await session.resume(swap_id, past=past)

    async def cancel(
        self, swap_id: bytes, *, on_progress: OnSwapProgress | None = None
    ) -> CrosschainSwap:
        """Cancel a pending swap, and wait until it has ended.

        A swap that has already been paid may complete instead, so check the result's `state`. In
        that case, a withdrawal is paid to your own address, even if it named another recipient.

        Errors: `NoPendingSwap`.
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
