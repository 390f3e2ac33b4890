"""The bases of the features' namespaces in the SDK, such as `trader.loans`.

class LoansViewer(Namespace): ...                    # `viewer.loans`
class LoansTrader(LoansViewer, TraderNamespace): ... # `trader.loans`
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from outcry.client.hooks import Hooks

if TYPE_CHECKING:
    from outcry.answers.queries import Query, Response
    from outcry.client.trader import Trader
    from outcry.client.viewer import Viewer
    from outcry.exchange.types.actions import Action


class Namespace(Hooks):
    """The methods of one feature that need no wallet."""

    def __init__(self, client: Viewer) -> None:
        self._client = client

    async def _query(self, query: Query[Response], **parameters: object) -> Response:
        return await self._client.query(query, **parameters)


class TraderNamespace(Namespace):
    """The methods of one feature that act for a trader's account."""

    _client: Trader

    @staticmethod
    def _check(action: Action, message: str) -> None:
        """Raise `MalformedEnvelope` with `message` if no envelope can carry the action."""
        from outcry.exchange.admission import check_actions
        from outcry.exchange.protocol import FEATURE_OF
        from outcry.exchange.types.faults import MalformedEnvelope

        if type(action) not in FEATURE_OF:
            raise TypeError(f"no feature has {type(action).__name__} among its `actions`")
        try:
            check_actions([action])
        except MalformedEnvelope:
            raise MalformedEnvelope(message) from None
