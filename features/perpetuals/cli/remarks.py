"""The remark on an account's margin below its balances."""

from outcry.cli.extensions import Remark, balance_remarks
from outcry.client import Viewer
from outcry.features.perpetuals.cli.tables import margins_or_none


@balance_remarks.add
async def margin_remark(viewer: Viewer, address: bytes) -> list[Remark]:
    """A line about money that is in margins, and so not among the balances; or nothing."""
    margins = await margins_or_none(viewer, address)
    if not any(margin.equity or margin.collateral for margin in margins):
        return []
    grid = viewer.grid(viewer.perpetuals.symbols()[0])
    equity = grid.money_text(sum(margin.equity for margin in margins))
    text = f"besides, the margin is worth {equity}: outcry margin status"
    return [Remark("perpetual futures", text)]
