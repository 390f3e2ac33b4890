"""The public data of loans, as a part of `Viewer`. A shielded wallet lends and borrows."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from msgspec.structs import astuple

from outcry.client.faults import NodeMisbehaved
from outcry.client.namespace import Namespace
from outcry.features.loans.types import queries
from outcry.features.loans.types.responses import BidView, LoansView, RoundView
from outcry.primitives.notes.cover import ONE
from outcry.primitives.notes.operations import Quote, by_slot

if TYPE_CHECKING:
    from msgspec import Struct

    from outcry.client.hooks import Staying
    from outcry.client.wallet import Wallet
    from outcry.exchange.types.network import NetworkGenesis
    from outcry.features.loans.rules.terms import LoanTerms

ROUNDS_DEFAULT: Final = 50
BID_PAGES_MAX: Final = 20  # more than all size classes fill; a longer list: E443
_NUMBERS: Final = range(1 << 63)
_TIMES_MS: Final = range(1 << 47)  # a later one has no date


class LoansViewer(Namespace):
    """The SDK's queries about a network's loans. docs/trading/loans.md has their rules."""

    async def __call__(self) -> LoansView:
        """Return the lenders' assets and yield, collateral prices, and the collateral on sale.

        Errors: `NoLoans`.
        """
        terms = terms_or_refusal(self._client.genesis)
        view = await self._query(queries.LOANS)
        if not _makes_sense(view, terms):
            raise NodeMisbehaved(
                self._client._nodes.endpoints[0], "loans that this network cannot have"
            )
        return view

    async def rounds(
        self, *, limit: int = ROUNDS_DEFAULT, before: int | None = None
    ) -> list[RoundView]:
        """Return liquidation rounds and their totals, newest first.

        To fetch earlier rounds, pass a round number as `before`.
        """
        terms = terms_or_refusal(self._client.genesis)
        view = await self._query(queries.ROUNDS, limit=limit, before=before)
        if not all(_is_round(one, terms) for one in view.rounds):
            raise NodeMisbehaved(
                self._client._nodes.endpoints[0], "rounds that this network cannot have"
            )
        return view.rounds

    async def bids(self) -> list[BidView]:
        """Return all bids for seized collateral, in the order in which they would be filled."""
        terms = terms_or_refusal(self._client.genesis)
        page = await self._query(queries.BIDS)
        bids = list(page.bids)
        for _ in range(BID_PAGES_MAX):
            if page.next is not None:
                page = await self._query(queries.BIDS, after=page.next)
                bids += page.bids
        is_possible = all(one.token in terms.collateral and _has_numbers(one) for one in bids)
        if page.next is not None or not is_possible:
            raise NodeMisbehaved(
                self._client._nodes.endpoints[0], "bids that this network cannot have"
            )
        return sorted(bids, key=lambda one: terms.collateral.index(one.token))

    async def _staying(self, wallet: Wallet) -> list[Staying]:
        from outcry.features.loans.client.staying import staying

        return await staying(self._client, wallet)


def terms_or_refusal(genesis: NetworkGenesis) -> LoanTerms:
    """The lent token and the collateral tokens. Errors: `NoLoans`."""
    from outcry.features.loans.rules.terms import loan_terms
    from outcry.features.loans.types.errors import NoLoans

    terms = loan_terms(genesis.exchange)
    if terms is None:
        raise NoLoans
    return terms


def quote_in(view: LoansView) -> Quote:
    """The last good prices, and the present index."""
    return Quote(by_slot([asset.price for asset in view.pledges]), view.lenders.index)


def round_quote_in(view: LoansView) -> tuple[Quote, list[int]]:
    """The quote for a round, and the slots in which it has a ceiling."""
    prices = [one.price if one.ceiling is None else one.ceiling for one in view.pledges]
    unpriced = [slot for slot, one in enumerate(view.pledges) if one.ceiling is not None]
    return Quote(by_slot(prices), view.lenders.index), unpriced


def _has_numbers(*views: Struct) -> bool:
    """Whether all their numbers are in range."""
    fields = (field for view in views for field in astuple(view))
    return all(field in _NUMBERS for field in fields if isinstance(field, int))


def _is_round(view: RoundView, terms: LoanTerms) -> bool:
    return (
        all(one.token in terms.collateral for one in view.seized)
        and _has_numbers(view, *view.seized, *filter(None, [view.sale]))
        and view.time_ms in _TIMES_MS
    )


def _makes_sense(view: LoansView, terms: LoanTerms) -> bool:
    """A node's word may be untrue, which the exchange finds; but it must have a meaning."""
    tokens = view.token, view.shares, [asset.token for asset in view.pledges]
    return (
        tokens == (terms.token, terms.shares, terms.collateral)
        and _has_numbers(view.lenders, *view.pledges)
        and ONE <= view.lenders.index <= _NUMBERS.stop // 2
        and (view.watch_key is None or re.fullmatch("0x[0-9a-f]{64}", view.watch_key) is not None)
    )
