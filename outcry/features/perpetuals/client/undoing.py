"""A parent order with its margin and leverage, which `Leveraged` would not take back."""

from typing import TYPE_CHECKING, NamedTuple

from outcry.client.amounts import Grid
from outcry.client.envelopes.refusals import FUNDS, order_of
from outcry.client.envelopes.submission import Submission
from outcry.client.faults import ClientFault, OrderRejected, RefusedByNode
from outcry.exchange.types.actions import Action
from outcry.features.perpetuals.types.actions import AddMargin, Leveraged, RemoveMargin, SetLeverage
from outcry.features.perpetuals.types.errors import MarginShort

if TYPE_CHECKING:
    from outcry.client.trader import Trader


class _Step(NamedTuple):
    """An `action` before the order, the one that reverses it, and its effect in words."""

    action: Action
    reverse: Action
    effect: str


async def place_or_undo(trader: "Trader", grid: Grid, action: Leveraged) -> Submission:
    """Send the parts of `action` in one envelope; if the order is refused, reverse the others.

    Errors: `RefusedByNode` before anything is sent; those of `Trader.confirm`, with notes.
    """
    steps = await _steps(trader, grid, action)
    if not steps:
        return await trader.batch([action.order])
    await _check_order(trader, action)
    sent = await trader.batch([*(step.action for step in steps), action.order])
    try:
        await trader.confirm(sent)
    except OrderRejected as fault:
        refused = dict(fault.rejections)
        if len(steps) in refused:
            done = [step for place, step in enumerate(steps) if place not in refused]
            fault.__notes__ = [await _undo(trader, step) for step in reversed(done)]
        else:
            fault.add_note("the order is placed, so do not repeat it")
        raise
    return sent


async def _steps(trader: "Trader", grid: Grid, action: Leveraged) -> list[_Step]:
    """The changes of margin and leverage that go before the order.

    Errors: `RefusedByNode` if the dollars are not free.
    """
    margin, steps = await trader.perpetuals.margin(), []
    if action.units:
        money = margin.token, action.units
        if (await trader.account(trader.address)).free(margin.token) < action.units:
            raise RefusedByNode(FUNDS, *await trader._shortfall(*money, into=trader.perpetuals))
        effect = f"the added margin of {grid.money_text(action.units)}"
        steps.append(_Step(AddMargin(*money), RemoveMargin(*money), effect))
    old, new = margin.leverage[grid.symbol], action.leverage
    if old != new:
        effect = f"the change of leverage from {old}x to {new}x"
        steps.append(_Step(SetLeverage(grid.market, new), SetLeverage(grid.market, old), effect))
    return steps


async def _check_order(trader: "Trader", action: Leveraged) -> None:
    """Preview the order at its leverage. Errors: `RefusedByNode` if it would be refused."""
    if (order := order_of(action)) is None:
        return
    preview = await trader.perpetuals.preview(order, action.leverage)
    is_covered = action.units > 0 and preview.after.free + action.units >= 0
    if (refusal := preview.refusal) and not (refusal.code == MarginShort.code and is_covered):
        raise RefusedByNode(refusal.code, refusal.message, refusal.next)


async def _undo(trader: "Trader", step: _Step) -> str:
    """Reverse a step, and say whether that succeeded."""
    try:
        await trader.confirm(await trader.batch([step.reverse]))
    except ClientFault as fault:
        return f"{step.effect} could not be taken back ({fault.code}); see: outcry position list"
    return f"{step.effect} was taken back"
