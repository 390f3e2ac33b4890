"""The remark on an account's margin below its balances."""

from typing import TYPE_CHECKING

from outcry.cli.remarks import Remark
from outcry.features.perpetuals.cli.tables import margin_row, margins_or_none, position_row

if TYPE_CHECKING:
    from outcry.client import MarginView, Viewer


async def margin_remark(viewer: "Viewer", address: bytes) -> list[Remark]:
    """A line about each margin that has something, which is not among the balances."""
    margins = await margins_or_none(viewer, address)
    return [_remark(viewer, it) for it in margins if it.equity or it.collateral or it.positions]


async def other_margins(viewer: "Viewer", shown: "list[MarginView]") -> list[str]:
    """A line about each margin of a main account's subaccounts that is not `shown`."""
    from outcry.client import RefusedByNode, parse_address

    numbers = {margin.subaccount for margin in shown}
    try:
        accounts = await viewer.accounts_of(parse_address(shown[0].address)) if 0 in numbers else []
    except RefusedByNode as fault:
        return [f"the node does not show other subaccounts now ({fault.code})"]
    others = [parse_address(one.address) for one in accounts if one.subaccount not in numbers]
    return [remark.text for address in others for remark in await margin_remark(viewer, address)]


def _remark(viewer: "Viewer", margin: "MarginView") -> Remark:
    row = margin_row(viewer, margin)
    row["positions"] = [position_row(viewer, margin, held) for held in margin.positions]
    which, command = "isolated margin" if margin.isolated else "margin", "outcry margin status"
    if margin.subaccount:
        which += f" of subaccount {margin.subaccount}"
        command += f" --account {margin.subaccount}"
    parts = [f"the {which} is worth {row['equity']} {row['token']}"]
    parts += ["has {amount} {token} as collateral".format(**it) for it in row["collateral"]]
    parts += ["backs {side} {size} {market}".format(**it) for it in row["positions"]]
    line = f"besides, {', '.join(parts)}: {command}"
    return Remark("perpetual futures", line, {"margin": row}, subject=f"margin {margin.address}")
