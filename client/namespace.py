"""The bases of the features' namespaces in the SDK, such as `trader.loans`.

class LoansViewer(Namespace): ...                    # `viewer.loans`
class LoansTrader(LoansViewer, TraderNamespace): ... # `trader.loans`
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from outcry.client.trader import Trader
    from outcry.client.viewer import Viewer
    from outcry.exchange.types.actions import Action

_OF_FUNCTIONS = ("__name__", "__code__", "__defaults__", "__kwdefaults__", "__annotations__")


class Namespace:
    """The methods of one feature that need no wallet."""

    def __init__(self, client: Viewer) -> None:
        self._client = client

    if not TYPE_CHECKING:

        def __getattr__(self, name: str) -> object:
            """Let `inspect` and mocks take a callable namespace for the method that it was."""
            if name in _OF_FUNCTIONS and callable(self):
                return getattr(type(self).__call__, name)
            raise AttributeError(f"{type(self).__name__} has no attribute {name!r}")


class TraderNamespace(Namespace):
    """The methods of one feature that act for a trader's account."""

    _client: Trader

    @staticmethod
    def _check(action: Action, message: str) -> None:
        """Raise `MalformedEnvelope` with `message` if no envelope can carry the action."""
        from outcry.exchange.admission import check_actions
        from outcry.exchange.types.faults import MalformedEnvelope

        try:
            check_actions([action])
        except MalformedEnvelope:
            raise MalformedEnvelope(message) from None
