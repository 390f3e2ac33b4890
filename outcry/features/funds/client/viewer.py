"""Reads funds, queues and the treasury."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from outcry.client.amounts import Amount
from outcry.client.faults import NodeMisbehaved
from outcry.client.namespace import Namespace
from outcry.exchange.types.genesis import margin_token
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
    FundStatisticsList,
    FundView,
    QueueTicketView,
    TreasuryView,
)
from outcry.primitives.liquidity.arithmetic import POOL_TICKS_MAX

if TYPE_CHECKING:
    from outcry.client.hooks import Staying
    from outcry.client.wallet import Wallet
    from outcry.exchange.types.actions import Action
    from outcry.features.funds.types.actions import Allocate

SLIPPAGE_PERCENT: Final = "1"
TARGET_PERCENT: Final = "50"


class FundsViewer(Namespace):
    """`viewer.funds`: funds, queues and the treasury. Use a shielded wallet to trade shares."""

    async def all(self) -> list[FundView]:
        """Return all funds. Use a fund's `assets()` to get the `cost` and `proceeds` of shares."""
        funds = (await self._query(queries.FUNDS)).funds
        if not all(_is_possible(one, len(self._client.genesis.exchange.tokens)) for one in funds):
            raise NodeMisbehaved(self._client.endpoints[0], "a fund that cannot exist")
        return funds

    async def get(self, fund: int) -> FundView:
        """Return one fund, without revealing to the node which one you asked for.

        Errors: `UnknownFund`.
        """
        for one in await self.all():
            if one.fund == fund:
                return one
        raise UnknownFund(f"there is no fund {fund}")

    async def statistics(self) -> FundStatisticsList:
        """Return the value locked of each fund, and estimates of its volume and yield."""
        return await self._query(queries.STATISTICS)

    async def queues(self) -> list[FundQueueView]:
        """Return the queue of every size that has past purchases or waiting tickets.

        Each queue includes the estimated wait for each level.
        """
        return (await self._query(queries.QUEUES)).queues

    async def account_tickets(self, address: bytes) -> list[QueueTicketView]:
        """Return an account's waiting tickets, oldest first."""
        return (await self._query(queries.TICKETS, address="0x" + address.hex())).tickets

    async def treasury(self) -> TreasuryView:
        """Return the treasury's account, free balances and allocations."""
        held, client = await self._query(queries.TREASURY), self._client
        if held.address is not None:
            tokens = client.staking.token, margin_token(client.genesis.exchange)
            if (held.stake_token, held.dollar_token) != tokens:
                raise NodeMisbehaved(client.endpoints[0], "a treasury with other tokens")
        return held

    async def allocation(
        self, fund: int, shares: Amount, *, stake: Amount = 0, dollars: Amount = 0
    ) -> Allocate:
        """Build the treasury action that replaces a queue's allocation.

        If you omit the amounts, the action releases the allocation.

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
        """Propose how to rebalance the treasury, without sending anything.

        The proposal gives the stake token's share of the treasury's value, and a tolerance band
        around the target. If the share is outside the band, it also includes an `order`.

        Errors: `NoRebalancing`.
        """
        return await propose_rebalance(self._client, target_percent, slippage_percent)

    def vault_transaction(self, actions: Sequence[Action]) -> VaultTransaction:
        """Build the transaction that a multisig wallet uses to send actions through the vault.

        Errors: `MalformedEnvelope`, `PaidToNobody`, `OversizedEnvelope`.
        """
        return vault_transaction(self._client.genesis, actions)

    async def _staying(self, wallet: Wallet) -> list[Staying]:
        from outcry.features.funds.client.staying import staying

        return await staying(self._client, wallet)


def _is_possible(fund: FundView, tokens: int) -> bool:
    assets = fund.assets()
    return (
        {fund.base_token, fund.quote_token} <= set(range(tokens))
        and -POOL_TICKS_MAX <= fund.lower < fund.upper <= POOL_TICKS_MAX
        and min(assets.root, assets.shares, assets.liquidity, *assets.idle) >= 0
    )
