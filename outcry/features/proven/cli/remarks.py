"""The remark on an owner's money in the proven ledger below its balances."""

from typing import TYPE_CHECKING, Any

from outcry.cli.other_balances import quick_answer
from outcry.cli.remarks import Remark

if TYPE_CHECKING:
    from outcry.client import Viewer


async def proven_remark(viewer: "Viewer", address: bytes) -> list[Remark]:
    """The balances in the proven ledger, and what each ledger guarantees."""
    told = await quick_answer(viewer, f"/v1/owners/0x{address.hex()}/proven", dict[str, Any])
    if not (told and told.get("accounts")):
        return []
    from outcry.features.proven.cli.texts import GUARANTEES, balance_rows
    from outcry.primitives.text.human_text import harmless

    rows = balance_rows(await viewer.proven.status(), await viewer.proven.accounts_of(address))
    held = ("{token} {free} free, {reserved} reserved, {final} final".format(**it) for it in rows)
    line = harmless(f"the above is in the signed ledger; the proven ledger has {'; '.join(held)}")
    return [Remark("the proven ledger", f"{line}\n{GUARANTEES}", {"proven": rows})] if rows else []
