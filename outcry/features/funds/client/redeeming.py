"""Redeems shares in standard sizes, once: all attempts at a part spend the same note."""

from fractions import Fraction
from math import ceil, inf
from random import SystemRandom
from typing import Final

import trio
from msgspec.structs import replace

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.transport.polling import poll
from outcry.features.funds.client.faults import SharesUnfit
from outcry.features.funds.client.previews import FundApproval, FundPreview, check_shares, tokens_of
from outcry.features.funds.client.shareholder import Shareholder, TradedShares, fees_of
from outcry.features.funds.client.sizes import part_of, read_part
from outcry.features.funds.lib.drafts import Outlay, draft_redemption
from outcry.features.funds.lib.planning import redemption_parts, standard_sizes
from outcry.features.funds.types.actions import RedeemShares
from outcry.features.funds.types.assets import Pair
from outcry.features.funds.types.errors import FundLimitReached
from outcry.features.funds.types.responses import FundView
from outcry.features.funds.types.terms import ROOT_AGE_MS_MIN
from outcry.features.notes.client.faults import Overtaken
from outcry.features.notes.client.pending import Begun
from outcry.features.notes.client.relayers import Relayer
from outcry.features.notes.client.spending import RECENT_S, StepRunner
from outcry.features.notes.lib.drafts import RelayBinding
from outcry.features.notes.lib.planning import Step
from outcry.primitives.codec import Record
from outcry.primitives.liquidity.arithmetic import BASE, QUOTE
from outcry.primitives.notes.entries import NO_RECIPIENT, leaves_of

PAUSE_S: Final = 600.0  # the longest random pause between two parts, unless the caller names one
ROOT_DEADLINE_S: Final = 180.0  # then the proof is sent, whatever time a node names

AGEING: Final = "waiting until the tree of notes is a minute old"
PAUSING: Final = "pausing before the next part"


class _Redemption(Record):
    """The `parts` of a redemption, and the `places` of the notes of those that were begun."""

    parts: list[int]
    places: list[int]


