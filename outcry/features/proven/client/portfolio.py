"""A wallet's money on its way into or out of the proven ledger, among its holdings."""

import re
from functools import partial
from typing import Final

from outcry.answers.holdings import OwnerHoldings
from outcry.client import amounts
from outcry.client.holdings.device import DeviceHolding, DevicePart
from outcry.client.holdings.transit import recent_claims
from outcry.client.trader import Trader
from outcry.features.proven.client.steps import Steps, unfinished
from outcry.features.proven.types.responses import ProvenMovementView
from outcry.features.states.types.slots import Slot
from outcry.primitives.runtime.threads import in_thread

_WITHDRAWAL: Final = "withdrawal from the proven ledger"
_MOVE: Final = re.compile(r"move (\S+) (\S+) to (proven|signed)")


async def _withdrawals(trader: Trader) -> list[ProvenMovementView]:
    """The withdrawals among the wallet's newest movements, unless they are void."""
    return [
        one
        for one in await trader.proven.history_of(trader.address, "movements")
        if isinstance(one, ProvenMovementView)
        and one.movement in ("withdrawal", "forced_withdrawal")
        and one.state != "void"
    ]


async def _not_final(trader: Trader, public: OwnerHoldings) -> list[DeviceHolding]:
    return [
        DeviceHolding("transit", _WITHDRAWAL, one.token, one.units, "until its block is final")
        for one in await _withdrawals(trader)
        if one.state != "final" and one.token is not None and one.height <= public.height
    ]


async def _on_chain(trader: Trader, _public: OwnerHoldings) -> list[DeviceHolding]:
    """Deposits that validators have not read, unclaimed payouts, and moves that are half done."""
    session, withdrawals = trader.proven._session, await _withdrawals(trader)
    begun = unfinished(trader.wallet.withdrawals, session.store)
    if not begun and all(one.state != "final" for one in withdrawals):
        return []
    state = await trader.proven.status()
    async with session.chain() as (owner, _):
        entering, unpaid = await in_thread(owner.in_transit, state.entries)
    counted = [one for one in withdrawals if one.state != "final"]
    unclaimed = [slot for slot in unpaid if not any(_pays(slot, one) for one in counted)]
    ids = {one.number: one.token for one in state.tokens}
    found = [
        DeviceHolding("transit", item, ids[slot.buys], slot.got, locked)
        for item, slots, locked in (
            ("deposit into the proven ledger", entering, "awaits the chain's finality"),
            (_WITHDRAWAL, unclaimed, "ready to be claimed"),
        )
        for slot in slots
        if slot.buys in ids
    ]
    paid = {
        (one.state_account, one.reference)
        for one in withdrawals
        if one.state == "final" and not any(_pays(slot, one) for slot in unpaid)
    }
    for intent, steps in begun:
        found += await _in_wallet(trader, intent, steps, paid)
    return found


def _pays(slot: Slot, withdrawal: ProvenMovementView) -> bool:
    is_equal = (slot.account, slot.got) == (withdrawal.state_account, withdrawal.units)
    return is_equal and (not slot.is_order or slot.rank == withdrawal.reference)


async def _in_wallet(
    trader: Trader, intent: str, steps: Steps, paid: set[tuple[int, int]]
) -> list[DeviceHolding]:
    """The money of a move that one ledger has paid out, until its deposit is signed."""
    if (move := _MOVE.fullmatch(intent)) is None:
        return []
    (token, terms), done = trader.known_tokens.find(move[2]), steps.done
    units = amounts.units(move[1], terms)
    if move[3] == "signed":
        is_paid = (done.account, done.rank) in paid
        is_sent = done.deposit is not None or trader.chain.has_begun(token, units, trader.address)
    else:
        claims = await recent_claims(trader) if done.nonce else []
        later = (one for one in claims if one.rollup > done.rollup and one.state == "paid")
        is_paid = done.is_paid or any(
            (one.token, one.units - one.fee) == (token, units) for one in later
        )
        is_sent = any(steps.records.glob("*.json"))
    item, locked = f"move to the {move[3]} ledger", "in your wallet until the move goes on"
    return [DeviceHolding("transit", item, token, units, locked)] if is_paid and not is_sent else []


def device_parts(trader: Trader) -> list[DevicePart]:
    """Return the parts of an owner's holdings that only its device can read."""
    return [
        DevicePart("withdrawals from the proven ledger", partial(_not_final, trader)),
        DevicePart("moves and unclaimed payouts of the proven ledger", partial(_on_chain, trader)),
    ]
