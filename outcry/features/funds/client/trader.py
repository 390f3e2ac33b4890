"""An account's tickets, and the allocations of the treasury's account."""

from __future__ import annotations

from typing import TYPE_CHECKING

from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import Submission
from outcry.client.holdings.device import DevicePart
from outcry.client.namespace import TraderNamespace
from outcry.features.funds.client.viewer import SLIPPAGE_PERCENT, FundsViewer
from outcry.features.funds.types.actions import CancelTicket
from outcry.features.funds.types.responses import QueueTicketView
from outcry.features.notes.client.progress import Stages, silent

if TYPE_CHECKING:
    from outcry.features.funds.client.joining import JoinedQueue
    from outcry.features.funds.client.previews import FundApproval


class FundsTrader(FundsViewer, TraderNamespace):
    """`trader.funds`: tickets and allocations."""

    async def join(
        self,
        fund: int,
        amount: Amount,
        level: int,
        *,
        token: str | None = None,
        slippage_percent: Amount = SLIPPAGE_PERCENT,
        approve: FundApproval | None = None,
        progress: Stages = silent,
        fair_price: Amount | None = None,
    ) -> JoinedQueue:
        """Join a queue to buy fund shares with the account's balance.

        Your ticket is executed in a batch of at least `level` owners (10, 50 or 100), and the
        wallet receives the shares as a note. The other arguments work as in `buy_shares`. If the
        call is interrupted, repeating it finds the existing ticket or its shares.

        Errors: `UnknownFund`, `SharesNotStandard`, `FundUnavailable`, `DepositTooSmall`,
        `TicketRefused`, `ShieldedForOther`, `LimitNeeded`; any error from `notes.keep_keys` or
        `confirm`.
        """
        from outcry.features.funds.client.joining import QueueJoiner
        from outcry.features.funds.client.previews import PurchaseRequest

        trader = self._client
        request = PurchaseRequest.read(trader, fund, amount, token, slippage_percent)
        joiner = QueueJoiner(trader, trader._nodes, trader.wallet, None, progress)
        return await joiner.join(trader, request._replace(fair_price=fair_price), level, approve)

    async def tickets(self) -> list[QueueTicketView]:
        """Return the account's waiting tickets, oldest first."""
        return await self.account_tickets(self._client.address)

    async def cancel(self, ticket: int) -> Submission:
        """Cancel a ticket and leave its queue, free of charge.

        Errors: E973 on execution if the account has no such waiting ticket.
        """
        action = CancelTicket(ticket)
        self._check(action, "no ticket has this number; see outcry fund tickets")
        return await self._client.batch([action])

    async def allocate(
        self, fund: int, shares: Amount, *, stake: Amount = 0, dollars: Amount = 0
    ) -> Submission:
        """Reserve treasury funds for a queue for one hour. Only the treasury can call this.

        `stake` pays the fees of the queue's tickets, and `dollars` pays interest on their wait.

        Errors: any error from `allocation`; on execution E974.
        """
        action = await self.allocation(fund, shares, stake=stake, dollars=dollars)
        return await self._client.batch([action])

    async def release(self, fund: int, shares: Amount) -> Submission:
        """Release the rest of a queue's allocation. Only the treasury can call this."""
        return await self.allocate(fund, shares)

    def _holdings(self) -> list[DevicePart]:
        from outcry.features.funds.client.portfolio import device_parts

        return device_parts(self._client)
