"""Buys shares from notes, once: all attempts at a purchase spend the same notes."""

import dataclasses
from collections.abc import Sequence
from typing import Final

import trio
from msgspec.structs import replace

from outcry.client.amounts import Amount
from outcry.features.funds.client.faults import PurchaseThroughVault
from outcry.features.funds.client.previews import (
    FundApproval,
    FundPreview,
    PurchaseRequest,
    check_shares,
    limit_needed,
    purchase_warnings,
    tokens_of,
)
from outcry.features.funds.client.shareholder import RelayerPair, Shareholder, TradedShares, fees_of
from outcry.features.funds.client.viewer import SLIPPAGE_PERCENT
from outcry.features.funds.lib.drafts import Outlay, draft_purchase
from outcry.features.funds.lib.planning import PurchasePlan, offer_for, plan_purchase
from outcry.features.funds.lib.score import Outflow
from outcry.features.funds.types.actions import BuyShares
from outcry.features.funds.types.assets import Pair
from outcry.features.funds.types.responses import FundView
from outcry.features.notes.client.faults import NotesTooSmall
from outcry.features.notes.client.pending import Begun
from outcry.features.notes.client.relayers import Relayer
from outcry.features.notes.client.spending import RECENT_S, StepRunner
from outcry.features.notes.lib.faults import NoteGone, NotEnough
from outcry.features.notes.lib.planning import Payment, Plan, Step, most
from outcry.features.notes.lib.records import GIVEN_UP, Kind, common_origin
from outcry.primitives.codec import Record

_NO_ORIGIN: Final = (
    "no one account has shielded enough of both tokens, so the shares and their proceeds will have "
    "no origin, and no association proof"
)


class _Purchase(Record):
    """A purchase that may be executed: it spends the notes of two `steps`."""

    fund: int
    shares: int
    steps: list[Step]

    @property
    def places(self) -> list[int]:
        return [place for step in self.steps for place in step.places]


