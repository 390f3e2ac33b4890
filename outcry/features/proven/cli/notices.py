"""What other commands say of proven markets. Without any, the feature's types are not loaded."""

from typing import TYPE_CHECKING

import msgspec

from outcry.cli.other_balances import quick_answer
from outcry.cli.remarks import Remark

if TYPE_CHECKING:
    from outcry.client import Viewer


class _Market(msgspec.Struct):
    symbol: str


class _State(msgspec.Struct):
    markets: list[_Market]
    waiting: str


class _Status(msgspec.Struct):
    operated: _State | None


async def proven_markets(viewer: "Viewer") -> list[Remark]:
    """A line that names the proven markets, and says if they wait."""
    status = await quick_answer(viewer, "/v1/proven", _Status)
    if not (status and (state := status.operated)):
        return []
    symbols = [one.symbol for one in state.markets]
    how = f"WAIT, because {state.waiting}" if state.waiting else "take orders"
    line = f"proven markets ({', '.join(symbols)}) {how}: outcry proven status"
    return [Remark("proven", line, {"markets": symbols, "waiting": state.waiting})]
