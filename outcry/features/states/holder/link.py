"""Requests to an operator, with limits of size and time. Its answers prove nothing."""

from contextlib import aclosing
from typing import Final, TypeVar

import msgspec
import trio

from outcry.client.faults import NodeMisbehaved, NodeUnreachable, RefusedByNode, Unanswered
from outcry.client.transport.http import Nodes
from outcry.features.states import api
from outcry.features.states.holder.faults import OperatorUnavailable
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.markets import OperatorTerms
from outcry.features.states.types.slots import StateOrder
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.endpoints import shown
from outcry.primitives.secp256k1 import checksum_address

ANSWER_S_MAX: Final = 15  # longer: E867
KEY_S_MAX: Final = 120  # likewise for the exit's key
NO_ANSWER: Final = OperatorUnavailable, RefusedByNode

T = TypeVar("T")


class OperatorLink:
    """The operator at `url`, which may be empty. Each method can raise one of `NO_ANSWER`."""

    def __init__(self, state: StateContract, url: str, root: str = "/v1") -> None:
        self._state, self.url, self._root = state, url, root

    def status(self) -> api.OperatorStatus:
        """How far it is, if it runs this state."""
        status, chain = self._ask(api.OperatorStatus, "status"), self._state.chain
        wanted = chain.chain_id, checksum_address(chain.states.address), self._state.number
        if (status.chain_id, status.contract, status.state) != wanted:
            raise OperatorUnavailable(f"the operator at {shown(self.url)} runs another state")
        return status

    def terms(self) -> OperatorTerms:
        """Its markets and fees."""
        return self._ask(OperatorTerms, "markets")

    def account(self, number: int) -> api.StateAccountView:
        """An account after all that is matched."""
        return self._ask(api.StateAccountView, f"accounts/{number}")

    def order(self, order: StateOrder) -> api.StateOrderView:
        """The state of an order."""
        path = f"accounts/{order.account}/orders/{order.fence}/{order.number}"
        return self._ask(api.StateOrderView, path)

    def send(self, request: api.SignedStateOrder | api.StateCancellation) -> api.StateOrderView:
        """Send an order or a free cancellation."""
        path = "orders" if isinstance(request, api.SignedStateOrder) else "cancellations"
        return self._ask(api.StateOrderView, path, request)

    def exit_key(self) -> bytes:
        """What it serves as the exit's proving key."""
        return trio.run(self._fetch, "exit-key", None, KEY_S_MAX)

    def _ask(self, shape: type[T], path: str, body: object = None) -> T:
        answer = trio.run(self._fetch, path, body, ANSWER_S_MAX)
        try:
            return msgspec.json.decode(answer, type=shape)
        except UNDECODABLE:
            raise OperatorUnavailable(f"{shown(self.url)} is not an operator of a state") from None

    async def _fetch(self, path: str, body: object, seconds: int) -> bytes:
        if not self.url:
            raise OperatorUnavailable("no operator is given; name its URL with --operator")
        try:
            with trio.fail_after(seconds):
                async with aclosing(Nodes([self.url])) as http:
                    answer = await http.ask(
                        "POST" if body else "GET", f"{self._root}/{path}", body=body
                    )
        except (NodeUnreachable, NodeMisbehaved, Unanswered, trio.TooSlowError):
            raise OperatorUnavailable(f"no operator answers at {shown(self.url)}") from None
        return answer.body