class ShareRedeemer(Shareholder):
    """The methods of a shielded wallet that redeem fund shares."""

    async def redeem_shares(
        self,
        fund: int,
        shares: Amount,
        *,
        pause_s: float = PAUSE_S,
        fee_max: Amount | None = None,
        approve: FundApproval | None = None,
    ) -> TradedShares:
        """Redeem a number of shares, a part such as "25%", or "all", for notes of both tokens.

        The shares are split into standard sizes. Each part waits up to a minute and pays its own
        fee, with a random pause of up to `pause_s` seconds between parts. `fee_max` and `approve`
        work as in `buy_shares`. This call is safe to retry.

        Errors: any error from `pay`; `UnknownFund`, `SharesUnfit`, `FundLimitReached`, `Overtaken`.
        """
        wanted = read_part(shares)
        pause_ms = amounts.milliseconds(pause_s)
        async with self._noting(_Redemption, f"redemption {fund} {wanted}") as begun:
            if wanted is None:  # the notes say what is left of all
                begun.end()
            entries = await self._redeemed(begun)
            goal, first = begun.step, len(entries)
            if goal is None or first < len(goal.parts):
                view = await self._viewer.funds.get(fund)
                fees = fees_of((await self._relayer_pairs(view, fee_max))[0])
                goal = goal or _Redemption(await self._parts_of(view, wanted, fees), [])
                if approve is not None:
                    approve(await self._preview_redemption(view, goal.parts[first:], fees))
            for number in range(first, len(goal.parts)):
                if number > first:
                    await self._pause(SystemRandom().uniform(0, pause_ms / 1_000))
                if number == len(goal.places):
                    place = await self._place_for(fund, goal.parts[number], begun)
                    begun.begin(goal := replace(goal, places=[*goal.places, place]))
                part = Outlay(Step(fund, [goal.places[number]], 0), goal.parts[number])
                await self._send_redemption(StepRunner(*self._parts(), begun), part, fee_max)
                entries = await self._redeemed(begun)
            async with self._holdings.newest(inf) as wallet:
                movements = [moved for moved in wallet.history if moved.entry in entries]
            return TradedShares(sum(goal.parts), movements, begun.since_ms)

    async def _redeemed(self, begun: Begun[_Redemption]) -> list[int]:
        """The entries of the parts that are done. Errors: `Overtaken`, which ends the record."""
        goal = begun.step or _Redemption([], [])
        async with self._looking() as wallet:
            done = list(filter(None, map(wallet.spender, goal.places)))
        if [moved.units for moved in done] != goal.parts[: len(done)]:
            begun.end()
            raise Overtaken
        return [moved.entry for moved in done]

    async def _parts_of(
        self, fund: FundView, wanted: int | Fraction | None, fees: Pair
    ) -> list[int]:
        """The sizes for some shares, or for all that are worth a fee.

        Errors: `SharesUnfit`, `FundLimitReached`.
        """
        async with self._holdings.newest(RECENT_S) as wallet:
            notes = wallet.notes(fund.fund)
        held = sum(note.units for note in notes)
        asked = part_of(held, wanted) if isinstance(wanted, Fraction) else wanted or held
        allowed = held if fund.redeemable is None else min(held, fund.redeemable)

        def worth_a_fee(shares: int) -> list[int]:
            sizes = redemption_parts(notes, shares)
            return [size for size in sizes if _fee_side(fund, size, fees) is not None]

        def advice() -> str:
            totals = (
                sum(worth_a_fee(min(one, allowed))) for one in (asked, *sorted(standard_sizes()))
            )
            return next((f"; try {total} shares" for total in totals if total), "")

        if not 0 < asked <= held:
            raise SharesUnfit(f"your notes hold {held} shares of fund {fund.fund}{advice()}")
        parts = worth_a_fee(asked)
        if not parts or (isinstance(wanted, int) and sum(parts) < asked):
            raise SharesUnfit(f"a part of these shares would bring less than its fee{advice()}")
        if sum(parts) > allowed:
            raise FundLimitReached(f"only {allowed} shares of the fund may leave now{advice()}")
        return parts

    async def _place_for(self, fund: int, shares: int, begun: Begun[_Redemption]) -> int:
        """The smallest note with these shares. Errors: `Overtaken`, which ends the record."""
        async with self._holdings.newest(RECENT_S) as wallet:
            notes = [note for note in wallet.notes(fund) if note.units >= shares]
        if not notes:
            begun.end()
            raise Overtaken
        return min(notes, key=lambda note: note.units).place

    async def _preview_redemption(
        self, fund: FundView, parts: list[int], fees: Pair
    ) -> FundPreview:
        """The preview with the score of the part that hides worst."""
        async with self._holdings.newest(RECENT_S) as wallet:
            scorer = await self._scorer_for(wallet, fund)
            scores = [scorer.redemption(fund.fund, part, self._now_ms) for part in parts]
        score = self._as_sent(min(scores, key=lambda one: one.owners))
        sides = [_fee_side(fund, part, fees) for part in parts]
        due = sides.count(BASE) * fees[BASE], sides.count(QUOTE) * fees[QUOTE]
        check = await check_shares(self._viewer, fund, -sum(parts))
        return FundPreview(
            fund, parts, _proceeds(fund, sum(parts)), due, score, [], price_check=check
        )

    async def _send_redemption(
        self, runner: StepRunner[_Redemption], part: Outlay, fee_max: Amount | None
    ) -> None:
        """Fix the root, and wait. Only then bind the proof: its last height counts from there."""
        unbound = RelayBinding(self._viewer.network, NO_RECIPIENT, 0)
        await self._prover.ready()
        async with self._holdings.newest(inf) as wallet:
            if any(map(wallet.spender, part.step.places)):
                return
            made = draft_redemption(wallet, runner.key, part, 0, unbound)
            newest_first = map(self._pool.entry, reversed(range(wallet.entries)))
            root_ms = next(filter(leaves_of, newest_first)).time_ms
        await poll(lambda: self._is_old(root_ms), ROOT_DEADLINE_S)
        fund = await self._viewer.funds.get(part.step.token)
        relayers = await self._relayer_pairs(fund, fee_max)
        if (side := _fee_side(fund, part.units, fees_of(relayers[0]))) is None:
            raise SharesUnfit(f"a part of {part.units} shares would bring less than its fee")
        fee_token = tokens_of(fund)[side]

        async def prove(relayer: Relayer) -> RedeemShares:
            bound = made.bound(await runner.binding(relayer), relayer.fee, fee_token)
            return bound.action([await runner.prove(*bound.drafts)])

        await runner.carry(part.step.places, [pair[side] for pair in relayers], prove)

    async def _is_old(self, root_ms: int) -> bool | None:
        age_ms = (await self._viewer.notes.pool()).time_ms - root_ms
        if age_ms >= ROOT_AGE_MS_MIN:
            return True
        self._progress(AGEING, max(0, age_ms) // 1_000, ROOT_AGE_MS_MIN // 1_000)
        return None

    async def _pause(self, seconds: float) -> None:
        for done in range(ceil(seconds)):
            self._progress(PAUSING, done, ceil(seconds))
            await trio.sleep(min(1, seconds - done))


def _proceeds(fund: FundView, shares: int) -> Pair:
    """Nothing if a node that lags shows a fund without these shares."""
    return fund.assets().proceeds(shares) if shares <= fund.shares else (0, 0)


def _fee_side(fund: FundView, shares: int, fees: Pair) -> int | None:
    """The token whose proceeds pay the fee: the quote token if it can; None if neither can."""
    proceeds = _proceeds(fund, shares)
    return next((side for side in (QUOTE, BASE) if proceeds[side] > fees[side]), None)
