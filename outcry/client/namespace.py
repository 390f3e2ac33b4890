"""The bases of the features' namespaces in the SDK, such as `trader.loans`.

class LoansViewer(Namespace): ...                    # `viewer.loans`
class LoansTrader(LoansViewer, TraderNamespace): ... # `trader.loans`
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from outcry.answers.ledger import LedgerEntry
    from outcry.answers.queries import Query, Response
    from outcry.client.amounts import Grid
    from outcry.client.envelopes.refusals import Removable
    from outcry.client.holdings.device import DevicePart
    from outcry.client.ledger.parts import LedgerOwner, LedgerPart
    from outcry.client.moving import Staying
    from outcry.client.trader import Trader
    from outcry.client.viewer import Viewer
    from outcry.client.wallet import Wallet
    from outcry.exchange.types.actions import Action


class Namespace:
    """The methods of one feature that need no wallet."""

    def __init__(self, client: Viewer) -> None:
        self._client = client

    async def _query(self, query: Query[Response], **parameters: object) -> Response:
        return await self._client.query(query, **parameters)

    # Hooks: the SDK calls them on all features, and each overrides those that concern it.

    async def _explain(self, _action: Action, _code: str, /) -> tuple[str, str] | None:
        """Why an action was rejected, and the next step; None if the feature has nothing to add."""
        return None

    async def _removable(self, _token: int, /) -> Removable | None:
        """The account's tokens in this feature that can become free at once, if there are any."""
        return None

    async def _ledger_part(self, _owner: LedgerOwner, /) -> LedgerPart | None:
        """What the device adds to an owner's ledger for this feature, if anything."""
        return None

    async def _earlier_entries(self, _owner: LedgerOwner, /) -> list[LedgerEntry]:
        """Public ledger entries from other sources, for the time before a node's postings."""
        return []

    async def _trigger_price(self, _grid: Grid, /) -> int | None:
        """The price in ticks that conditional orders watch, if the market is this feature's."""
        return None

    def _holdings(self) -> list[DevicePart]:
        """The parts of an owner's holdings in this feature that no node can list."""
        return []

    async def _bond_witnesses(self, _account: bytes, /) -> set[str]:
        """The nodes that say that this feature holds money which covers the bond for a seal."""
        return set()

    async def _staying(self, _wallet: Wallet, /) -> list[Staying]:
        """A wallet's money in this feature that a move to the successor leaves behind."""
        return []


class TraderNamespace(Namespace):
    """The methods of one feature that act for a trader's account."""

    _client: Trader

    @staticmethod
    def _check(action: Action, message: str) -> None:
        """Raise `MalformedEnvelope` with `message` if no envelope can carry the action."""
        from outcry.exchange.admission import SINCE, check_actions
        from outcry.exchange.types.faults import MalformedEnvelope

        if type(action) not in SINCE:
            raise TypeError(f"no version in exchange/protocol lists {type(action).__name__}")
        try:
            check_actions([action])
        except MalformedEnvelope:
            raise MalformedEnvelope(message) from None
