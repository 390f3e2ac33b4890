"""Money on its way between the vault and the exchange, which a node's list of holdings lacks."""

from functools import partial
from typing import TYPE_CHECKING, Final

from outcry.answers.holdings import OwnerHoldings
from outcry.answers.settlement import Claims, ClaimView
from outcry.client.evm.moves import waiting_deposits
from outcry.client.holdings.device import DeviceHolding, DevicePart
from outcry.exchange.types.subaccounts import SUBACCOUNTS_PER_OWNER_MAX, subaccount_address

if TYPE_CHECKING:
    from outcry.client.base_trader import BaseTrader

_UNPAID: Final = {
    "signed": "on its way to the chain",
    "committed": "can still be disputed",
    "payable": "ready to be claimed",
}


async def recent_claims(trader: "BaseTrader") -> list[ClaimView]:
    """Return the node's overview of withdrawals to the wallet, which prefers unpaid ones."""
    found = await trader._nodes.get(f"/v1/accounts/{trader.wallet.address}/withdrawals", Claims)
    return [one for one in (*found.withdrawals, *found.later_withdrawals) if not one.is_dust]


async def _withdrawals(trader: "BaseTrader", public: OwnerHoldings) -> list[DeviceHolding]:
    return [
        DeviceHolding("transit", "withdrawal", one.token, one.units, _UNPAID[one.state])
        for one in await recent_claims(trader)
        if one.state in _UNPAID and one.rollup <= public.rollup
    ]


async def _deposits(trader: "BaseTrader", public: OwnerHoldings) -> list[DeviceHolding]:
    if trader._chain is None and not (await trader.status()).evm.number:
        return []  # the network has no chain
    numbers = {
        subaccount_address(trader.network, trader.address, number): number
        for number in range(SUBACCOUNTS_PER_OWNER_MAX + 1)
    }
    locked = "awaits the chain's finality"
    return [
        DeviceHolding("transit", "deposit", one.token, one.units, locked, numbers[one.account])
        for one in await waiting_deposits(
            trader.chain._rpc, trader.genesis, public.entries_consumed
        )
        if one.account in numbers
    ]


def in_transit(trader: "BaseTrader") -> list[DevicePart]:
    """Return the parts of an owner's money that are between the chain and the exchange."""
    return [
        DevicePart("unpaid withdrawals", partial(_withdrawals, trader)),
        DevicePart("deposits on their way", partial(_deposits, trader)),
    ]
