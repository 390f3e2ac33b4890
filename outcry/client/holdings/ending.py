"""Holdings after the end of the exchange.

Nodes keep showing the last balances of a stopped vault, also those that emergency exits have paid.
"""

from contextlib import suppress
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from outcry.answers.holdings import OwnerHoldings
from outcry.client.faults import ClientFault

if TYPE_CHECKING:
    from outcry.client.base_viewer import BaseViewer
    from outcry.client.evm.chain import Chain

ENDED: Final = "all that the stopped vault still owes; see: outcry exit --dry-run"


async def has_ended(viewer: "BaseViewer", chain: "Chain | None" = None) -> bool:
    """Whether the vault has stopped. The chain decides if it answers, since a node may not know."""
    if chain is not None:
        with suppress(ClientFault):
            return await chain.has_stopped()
    return (await viewer.status()).evm.stopped


def after_the_end(last: OwnerHoldings) -> OwnerHoldings:
    """Return an owner's holdings without those that no longer count."""
    return replace(last, holdings=[], total=0, expected=[], unread=[ENDED], pnl=None)
