"""The balances that `outcry wallet balance` shows: proven ones, or else the node's word."""

from typing import TYPE_CHECKING, Final

from outcry.cli.output import progress, say

if TYPE_CHECKING:
    from outcry.client import Trader

PROOF_S_MAX: Final = 8.0  # then the node's own figures are shown, with a warning

HeldUnits = dict[int, tuple[int, int]]
"""The free and the reserved units, by token."""


async def told_units(trader: "Trader", *, needs_account: bool) -> HeldUnits:
    """The balances as the node tells them; none if nothing was deposited yet."""
    from outcry.client import RefusedByNode
    from outcry.exchange.types.faults import UnknownAccount

    try:
        return {one.token: (one.free, one.reserved) for one in await trader.all_balances()}
    except RefusedByNode as fault:
        if fault.code != UnknownAccount.code or needs_account:
            raise
        return {}


async def proven_units(trader: "Trader") -> HeldUnits | None:
    """The balances in a state that the validators have signed; None if no node proves one."""
    import trio

    from outcry.client import ClientFault

    why = "no checkpoint came in time"
    with trio.move_on_after(PROOF_S_MAX), progress("verifying the balances"):
        try:
            account = await trader._proofs.existing(trader.address)
            return dict(enumerate(zip(account.free, account.reserved, strict=True)))
        except ClientFault as fault:
            why = fault.code
    say(f"warning: these balances are only the node's word ({why}); compare with another node")
    return None