class ShareBuyer(Shareholder):
    """The methods of a shielded wallet that buy fund shares."""

    async def buy_shares(
        self,
        fund: int,
        amount: Amount,
        token: str | None = None,
        *,
        slippage_percent: Amount = SLIPPAGE_PERCENT,
        fee_max: Amount | None = None,
        approve: FundApproval | None = None,
        fair_price: Amount | None = None,
    ) -> TradedShares:
        """Buy a standard number of fund shares, paying with notes of both of the fund's tokens.

        If you pass `token`, this buys the largest standard size that is worth at most `amount` of
        that token. "all" buys the largest size that you can pay. `fee_max` is in the quote token.

        The pool must be within 5% of the signed price, or of your own `fair_price`. No price of a
        share is signed, so only a development chain takes a number of shares without `token`.

        Before anything is sent, `approve` is called with a `FundPreview` of the `amounts`, `fees`,
        `score` and `warnings`, and can raise an exception to abort. Like `pay`, this call is safe
        to retry.

        Errors: any error from `pay`; `UnknownFund`, `SharesNotStandard`, `FundUnavailable`,
        `DepositTooSmall`, `PurchaseThroughVault`, `LimitNeeded`; E969 if the slippage limit is
        exceeded.
        """
        request = PurchaseRequest.read(self._viewer, fund, amount, token, slippage_percent)
        request = request._replace(fair_price=fair_price)
        if self._carrying is not None and self._carrying._is_insisting:
            raise PurchaseThroughVault("a purchase from notes is too long for the vault")
        async with self._noting(_Purchase, f"purchase {request.subject}") as begun:
            if bought := await self._bought(begun):
                return bought
            view = await self._viewer.funds.get(fund)
            relayers = await self._relayer_pairs(view, fee_max)
            fees, runner = fees_of(relayers[0]), StepRunner(*self._parts(), begun)
            funds = await self._spendable(view, fees)
            shares = request.shares(view, funds) if begun.step is None else begun.step.shares
            offer = offer_for(view.assets(), shares, request.slippage_ppm)
            needed = await limit_needed(self._viewer, self._wallet, request, view, offer)
            if approve is not None:
                shown = await self._preview_purchase(request, view, shares, offer, fees, begun.step)
                approve(dataclasses.replace(shown, needs_limit=needed))
            if needed is not None:
                self._viewer._limits.confirm(needed)
            while not (bought := await self._bought(begun)):
                plans = (await self._plan_purchase(request, view, offer, fees, begun.step)).plans
                if merges := [side for side, one in enumerate(plans) if one.proofs > 1]:
                    await runner.take(plans[merges[0]], [pair[merges[0]] for pair in relayers])
                else:
                    begun.begin(purchase := _Purchase(fund, shares, [one.step for one in plans]))
                    await self._send_purchase(runner, purchase, offer, relayers)
            return bought

    async def _spendable(self, fund: FundView, fees: Pair) -> Pair:
        """What the notes can offer of a fund's tokens, after the fees."""
        async with self._holdings.newest(RECENT_S) as wallet:
            notes = wallet.notes()
        return most(notes, fund.base_token, fees[0]), most(notes, fund.quote_token, fees[1])

    async def _bought(self, begun: Begun[_Purchase]) -> TradedShares | None:
        """The result of the begun purchase. It is forgotten if its notes went to something else."""
        async with self._looking() as wallet:
            if (purchase := begun.step) is None:
                return None
            entries = {moved.entry for moved in map(wallet.spender, purchase.places) if moved}
            movements = [moved for moved in wallet.history if moved.entry in entries]
        wanted = Kind.BOUGHT, purchase.fund, purchase.shares
        if any((moved.kind, moved.token, moved.units) == wanted for moved in movements):
            return TradedShares(purchase.shares, movements, begun.since_ms)
        if movements:
            begun.end()
        return None

    async def _plan_purchase(
        self,
        request: PurchaseRequest,
        fund: FundView,
        offer: Pair,
        fees: Pair,
        begun: _Purchase | None,
    ) -> PurchasePlan:
        """Plan with the notes of the `begun` purchase, or with all. Errors: `NotesTooSmall`."""
        async with self._holdings.newest(RECENT_S) as wallet:
            notes = wallet.notes()
        dues = [Payment(*due, wallet.address) for due in zip(tokens_of(fund), offer, strict=True)]
        base, quote = (most(notes, due.token, fee) for due, fee in zip(dues, fees, strict=True))
        for due, limit in zip(dues, (base, quote), strict=True):
            if due.units > limit:
                advice = request.advice(fund, (base, quote), "add some with: outcry private shield")
                raise NotesTooSmall(
                    f"the shares cost up to {self._text(due.token, due.units)}, and notes have "
                    f"{self._text(due.token, limit)} after fees; {advice}"
                )
        fresh = plan_purchase(notes, dues, fees)
        if begun is None:
            return fresh
        notes = [note for note in notes if note.place in begun.places]
        for side, step in enumerate(begun.steps):
            if offer[side] > most(notes, step.token, fees[side]):
                # Other notes may be taken only once these are gone, and a merge sees to that.
                merge, rest = Step(step.token, step.places, fees[side]), fresh.plans[side]
                fresh.plans[side] = Plan(merge, rest.proofs + 1, rest.fees + merge.fee)
                return fresh
        plans = [Plan(step, 1, fee) for step, fee in zip(begun.steps, fees, strict=True)]
        return PurchasePlan(plans, common_origin(notes))

    async def _preview_purchase(
        self,
        request: PurchaseRequest,
        fund: FundView,
        shares: int,
        offer: Pair,
        fees: Pair,
        begun: _Purchase | None,
    ) -> FundPreview:
        (base, quote), origin = await self._plan_purchase(request, fund, offer, fees, begun)
        public = zip(tokens_of(fund), offer, fees, strict=True)
        outflows = [Outflow(token, units + fee, fee) for token, units, fee in public]
        async with self._holdings.newest(RECENT_S) as wallet:
            score = (await self._scorer_for(wallet, fund)).purchase(outflows, self._now_ms)
        warnings = [*purchase_warnings(fund), *[_NO_ORIGIN] * (origin == GIVEN_UP)]
        cost = fund.assets().cost(shares)
        due, check = (base.fees, quote.fees), await check_shares(self._viewer, fund, shares)
        return FundPreview(
            fund, [shares], cost, due, self._as_sent(score), warnings, offer, price_check=check
        )

    async def _send_purchase(
        self,
        runner: StepRunner[_Purchase],
        purchase: _Purchase,
        offer: Pair,
        relayers: Sequence[RelayerPair],
    ) -> None:
        fees = {pair[-1]: fees_of(pair) for pair in relayers}

        async def prove(relayer: Relayer) -> BuyShares | None:
            parts = zip(purchase.steps, fees[relayer], offer, strict=True)
            outlays = [Outlay(replace(step, fee=fee), units) for step, fee, units in parts]
            terms = purchase.fund, purchase.shares, outlays, await runner.binding(relayer)
            async with self._holdings.newest(RECENT_S) as wallet:
                try:
                    made = await trio.to_thread.run_sync(draft_purchase, wallet, runner.key, *terms)
                except (NoteGone, NotEnough):
                    return None
            return made.action([await runner.prove(one) for one in made.drafts])

        await runner.carry(purchase.places, list(fees), prove)
