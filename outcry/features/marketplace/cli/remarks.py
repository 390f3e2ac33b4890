"""The remark on an account's money in escrow below its balances."""

from collections import Counter
from typing import TYPE_CHECKING

from outcry.cli.remarks import Remark
from outcry.features.amm.cli.previews import money, money_text
from outcry.features.marketplace.client.paging import purchase_pages

if TYPE_CHECKING:
    from outcry.client import Viewer


async def escrow_remark(viewer: "Viewer", address: bytes) -> list[Remark]:
    """A line about open purchases, and one about open sales; none if the node does not tell."""
    from outcry.client import RefusedByNode

    try:
        found = (await purchase_pages(viewer, address, only="open")).purchases
    except RefusedByNode:
        return []
    remarks = []
    for role, what in ("buyer", "purchases"), ("seller", "sales"):
        held: Counter[int] = Counter()
        for one in found:
            if getattr(one, role).address.lower() == "0x" + address.hex():
                held[viewer.known_tokens.find(one.token)[0]] += one.total - one.refunded
        if amounts := [money(viewer, *amount) for amount in sorted(held.items())]:
            line = (
                f"besides, {money_text(*amounts)} are in escrow for {what}: outcry shop purchases"
            )
            remarks.append(Remark("escrow", line, {f"escrow_{what}": amounts}))
    return remarks
