"""A solver's side of a swap, which takes no lock that it has not paid for.

Before it takes an unconfirmed lock, it looks at the joint address. If no endpoint sees half of the
payment, it returns the lock, and a payment that arrives later is lost. If the chain is no longer
listed, it takes the lock unchecked.
"""

from outcry.features.crosschain.client.runner import SwapRunner
from outcry.features.crosschain.lib.policy import Payment, SwapMove
from outcry.features.crosschain.types.locks import SwapLock


class RefundingRunner(SwapRunner):
    """Returns an unconfirmed lock in its own turn, if no endpoint sees the payment.

    It has to look before it takes: afterwards the trader can empty the joint address. A return
    publishes no share, so the trader gains nothing if the payment arrives after all. While the
    chain does not answer, the lock stays open, which costs a payer no money.
    """

    async def _act(self, move: SwapMove, lock: SwapLock) -> SwapMove:
        chain, seen, terms = self._chain, self._watch.seen, self.terms
        if chain is None or seen is None or self._share.side != "payer":
            return await super()._act(move, lock)
        if self._payment is Payment.FINAL:  # endpoints may lag later
            self._note(has_arrived=True)
        is_paid = lock.decision == "confirmed" or self._entry.has_arrived
        if move is SwapMove.TAKE and not (is_paid or self._entry.is_taking):
            held = await chain.highest_balance(chain.address_of(lock.joint_point), terms.asset)
            if 2 * held < int(terms.payment):
                await self._sender.send(self._share.step(lock, "return"))
                return SwapMove.RETURN
            move = await self._decide(seen)  # a take after the turn would give the share away
        return await super()._act(move, lock)
