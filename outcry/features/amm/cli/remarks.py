"""The remark on an account's money in liquidity pools below its balances."""

from collections import Counter
from typing import TYPE_CHECKING

from outcry.cli.remarks import Remark
from outcry.features.amm.cli.previews import money, money_text

if TYPE_CHECKING:
    from outcry.client import Viewer


async def liquidity_remark(viewer: "Viewer", address: bytes) -> list[Remark]:
    """A line about positions, rewards and cover; none if the node does not show them."""
    from outcry.client import RefusedByNode

    try:
        held = await viewer.liquidity.account(address)
    except RefusedByNode:
        return []
    units: Counter[int] = Counter()
    for one in held.positions:
        units.update({one.fees[0].token: one.base, one.fees[1].token: one.quote})
        for earning in (*one.fees, *one.rewards):
            units[earning.token] += earning.due
    for reward in held.rewards:
        units[reward.token] += reward.unspent
    for cover in held.cover:
        units[viewer._known.find(cover.market)[1].quote] += cover.free + cover.promised
    amounts = [money(viewer, *amount) for amount in sorted((+units).items())]
    line = f"besides, {money_text(*amounts)} are in liquidity pools: outcry liquidity list"
    return [Remark("liquidity pools", line, {"liquidity": amounts})] if amounts else []
