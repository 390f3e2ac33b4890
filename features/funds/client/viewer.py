"""Reads funds, queues and the treasury."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from outcry.client.amounts import Amount
from outcry.client.faults import NodeMisbehaved
from outcry.client.namespace import Namespace
from outcry.features.funds.client.treasury import (
    RebalanceProposal,
    VaultTransaction,
    allocation,
    propose_rebalance,
    vault_transaction,
)
from outcry.features.funds.types import queries
from outcry.features.funds.types.errors import UnknownFund
from outcry.features.funds.types.responses import (
    FundQueueView,
    FundView,
    QueueTicketView,
    TreasuryView,
)
from outcry.primitives.liquidity.arithmetic import POOL_TICKS_MAX

if TYPE_CHECKING:
    from outcry.client.moving import Staying
    from outcry.client.wallet import Wallet
    from outcry.exchange.types.actions import Action
    from outcry.features.funds.types.actions import Allocate

SLIPPAGE_PERCENT: Final = "1"
TARGET_PERCENT: Final = "50"


class FundsViewer(Namespace):
    """`viewer.funds`: funds, queues and the treasury. A shielded wallet buys and redeems."""

    async def all(self) -> list[FundView]:
        """All funds. `assets()` of each gives the `cost` and the `proceeds` of any shares."""
        funds = (await self._query(queries.FUNDS)).funds
        if not all(_is_possible(one, len(self._client.genesis.exchange.tokens)) for one in funds):
            raise NodeMisbehaved(self._client.endpoints[0], "a fund that cannot exist")
        return funds

    async def get(self, fund: int) -> FundView:
        """One fund; the node does not learn which. Errors: `UnknownFund`."""
        for one in await self.all():
            if one.fund == fund:
                return one
        raise UnknownFund(f"there is no fund {fund}")

    async def queues(self) -> list[FundQueueView]:
        """The sizes that were bought or are waited for, with the estimated wait of each level."""
        return (await self._query(queries.QUEUES)).queues

    async def account_tickets(self, address: bytes) -> list[QueueTicketView]:
        """An account's waiting tickets, oldest first."""
        return (await self._query(queries.TICKETS, address="0x" + address.hex())).tickets

    async def treasury(self) -> TreasuryView:
        """The treasury's account, its free money, and its allocations."""
        return await self._query(queries.TREASURY)

    async def allocation(
        self, fund: int, shares: Amount, *, stake: Amount = 0, dollars: Amount = 0
    ) -> Allocate:
        """The treasury's action that replaces a queue's allocation; without amounts it releases it.

        Errors: `UnknownFund`, `SharesNotStandard`, `AmountOffGrid`, `NotTreasury`.
        """
        await self.get(fund)
        return await allocation(self._client, fund, shares, stake, dollars)

    async def propose_rebalance(
        self,
        *,
        target_percent: Amount = TARGET_PERCENT,
        slippage_percent: Amount = SLIPPAGE_PERCENT,
    ) -> RebalanceProposal:
        """The stake token's part of the treasury's value, and its band around the target. Outside
        of that the proposal has an `order`. Nothing is sent. Errors: `NoRebalancing`.
        """
        return await propose_rebalance(self._client, target_percent, slippage_percent)

    def vault_transaction(self, actions: Sequence[Action]) -> VaultTransaction:
        """The transaction by which a shared wallet sends actions through the vault.

        Errors: `MalformedEnvelope`, `PaidToNobody`, `OversizedEnvelope`.
        """
        return vault_transaction(self._client.genesis, actions)

    async def _staying(self, wallet: Wallet) -> list[Staying]:
        from outcry.features.funds.client.moving import staying

        return await staying(self._client, wallet)


def _is_possible(fund: FundView, tokens: int) -> bool:
    assets = fund.assets()
    return (
        {fund.base_token, fund.quote_token} <= set(range(tokens))
        and -POOL_TICKS_MAX <= fund.lower < fund.upper <= POOL_TICKS_MAX
        and min(assets.root, assets.shares, assets.liquidity, *assets.idle) >= 0
    )
