"""The steps that pay an owner's proven balances to the wallet."""

from collections import Counter
from functools import partial

from outcry.client.trader import Trader
from outcry.client.unwinding.draft import CLAIM_GAS, NOTHING, Draft, Planner, Stage, execute
from outcry.client.unwinding.plans import TRANSIT
from outcry.features.proven.types.actions import CancelProven
from outcry.features.proven.types.responses import ProvenMovementView
from outcry.features.states.holder.signing import payment_fee_max
from outcry.primitives.runtime.threads import in_thread

_WHAT = "proven balance"
_BY_CONTRACT = "only the contract can pay it; see: outcry state exit --help"


async def _held(draft: Draft[Trader]) -> Counter[int]:
    """Return the units in all of the owner's proven accounts."""
    held = draft.take(0, "proven", locked=True)
    if not draft.has_all_rows:
        for account in await draft.trader.proven.accounts_of(draft.trader.address):
            for one in account.balances:
                if one.token is not None:
                    held[one.token] += one.free + one.reserved
    return +held


async def _balances(draft: Draft[Trader]) -> None:
    trader = draft.trader
    if not (held := await _held(draft)):
        return
    state, accounts = await trader.proven.status(), await trader.proven.accounts_of(trader.address)
    if state.is_abandoned or not (accounts and draft.accounts):
        draft.wait(0, "proven", _WHAT, held, _BY_CONTRACT)
        return
    if state.waiting:
        reason = f"proven markets wait, because {state.waiting}"
        draft.wait(0, "proven", _WHAT, held, reason, needs_key=True)
        return
    own = accounts[-1]  # the SDK signs only for the newest
    if own.open_orders:
        cancel = partial(execute, trader, CancelProven(own.state_account, None))
        draft.add(0, "proven", "cancel the orders in proven markets", cancel)
    for listed in state.tokens:
        token = listed.token
        if units := sum(one.free + one.reserved for one in own.balances if one.token == token):
            held[token] -= units
            _plan_withdrawal(draft, token, units, listed.fee_units)
    if +held:
        draft.wait(0, "proven", f"{_WHAT} of an earlier account", +held, _BY_CONTRACT)


def _plan_withdrawal(draft: Draft[Trader], token: int, units: int, fee: int) -> None:
    """The fee is a node's word, so it keeps the limit of any other withdrawal."""
    symbol, fee_text = draft.amount(token, fee)
    if units <= fee:
        draft.wait(0, "proven", _WHAT, {token: units}, "worth less than the fee for moving it")
    elif fee > payment_fee_max(draft.trader.known_tokens.find(symbol)[1], units - fee, None):
        reason = f"its fee is high; use: outcry proven withdraw all {symbol} --max-fee {fee_text}"
        draft.wait(0, "proven", _WHAT, {token: units}, reason, needs_key=True)
    else:
        what = f"withdraw {symbol} from the proven ledger to the wallet"
        run = partial(_withdraw, draft, token, fee)
        draft.add(0, "proven", what, run, {token: units}, costs={token: fee})
        draft.receives[token] += units - fee


async def _withdraw(draft: Draft[Trader], token: int, fee: int) -> None:
    """Withdraw the whole balance, which cannot be paid twice whatever an earlier call has sent."""
    proven = draft.trader.proven
    units = sum(one.free + one.reserved for one in await proven.balances() if one.token == token)
    if units > fee:
        await proven.withdraw(*draft.amount(token, units - fee), another=True)


async def _payouts(draft: Draft[Trader]) -> None:
    trader, has_final = draft.trader, False
    for one in await trader.proven.history_of(trader.address, "movements"):
        if isinstance(one, ProvenMovementView) and one.movement.endswith("withdrawal"):
            has_final |= one.state == "final"
            if one.state not in ("final", "void"):
                units = NOTHING if one.token is None else {one.token: one.units}
                draft.wait(0, TRANSIT, "proven withdrawal", units, "until its block is proved")
    if has_final and trader._chain is not None:
        async with trader.proven._session.chain() as (owner, _):
            count = await in_thread(owner.count_claims)
        if count:
            what = "collect payouts from the proven ledger's contract"
            draft.add(0, TRANSIT, what, trader.proven.claim, gas=count * CLAIM_GAS)


PLANNERS = [
    Planner(Stage.RELEASE, ("proven",), _balances, outlasts_closing=True),
    Planner(Stage.PAYOUT, (TRANSIT,), _payouts),
]
