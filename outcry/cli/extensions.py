"""Asks all features for their remarks on markets and balances."""

from typing import TYPE_CHECKING

from outcry.cli.remarks import Remark
from outcry.features.parts.cli import CliPart

if TYPE_CHECKING:
    from outcry.client import Viewer


async def further_markets(viewer: "Viewer") -> list[Remark]:
    """The remarks of all features on their markets."""
    finders = CliPart.gather(lambda part: part.market_remarks)
    return [remark for find in finders for remark in await find(viewer)]


async def remarks_on(viewer: "Viewer", address: bytes) -> list[Remark]:
    """The remarks of all features on an account's balances."""
    finders = CliPart.gather(lambda part: part.balance_remarks)
    return [remark for find in finders for remark in await find(viewer, address)]
