"""The steps that end an owner's bids, lending and loans."""

from functools import partial
from typing import Final

from outcry.client.trader import Trader
from outcry.client.transport.polling import poll
from outcry.client.unwinding.draft import Draft, Planner, Stage
from outcry.client.unwinding.plans import BELOW_FEE
from outcry.features.loans.rules.terms import loan_terms
from outcry.features.loans.types.actions import Bid
from outcry.features.loans.types.responses import LoansView, PledgeView
from outcry.features.notes.client.moving import PlannedNotes, planned_notes, spend_all
from outcry.features.notes.lib.changes import standard_parts
from outcry.features.notes.lib.positions import OwnPosition
from outcry.primitives.notes import cover

INTEREST_PARTS: Final = 1_000  # one in so many of a debt is set aside for interest until its step
SHIELDED_DEADLINE_S: Final = 60.0  # until the log has a new note; then the repayment fails

_LINKED: Final = "the times and amounts of these steps link your lending and loans to this account"


async def _bids(draft: Draft[Trader]) -> None:
    holders = draft.holders("orders")
    bids = await draft.trader.loans.bids() if holders else []
    for number, trader in holders:
        own, item = f"0x{trader.address.hex()}", "bids for seized collateral"
        if actions := [Bid(one.token, 0, 0) for one in bids if one.account == own]:
            units = draft.take(number, "orders", item)
            draft.release(number, "orders", f"cancel the {item}", units, *actions)


async def _loans(draft: Draft[Trader]) -> None:
    terms = loan_terms(draft.trader.genesis.exchange)
    if terms is not None and (notes := await planned_notes(draft)) is not None:
        await _Loans(draft, notes, await draft.trader.loans(), terms.dollar).plan()


class _Loans:
    """Plans redemptions and repayments. `_cash` is what lenders can redeem after those so far."""

    def __init__(
        self, draft: Draft[Trader], notes: PlannedNotes, view: LoansView, dollar: int
    ) -> None:
        self._draft, self._notes, self._view, self._dollar = draft, notes, view, dollar
        self._token, self._fee, self._cash = view.token, notes.fee(view.token), view.lenders.cash
        self._lent = view.lenders.units_for(notes.units[view.shares])

    async def plan(self) -> None:
        """Redeem first, which helps to repay. If lenders wait or the pool lacks the cash, that may
        fail, so it comes after all repayments that do not need its money."""
        if self._lent <= self._cash and not self._view.are_lenders_waiting:
            self._plan_redemption()
        async with self._notes.wallet._looking() as wallet:
            positions = wallet.positions()
        unpaid = []
        for one in positions:
            if self._plan_closing(one):
                unpaid.append(one)
        for one in unpaid:
            self._plan_redemption()
            if missing := self._plan_closing(one):
                symbol, amount = self._draft.amount(self._token, missing)
                reason = f"it can be liquidated until it is repaid; deposit {amount} {symbol} first"
                collateral = {asset.token: units for asset, units in self._collateral(one)}
                self._draft.wait(0, "loan", f"collateral of loan {one.number}", collateral, reason)
        self._plan_redemption()
        if lent := self._lent:
            reason = BELOW_FEE if lent <= self._fee else "until borrowers repay, or others lend"
            self._draft.wait(0, "lending", "lent money", {self._token: lent}, reason)

    def _collateral(self, position: OwnPosition) -> list[tuple[PledgeView, int]]:
        slots = zip(self._view.pledges, position.now.pledges, strict=False)
        return [(asset, units) for asset, units in slots if units]

    def _plan_closing(self, position: OwnPosition) -> int:
        """Repay a loan and take out its collateral, or return the units that are missing."""
        number, debt = position.number, position.now.debt
        if missing := debt and self._plan_repayment(number, debt):
            return missing
        for asset, units in self._collateral(position):
            self._plan_take_out(number, asset.token, units, asset.take_out_surcharge)
        return 0

    def _plan_redemption(self) -> None:
        """Redeem as much of the lent money as the pool has cash for."""
        draft, token, redeem, lent = self._draft, self._token, self._notes.wallet.redeem, self._lent
        units = lent if lent <= self._cash else self._cash - self._fee - 1  # shares round up
        if units <= self._fee:
            return
        send = partial(redeem, "all" if units == lent else draft.amount(token, units)[1])
        run = partial(spend_all, send) if units == lent else send
        what, costs = "redeem the lent money", {token: self._fee}
        draft.add(0, "lending", what, run, {token: units}, costs=costs, privacy=_LINKED)
        self._notes.gain(token, units - self._fee)
        self._lent -= units
        self._cash -= units

    def _plan_repayment(self, number: int, shares: int) -> int:
        """Repay from notes, and shield what they lack. Return the units that are still missing."""
        draft, notes, token = self._draft, self._notes, self._token
        debt = -cover.debt_units(-shares, self._view.lenders.index)
        parts = len(list(standard_parts(shares, self._dollar)))
        fees = self._fee * (parts + notes.counts[token])  # notes may have to be merged
        # What is left over must be worth the fee of unshielding it.
        needed = debt + debt // INTEREST_PARTS + fees + 2 * self._fee
        what = f"repay loan {number}"
        if short := max(0, needed - notes.units[token]):
            shielding = notes.pool.tokens[token].fee
            if (missing := short + shielding - draft.free[0][token]) > 0:
                return missing
            draft.free[0][token] -= short + shielding
            notes.inflow[token] += short
            notes.gain(token, short + shielding)
            what, fees = f"{what}, with money from the main account", fees + shielding
        run, costs = partial(self._repay, number, needed if short else 0), {token: fees}
        draft.add(0, "loan", what, run, {token: debt}, costs=costs, privacy=_LINKED, needs=token)
        notes.units[token] -= debt + fees
        self._cash += debt
        return 0

    async def _repay(self, number: int, needed: int) -> None:
        trader, wallet = self._draft.trader, self._notes.wallet

        async def held() -> int:
            return sum(one.units for one in await wallet.balances() if one.token == self._token)

        async def is_covered() -> bool | None:
            return await held() >= needed or None

        if (short := needed - await held()) > 0:
            amount = self._draft.amount(self._token, short)
            await trader.confirm(await trader.notes.shield(*amount))
            await poll(is_covered, SHIELDED_DEADLINE_S)
        await spend_all(partial(wallet.repay, "all", position=number))

    def _plan_take_out(self, number: int, token: int, units: int, surcharge: int) -> None:
        draft, fee = self._draft, self._notes.fee(token) + surcharge
        symbol, item = draft.amount(token, units)[0], f"collateral of loan {number}"
        if units <= fee:
            draft.wait(0, "loan", item, {token: units}, BELOW_FEE)
            return
        send = partial(self._notes.wallet.take_out, symbol, "all", position=number)
        what, run = f"take out the {symbol} {item}", partial(spend_all, send)
        draft.add(0, "loan", what, run, {token: units}, costs={token: fee}, privacy=_LINKED)
        self._notes.gain(token, units - fee)


PLANNERS = [
    Planner(Stage.ORDERS, ("orders",), _bids),
    Planner(Stage.LOANS, ("lending", "loan"), _loans),
]
