"""The steps that belong to no feature: orders, subaccounts, withdrawals and claims."""

from __future__ import annotations

from collections import Counter
from functools import partial
from typing import TYPE_CHECKING

from outcry.answers.settlement import ClaimView
from outcry.client.unwinding.draft import CLAIM_GAS, Draft, Planner, Stage, execute
from outcry.client.unwinding.plans import TRANSIT
from outcry.exchange.types.actions import Action, Cancel, CancelAll, Transfer

if TYPE_CHECKING:
    from outcry.client.base_trader import BaseTrader

_UNPAID = {
    "signed": "its rollup block is not on the chain yet",
    "committed": "its rollup block can still be disputed",
    "payable": "it is payable; if validators do not send it: outcry wallet claim --evm URL",
}


async def _orders(draft: Draft[BaseTrader]) -> None:
    for number, trader in draft.accounts.items():
        if await _cancellations(trader):
            units = draft.take(number, "orders", "", *trader.symbols())
            what = "cancel all orders and offers"
            draft.add(number, "orders", what, partial(_cancel, trader), units)
            draft.free[number].update(units)


async def _cancel(trader: BaseTrader) -> None:
    await execute(trader, *await _cancellations(trader))


async def _cancellations(trader: BaseTrader) -> list[Action]:
    """Cancel all but the exits of positions, which protect whatever the book cannot close."""
    if not (markets := await trader._order_markets()):
        return []
    positions = (await trader.perpetuals.margin()).positions if trader.perpetuals.symbols() else []
    held, waiting = {one.market for one in positions}, await trader.waiting_orders()
    exits = {one.order for one in waiting if one.reduce_only and one.market in held}
    if not exits:
        return [CancelAll(None)]
    actions: list[Action] = [
        CancelAll(trader.grid(symbol).market) for symbol in sorted({*markets.values()} - held)
    ]
    # The newest first, because cancelling an order can end those that it has placed.
    for order, symbol in sorted(markets.items(), reverse=True):
        if symbol in held and order not in exits:
            actions.append(Cancel(trader.grid(symbol).market, order))
    return actions


async def _subaccounts(draft: Draft[BaseTrader]) -> None:
    for number, trader in draft.accounts.items():
        draft.free[number].update(draft.take(number, "balance"))
        may_gain = not draft.has_all_rows and any(
            task.step.subaccount == number for task in draft.tasks
        )
        if number and ((units := +draft.free.pop(number)) or may_gain):
            what = "move the balance to the main account"
            draft.add(number, "balance", what, partial(_empty, trader), units)
            draft.free[0].update(units)


async def _empty(trader: BaseTrader) -> None:
    balances = await trader.all_balances()
    await execute(trader, *(Transfer(one.token, one.free, 0) for one in balances if one.free))


async def _withdrawals(draft: Draft[BaseTrader]) -> None:
    trader = draft.trader
    draft.free[0].update(draft.take(0, "balance"))
    for token, units in sorted((+draft.free[0]).items()):
        symbol, amount = draft.amount(token, units)
        fee = None if await trader._terms.knows_payout_fee(token) else 0  # the wallet claims it
        action = trader.withdrawal(symbol, amount, fee=fee)
        draft.add(
            0,
            "balance",
            f"withdraw {symbol} to the wallet",
            partial(_withdraw, trader, symbol, amount, fee),
            {token: units},
            costs={token: action.fee},
            gas=0 if trader.is_sent(action) else CLAIM_GAS,
            pays=token,
        )
        draft.receives[token] += units - action.fee


async def _withdraw(trader: BaseTrader, symbol: str, amount: str, fee: int | None) -> None:
    await trader.confirm(await trader.withdraw(symbol, amount, fee=fee))


async def _delays(draft: Draft[BaseTrader]) -> None:
    """Name the planned withdrawals that the next rollup block would not pay at once."""
    for token, units in sorted((+draft.free[0]).items()):
        wait = await draft.trader.withdrawal_wait(*draft.amount(token, units))
        if wait.wait_ms:
            reason = "waits for the vault's window"
            if wait.limit_wait_ms:
                reason = "held by the daily limit"
            elif wait.rollup_wait_ms > wait.window_wait_ms:
                reason = "needs a full rollup block"
            until_ms = wait.time_ms + wait.wait_ms
            draft.wait(0, TRANSIT, "planned withdrawal", {token: units}, reason, until_ms)


async def _claims(draft: Draft[BaseTrader]) -> None:
    trader, chain, units = draft.trader, draft.trader._chain, Counter[int]()
    payable: list[ClaimView] = []
    for claim in await trader.withdrawals(later=True):
        if claim.state == "paid" or (chain and await chain.is_claimed(claim.rollup, claim.index)):
            continue
        if chain and claim.state == "payable":
            payable.append(claim)
            units[claim.token] += claim.units
        else:
            reason = _UNPAID.get(claim.state, "it is not paid yet")
            until_ms = claim.final_ms if claim.state == "committed" else None
            draft.wait(0, TRANSIT, "withdrawal", {claim.token: claim.units}, reason, until_ms)
    if payable:
        run, gas = partial(_claim, trader, payable), CLAIM_GAS * len(payable)
        draft.add(0, TRANSIT, "collect withdrawals from the vault", run, units, gas=gas)
        draft.receives.update(units)


async def _claim(trader: BaseTrader, claims: list[ClaimView]) -> None:
    """Give validators time to send those that pay their fee, and claim the rest."""
    if sent := [claim for claim in claims if trader.is_sent(claim)]:
        await trader._wait_claimed(sent[0])
    await trader.claim(later=True)


PLANNERS = [
    Planner(Stage.ORDERS, ("orders",), _orders),
    Planner(Stage.SUBACCOUNTS, ("balance",), _subaccounts),
    Planner(Stage.PAYOUT, ("balance",), _withdrawals),
    Planner(Stage.PAYOUT, (TRANSIT,), _delays),
    Planner(Stage.PAYOUT, (TRANSIT,), _claims),
]
