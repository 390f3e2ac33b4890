"""The shares of funds that a move to the successor leaves behind."""

from outcry.client.hooks import Staying
from outcry.client.viewer import Viewer
from outcry.client.wallet import Wallet


async def staying(viewer: Viewer, wallet: Wallet) -> list[Staying]:
    """A wallet's shares of funds. Errors: those of a `ShieldedWallet`."""
    if not any(fund.shares for fund in await viewer.funds.all()):
        return []
    held = {one.fund.fund: one.shares for one in await viewer.notes.wallet(wallet).fund_holdings()}
    return [
        Staying(f"notes hold {shares} shares of fund {fund}", [f"outcry fund redeem {fund} all"])
        for fund, shares in held.items()
    ]
