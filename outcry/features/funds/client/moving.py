"""The steps that free an owner's tickets and shares."""

from collections import Counter
from functools import partial

from outcry.client.trader import Trader
from outcry.client.unwinding.draft import Draft, Planner, Stage
from outcry.client.unwinding.plans import BELOW_FEE
from outcry.features.funds.lib.planning import redemption_parts
from outcry.features.funds.types.actions import CancelTicket
from outcry.features.funds.types.responses import FundView
from outcry.features.notes.client.moving import PlannedNotes, planned_notes

_LINKED = "the times and amounts of these steps link your shares of funds to this account"


async def _tickets(draft: Draft[Trader]) -> None:
    for number, trader in draft.holders("fund"):
        for one in await trader.funds.tickets():
            item = f"ticket {one.ticket} for fund {one.fund}"
            units = draft.take(number, "fund", item)
            draft.release(number, "fund", f"cancel {item}", units, CancelTicket(one.ticket))


async def _shares(draft: Draft[Trader]) -> None:
    if (notes := await planned_notes(draft)) is not None:
        for one in await notes.wallet.fund_holdings():
            await _plan_redemption(draft, notes, one.fund)


async def _plan_redemption(draft: Draft[Trader], notes: PlannedNotes, fund: FundView) -> None:
    """Redeem the parts that are worth their fee, as far as the fund's daily limit allows."""
    tokens, item = (fund.base_token, fund.quote_token), f"shares of fund {fund.fund}"
    async with notes.wallet._looking() as wallet:
        own = wallet.notes(fund.fund)
    units, fees, tiny, late = (Counter[int]() for _ in range(4))
    shares = 0
    for part in redemption_parts(own, sum(note.units for note in own)):
        proceeds = dict(zip(tokens, fund.assets().proceeds(part), strict=True))
        payer = next((one for one in reversed(tokens) if proceeds[one] > notes.fee(one)), None)
        if payer is None:
            tiny.update(proceeds)
        elif fund.redeemable is not None and shares + part > fund.redeemable:
            late.update(proceeds)
        else:
            shares += part
            units.update(proceeds)
            fees[payer] += notes.fee(payer)
    if shares:
        run = partial(notes.wallet.redeem_shares, fund.fund, shares if late else "all", pause_s=0)
        draft.add(0, "fund", f"redeem {item}", run, units, costs=fees, privacy=_LINKED)
        notes.inflow.update(units)
        for token, gained in (units - fees).items():
            notes.gain(token, gained)
    if tiny:
        draft.wait(0, "fund", item, tiny, BELOW_FEE)
    if late:
        reason = "the fund's daily limit; a smaller part may fit: outcry fund redeem"
        draft.wait(0, "fund", item, late, reason)


PLANNERS = [Planner(Stage.ORDERS, ("fund",), _tickets), Planner(Stage.SHARES, ("fund",), _shares)]
