"""A shielded wallet's shares, and what its purchases and redemptions have in common."""

import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from functools import cached_property
from typing import TypeAlias

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.faults import NodeMisbehaved
from outcry.features.funds.client.previews import tokens_of
from outcry.features.funds.lib.score import PrivacyScore, Scorer
from outcry.features.funds.types.assets import Pair
from outcry.features.funds.types.responses import FundView
from outcry.features.notes.client.faults import NoCarrier
from outcry.features.notes.client.fees import fee_allowed
from outcry.features.notes.client.pending import Begun, T
from outcry.features.notes.client.relayers import Relayer
from outcry.features.notes.client.spender import Spender
from outcry.features.notes.lib.records import Movement
from outcry.features.notes.lib.wallet import Wallet

RelayerPair: TypeAlias = tuple[Relayer, Relayer]
"""One relayer with its fee in the base token, and with that in the quote token."""


@dataclass(frozen=True)
class FundHolding:
    """A wallet's `shares` of a fund, and the units of base and quote that they would bring now."""

    fund: FundView
    shares: int
    proceeds: Pair


@dataclass(frozen=True)
class TradedShares:
    """The `shares` that were bought or redeemed, and the wallet's `movements`, oldest first.

    `begun_ms` is None unless an earlier call had begun the same: this one only did what was left.
    """

    shares: int
    movements: list[Movement]
    begun_ms: int | None


class Shareholder(Spender):
    """The methods of a shielded wallet that read its fund holdings."""

    async def fund_holdings(self) -> list[FundHolding]:
        """Return the wallet's `shares` in each `fund`, and the `proceeds` of redeeming them now.

        The proceeds are given in both of the fund's tokens.
        """
        async with self._looking() as wallet:
            held = wallet.balances()
        return [
            FundHolding(fund, shares, fund.assets().proceeds(shares))
            for fund in await self._viewer.funds.all()
            if 0 < (shares := held.get(fund.fund, 0)) <= fund.shares
        ]

    @cached_property
    def _scorer(self) -> Scorer:
        return Scorer()

    async def _scorer_for(self, wallet: Wallet, fund: FundView | None = None) -> Scorer:
        """The scorer, once it has read all that the wallet has. Use it in `Holdings.newest`.

        Errors: `NodeMisbehaved` if the log contradicts the `fund`.
        """
        scorer, own = self._scorer, {moved.entry for moved in wallet.history}
        await scorer.trail.owners.update(self._viewer.funds._query)
        await self._pool.read(lambda: scorer.catch_up(self._pool.entries, own))
        if fund and scorer.trail.pairs.get(fund.fund) != tokens_of(fund):
            raise NodeMisbehaved(
                self._nodes.endpoints[0], "a fund whose tokens do not match the log"
            )
        return scorer

    def _as_sent(self, score: PrivacyScore) -> PrivacyScore:
        """The score of a proof, which hides among nobody if the wallet's account brings it."""
        return score if self._carrying is None else PrivacyScore(1, ())

    @property
    def _now_ms(self) -> int:
        """The time for scores. A node that names a later one would take the warnings away."""
        return min(self._holdings.view.time_ms, time.time_ns() // 1_000_000)

    @asynccontextmanager
    async def _noting(self, kind: type[T], subject: str) -> AsyncIterator[Begun[T]]:
        """The wallet's turn, with the record of a trade. That stays if the body raises."""
        files, wanted = self._owner().payments, self._viewer.network + subject.encode()
        async with self._turn:
            with Begun(kind, files, self._viewing, wanted) as begun:
                yield begun
                begun.settle()

    async def _relayer_pairs(self, fund: FundView, fee_max: Amount | None) -> list[RelayerPair]:
        """The relayers for both tokens. `fee_max` is in the quote token, and scales the other's.

        Errors: `NoCarrier`, `CarrierTooDear`.
        """
        tokens, (base, quote) = self._viewer.genesis.exchange.tokens, tokens_of(fund)
        usual_base = fee_allowed(tokens[base], await self._pool.network_fee(base))
        usual = fee_allowed(tokens[quote], await self._pool.network_fee(quote))
        allowed = usual if fee_max is None else amounts.units(fee_max, tokens[quote])
        for_quote = await self._relayers(quote, allowed, None)
        for_base = await self._relayers(base, usual_base * allowed // max(1, usual), None)
        by_account = {one.account: one for one in for_base}
        pairs = [(by_account[one.account], one) for one in for_quote if one.account in by_account]
        if not pairs:
            raise NoCarrier
        return pairs


def fees_of(pair: RelayerPair) -> Pair:
    """A relayer's fee in each token."""
    base, quote = pair
    return base.fee, quote.fee
