"""Takes a ticket for a note of the wallet, and finds it again after an interruption."""

from dataclasses import dataclass

from outcry.client.faults import LimitNeeded
from outcry.client.trader import Trader
from outcry.exchange.types.faults import InsufficientFunds
from outcry.features.funds.client.previews import (
    FundApproval,
    FundPreview,
    PurchaseRequest,
    check_shares,
    limit_needed,
    purchase_warnings,
    tokens_of,
)
from outcry.features.funds.client.shareholder import Shareholder
from outcry.features.funds.client.terms import fund_sheet
from outcry.features.funds.lib.planning import offer_for
from outcry.features.funds.types.actions import JoinQueue
from outcry.features.funds.types.assets import Pair
from outcry.features.funds.types.errors import TicketRefused
from outcry.features.funds.types.responses import FundView, QueueTicketView
from outcry.features.funds.types.terms import LEVELS
from outcry.features.notes.client.faults import ShieldedForOther
from outcry.features.notes.client.pending import Begun
from outcry.features.notes.client.progress import CARRYING
from outcry.features.notes.lib.drafts import shield
from outcry.primitives.notes.entries import Shielding


@dataclass(frozen=True)
class JoinedQueue:
    """The waiting `ticket` for some `shares`; None if it has left its queue already.

    `begun_ms` is None unless an earlier call had taken it.
    """

    shares: int
    ticket: QueueTicketView | None
    begun_ms: int | None


class QueueJoiner(Shareholder):
    """The notes of a trader's wallet, for which its account takes a ticket."""

    async def join(
        self, trader: Trader, request: PurchaseRequest, level: int, approve: FundApproval | None
    ) -> JoinedQueue:
        """Take a ticket, unless that of an interrupted call waits or was filled."""
        if trader.acts_for_others:
            raise ShieldedForOther
        if level not in LEVELS:
            raise TicketRefused(f"there is no level {level}; choose 10, 50 or 100")
        subject = f"ticket {request.subject} {level} {trader.address.hex()}"
        async with self._noting(JoinQueue, subject) as begun:
            if joined := await self._joined(trader, begun):
                return joined
            left, fund = begun.step, await trader.funds.get(request.fund)
            fees = 0, await self._pool.network_fee(fund.quote_token)
            account = await trader.account(trader.address)
            funds = account.free(fund.base_token), account.free(fund.quote_token) - fees[1]
            shares = request.shares(fund, funds) if left is None else left.shares
            offer = offer_for(fund.assets(), shares, request.slippage_ppm)
            note = left or shield(self._viewing, fund.fund, shares)
            action = JoinQueue(fund.fund, shares, level, *offer, note.address, note.box)
            await _check(trader, request, fund, action, fees, funds)
            needed = await limit_needed(trader, trader.wallet, request, fund, offer)
            if approve is not None:
                approve(await self._preview(fund, action, fees, needed))
            if needed is not None:
                trader._limits.confirm(needed)
            if joined := await self._joined(trader, begun):  # while the user was deciding
                return joined
            await trader._terms.require(fund_sheet(trader, fund))
            async with self._holdings.newest():
                await self._prover.require()
                begun.begin(action)
            self._progress(CARRYING, 0, 0)
            await trader.confirm(await trader.batch([action]))
            return JoinedQueue(shares, await _waiting(trader, action), None)

    async def _joined(self, trader: Trader, begun: Begun[JoinQueue]) -> JoinedQueue | None:
        """The result of an earlier call, if its ticket waits or was filled."""
        if (left := begun.step) is not None:
            ticket = await _waiting(trader, left)
            if ticket or await self._is_filled(left):
                return JoinedQueue(left.shares, ticket, begun.since_ms)
        return None

    async def _is_filled(self, action: JoinQueue) -> bool:
        async with self._holdings.newest() as wallet:
            own = (
                self._pool.entry(one.entry) for one in wallet.history if one.token == action.fund
            )
            return any(isinstance(one, Shielding) and one.address == action.address for one in own)

    async def _preview(
        self, fund: FundView, action: JoinQueue, fees: Pair, needed: LimitNeeded | None
    ) -> FundPreview:
        wanted = fund.fund, action.shares, action.level
        async with self._holdings.newest() as wallet:
            score = (await self._scorer_for(wallet, fund)).ticket(*wanted)
        waits = {
            (queue.fund, queue.shares, one.level): one.wait_ms
            for queue in await self._viewer.funds.queues()
            for one in queue.levels
        }
        cost, offer = fund.assets().cost(action.shares), (action.base, action.quote)
        warnings, wait_ms = list(purchase_warnings(fund)), waits.get(wanted)
        if wait_ms is None:
            warnings.append("at the last day's pace this ticket expires before its batch is full")
        check = await check_shares(self._viewer, fund, action.shares)
        return FundPreview(
            fund, [action.shares], cost, fees, score, warnings, offer, wait_ms, check, needed
        )


async def _waiting(trader: Trader, action: JoinQueue) -> QueueTicketView | None:
    queue, tickets = (action.fund, action.shares), await trader.funds.tickets()
    return next((one for one in tickets if (one.fund, one.shares) == queue), None)


async def _check(
    trader: Trader,
    request: PurchaseRequest,
    fund: FundView,
    action: JoinQueue,
    fees: Pair,
    funds: Pair,
) -> None:
    """Check that the account can take a ticket. Errors: `TicketRefused`, `InsufficientFunds`."""
    if other := await _waiting(trader, action):
        raise TicketRefused(f"you have ticket {other.ticket} in this queue")
    offer = action.base, action.quote
    for token, units, fee, limit in zip(tokens_of(fund), offer, fees, funds, strict=True):
        if units > limit:
            lack, remedy = await trader._shortfall(token, units + fee)
            raise InsufficientFunds(f"{lack}; {request.advice(fund, funds, remedy)}")
