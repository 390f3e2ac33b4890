"""The question that commands ask before they pay for a service."""

from collections.abc import Callable
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import ask
from outcry.cli.output import confirm

if TYPE_CHECKING:
    from outcry.client import Viewer
    from outcry.exchange.types.service_prices import ServicePrices

PayOption = Annotated[bool, typer.Option("--yes", help="Pay without asking.")]


def agreed_fee(node: str, what: str, cost: "Callable[[ServicePrices], int]") -> int:
    """Ask whether to pay a cost; the units that the user has agreed to. Errors: Abort."""
    from outcry.features.pricing.types.terms import dollars

    async def quote(viewer: "Viewer") -> tuple[int, str]:
        due = cost(viewer.pricing.table)
        units = await viewer.pricing.fee_max(due)
        return units, f"Pay up to {viewer.stake_text(units)} ({dollars(due)} dollars) for {what}?"

    fee_max, question = ask(node, quote)
    confirm(question)
    return fee_max
