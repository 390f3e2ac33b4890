"""A solver's side of a swap, which takes no lock that it has not paid for."""

from outcry.features.crosschain.client.runner import SwapRunner
from outcry.features.crosschain.lib.policy import SwapMove
from outcry.features.crosschain.types.locks import SwapLock


class RefundingRunner(SwapRunner):
    """Returns an unconfirmed lock in its own turn, if no endpoint sees the payment.

    It has to look before it takes: afterwards the trader can empty the joint address. A return
    publishes no share, so the trader gains nothing if the payment arrives after all. While the
    chain does not answer, the lock stays open, which costs a payer no money.
    """

    async def _act(self, move: SwapMove, lock: SwapLock) -> SwapMove:
        if move is SwapMove.TAKE and await self._is_unpaid(lock):
            await self._sender.send(self._share.step(lock, "return"))
            return SwapMove.RETURN
        return await super()._act(move, lock)

    async def _is_unpaid(self, lock: SwapLock) -> bool:
        chain, terms = self._chain, self.terms
        if chain is None or self._share.side != "payer":
            return False
        if lock.decision == "confirmed" or self._entry.is_taking:
            return False
        held = await chain.highest_balance(chain.address_of(lock.joint_point), terms.asset)
        return 2 * held < int(terms.payment)
