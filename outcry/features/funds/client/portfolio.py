"""A wallet's shares of funds among its holdings, as the tokens that they would bring."""

from functools import partial

from outcry.answers.holdings import OwnerHoldings
from outcry.client.holdings.device import DeviceHolding, DevicePart
from outcry.client.trader import Trader
from outcry.features.notes.client.portfolio import has_entries


async def _shares(trader: Trader, _public: OwnerHoldings) -> list[DeviceHolding]:
    if not await has_entries(trader):
        return []
    return [
        DeviceHolding("fund", f"shares of fund {one.fund.fund}", token, units)
        for one in await trader.notes.wallet(trader.wallet).fund_holdings()
        for token, units in zip(
            (one.fund.base_token, one.fund.quote_token), one.proceeds, strict=True
        )
    ]


def device_parts(trader: Trader) -> list[DevicePart]:
    """Return the parts of an owner's holdings that only its device can read."""
    return [DevicePart("shares of funds", partial(_shares, trader))]
