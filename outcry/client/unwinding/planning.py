"""Makes a plan from the present state, with the planners of all features."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import cache, partial
from hashlib import blake2b
from typing import TYPE_CHECKING, Final

from outcry.answers.holdings import HoldingRow
from outcry.client.evm.payable import check_vault_runs
from outcry.client.faults import NOT_FOUND, ClientFault, NodeUnreachable, RefusedByNode
from outcry.client.unwinding import accounts
from outcry.client.unwinding.draft import NOTHING, Draft, Planner, Stage, Stages
from outcry.client.unwinding.plans import TRANSIT, NotOwnAccounts, WithdrawalPlan
from outcry.client.viewer import Viewer
from outcry.client.views import AccountView
from outcry.client.wallet import SCOPE_DEFAULT, Wallet
from outcry.evm.sending import FEE
from outcry.exchange.envelope import Scope
from outcry.exchange.types.faults import UnknownAccount
from outcry.features.parts.client import ClientPart
from outcry.primitives.faults import Fault

if TYPE_CHECKING:
    from outcry.client.base_trader import BaseTrader

TEMPORARY_KEY_S: Final = 3_600  # later steps fail, and the next plan authorizes the key again

NO_STEP: Final = "no step was found for it; see: outcry portfolio"
UNREAD: Final = "unread"

_ABSENT: Final = (NOT_FOUND, "E133", UnknownAccount.code)  # no such route, feature or account
_NO_HOLDINGS: Final = "this node lists no holdings, so amounts and waits may be missing"


@cache
def planners() -> list[Planner]:
    """Return the planners of the core and of all features, in the order of their steps."""
    found = (*accounts.PLANNERS, *ClientPart.gather(lambda part: part.planners))
    return sorted(found, key=lambda one: one.stage)


async def make_plan(
    trader: BaseTrader, chosen: Sequence[Planner], progress: Stages
) -> WithdrawalPlan:
    """Return the plan of some planners. One that fails becomes a wait.

    Its tasks leave out the payout, which is planned again once the amounts are known, unless only
    the payout was `chosen`. Errors: `NotOwnAccounts`, `RefusedByNode` after the end.
    """
    if trader.address != trader.wallet.account or trader._is_insisting:
        raise NotOwnAccounts("withdrawing everything covers all accounts of the wallet")
    views, status = await _accounts(trader), await trader.status()
    check_vault_runs(status)
    draft = Draft(trader, status.time_ms, progress)
    await _read_holdings(draft, views)
    if views:
        _choose_key(draft, views)
    draft.accounts = {one.subaccount: draft.trader.subaccount(one.subaccount) for one in views}
    for_key, before_payout = len(draft.tasks), None
    for planner in chosen:
        await _consult(planner, draft)
        if planner.stage is not Stage.PAYOUT:
            before_payout = len(draft.tasks)
    if all(task.step.place == TRANSIT for task in draft.tasks[for_key:]):
        del draft.tasks[:for_key]  # claims need no key
        before_payout = before_payout and 0
    places = {place for planner in chosen for place in planner.places}
    skipped = {place for planner in planners() for place in planner.places} - places
    for row in draft.rows:
        if row.place not in skipped:
            _wait_for(draft, row)
    return WithdrawalPlan(
        [task.step for task in draft.tasks],
        draft.waiting,
        draft.by_symbol(draft.receives),
        draft.by_symbol(draft.costs),
        await _gas_wei(trader, sum(task.step.gas for task in draft.tasks)),
        [] if draft.has_all_rows else [_NO_HOLDINGS],
        draft.tasks[:before_payout],
    )


async def _consult(planner: Planner, draft: Draft[BaseTrader]) -> None:
    try:
        await planner.plan(draft)
    except Fault as fault:
        if fault.code not in _ABSENT:
            what, reason = " and ".join(planner.places), _why_unread(fault)
            draft.wait(0, UNREAD, what, NOTHING, reason, needs_key=planner.outlasts_closing)


def _why_unread(fault: Fault) -> str:
    return f"could not be read ({fault.code}): {'; '.join(fault.told())}"


def _wait_for(draft: Draft[BaseTrader], row: HoldingRow) -> None:
    what, units = row.item or row.place, {row.token: row.units}
    draft.wait(row.subaccount, row.place, what, units, row.locked or NO_STEP, row.until_ms)


async def _accounts(trader: BaseTrader) -> list[AccountView]:
    """The owner's accounts. A wallet can have notes or proven balances without any."""
    try:
        return await trader.accounts()
    except RefusedByNode as fault:
        if fault.code not in _ABSENT:
            raise
        return []


async def _read_holdings(draft: Draft[BaseTrader], views: list[AccountView]) -> None:
    trader = draft.trader
    await trader.markets()  # rows may name markets and tokens that are new to this client
    try:
        found = await Viewer.holdings(trader, trader.address, pnl_days=0)  # only the public part
    except (NodeUnreachable, RefusedByNode) as fault:  # leaving must not depend on a node's history
        if fault.code not in _ABSENT:
            draft.wait(0, UNREAD, "holdings", NOTHING, _why_unread(fault))
        draft.rows = [row for view in views for row in _rows_of(trader, view) if row.units]
        draft.has_all_rows = False
        return
    draft.rows = found.holdings
    for row in found.expected:
        _wait_for(draft, row)
    for sentence in found.unread:
        draft.wait(0, UNREAD, "further money", NOTHING, sentence)


def _rows_of(trader: BaseTrader, view: AccountView) -> Iterator[HoldingRow]:
    """The holdings that the view of an account shows."""
    row = partial(HoldingRow, view.address, view.subaccount)
    for one in view.all_balances:
        yield row("balance", "", one.token, one.symbol, one.free, None, "", None)
        yield row("orders", "", one.token, one.symbol, one.reserved, None, "", None)
    if units := view.bonded + view.unbonding:
        token = trader.staking.token, trader.stake_token.symbol
        yield row("stake", "", *token, units, None, "until the validator has left", None)


def _choose_key(draft: Draft[BaseTrader], views: list[AccountView]) -> None:
    """Sign with a temporary key if the trading key may not do everything.

    Its owner may have limited or revoked that key for a reason, so it never gets further rights.
    """
    trader, wallet = draft.trader, draft.trader.wallet
    delegates = any(row.place == "delegation" for row in draft.rows)
    has_stake = delegates or any(one.bonded for one in views)
    scope = SCOPE_DEFAULT | Scope.STAKE if has_stake else SCOPE_DEFAULT

    def may_act(holder: Wallet) -> bool:
        key = views[0].key(holder.trading.public)
        if key is None or key.subaccount or scope not in Scope(key.scope):
            return False
        return key.expires_ms > draft.time_ms + TEMPORARY_KEY_S * 1_000 // 2

    async def authorize() -> None:
        key = temporary.trading.public
        await trader.confirm(await trader.authorize(scope, TEMPORARY_KEY_S, key))

    if may_act(wallet):
        return
    # Always the same key, because an account can list only a few.
    seed = blake2b(b"outcry/withdraw-all/1", key=wallet.evm.secret, digest_size=32).digest()
    temporary = Wallet(wallet.evm.secret, seed)
    draft.trader = trader._signing_with(temporary.trading)
    if not may_act(temporary):
        draft.add(0, "key", "authorize a temporary key for these steps", authorize)


async def _gas_wei(trader: BaseTrader, gas: int) -> int | None:
    with suppress(ClientFault):
        return gas and gas * (await trader.chain._sending.fees())[FEE]
    return None
